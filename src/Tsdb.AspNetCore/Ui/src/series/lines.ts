import { type Labels, labelsText, nameLabel, splitLabels, without } from "../promql/labels";
import { unitOfQuery, unitOfValues } from "../promql/units";
import { parseValue, plain, type Unit } from "../text/numbers";
import { compareNaturally, hash } from "../text/strings";
import { type Grid, indexAt, stepCount } from "./grid";
import type { Latest, SampleFinder, Series, TargetResponse } from "./response";
import { type Summary, summarize } from "./thinning";

export const maxLines = 500;

/** A series as the chart and the legend show it. */
export interface Line extends Summary {
  /** Stable for the same labels, across results and browsers. */
  id: string;
  position: number;
  labels: Labels;
  unit: Unit;
  /** One value per step, NaN if missing. For native histograms, the observation count. */
  values: Float64Array;
  /** Defined if `values` show extremes, which occur at different times and so cannot be added up: the values for a stack. */
  stackable?: Float64Array;
  sampleAt?: SampleFinder;
  alias?: string;
  /** Defined for InfluxQL. */
  column?: string;
  /** The last value of an InfluxQL column, if it is not a number. */
  text?: string;
  latest?: Latest;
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
export function linesOf(responses: TargetResponse[], grid: Grid): LineSet {
  const share = fairShare(responses.map((response) => response.series.length));
  const lines = responses.flatMap(({ query, position, series: all }) => {
    const queryUnit = unitOfQuery(query);
    const namesDiffer = new Set(all.map((series) => series.labels.get(nameLabel))).size > 1;
    return all.slice(0, share).map((series): Line => {
      const { labels, peaks, summary, alias, source, texts, latest, sampleAt } = series;
      const unit = labels.has(nameLabel) && queryUnit === plain ? unitOfValues(labels.get(nameLabel)) : queryUnit;
      const values = onGrid(series, grid);
      const id = hash(position + labelsText(namesDiffer ? labels : without(labels, nameLabel)));
      const figures = summary ?? summarize(values);
      const text = source && Number.isNaN(figures.last) ? texts?.at(-1) : undefined;
      const drawn = { values: peaks ?? values, stackable: peaks && values, latest, sampleAt };
      return { id, position, labels, alias, column: source?.column, text, unit: series.histograms.length ? plain : unit, ...drawn, prominence: 0, ...figures };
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

export function onGrid({ times, values, histograms }: Series, grid: Grid): Float64Array {
  if (values.length === stepCount(grid)) return values;
  const all = new Float64Array(stepCount(grid)).fill(NaN);
  for (let i = 0; i < times.length; i++) all[indexAt(grid, times[i])] = values[i];
  for (const [time, { count }] of histograms) all[indexAt(grid, time)] = parseValue(count);
  return all;
}
