import { type ChartQuery, chartQueryOf, languageOf, queryChart } from "../api/charts";
import { ApiError } from "../api/client";
import type { Panel } from "../api/dashboards";
import { findDatabase } from "../api/schema";
import { hasOnlyDates } from "../series/dates";
import { type Grid, gridFor, stepFor } from "../series/grid";
import { drawnGrid } from "../series/lines";
import { queryLetter, type TargetResponse } from "../series/response";
import { minute, parseDuration, second } from "../text/duration";
import type { Period } from "../text/time";
import { aliasOf } from "./aliases";
import { createLimiter } from "./createLimiter";
import { type Bindings, interpolateText, variablesFor } from "./variables";

/** The minimum interval that the import from Grafana gives a statement whose author has stated none. */
const importedInterval = 10 * second;

/** Browsers open 6 connections to a server. One is left for what the user does meanwhile. */
const limited = createLimiter(5);

/** What the panels of a dashboard share. */
export interface Scope extends Period {
  bindings: Bindings;
  /** The database of InfluxQL and SQL; empty if the dashboard has none. */
  database: string;
  /** The refresh interval, if any. */
  live: number | undefined;
  /** Counts the manual refreshes. */
  round: number;
}

export interface PanelRequest extends Period {
  charts: ChartQuery[];
  /** The legend of each query, which names the series of InfluxQL and SQL. */
  aliases: string[];
  /** The value of `$__interval`. */
  step: number;
  /** False if the panel shows figures or rows. */
  isGraph: boolean;
}

export interface PanelData extends Pick<PanelRequest, "end" | "step" | "isGraph"> {
  grid: Grid;
  responses: TargetResponse[];
  areDates?: boolean;
}

/** True if the server cannot be reached, or a proxy says so. */
export const isOutage = (error: Error) => error instanceof ApiError && (error.status === 0 || error.status === 503);

function formOf(panel: Panel, position: number): string {
  const { type, reduce, language, queries = [], overrides = [] } = panel;
  const options = [panel, ...overrides.filter(({ query }) => !query || query === queryLetter(position))];
  if (type === "timeseries") return options.some(({ bars }) => bars) ? "bars" : options.some(({ stack }) => stack) ? "stack" : "lines";
  if (type === "heatmap") return "steps";
  return type === "table" && !reduce && queries.every(({ query }) => languageOf(query, Boolean(language)) !== "promql") ? "table" : "figures";
}

/** @param drawnStep The step that suits the panel's width. */
export function requestOf(panel: Panel, { bindings, range, end, database }: Scope, drawnStep: number): PanelRequest {
  const { type, steps, queries = [] } = panel;
  const isGraph = type === "timeseries" || type === "heatmap";
  const reduce = isGraph ? undefined : (panel.reduce ?? (type === "table" ? "reporting" : undefined));
  const stated = interpolateText(panel.interval ?? "", bindings);
  const minStep = /__range\b/.test(stated) ? range : /__rate_interval\b/.test(stated) ? minute : (parseDuration(stated) ?? 0);

  // A figure over the range must not depend on the width of its panel.
  const step = Math.max(minStep, !isGraph && panel.reduce && reduce !== "last" && !steps ? stepFor(range, Infinity) : drawnStep);

  // A statement with an interval of its author means its bins, as a sum of hourly means does. A graph shows no figures.
  const keep_bins = isGraph || (minStep > 0 && minStep !== importedInterval) ? "true" : undefined;
  const charts = queries.map(({ query }, position) => ({
    ...chartQueryOf(query, panel.language === "sql", panel.database ?? database, variablesFor([query], bindings)),
    form: formOf(panel, position),
    reduce,
    keep_bins,
  }));
  return { charts, aliases: queries.map(({ legend = "" }) => interpolateText(legend, bindings)), range, end, step, isGraph };
}

export async function loadPanel({ charts, aliases, range, end, step, isGraph }: PanelRequest, signal: AbortSignal): Promise<PanelData> {
  const now = Date.now();
  const requested = gridFor({ range, end: end ?? now }, step);
  const load = async (chart: ChartQuery, position: number): Promise<TargetResponse> => {
    const db = chart.db ?? (chart.language === "promql" ? undefined : await findDatabase([chart.query], signal));
    const response = await limited(() => queryChart({ ...chart, db }, requested, signal, now));
    if (isGraph && response.lacksTime) throw new Error("A graph needs a column of times. Select one, or make this panel a table, a stat or a gauge.");
    return { ...response, query: chart.query, position, series: response.series.map((one) => ({ ...one, alias: aliasOf(one, aliases[position]) })) };
  };
  const responses = await Promise.all(charts.map(load));
  const hasBars = charts.some(({ form }) => form === "bars");
  const grid = drawnGrid(responses, requested, hasBars, (first, last) => first <= requested.end && last >= requested.start);
  return { grid, responses, areDates: hasOnlyDates(responses), end, step, isGraph };
}
