import { useState } from "preact/hooks";
import type { LabelMap } from "../../api/monitoring";
import { createSilence, readSentAlerts } from "../../api/silences";
import { parseDuration } from "../../text/duration";
import { Dialog } from "../../widgets/Dialog";
import { Field, Form } from "../../widgets/Form";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice, Notice } from "../../widgets/Notice";
import { Checkbox } from "../dashboards/editing/inputs";
import { LabelChips } from "./cells";
import { labelMapText } from "./listing";
import { isMutable, ruleKeyOf } from "./silences";

interface Props {
  /** As the rule gave them. */
  labels: LabelMap;
  hasAlertmanager: boolean;
  onSilenced: () => void;
  onClose: () => void;
}

export function SilenceDialog({ labels: ruleLabels, hasAlertmanager, onSilenced, onClose }: Props) {
  const key = labelMapText(ruleLabels);
  const { data, error } = useRequest(async (signal) => ({ sent: (await readSentAlerts(signal)).find((alert) => ruleKeyOf(alert) === key) }), []);
  const [isForAll, setForAll] = useState<boolean>();

  // A flapping alert may have ended meanwhile, and is still worth a silence.
  const labels = data?.sent?.labels ?? ruleLabels;
  const matched = isForAll ? { alertname: labels.alertname } : labels;
  const mutesNothing = data?.sent && !isMutable(data.sent.receivers, hasAlertmanager);
  const save = async (fields: Record<string, string>) => {
    const duration = /^[\d.]+$/.test(fields.duration) ? undefined : parseDuration(fields.duration); // a bare 2 would be 2 seconds
    if (!duration) throw new Error("Enter a duration such as 30m, 2h or 1d.");
    await createSilence(matched, duration, fields.comment);
    onSilenced();
    onClose();
  };
  return (
    <Dialog title="Silence alert" onClose={onClose}>
      <ErrorNotice error={error} />
      {mutesNothing ? (
        <p>No webhook gets this alert, so a silence would mute nothing. Silence it in the Alertmanager.</p>
      ) : (
        <Form action="Silence" isDisabled={!data} onSubmit={save}>
          <p>This mutes the webhooks for the alerts with these labels. The alerts still fire.</p>
          <LabelChips labels={matched} />
          <Field label="Comment" name="comment" placeholder="Why it is silenced" />
          <Field label="Duration" name="duration" defaultValue="2h" required />
          {labels.alertname && <Checkbox label="All alerts with this name" value={isForAll} onChange={setForAll} />}
          {hasAlertmanager && <Notice kind="warning">The Alertmanager still gets these alerts, and has its own silences.</Notice>}
        </Form>
      )}
    </Dialog>
  );
}
