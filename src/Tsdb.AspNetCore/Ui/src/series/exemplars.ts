import { type Labels, nameLabel } from "../promql/labels";
import type { Unit } from "../text/numbers";
import type { Interval } from "./grid";

/** One observation behind a series, usually with the ID of its trace. */
export interface Exemplar {
  time: number;
  value: number;
  unit: Unit;
  labels: Labels;
  seriesLabels: Labels;
}

const slots = 100;

/** Keeps the largest exemplar of each 1% of the interval. More would hide the lines, and the outliers are the ones worth tracing. */
export function thinned(exemplars: Exemplar[], { start, end }: Interval): Exemplar[] {
  const largest = new Map<number, Exemplar>();
  for (const exemplar of exemplars) {
    const slot = Math.floor(((exemplar.time - start) / (end - start)) * slots);
    if (exemplar.value > (largest.get(slot)?.value ?? -Infinity)) largest.set(slot, exemplar);
  }
  return [...largest.values()];
}

/** Returns true if the exemplar's series can be part of a result with these labels. */
export const belongsTo = ({ seriesLabels }: Exemplar, labels: Labels) =>
  [...labels].every(([name, value]) => name === nameLabel || name === "le" || (seriesLabels.get(name) ?? value) === value);
