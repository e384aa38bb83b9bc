import type { Panel } from "../api/dashboards";
import { isInfluxQL } from "../influxql/statements";
import { stepFor } from "../series/grid";
import { day, hour, minute, second } from "../text/duration";

/** Grafana's smallest step for PromQL, unless the data source names another. */
const scrapeInterval = 15 * second;

const axesPx = 100;

/** Stands in for the width of a panel that draws no time axis: its values must not depend on the window. */
const figuresPx = 400;

const shortSteps = [
  ...[1, 10, 20, 50, 100, 200, 500],
  ...[second, minute].flatMap((unit) => [1, 2, 5, 10, 15, 20, 30].map((count) => count * unit)),
  ...[1, 2, 3, 6, 12].map((count) => count * hour),
];
const longSteps = [
  { from: 42 * day, step: 365 * day },
  { from: 21 * day, step: 30 * day },
  { from: 7 * day, step: 7 * day },
  { from: day, step: day },
];

/** Rounds as Grafana does: below a day, to the nearest step. */
const rounded = (exact: number) =>
  longSteps.find(({ from }) => exact >= from)?.step ?? shortSteps.findLast((step, i) => exact >= (step + shortSteps[i - 1]) / 2) ?? 1;

/** Returns the step before the panel's `interval` applies: about one per pixel. Queries written for Grafana, such as a sum by `$__interval`, rely on that. */
export function panelStep({ type, steps, interval, language, queries = [] }: Panel, range: number, panelPx: number): number {
  const widthPx = type === "timeseries" || type === "heatmap" ? panelPx : figuresPx;
  const step = rounded(range / (steps ?? widthPx));
  if (interval || language || queries.some(({ query }) => isInfluxQL(query))) return step;

  // Unlike in Grafana, a short range still shows samples that are more frequent.
  return Math.max(step, Math.min(scrapeInterval, stepFor(range, widthPx - axesPx)));
}
