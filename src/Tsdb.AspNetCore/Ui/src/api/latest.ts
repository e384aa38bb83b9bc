import { labelsText } from "../promql/labels";
import { instantSelectorsOf, isPerSeries } from "../promql/lookback";
import { gridFor, stepFor } from "../series/grid";
import { longestDistance, sharedLookback } from "../series/holding";
import { maxLines } from "../series/lines";
import { keyOf, type QueryResponse, type Series } from "../series/response";
import { formatDuration, second } from "../text/duration";
import { heldNotice, isSmall, loadHistoriesAt, orPlain, queryConnected, withLookback } from "./histories";
import { defaultLookback, queryInstant } from "./queries";

export interface LatestRequest {
  query: string;
  time: number;
  range: number;
  /** Each includes the former: the series that report at their cadence, those that have fallen silent, and all that had a value in the range. */
  includes: "reporting" | "silent" | "ended";
}

const limit = { limit: maxLines };
const hasValue = ({ values }: Series) => !Number.isNaN(values[0]);

/** Adds to the response of an instant query the series whose last sample precedes the lookback, and the age of each value. */
export const withLatest = (plain: QueryResponse, request: LatestRequest, signal: AbortSignal) =>
  orPlain(loadLatest(plain, request, signal), plain, "Earlier values are not shown", signal);

async function loadLatest(plain: QueryResponse, request: LatestRequest, signal: AbortSignal): Promise<QueryResponse> {
  const { query, includes } = request;
  const selectors = isSmall(plain, 1) ? instantSelectorsOf(query) : [];
  const load = isPerSeries(query) ? ofEachSeries : ofExpression;
  const response = selectors.length ? await load(plain, request, selectors, signal) : plain;
  return includes === "ended" ? withEnded(response, request, selectors, signal) : response;
}

/** The timestamps of the newest samples of each selector. A series that a staleness marker has ended has none. */
const loadStamps = (selectors: string[], time: number, lookback: number, signal: AbortSignal) =>
  Promise.all(selectors.map(async (selector) => (await queryInstant(`timestamp(${selector})`, time, withLookback(lookback), signal)).series));

const timeOf = (stamp: Series) => Math.round(stamp.values[0] * second);
const newestOf = (stamps: Series[]) => (stamps.length ? Math.max(...stamps.map(timeOf)) : Infinity);

/** A result is as old as its oldest operand, and an operand as its newest series that agrees with the result's labels. */
function sampleTimeOf({ labels }: Series, stamps: Series[][], evaluatedAt: number): number {
  const agrees = (stamp: Series) => [...labels].every(([name, value]) => (stamp.labels.get(name) ?? value) === value);
  return Math.min(evaluatedAt, ...stamps.map((operand) => newestOf(operand.filter(agrees))));
}

async function ofEachSeries(plain: QueryResponse, { query, time, range, includes }: LatestRequest, selectors: string[], signal: AbortSignal) {
  const histories = await loadHistoriesAt(selectors, time, range, signal);
  const longest = longestDistance(histories);
  if (includes === "reporting" && longest <= defaultLookback) return plain;

  const lookback = Math.max(range, longest, defaultLookback);
  const [held, [stamps]] = await Promise.all([queryInstant(query, time, withLookback(lookback), signal), loadStamps(selectors, time, lookback, signal)]);
  const times = new Map(stamps.map((stamp) => [keyOf(stamp), timeOf(stamp)]));
  const distances = new Map(histories.map(({ key, maxDistance }) => [key, maxDistance]));
  const current = new Set(plain.series.map(keyOf));
  const series = [...plain.series, ...held.series.filter((one) => !current.has(keyOf(one)))].flatMap((one) => {
    const key = keyOf(one);
    const sampledAt = times.get(key);
    if (sampledAt === undefined) return current.has(key) ? [one] : [];
    const isReporting = current.has(key) || time - sampledAt <= (distances.get(key) ?? 0);
    if (!isReporting && (includes === "reporting" || sampledAt < time - range)) return [];

    // A series with too few samples for a cadence is not known to be overdue.
    return [{ ...one, latest: { time: sampledAt, isOverdue: !isReporting && distances.get(key) !== 0 } }];
  });
  return { ...plain, series, infos: series.length > current.size ? [...plain.infos, heldNotice(longest)] : plain.infos };
}

async function ofExpression(plain: QueryResponse, { query, time, range, includes }: LatestRequest, selectors: string[], signal: AbortSignal) {
  const histories = await loadHistoriesAt(selectors, time, range, signal);
  const lookbackAt = (at: number) => Math.max(defaultLookback, sharedLookback(histories, { start: at, end: at }));
  const evaluate = async (at: number, isOverdue: boolean): Promise<QueryResponse> => {
    const lookback = lookbackAt(at);
    const [held, stamps] = await Promise.all([queryInstant(query, at, withLookback(lookback), signal), loadStamps(selectors, at, lookback, signal)]);
    const series = held.series.map((one) => ({ ...one, latest: { time: sampleTimeOf(one, stamps, at), isOverdue } }));
    return { ...held, series, infos: [...held.infos, heldNotice(lookback)] };
  };
  const current = lookbackAt(time) > defaultLookback ? await evaluate(time, false) : plain;
  if (current.series.length || includes === "reporting") return current;

  // A longer lookback would add up series that never existed together, so the query moves back to when its operands last reported.
  const last = Math.min(...(await loadStamps(selectors, time, range, signal)).map(newestOf));
  const hasCadence = !histories.length || longestDistance(histories) > 0;
  return last < time - lookbackAt(time) ? evaluate(last + 1, hasCadence) : current; // a sample's time may have a fraction of a millisecond
}

async function withEnded(response: QueryResponse, { query, time, range }: LatestRequest, selectors: string[], signal: AbortSignal): Promise<QueryResponse> {
  if (response.isTruncated) return response;
  const earlier = await queryConnected(query, gridFor({ range, end: time }, stepFor(range, 0)), signal);
  const present = response.series.filter(hasValue);
  const keys = new Set(present.map(({ labels }) => labelsText(labels)));
  const isNumber = (value: number) => !Number.isNaN(value);
  const ended = earlier.series.filter(({ labels, values }) => !keys.has(labelsText(labels)) && values.some(isNumber));
  if (!ended.length) return response;

  const window = formatDuration(range + defaultLookback);
  const stamps = await Promise.all(
    selectors.map(async (selector) => (await queryInstant(`ts_of_last_over_time(${selector}[${window}])`, time, limit, signal)).series),
  );
  const lastOf = (one: Series): Series => {
    const index = one.values.findLastIndex(isNumber);
    const latest = { time: sampleTimeOf(one, stamps, one.times[index]), isOverdue: true };
    return { ...one, times: Float64Array.of(time), values: one.values.slice(index, index + 1), latest };
  };
  return { ...response, series: [...present, ...ended.map(lastOf)], isTruncated: earlier.isTruncated };
}
