import { instantSelectorsOf, isPerSeries } from "../promql/lookback";
import { maxDistanceOf } from "../series/cadence";
import { type Grid, stepCount, stepFor } from "../series/grid";
import { connected, type History, longestDistance, sharedLookback } from "../series/holding";
import { maxLines } from "../series/lines";
import { keyOf, type QueryResponse, type Series } from "../series/response";
import { tenant } from "../state/url";
import { formatDuration, hour, humanizeDuration, minute, second } from "../text/duration";
import { defaultLookback, queryRange } from "./queries";
import { measureSampleInterval } from "./sampling";

/** A short time range has too few samples to show a cadence. */
const minWindow = 6 * hour;
const maxRemembered = 1000;

/** The selectors that had only frequent samples, each for one window and one minute. Saves a request on most refreshes. */
const frequent = new Set<string>();

export const withLookback = (lookback: number) => ({ limit: maxLines, lookback_delta: formatDuration(lookback) });

/** Reading a large query again, over a longer time, would slow down the dashboards of a fleet. */
export const isSmall = ({ isTruncated, samplesRead }: QueryResponse, steps: number) => !isTruncated && samplesRead <= maxLines * steps;

/** Returns the histories of all series of the selectors, or none unless one of them may be too slow for the lookback. */
async function loadHistories(selectors: string[], grid: Grid, signal: AbortSignal): Promise<History[]> {
  const step = Math.max(grid.step, minute);
  const window = Math.ceil(Math.max(grid.end - grid.start, minWindow) / step) * step;
  const mayBeSlow = async (selector: string) => {
    const key = JSON.stringify([tenant.peek(), selector, window, step, Math.floor(grid.end / minute)]);
    if (frequent.has(key)) return false;
    const interval = await measureSampleInterval(selector, window, grid.end, signal);
    if (!interval || 2 * interval > Math.max(defaultLookback, step)) return true;
    if (frequent.size >= maxRemembered) frequent.clear();
    frequent.add(key);
    return false;
  };
  if (!(await Promise.all(selectors.map(mayBeSlow))).includes(true)) return [];

  const measured = { start: grid.end - window, end: grid.end, step };
  const responses = await Promise.all(selectors.map((selector) => queryRange(`timestamp(${selector})`, measured, withLookback(2 * window), signal)));
  return responses.some(({ isTruncated }) => isTruncated)
    ? []
    : responses.flatMap(({ series }, i) => series.map((one) => historyOf(selectors[i], one, measured)));
}

/** Like `loadHistories`, for the values at one time. The steps of a long range hide a cadence of minutes, so they serve only where the last hours show none. */
export async function loadHistoriesAt(selectors: string[], time: number, range: number, signal: AbortSignal): Promise<History[]> {
  const [recent, whole] = await Promise.all([
    loadHistories(selectors, { start: time, end: time, step: minute }, signal),
    range > minWindow ? loadHistories(selectors, { start: time - range, end: time, step: stepFor(range, Infinity) }, signal) : [],
  ]);
  const started = recent.filter(({ times }) => times[0] > time - minWindow);
  const byPrecedence = [...started, ...whole, ...recent.filter(({ maxDistance }) => maxDistance)];
  return [...new Map(byPrecedence.map((history) => [history.selector + history.key, history])).values()];
}

/** The lookback exceeds the grid, so a step is missing only after a staleness marker. */
function historyOf(selector: string, stamps: Series, { end, step }: Grid): History {
  const all = stamps.values.map((seconds) => Math.round(seconds * second));
  const times = [...new Set(all)];
  const ends = new Set(all.filter((_, i) => stamps.times[i] < end && stamps.times[i + 1] !== stamps.times[i] + step));
  return { selector, key: keyOf(stamps), times, maxDistance: maxDistanceOf(times), ends };
}

/** Returns the refined response, or else the plain one with the reason. */
export const orPlain = (refined: Promise<QueryResponse>, plain: QueryResponse, consequence: string, signal: AbortSignal) =>
  refined.catch((error: Error): QueryResponse => {
    if (signal.aborted) throw error;
    return { ...plain, warnings: [...plain.warnings, `${consequence}: ${error.message}`] };
  });

export const heldNotice = (lookback: number) =>
  `Slow series keep their value until their next sample, for up to ${humanizeDuration(lookback)}. In rules and the API, this needs last_over_time.`;

/** Like `queryRange`, but a series that reports less often than the lookback keeps its value until its next sample. */
export async function queryConnected(query: string, grid: Grid, signal: AbortSignal): Promise<QueryResponse> {
  const plain = await queryRange(query, grid, { limit: maxLines }, signal);
  const isComplete =
    isPerSeries(query) &&
    grid.end - grid.start > defaultLookback &&
    plain.series.length > 0 &&
    plain.series.every(({ times }) => times.length === stepCount(grid));
  if (isComplete || !isSmall(plain, stepCount(grid)) || plain.series.some(({ histograms }) => histograms.length)) return plain;
  return orPlain(connect(plain, query, grid, signal), plain, "Slow series are not connected", signal);
}

async function connect(plain: QueryResponse, query: string, grid: Grid, signal: AbortSignal): Promise<QueryResponse> {
  const histories = await loadHistories(instantSelectorsOf(query), grid, signal);
  const now = Math.min(grid.end, Date.now());
  const lookback = isPerSeries(query) ? longestDistance(histories) : sharedLookback(histories, { ...grid, end: now });
  if (lookback <= Math.max(defaultLookback, grid.step)) return plain;

  const held = await queryRange(query, grid, withLookback(lookback), signal);
  const series = isPerSeries(query) ? eachConnected(plain.series, held.series, histories, grid, now) : held.series;

  // The server may be configured with a lookback that is longer still.
  const countOf = (all: Series[]) => all.reduce((sum, { times }) => sum + times.length, 0);
  return countOf(series) < countOf(plain.series) ? plain : { ...held, series, infos: [...held.infos, heldNotice(lookback)] };
}

function eachConnected(plain: Series[], held: Series[], histories: History[], grid: Grid, now: number): Series[] {
  const series = new Map(plain.map((one) => [keyOf(one), one]));
  const heldByKey = new Map(held.map((one) => [keyOf(one), one]));
  for (const history of histories) {
    const one = heldByKey.get(history.key);
    if (one) series.set(history.key, connected(series.get(history.key), one, history, grid, now));
  }
  return [...series.values()].filter(({ times }) => times.length);
}
