import type { LabelMap, Rule } from "../../api/monitoring";
import { matcherText } from "../../promql/labels";
import { utc } from "../../state/url";
import { newQueryView } from "../../state/view";
import { formatDuration, second, timeSince } from "../../text/duration";
import { formatSeconds } from "../../text/numbers";
import { formatTime } from "../../text/time";
import { Link } from "../../widgets/Button";
import { useNow } from "../../widgets/hooks";
import { ChartLink } from "./ChartLink";
import { parseEventTime } from "./listing";

export function LabelChips({ labels = {}, omit }: { labels?: LabelMap; omit?: string }) {
  return (
    <div class="chips">
      {Object.entries(labels).map(
        ([name, value]) =>
          name !== omit && (
            <bdi key={name} class="chip" dir="ltr">
              {matcherText(name, "=", value)}
            </bdi>
          ),
      )}
    </div>
  );
}

export const State = ({ of }: { of: string }) => <span class={`state state-${of}`}>{of === "err" ? "error" : of}</span>;

export const LastError = ({ text }: { text: string | undefined }) =>
  text ? (
    <p class="failure">
      <bdi>{text}</bdi>
    </p>
  ) : null;

export function Ago({ time }: { time: string }) {
  const at = parseEventTime(time);
  useNow(at !== undefined, second);
  return at ? <span title={formatTime(at, utc.value)}>{timeSince(at)} ago</span> : "never";
}

/** The duration of a scrape or evaluation that may not have happened yet. */
export const durationOf = (time: string, seconds: number) => (parseEventTime(time) ? formatSeconds(seconds) : "–");

export function Expression({ rule: { query, db, chart } }: { rule: Rule }) {
  const code = <code>{query}</code>;
  const view = { ...newQueryView, queries: [query], end: undefined, ...(db && ({ sql: true, db, display: "table" } as const)) };
  return <p>{chart ? <ChartLink subject={{ ...chart, query }}>{code}</ChartLink> : <Link to={view}>{code}</Link>}</p>;
}

export const RuleDefinition = ({ rule }: { rule: Rule }) => (
  <>
    <p>
      <strong>
        <bdi>{rule.name}</bdi>
      </strong>{" "}
      <span class="muted">
        {rule.state ? "alert" : "record"}
        {!!rule.duration && `, for ${formatDuration(rule.duration * second)}`}
      </span>{" "}
      {rule.state && rule.state !== "inactive" && <State of={rule.state} />}
    </p>
    <Expression rule={rule} />
    <LabelChips labels={rule.labels} />
    <LastError text={rule.lastError} />
    {rule.warning && (
      <p class="rule-warning">
        <bdi>{rule.warning}</bdi>
      </p>
    )}
  </>
);
