import { expandMacros, usesRateInterval } from "../promql/macros";
import { selectorsOf } from "../promql/selectors";
import type { Grid } from "../series/grid";
import { tenant } from "../state/url";
import { formatDuration, minute, second } from "../text/duration";
import { queryInstant } from "./queries";

const recent = 15 * minute;
const maxRemembered = 200;

/** Saves a request on each refresh. Entries are valid for the 15 min in which their range ends. */
const remembered = new Map<string, number>();

/** Like `sampleIntervalOf`, for exactly one window and without a cache. */
export async function measureSampleInterval(selector: string, window: number, end: number, signal?: AbortSignal): Promise<number | undefined> {
  const samples = `(${selector}[${formatDuration(window)}])`;
  const query = `max((ts_of_last_over_time${samples} - ts_of_first_over_time${samples}) / (count_over_time${samples} - 1))`;
  const response = await queryInstant(query, end, { limit: 1, timeout: "2s" }, signal).catch(() => undefined);
  const seconds = response?.series.at(0)?.values[0];
  return seconds ? Math.max(1, Math.round(seconds)) * second : undefined;
}

/** Returns the mean time between the samples of the sparsest series near the end of a range; undefined if no series has 2 samples. */
export async function sampleIntervalOf(selector: string, range: number, end: number, signal?: AbortSignal): Promise<number | undefined> {
  const key = JSON.stringify([tenant.peek(), selector, Math.floor(end / recent)]);
  const interval =
    remembered.get(key) ??
    (await measureSampleInterval(selector, recent, end, signal)) ??
    (range > recent ? await measureSampleInterval(selector, range, end, signal) : undefined);
  if (remembered.size >= maxRemembered) remembered.clear();
  if (interval) remembered.set(key, interval);
  return interval;
}

/** Expands the macros of a PromQL query. The server does not know how often a series is written, so `$__rate_interval` is derived from its samples. */
export async function expandQuery(query: string, { start, end, step }: Grid, signal?: AbortSignal, range = end - start): Promise<string> {
  const selectors = usesRateInterval(query) ? new Set(selectorsOf(query).map(({ text }) => text)) : [];
  const intervals = await Promise.all([...selectors].map((selector) => sampleIntervalOf(selector, range, end, signal)));
  return expandMacros(query, { step, range, sampleInterval: Math.max(0, ...intervals.map((interval) => interval ?? 0)) || undefined });
}
