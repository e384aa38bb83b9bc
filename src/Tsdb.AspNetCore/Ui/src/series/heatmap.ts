import { type Labels, labelsText, without } from "../promql/labels";
import { selectorsOf } from "../promql/selectors";
import { unitOfName } from "../promql/units";
import { parseValue, plain, roundStep, type Unit } from "../text/numbers";
import { compare, hash } from "../text/strings";
import { type Grid, indexAt, stepCount } from "./grid";
import type { Series, TargetResponse } from "./response";

/** A native histogram, or the series of a classic histogram (identical except for `le`). */
export interface Distribution {
  id: string;
  query: string;
  position: number;
  labels: Labels;
  series: Series[];
}

/** A non-empty bucket, as two indexes into the bounds. It spans several rows if a native histogram's resolution was reduced. */
export interface Cell {
  from: number;
  to: number;
  count: number;
}

export interface Heatmap {
  /** The times of the columns. */
  grid: Grid;
  bounds: number[];
  columns: Cell[][];
  maxCount: number;
  boundUnit: Unit;
  countUnit: Unit;
}

const countedRows = 20;
const countedColumns = 60;

const maxCountOf = (columns: Cell[][]) => columns.flat().reduce((maxCount, cell) => Math.max(maxCount, cell.count), 0);
const upperBound = (series: Series) => parseValue(series.labels.get("le") ?? "NaN");
const isNative = (series: Series) => series.histograms.size > 0;

export const hasObservations = ({ series }: Distribution) => series.some(({ values }) => values.some((value) => value > 0));

/** Empty unless the results contain only histograms. */
export function distributionsOf(responses: TargetResponse[]): Distribution[] {
  if (!responses.every((response) => response.series.every((series) => isNative(series) || !Number.isNaN(upperBound(series))))) return [];
  return responses.flatMap(({ query, position, series: all }) =>
    [...Map.groupBy(all, (series) => labelsText(without(series.labels, "le")))]
      .filter(([, series]) => series.length > 1 || isNative(series[0]))
      .map(([key, series]) => ({ id: hash(position + key), query, position, labels: without(series[0].labels, "le"), series })),
  );
}

export function heatmapOf({ query, series }: Distribution, { end, step }: Grid): Heatmap {
  const grid = { start: Math.min(...series.map(({ times }) => times[0])), end, step: Math.max(step, series[0].cadence) };
  const columns = Array.from({ length: stepCount(grid) }, (): Cell[] => []);
  const native = series.find(isNative);
  const bounds = native ? fillNative(columns, native, grid) : fillClassic(columns, series, grid);
  return {
    grid,
    bounds: bounds.length > 1 ? bounds : [-Infinity, Infinity],
    columns,
    maxCount: maxCountOf(columns),
    boundUnit: unitOfName(selectorsOf(query).at(0)?.name),
    countUnit: { of: "plain", perSecond: /\bi?rate\s*\(/.test(query) },
  };
}

/** Counts plain values in buckets of equal width. Neighboring steps are merged, because a cell needs many values. Undefined if there are no numbers. */
export function countedHeatmap(series: Series[], { start, end, step }: Grid): Heatmap | undefined {
  const numeric = series.filter(({ min }) => !Number.isNaN(min));
  const [min, max] = [Math.min(...numeric.map(({ min }) => min)), Math.max(...numeric.map(({ max }) => max))];
  const width = roundStep(Math.max(max / countedRows - min / countedRows, Math.abs(max) * 1e-3) || 1);
  if (!numeric.length) return undefined;

  const rowOf = (value: number) => Math.floor(value / width + 1e-9);
  const bounds = Array.from({ length: rowOf(max) - rowOf(min) + 2 }, (_, row) => (rowOf(min) + row) * width);
  const merged = Math.ceil((end - start) / step / countedColumns) * step;
  const grid = { start, end: start + Math.ceil((end - start) / merged) * merged, step: merged };
  const cells = Array.from({ length: stepCount(grid) }, () => bounds.slice(1).map((_, row): Cell => ({ from: row, to: row + 1, count: 0 })));
  for (const { times, values } of series) {
    for (const [i, value] of values.entries()) {
      if (Number.isFinite(value) && times[i] >= start && times[i] <= end) cells[indexAt(grid, times[i])][rowOf(value) - rowOf(min)].count++;
    }
  }
  const columns = cells.map((column) => column.filter(({ count }) => count));
  return { grid, bounds, columns, maxCount: maxCountOf(columns), boundUnit: plain, countUnit: plain };
}

function fillClassic(columns: Cell[][], series: Series[], grid: Grid): number[] {
  const buckets = series.toSorted((a, b) => compare(upperBound(a), upperBound(b)));
  const totals = buckets.map(({ times, values }) => {
    const ofSteps = new Float64Array(columns.length).fill(NaN);
    for (const [i, time] of times.entries()) ofSteps[indexAt(grid, time)] = values[i];
    return ofSteps;
  });
  for (const [step, column] of columns.entries()) {
    let below = 0;
    let from = 0;
    for (const [row, { [step]: total }] of totals.entries()) {
      if (!Number.isFinite(total)) continue;

      // Rates of equal counters can differ in their last bits.
      if (total - below > below * 1e-12) column.push({ from, to: row + 1, count: total - below });
      below = Math.max(below, total);
      from = row + 1;
    }
  }
  return [upperBound(buckets[0]) > 0 ? 0 : -Infinity, ...buckets.map(upperBound)];
}

function fillNative(columns: Cell[][], { times, histograms }: Series, grid: Grid): number[] {
  const boundTexts = new Set([...histograms].flatMap(([, { buckets = [] }]) => buckets.flatMap(([, lower, upper]) => [lower, upper])));
  const bounds = [...new Set([...boundTexts].map(parseValue))].sort(compare);
  const rows = new Map([...boundTexts].map((bound) => [bound, bounds.indexOf(parseValue(bound))]));
  for (const [i, { buckets = [] }] of histograms) {
    columns[indexAt(grid, times[i])] = buckets
      .map(([, lower, upper, count]) => ({ from: rows.get(lower) ?? 0, to: rows.get(upper) ?? 0, count: parseValue(count) }))
      .filter((cell) => cell.count > 0);
  }
  return bounds;
}
