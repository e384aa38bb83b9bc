import { describeMetric, findSeries } from "../../../api/catalog";
import { queryChart } from "../../../api/charts";
import { queryInstant } from "../../../api/queries";
import { grouped, groupingLabels, maxGroups } from "../../../promql/grouping";
import { selectorsOf } from "../../../promql/selectors";
import { maxLines } from "../../../series/lines";
import { formatDuration, minute, second, year } from "../../../text/duration";
import type { Period } from "../../../text/time";
import { stepOf } from "./evaluate";

/** A best-effort auxiliary query with a short timeout. */
async function probe(query: string, time: number, signal?: AbortSignal) {
  const response = await queryInstant(query, time, { limit: 1, timeout: "2s" }, signal).catch(() => undefined);
  return response?.at(0);
}

async function timeOf(query: string, signal?: AbortSignal): Promise<number | undefined> {
  const found = await probe(query, Date.now() + year, signal); // a writer's clock may be ahead
  return found?.value === undefined ? undefined : Math.ceil(found.value * second);
}

export const newestSample = (selector: string, signal?: AbortSignal) => timeOf(`max(ts_of_last_over_time(${selector}[100y]))`, signal);

/** Returns a period of length `range` that ends at the newest sample. If it would contain fewer than 5 samples, it extends back to the oldest. */
export async function periodUpTo(selector: string, newest: number, range: number, signal?: AbortSignal): Promise<Period> {
  const count = await probe(`max(count_over_time(${selector}[${formatDuration(range)}]))`, newest, signal);
  const oldest = (count?.value ?? Infinity) < 5 ? await timeOf(`min(ts_of_first_over_time(${selector}[100y]))`, signal) : undefined;
  const end = Math.ceil(newest / minute) * minute;
  return { range: Math.max(range, Math.ceil((end - (oldest ?? end)) / minute) * minute), end };
}

/** Builds a default query for the metric's type. If the given period has no samples, returns one that does. */
export async function defaultQueryFor(selector: string, { range, end }: Period, signal?: AbortSignal): Promise<Period & { query: string }> {
  const name = selectorsOf(selector).at(0)?.name ?? "";
  const lastIn = (period: Period) => probe(`last_over_time(${selector}[${formatDuration(period.range)}])`, period.end ?? Date.now(), signal);
  let period = { range, end };
  let sample = await lastIn(period);
  const newest = sample ? undefined : await newestSample(selector, signal);
  if (newest !== undefined) {
    period = newest <= Date.now() && newest > Date.now() - range ? { range, end: undefined } : await periodUpTo(selector, newest, range, signal);
    sample = await lastIn(period);
  }

  const until = period.end ?? Date.now();
  const [series, metadata] = await Promise.all([
    findSeries({ match: selector, start: until - period.range, end: until, limit: maxLines }, signal).catch(() => []),
    describeMetric(name, signal).catch(() => undefined),
  ]);
  const isClassic = name.endsWith("_bucket") && series.some((labels) => labels.has("le"));
  const isCumulative = isClassic || (sample && sample.value === undefined) || metadata?.type === "counter" || /_(total|sum|count)$/.test(name);
  const query =
    isCumulative && !metadata?.type.startsWith("gauge") ? `rate(${selector}[${await rateWindow(selector, period.range, until, signal)}])` : selector;
  return { ...period, query: series.length > maxGroups ? grouped(query, isClassic ? "le" : groupingLabels(series).at(0)?.label) : query };
}

/** At least 4 steps, 4 sample intervals and 1 min. OpenTelemetry SDKs send one sample per minute, for which a 1 min window returns no rate. */
async function rateWindow(selector: string, range: number, end: number, signal?: AbortSignal): Promise<string> {
  const chart = await queryChart({ query: selector, form: "figures", reduce: "last", limit: 100 }, { start: end - range, end }, signal).catch(() => undefined);
  const interval = Math.max(0, ...(chart?.series.map(({ cadence }) => cadence) ?? []));
  return formatDuration(Math.max(minute, 4 * stepOf({ range, step: undefined }), Math.round((4 * interval) / minute) * minute));
}
