import { type Labels, labelsText, nameLabel, splitLabels, without } from "../promql/labels";
import { unitOfQuery, unitOfValues } from "../promql/units";
import { plain, type Unit } from "../text/numbers";
import { compareNaturally, hash } from "../text/strings";
import { type Grid, stepFor } from "./grid";
import type { Series, TargetResponse } from "./response";

export const maxLines = 500;

/** A series as the chart and the legend show it. */
export interface Line extends Series {
  /** Stable for the same labels, across results and browsers. */
  id: string;
  position: number;
  unit: Unit;
  /** Defined for a statement. */
  column?: string;
  /** From 0 to 1: the size of the mean, relative to the largest among the lines on the same axis. */
  prominence: number;
}

export interface LineSet {
  lines: Line[];
  common: Labels;
  differing: string[];
  hasSeveralQueries: boolean;
}

/** Returns the lines sorted by query, then by labels. */
export function linesOf(responses: TargetResponse[]): LineSet {
  const share = fairShare(responses.map((response) => response.series.length));
  const lines = responses.flatMap(({ query, position, series: all }) => {
    const queryUnit = unitOfQuery(query);
    const namesDiffer = new Set(all.map((series) => series.labels.get(nameLabel))).size > 1;
    return all.slice(0, share).map((series): Line => {
      const { labels, source, histograms } = series;
      const unit = labels.has(nameLabel) && queryUnit === plain ? unitOfValues(labels.get(nameLabel)) : queryUnit;
      const id = hash(position + labelsText(namesDiffer ? labels : without(labels, nameLabel)));
      return { ...series, id, position, column: source?.column, unit: histograms.size ? plain : unit, prominence: 0 };
    });
  });
  for (const onAxis of Map.groupBy(lines, ({ unit }) => `${unit.of} ${!unit.perSecond}`).values()) {
    const largest = Math.max(...onAxis.map(({ mean }) => Math.abs(mean) || 0));
    for (const line of onAxis) line.prominence = Math.abs(line.mean) / largest || 0;
  }
  const { common, differing } = splitLabels(lines.map((line) => line.labels));
  const byLabels = (a: Line, b: Line) => {
    const name = differing.find((name) => a.labels.get(name) !== b.labels.get(name)) ?? "";
    return compareNaturally(a.labels.get(name) ?? "", b.labels.get(name) ?? "");
  };
  return { lines: lines.sort((a, b) => a.position - b.position || byLabels(a, b)), common, differing, hasSeveralQueries: responses.length > 1 };
}

/** The name of a series that no label tells apart from others: its metric, or else its query on one line. */
export const seriesName = (labels: Labels, query: string) => labels.get(nameLabel) ?? query.trim().replace(/\s+/g, " ");

/** The line limit of each query, so that a large result does not crowd out a small one. */
function fairShare(counts: number[]): number {
  const total = (share: number) => counts.reduce((sum, count) => sum + Math.min(count, share), 0);
  let share = maxLines;
  while (total(share) > maxLines) share--;
  return share;
}

/**
 * Returns the time axis of some results. A statement chooses its own times, so one that ignores the range is shown where its rows are.
 * @param keepsRange Tells from the first and the last row whether the range is shown all the same.
 */
export function drawnGrid(responses: TargetResponse[], requested: Grid, hasBars: boolean, keepsRange: (first: number, last: number) => boolean): Grid {
  const all = responses.flatMap(({ series }) => series).filter(({ times }) => times.length);
  if (!all.length) return requested;
  const first = Math.min(...all.map(({ times }) => times[0]));
  const last = Math.max(...all.map(({ times, ends }) => (hasBars && ends ? ends : times)[times.length - 1]));
  if (!responses.some(({ usesRange }) => usesRange) && !keepsRange(first, last))
    return { start: first, end: last > first ? last : first + requested.step, step: stepFor(last - first, innerWidth) };

  // A line of bins begins where its first bin does. A bar is cut, as its rows are.
  const starts = all.flatMap(({ times, ends }) => (!hasBars && ends && ends[0] > requested.start ? times[0] : []));
  return { ...requested, start: Math.min(requested.start, ...starts) };
}
