import type { Labels } from "../promql/labels";
import type { Unit } from "../text/numbers";

/** One observation behind a series, usually with the ID of its trace. */
export interface Exemplar {
  time: number;
  value: number;
  unit: Unit;
  labels: Labels;
  seriesLabels: Labels;
}
