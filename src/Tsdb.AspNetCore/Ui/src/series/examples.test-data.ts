import { toLabels } from "../promql/labels";
import type { Series, TargetResponse } from "./response";

/** A series with a point every second. */
export function series(labels: Record<string, string>, ...values: number[]): Series {
  const numbers = values.filter(Number.isFinite);
  const [sum, last] = [numbers.reduce((total, value) => total + value, 0), numbers.at(-1) ?? NaN];
  const figures = { sum, mean: sum / numbers.length, min: Math.min(...numbers), max: Math.max(...numbers), first: numbers[0], last, reduced: last };
  const times = Float64Array.from(values, (_, i) => i * 1000);
  return { labels: toLabels(labels), times, values: Float64Array.from(values), gaps: new Set(), histograms: new Map(), cadence: 1000, ...figures };
}

export const response = (...series: Series[]): TargetResponse => ({
  query: "q",
  position: 0,
  series,
  isStatement: false,
  columns: [],
  rowCount: 0,
  step: 1000,
  warnings: [],
  infos: [],
});
