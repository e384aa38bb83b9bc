import type { Labels } from "../promql/labels";
import type { Series } from "../series/response";
import type { Condition } from "./condition";

/** A time during which an alert fires. */
export interface Episode {
  labels: Labels;
  start: number;
  /** Undefined if it lasts to the end of the range. */
  end?: number;
}

export const meets = (value: number, { kind, threshold }: Condition) => (kind === "above" ? value > threshold : value < threshold);

/** Replays a condition over the points of a line. Each value holds until the next, or until its series has missed one. */
export function episodesOf({ labels, times, values, gaps, cadence }: Series, rangeEnd: number, condition: Condition): Episode[] {
  const { kind, duration, survivesSilence } = condition;
  const spans: [start: number, end: number][] = [];
  for (const [i, time] of times.entries()) {
    const next = times[i + 1] ?? Infinity;
    const fallsSilent = cadence > 0 && (gaps.has(i + 1) || (next === Infinity && rangeEnd - time > 1.5 * cadence));
    const end = fallsSilent && !survivesSilence && kind !== "silent" ? time + cadence : next;
    const last = spans.at(-1);
    if (kind === "silent") spans.push([time, end]);
    else if (meets(values[i], condition) && last?.[1] === time) last[1] = end;
    else if (meets(values[i], condition)) spans.push([time, end]);
  }
  return spans
    .filter(([start, end]) => start + duration < end && start + duration <= rangeEnd)
    .map(([start, end]) => ({ labels, start: start + duration, end: end === Infinity ? undefined : end }));
}
