import { type ChartQuery, chartQueryOf, expandQuery, languageOf, queryChart } from "../../../api/charts";
import { defaultDatabase, listDatabases, runConfirmed } from "../../../api/influx";
import { explain, type PlanNode } from "../../../api/queries";
import { hasOnlyDates } from "../../../series/dates";
import { type Grid, stepFor } from "../../../series/grid";
import { type Distribution, distributionsOf } from "../../../series/heatmap";
import { drawnGrid, type LineSet, linesOf } from "../../../series/lines";
import type { QueryResponse, QueryTarget, TargetResponse } from "../../../series/response";
import { variablesOf } from "../../../sql/selections";
import type { View } from "../../../state/view";
import type { Period } from "../../../text/time";

export const maxRows = 5000;
const typicalWidthPx = 1100;

export interface Request extends Period, Pick<View, "sql" | "variables" | "stack"> {
  targets: QueryTarget[];
  tenant: string;
  db: string;
  /** True if the user has confirmed that the statements may change data. */
  isConfirmed: boolean;
  display: View["display"];
  grid: Grid;
  /** The time at which it was made. */
  now: number;
  /** True for the values of PromQL at the end of the range. */
  isInstant: boolean;
}

export interface Result extends Request, LineSet {
  /** What the queries were given. `grid` is what is drawn, which follows the rows of a statement. */
  requested: Grid;
  responses: TargetResponse[];
  distributions: Distribution[];
  areDates: boolean | undefined;
  plans: PlanNode[];
  elapsedMs: number;
}

export class QueryFailure extends Error {
  constructor(
    readonly target: QueryTarget,
    readonly error: Error,
  ) {
    super(error.message.replace(/^invalid parameter "query": /, ""));
  }
}

export const targetsOf = ({ queries, off }: View): QueryTarget[] =>
  queries.map((query, position) => ({ query, position })).filter(({ query, position }) => query.trim() && !off.includes(String(position)));

/** The step is the same in every window, since `$__interval` and the figures of an expression depend on it. */
export const stepOf = ({ range, step }: Pick<View, "range" | "step">) => step ?? stepFor(range, typicalWidthPx);

export function chartOf(query: string, { sql, db, variables, display, stack, isInstant }: Request): ChartQuery {
  const chart = chartQueryOf(query, sql, db, sql ? variablesOf(variables) : []);
  if (display !== "table") return { ...chart, form: display === "explain" ? "plan" : stack ? "stack" : "lines" };
  return chart.language === "promql" && !isInstant ? { ...chart, form: "steps" } : { ...chart, form: "table", limit: maxRows };
}

export async function evaluate(asked: Request, signal: AbortSignal): Promise<Result> {
  const { targets, sql, isConfirmed, display, grid, end, now } = asked;
  const startedAt = performance.now();
  const needsDatabase = targets.some(({ query }) => languageOf(query, sql) !== "promql");
  const request = { ...asked, db: asked.db || (needsDatabase ? defaultDatabase(await listDatabases(signal)) : "") };
  const forEachQuery = <T>(send: (chart: ChartQuery) => Promise<T>) =>
    Promise.all(
      targets.map(async (target) => ({
        ...target,
        ...(await send(chartOf(target.query, request)).catch((error) => Promise.reject(new QueryFailure(target, error)))),
      })),
    );
  const fetchChart = async (chart: ChartQuery): Promise<QueryResponse> => {
    if (!isConfirmed) return queryChart(chart, grid, signal, now);
    const tables = await runConfirmed(await expandQuery(chart, grid, signal), request.db, signal);
    return { series: [], isStatement: true, tables, columns: [], rowCount: tables.length, step: grid.step, warnings: [], infos: [] };
  };
  const fetchPlan = async (chart: ChartQuery) =>
    chart.language === "promql"
      ? explain(await expandQuery(chart, grid, signal), grid, signal)
      : Promise.reject(new Error("Only PromQL and SQL queries can be explained."));

  const plans = display === "explain" && !sql ? await forEachQuery(fetchPlan) : [];
  const responses = display === "explain" && !sql ? [] : await forEachQuery(fetchChart);
  const elapsedMs = performance.now() - startedAt;
  const areSingleRows = responses.every((response) => response.tables?.every((table) => table.rows.length < 2));
  const drawn = display === "chart" && !areSingleRows && !responses.some(({ lacksTime }) => lacksTime) ? responses : [];

  // A fixed range among the rows of a statement that ignores it is a zoom.
  const isZoom = (first: number, last: number) => end !== undefined && grid.start < last && grid.end > first && (grid.start > first || grid.end < last);
  return {
    ...request,
    requested: grid,
    grid: drawnGrid(drawn, grid, false, isZoom),
    responses,
    areDates: hasOnlyDates(responses),
    plans,
    elapsedMs,
    distributions: distributionsOf(drawn),
    ...linesOf(drawn),
  };
}
