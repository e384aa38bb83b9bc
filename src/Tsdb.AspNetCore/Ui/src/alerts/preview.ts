import { queryRange } from "../api/queries";
import type { Grid, Interval } from "../series/grid";
import { minute, second } from "../text/duration";
import type { Condition, Subject } from "./condition";
import { episodesOf } from "./episodes";
import { isLatched, measureOf, presenceOf } from "./rules";

export const maxPreviewed = 50;
const maxSteps = 10_000;

/** Two steps per sample, if the range allows, so that none is skipped. */
function gridOf({ start, end }: Interval, cadence: number): Grid {
  const step = Math.ceil(Math.max((end - start) / maxSteps, Math.min(cadence / 2, minute)) / second) * second;
  return { start: end - Math.ceil((end - start) / step) * step, end, step };
}

/** For silence, the value is 1 while a series reports, and then 0. */
function queryOf(subject: Subject, condition: Condition): string {
  if (condition.kind !== "silent") return measureOf(subject, condition);
  const { known, alive } = presenceOf(subject, condition);
  return `${alive} or 0 * ${known}`;
}

/** The rule's own expression cannot be used, because it reads the alerts that it has produced. */
export async function loadPreview(subject: Subject, condition: Condition, interval: Interval, signal: AbortSignal) {
  const grid = gridOf(interval, subject.cadence);
  const { series, isTruncated } = await queryRange(queryOf(subject, condition), grid, { limit: maxPreviewed }, signal);
  const episodes = series.flatMap((one) => episodesOf(one, grid, condition, isLatched(subject, condition))).sort((a, b) => b.start - a.start);
  return { condition, grid, series: series.filter(({ times }) => times.length), isTruncated, episodes };
}

export type Preview = Awaited<ReturnType<typeof loadPreview>>;
