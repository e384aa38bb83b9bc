import type { Panel } from "../api/dashboards";
import { queryGraph } from "../api/graphs";
import { queryInflux } from "../api/influx";
import { queryInstant, queryRange } from "../api/queries";
import { measureSampleInterval } from "../api/sampling";
import { findDatabase } from "../api/schema";
import { gridOf, newest, resampled } from "../influxql/drawing";
import { isInfluxQL, usesTimeFilter } from "../influxql/statements";
import { expandMacros, usesRateInterval } from "../promql/macros";
import { selectorsOf } from "../promql/selectors";
import { type Grid, gridFor, stepFor } from "../series/grid";
import { maxLines } from "../series/lines";
import type { Series, TargetResponse } from "../series/response";
import { minute, parseDuration, second } from "../text/duration";
import type { Period } from "../text/time";
import { aliasOf } from "./aliases";
import { createLimiter } from "./createLimiter";
import { type Bindings, interpolateQuery, interpolateText } from "./variables";

/** Assumed until it is measured, and the least that is used. */
export const minSampleInterval = 15 * second;

const minSearchStep = 5 * second;

/** Browsers open 6 connections to a server. One is left for what the user does meanwhile. */
const limited = createLimiter(5);

/** What the panels of a dashboard share. */
export interface Scope extends Period {
  bindings: Bindings;
  /** The database of InfluxQL; empty if the dashboard has none. */
  database: string;
  sampleInterval: number;
  /** The refresh interval, if any. */
  live: number | undefined;
  /** Counts the manual refreshes. */
  round: number;
}

export interface PanelRequest extends Period {
  queries: string[];
  /** The legend of each query, which names the series of InfluxQL. */
  aliases: string[];
  database: string;
  /** Undefined for the values at the end of the range. */
  step: number | undefined;
  /** The value of `$__interval`. */
  interval: number;
  /** How the values are used: as lines, as a stack or heatmap, which adds them up, or as figures. */
  use: "lines" | "sums" | "figures";
}

export interface PanelData {
  grid: Grid;
  responses: TargetResponse[];
}

/** @param drawnStep The step that suits the panel's width. */
export function requestOf(panel: Panel, { bindings, range, end, sampleInterval, database }: Scope, drawnStep: number): PanelRequest {
  const { type, reduce, queries = [] } = panel;
  const isStacked = type === "timeseries" && [panel, ...(panel.overrides ?? [])].some(({ stack }) => stack);
  const use = type === "heatmap" || isStacked ? "sums" : type === "timeseries" ? "lines" : "figures";
  const isInstant = use === "figures" && !reduce;

  // A figure over the range must not depend on the width of its panel.
  const minStep = parseDuration(expandMacros(interpolateText(panel.interval ?? "", bindings), { step: 0, range, sampleInterval })) ?? 0;
  const step = Math.max(minStep, use === "figures" && reduce ? stepFor(range, Infinity) : drawnStep);
  const expanded = queries.map(({ query }) => {
    const text = interpolateQuery(query, bindings);
    return isInfluxQL(text) ? text : expandMacros(text, { step, range, sampleInterval });
  });

  // An expression has values only at the steps, so its extremes are searched at more of them.
  const searchStep = reduce === "min" || reduce === "max" || reduce === "range" ? Math.max(minStep, minSearchStep, stepFor(range / 10, Infinity)) : step;
  const aliases = queries.map(({ legend = "" }) => interpolateText(legend, bindings));
  return {
    queries: expanded,
    aliases,
    database: panel.database ?? database,
    range,
    end,
    step: isInstant ? undefined : use === "figures" ? Math.min(step, searchStep) : step,
    interval: step,
    use,
  };
}

export async function loadPanel({ queries, aliases, database, range, end, step, interval, use }: PanelRequest, signal: AbortSignal): Promise<PanelData> {
  const time = end ?? Date.now();

  // A step in the future shows the newest sample of a gauge, but would make a rate dip.
  const hasRate = queries.some((query) => /\b(rate|increase|delta)\s*\(/.test(query));
  const requested = step ? gridFor({ range, end: end ?? (hasRate ? time - (time % step) : undefined) }, step) : { start: time, end: time, step: 1 };

  // A graph starts with a whole interval. A figure covers exactly the range.
  const filter = { start: use === "figures" ? time - range : requested.start, end: time, step: interval };
  const send = async (query: string) => {
    if (isInfluxQL(query)) return queryInflux(query, database || (await findDatabase([query], signal)), filter, false, signal);
    if (!step) return queryInstant(query, time, { limit: maxLines }, signal);
    return use === "sums" ? queryRange(query, requested, { limit: maxLines }, signal) : queryGraph(query, requested, signal);
  };
  const responses = await Promise.all(queries.map(async (query, position) => ({ query, position, ...(await limited(() => send(query))) })));

  // A statement that ignores the time range, and has no rows in it, is drawn where its rows are.
  const isInRange = ({ times }: Series) => times.some((at) => at >= requested.start && at <= requested.end);
  const keepsRange = responses.some(({ query, series }) => usesTimeFilter(query) || series.some(isInRange));
  const grid = step ? gridOf(responses, requested, keepsRange, (extent) => (keepsRange ? step : stepFor(extent, innerWidth / 2))) : requested;
  const fitted = (response: TargetResponse): TargetResponse => {
    if (!response.tables) return response;
    const drawn = step ? resampled(response, grid) : newest(response);
    const texts = step && use === "figures" ? newest(response).series.filter(({ summary }) => Number.isNaN(summary?.last)) : [];
    const named = (one: Series) => ({ ...one, alias: aliasOf(one, aliases[response.position]), peaks: use === "sums" ? undefined : one.peaks });
    return { ...drawn, series: [...drawn.series, ...texts].map(named) };
  };
  return { grid, responses: responses.map(fitted) };
}

/** The selectors whose samples determine `$__rate_interval`: those of the first query that uses it. One measurement serves all panels. */
export function sampledSelectors(panels: Panel[], bindings: Bindings): string[] {
  const queries = panels.flatMap((panel) => panel.queries ?? []).map(({ query }) => interpolateQuery(query, bindings));
  return [...new Set(selectorsOf(queries.find((query) => usesRateInterval(query) && !isInfluxQL(query)) ?? "").map(({ text }) => text))].slice(0, 2);
}

/** Rounded up, so that jitter does not change the queries. It is not cached, because the first samples of a process are not typical. */
export async function loadSampleInterval(selectors: string[], end: number | undefined, signal: AbortSignal): Promise<number> {
  const intervals = await Promise.all(selectors.map((selector) => limited(() => measureSampleInterval(selector, 15 * minute, end ?? Date.now(), signal))));
  return minSampleInterval * Math.max(1, ...intervals.map((interval = 0) => Math.ceil(interval / minSampleInterval - 0.1)));
}
