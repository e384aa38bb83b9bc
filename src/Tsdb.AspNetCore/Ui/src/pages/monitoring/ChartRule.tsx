import { useState } from "preact/hooks";
import { historyRange, loadFirings, maxSeries } from "../../alerts/history";
import { type ChartAlert, readAlert } from "../../alerts/stored";
import { describe } from "../../alerts/wording";
import type { Rule, RuleGroup } from "../../api/monitoring";
import { canChangeRules, chartNamespace } from "../../api/ruler";
import { labelsText, toLabels, without } from "../../promql/labels";
import { humanizeDuration, minute, second } from "../../text/duration";
import { Button } from "../../widgets/Button";
import { Dialog } from "../../widgets/Dialog";
import { useRequest } from "../../widgets/hooks";
import { lazy } from "../../widgets/lazy";
import { ErrorNotice } from "../../widgets/Notice";
import { Episodes } from "../alerting/Episodes";
import { ChartLink } from "./ChartLink";

const maxListed = 20;

export const chartAlertOf = (group: RuleGroup, rule: Rule) => (group.file === chartNamespace ? readAlert(group, rule) : undefined);

/** The condition of an alert from a chart in words. Its past firings are read when they are opened. */
export function ChartRule({ alert, group }: { alert: ChartAlert; group: RuleGroup }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <>
      <p>
        <bdi>{describe(alert.subject, alert.condition)}</bdi>
      </p>
      <details onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary class="muted">Past firings</summary>
        {isOpen && <Firings rule={group.rules[0]} interval={group.interval * second} />}
        {isOpen && <ChartLink subject={alert.subject}>Open the chart</ChartLink>}
      </details>
    </>
  );
}

function Firings({ rule: { name, alerts = [] }, interval }: { rule: Rule; interval: number }) {
  const firing = alerts.filter(({ state }) => state === "firing").map(({ labels }) => without(toLabels(labels), "alertname"));
  const { data, error } = useRequest((signal) => loadFirings(name, interval, firing, signal), [name, firing.map(labelsText).join()], { every: minute });
  if (!data) return <ErrorNotice error={error} />;
  const names = [...new Set(data.episodes.flatMap(({ labels }) => [...labels.keys()]))];
  return (
    <div class="alert-preview">
      <ErrorNotice error={error} />
      {!data.episodes.length && <p>It has not fired in the last {humanizeDuration(historyRange)}.</p>}
      <Episodes episodes={data.episodes} names={names} limit={maxListed} open="until now" />
      {data.isTruncated && <p class="muted">This list covers {maxSeries} series.</p>}
    </div>
  );
}

/** Returns the editor, and a function for the buttons that open it. It belongs to the page, because a refresh may remove the row of its alert. */
export function useAlertEditor(onClosed: () => void) {
  const [edited, setEdited] = useState<{ alert: ChartAlert; group: RuleGroup }>();
  const close = () => {
    setEdited(undefined);
    onClosed();
  };
  const dialog = edited && (
    <Dialog title="Edit alert" onClose={close}>
      <LazyEditor {...edited} onSaved={close} />
    </Dialog>
  );
  const button = (alert: ChartAlert, group: RuleGroup) =>
    canChangeRules() && (
      <Button class="quiet" icon="edit" aria-label={`Edit ${alert.name}`} onClick={() => setEdited({ alert, group })}>
        Edit
      </Button>
    );
  return { button, dialog };
}

const LazyEditor = lazy(async () => (await import("../alerting/AlertEditor")).StoredAlertEditor);
