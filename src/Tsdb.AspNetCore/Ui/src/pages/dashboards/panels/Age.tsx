import type { Latest } from "../../../series/response";
import { utc } from "../../../state/url";
import { humanizeDuration, minute, second } from "../../../text/duration";
import { formatTime } from "../../../text/time";
import { useNow } from "../../../widgets/hooks";

/** A series that is scraped every minute shows no age. */
const minAge = 90 * second;

/** The age of a value, unless it is recent. @param end The end of a fixed time range. */
export function Age({ latest, end }: { latest: Latest | undefined; end: number | undefined }) {
  const now = useNow(latest !== undefined && end === undefined, 15 * second);
  if (!latest) return null;
  const age = Math.min(end ?? now, now) - latest.time;
  if (age < minAge && !latest.isOverdue) return null;

  const precision = age < minute ? second : minute;
  const text = `${humanizeDuration(age - (age % precision))} ${end !== undefined && end < now ? "before the end" : "ago"}`;
  return (
    <small class={latest.isOverdue ? "age overdue" : "age"} title={`Last value at ${formatTime(latest.time, utc.value)}`}>
      {latest.isOverdue ? `last seen ${text}` : text}
    </small>
  );
}
