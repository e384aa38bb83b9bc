import { nameLabel, toLabels } from "../promql/labels";
import { selectorsOf } from "../promql/selectors";
import { unitOfName } from "../promql/units";
import { type Exemplar, thinned } from "../series/exemplars";
import type { Interval } from "../series/grid";
import { second } from "../text/duration";
import { parseValue } from "../text/numbers";
import { call } from "./client";

interface SeriesExemplars {
  seriesLabels: Record<string, string>;
  exemplars: { labels: Record<string, string>; value: string; timestamp: number }[];
}

/** Returns as many exemplars of the series that a PromQL query reads as a chart can show. */
export async function queryExemplars(query: string, interval: Interval, signal: AbortSignal): Promise<Exemplar[]> {
  const selectors = selectorsOf(query).map(({ text }) => text);
  if (!selectors.length) return [];
  const parameters = { query: selectors.join(" or "), start: interval.start / second, end: interval.end / second };
  const all = (await call<SeriesExemplars[]>("POST", "query_exemplars", parameters, signal)).flatMap((series) => {
    const seriesLabels = toLabels(series.seriesLabels);
    const unit = unitOfName(seriesLabels.get(nameLabel));
    return series.exemplars.map(({ labels, value, timestamp }) => ({
      time: Math.round(timestamp * second),
      value: parseValue(value),
      unit,
      labels: toLabels(labels),
      seriesLabels,
    }));
  });
  return thinned(all, interval);
}
