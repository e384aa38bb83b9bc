import { labelValues } from "../api/catalog";
import type { Panel, Variable } from "../api/dashboards";
import { queryInstant, queryRange } from "../api/queries";
import { measureSampleInterval } from "../api/sampling";
import { expandMacros, usesRateInterval } from "../promql/macros";
import { selectorsOf } from "../promql/selectors";
import { type Grid, gridFor } from "../series/grid";
import { maxLines } from "../series/lines";
import type { TargetResponse } from "../series/response";
import { minute, second } from "../text/duration";
import { compareNaturally } from "../text/strings";
import type { Period } from "../text/time";
import { createLimiter } from "./createLimiter";
import { type Bindings, interpolateQuery } from "./variables";

export const maxOptions = 1000;

/** Assumed until it is measured, and the least that is used. */
export const minSampleInterval = 15 * second;

/** Browsers open 6 connections to a server. One is left for what the user does meanwhile. */
const limited = createLimiter(5);

/** What the panels of a dashboard share. */
export interface Scope extends Period {
  bindings: Bindings;
  sampleInterval: number;
  /** The refresh interval, if any. */
  live: number | undefined;
  /** Counts the manual refreshes. */
  round: number;
}

export interface PanelRequest extends Period {
  queries: string[];
  /** Undefined for the values at the end of the range. */
  step: number | undefined;
}

export interface PanelData {
  grid: Grid;
  responses: TargetResponse[];
}

export function requestOf({ type, reduce, queries = [] }: Panel, { bindings, range, end, sampleInterval }: Scope, step: number): PanelRequest {
  const isInstant = (type === "stat" || type === "table") && !reduce;
  const expanded = queries.map(({ query }) => expandMacros(interpolateQuery(query, bindings), { step, range, sampleInterval }));
  return { queries: expanded, range, end, step: isInstant ? undefined : step };
}

export async function loadPanel({ queries, range, end, step }: PanelRequest, signal: AbortSignal): Promise<PanelData> {
  const time = end ?? Date.now();

  // A step in the future shows the newest sample of a gauge, but would make a rate dip.
  const hasRate = queries.some((query) => /\b(rate|increase|delta)\s*\(/.test(query));
  const grid = step ? gridFor({ range, end: end ?? (hasRate ? time - (time % step) : undefined) }, step) : { start: time, end: time, step: 1 };
  const send = (query: string) => (step ? queryRange(query, grid, { limit: maxLines }, signal) : queryInstant(query, time, { limit: maxLines }, signal));
  return { grid, responses: await Promise.all(queries.map(async (query, position) => ({ query, position, ...(await limited(() => send(query))) }))) };
}

export async function loadOptions({ label, match, values = [] }: Variable, bindings: Bindings, { range, end = Date.now() }: Period, signal: AbortSignal) {
  if (!label) return { options: values, isTruncated: false };
  const found = await labelValues(label, { match: match && interpolateQuery(match, bindings), start: end - range, end, limit: maxOptions + 1 }, signal);
  return { options: found.slice(0, maxOptions).sort(compareNaturally), isTruncated: found.length > maxOptions };
}

/** The selectors whose samples determine `$__rate_interval`: those of the first query that uses it. One measurement serves all panels. */
export function sampledSelectors(panels: Panel[], bindings: Bindings): string[] {
  const queries = panels.flatMap((panel) => panel.queries ?? []).map(({ query }) => interpolateQuery(query, bindings));
  return [...new Set(selectorsOf(queries.find(usesRateInterval) ?? "").map(({ text }) => text))].slice(0, 2);
}

/** Rounded up, so that jitter does not change the queries. It is not cached, because the first samples of a process are not typical. */
export async function loadSampleInterval(selectors: string[], end: number | undefined, signal: AbortSignal): Promise<number> {
  const intervals = await Promise.all(selectors.map((selector) => limited(() => measureSampleInterval(selector, 15 * minute, end ?? Date.now(), signal))));
  return minSampleInterval * Math.max(1, ...intervals.map((interval = 0) => Math.ceil(interval / minSampleInterval - 0.1)));
}
