import { ApiError } from "../api/client";
import type { Panel } from "../api/dashboards";
import { querySelectorFigures, withRowFigures } from "../api/figures";
import { queryGraph } from "../api/graphs";
import { orPlain, queryConnected } from "../api/histories";
import { queryInflux, withRowAges } from "../api/influx";
import { type LatestRequest, withLatest } from "../api/latest";
import { queryInstant, queryRange } from "../api/queries";
import { measureSampleInterval } from "../api/sampling";
import { findDatabase } from "../api/schema";
import { gridOf, newest, resampled } from "../influxql/drawing";
import { isInfluxQL } from "../influxql/statements";
import { isTimeless } from "../influxql/tables";
import { labelsText } from "../promql/labels";
import { repeatsSamples } from "../promql/lookback";
import { expandMacros, usesRateInterval } from "../promql/macros";
import { plainSelectorOf, selectorsOf } from "../promql/selectors";
import { hasOnlyDates } from "../series/dates";
import { type Grid, gridFor, lastTimeOf, stepFor } from "../series/grid";
import { distributionsOf } from "../series/heatmap";
import { maxLines } from "../series/lines";
import type { QueryResponse, Series, TargetResponse } from "../series/response";
import { type Figure, summarize } from "../series/thinning";
import type { Selections } from "../sql/selections";
import { hour, minute, parseDuration, second } from "../text/duration";
import type { Period } from "../text/time";
import { aliasOf } from "./aliases";
import { createLimiter } from "./createLimiter";
import { type Bindings, interpolateQuery, interpolateText, selectionsFor } from "./variables";

/** Assumed until it is measured, and the least that is used. */
export const minSampleInterval = 15 * second;

const minSearchStep = 5 * second;

/** The minimum interval that the import from Grafana gives a statement whose author has stated none. */
const importedInterval = 10 * second;

/** Browsers open 6 connections to a server. One is left for what the user does meanwhile. */
const limited = createLimiter(5);

/** What the panels of a dashboard share. */
export interface Scope extends Period {
  bindings: Bindings;
  /** The database of InfluxQL and SQL; empty if the dashboard has none. */
  database: string;
  sampleInterval: number;
  /** The refresh interval, if any. */
  live: number | undefined;
  /** Counts the manual refreshes. */
  round: number;
}

export interface PanelRequest extends Period {
  queries: string[];
  /** For a sum: each query with `$__interval` as the part of the range that whole steps leave over. */
  remainders: string[];
  /** What the server computes from the samples for the panel's value, where a query allows it. Empty if the panel shows lines or rows. */
  figures: Figure[];
  /** True if the author has stated an interval. A statement then means its bins, as a sum of hourly means does. */
  keepsBins: boolean;
  sql: boolean;
  /** For SQL. The other languages have the values in their text. */
  variables: Selections;
  /** The legend of each query, which names the series of InfluxQL and SQL. */
  aliases: string[];
  database: string;
  /** Undefined for the values at the end of the range. */
  step: number | undefined;
  /** The value of `$__interval`. */
  interval: number;
  /** How the values are used: as lines, as a stack, which adds them up, as the cells of a heatmap, or as figures. */
  use: "lines" | "sums" | "cells" | "figures";
  /** True if the steps are added up or counted, so that a slow series must not fill them. */
  countsSteps: boolean;
  hasBars: boolean;
  /** Which series have a last value. */
  includes: LatestRequest["includes"];
}

export interface PanelData {
  grid: Grid;
  responses: TargetResponse[];
  areDates?: boolean;
  /** Defined if the time range is fixed. */
  end?: number;
  /** The value of `$__interval`. */
  interval: number;
}

/** True if the server cannot be reached, or a proxy says so. */
export const isOutage = (error: Error) => error instanceof ApiError && (error.status === 0 || error.status === 503);

function usageOf(panel: Panel): PanelRequest["use"] {
  if (panel.type === "heatmap") return "cells";
  if (panel.type !== "timeseries") return "figures";
  return [panel, ...(panel.overrides ?? [])].some(({ stack }) => stack) ? "sums" : "lines";
}

function includedBy({ type, reduce }: Panel): PanelRequest["includes"] {
  if (reduce === "last") return "ended";
  return type === "table" ? "reporting" : "silent";
}

function figuresOf({ type, reduce }: Panel): Figure[] {
  if (!reduce) return type === "table" ? [] : ["last"]; // such a table lists rows
  if (reduce === "difference") return ["first", "last"];
  return reduce === "range" ? ["min", "max"] : [reduce];
}

/** @param drawnStep The step that suits the panel's width. */
export function requestOf(panel: Panel, { bindings, range, end, sampleInterval, database }: Scope, drawnStep: number): PanelRequest {
  const { reduce, steps, queries = [] } = panel;
  const sql = panel.language === "sql";
  const use = usageOf(panel);
  const isInstant = use === "figures" && (!reduce || reduce === "last");

  // A figure over the range must not depend on the width of its panel.
  const minStep = parseDuration(expandMacros(interpolateText(panel.interval ?? "", bindings), { step: 0, range, sampleInterval })) ?? 0;
  const step = Math.max(minStep, use === "figures" && !isInstant && !steps ? stepFor(range, Infinity) : drawnStep);
  const expand = (interval: number) =>
    queries.map(({ query }) => {
      if (sql) return query;
      const text = interpolateQuery(query, bindings);
      return isInfluxQL(text) ? text : expandMacros(text, { step: interval, range, sampleInterval });
    });
  const expanded = expand(step);

  // An expression has values only at the steps, so its extremes are searched at more of them.
  const searchStep = reduce === "min" || reduce === "max" || reduce === "range" ? Math.max(minStep, minSearchStep, stepFor(range / 10, Infinity)) : step;

  const aliases = queries.map(({ legend = "" }) => interpolateText(legend, bindings));
  return {
    queries: expanded,
    remainders: reduce === "sum" ? expand(range % step || step) : [],
    figures: use === "figures" ? figuresOf(panel) : [],
    keepsBins: minStep > 0 && minStep !== importedInterval,
    sql,
    variables: sql ? selectionsFor(expanded, bindings) : [],
    aliases,
    database: panel.database ?? database,
    range,
    end,
    step: isInstant ? undefined : use === "figures" ? Math.min(step, searchStep) : step,
    interval: step,
    use,
    countsSteps: use === "cells" || (use === "figures" && reduce === "sum"),
    hasBars: [panel, ...(panel.overrides ?? [])].some(({ bars }) => bars),
    includes: includedBy(panel),
  };
}

export async function loadPanel(request: PanelRequest, signal: AbortSignal): Promise<PanelData> {
  const { queries, figures, sql, variables, aliases, database, range, end, step, interval, use, countsSteps, includes } = request;
  const time = end ?? Date.now();

  // The window of a shorter last step would count samples twice.
  const hasRate = queries.some((query) => /\b(rate|increase|delta)\s*\(/.test(query));
  const requested = step ? gridFor({ range, end: time }, step, !hasRate && !countsSteps && !request.hasBars) : { start: time, end: time, step: 1 };
  const filter = { start: time - range, end: time, step: interval };
  const withAges = !step && includes !== "reporting";
  const sendStatement = async (query: string) => {
    const db = database || (await findDatabase([query], signal));
    const run = async (text: string, grid: Grid) =>
      sql
        ? (await import("../api/sql")).querySql({ query: text, database: db, grid, variables, withAges }, signal)
        : queryInflux(text, db, grid, false, signal);
    const plain = await run(query, filter);
    if (plain.lacksRows && figures.length) throw new Error(`The result is too large to compute a figure from it. ${plain.warnings.at(-1)}`);
    const aged = withAges && !sql ? await orPlain(withRowAges(plain, query, db, filter, signal), plain, "The age of the values is unknown", signal) : plain;
    return request.keepsBins ? aged : withRowFigures(aged, query, sql, figures, filter, run);
  };
  const send = async (query: string, position: number): Promise<QueryResponse> => {
    if (sql || isInfluxQL(query)) return sendStatement(query);

    // The last value of a selector is that of an instant query, which respects staleness markers.
    const selector = step && figures.length ? plainSelectorOf(query) : undefined;
    if (selector?.name) return querySelectorFigures(selector.text, selector.name, figures, filter, maxLines, signal);

    // A window of PromQL includes its end, which the range excludes: a day would have the sample of the next midnight in place of its own.
    const last = end === undefined ? time : lastTimeOf({ ...filter, end: end - 1 });
    if (!step)
      return withLatest(await queryInstant(query, last, { limit: maxLines }, signal), { query, time: last, range: last - filter.start, includes }, signal);
    if (countsSteps && use === "figures") return querySum(query, request.remainders[position], { start: time - range, end: time, step }, signal);
    if (countsSteps) return queryRange(query, requested, { limit: maxLines }, signal);
    return use === "sums" ? queryConnected(query, requested, signal) : queryGraph(query, requested, signal);
  };
  const responses = await Promise.all(queries.map(async (query, position) => ({ query, position, ...(await limited(() => send(query, position))) })));
  if (use !== "figures" && responses.some(({ tables }) => tables?.some(isTimeless)))
    throw new Error("A graph needs a column of times. Select one, or make this panel a table, a stat or a gauge.");

  // A statement that ignores the time range, and has no rows in it, is drawn where its rows are.
  const isInRange = ({ times }: Series) => times.some((at) => at >= requested.start && at <= requested.end);
  const keepsRange = responses.some(({ usesRange, series }) => usesRange || series.some(isInRange));
  const grid = step ? gridOf(responses, requested, keepsRange, (extent) => (keepsRange ? step : stepFor(extent, innerWidth / 2))) : requested;
  const fitted = (response: TargetResponse): TargetResponse => {
    if (!response.tables || (use === "cells" && !distributionsOf([response]).length)) return response;
    const named = (one: Series) => ({ ...one, alias: aliasOf(one, aliases[response.position]), peaks: use === "sums" ? undefined : one.peaks });
    const drawn = step ? resampled(response, grid, !request.hasBars) : newest(response);
    const texts = step && use === "figures" ? newest(response).series.filter(({ summary }) => Number.isNaN(summary?.last)) : [];
    return { ...drawn, series: [...drawn.series, ...texts].map(named) };
  };
  return { grid, responses: responses.map(fitted), areDates: hasOnlyDates(responses, interval), end, interval };
}

/**
 * Adds up an expression such as `increase(x[$__interval])`. Each step covers the time before it, so the last is at the end, and none at the start.
 * @param remainder The expression for the start of the range, where that is shorter than a step. A window of a fixed length cannot be shortened.
 */
async function querySum(query: string, remainder: string, { start, end, step }: Grid, signal: AbortSignal): Promise<QueryResponse> {
  if (repeatsSamples(query)) throw new Error("This sum would count a sample at each step. Use a plain selector, or sum_over_time(…[$__interval]).");
  const count = Math.max(remainder === query ? 1 : 0, Math.floor((end - start) / step));
  const last = end - 1;
  const parts = await Promise.all([
    ...(remainder === query ? [] : [queryInstant(remainder, last - count * step, { limit: maxLines }, signal)]),
    ...(count ? [queryRange(query, { start: last - (count - 1) * step, end: last, step }, { limit: maxLines }, signal)] : []),
  ]);
  const pieces = Map.groupBy(
    parts.flatMap(({ series }) => series),
    ({ labels }) => labelsText(labels),
  );
  const series = [...pieces.values()].map((own) => ({
    ...own[own.length - 1],
    summary: summarize(Float64Array.from(own.flatMap(({ values }) => [...values]))),
  }));
  return { ...parts[parts.length - 1], series, isTruncated: parts.some(({ isTruncated }) => isTruncated) };
}

/** The selectors whose samples determine `$__rate_interval`: those of the first query that uses it. One measurement serves all panels. */
export function sampledSelectors(panels: Panel[], bindings: Bindings): string[] {
  const queries = panels
    .filter((panel) => !panel.language)
    .flatMap((panel) => panel.queries ?? [])
    .map(({ query }) => interpolateQuery(query, bindings));
  return [...new Set(selectorsOf(queries.find((query) => usesRateInterval(query) && !isInfluxQL(query)) ?? "").map(({ text }) => text))].slice(0, 2);
}

/** Rounded up, so that jitter does not change the queries. It is not cached, because the first samples of a process are not typical. */
export async function loadSampleInterval(selectors: string[], end: number | undefined, signal: AbortSignal): Promise<number> {
  const measure = (selector: string, window: number) => limited(() => measureSampleInterval(selector, window, end ?? Date.now(), signal));
  const intervals = await Promise.all(selectors.map(async (selector) => (await measure(selector, 15 * minute)) ?? measure(selector, 6 * hour)));
  return minSampleInterval * Math.max(1, ...intervals.map((interval = 0) => Math.ceil(interval / minSampleInterval - 0.1)));
}
