import { queryGraph } from "../../../api/graphs";
import { defaultDatabase, listDatabases, queryInflux } from "../../../api/influx";
import { withLatest } from "../../../api/latest";
import { explain, lookbackOf, type PlanNode, queryInstant, queryRange } from "../../../api/queries";
import { expandQuery } from "../../../api/sampling";
import { gridOf, resampled } from "../../../influxql/drawing";
import { isInfluxQL } from "../../../influxql/statements";
import { isTimeless } from "../../../influxql/tables";
import { hasOnlyDates } from "../../../series/dates";
import { type Grid, stepFor } from "../../../series/grid";
import { type Distribution, distributionsOf } from "../../../series/heatmap";
import { type LineSet, linesOf, maxLines } from "../../../series/lines";
import type { QueryTarget, TargetResponse } from "../../../series/response";
import type { View } from "../../../state/view";
import type { Period } from "../../../text/time";
import { queryWithFigures, withSelectorFigures } from "./figures";

export const maxRows = 5000;
const typicalWidthPx = 1100;

export interface Request extends Period, Pick<View, "sql" | "variables"> {
  targets: QueryTarget[];
  tenant: string;
  db: string;
  /** True if the user has confirmed that the statements may change data. */
  isConfirmed: boolean;
  display: View["display"];
  grid: Grid;
  /** The evaluation time of an instant query; undefined for a range query. */
  instant: number | undefined;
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

export async function evaluate(request: Request, signal: AbortSignal): Promise<Result> {
  const { targets, sql, variables, isConfirmed, display, grid, range, instant } = request;
  const startedAt = performance.now();
  const needsDatabase = sql || targets.some(({ query }) => isInfluxQL(query));
  const db = request.db || (needsDatabase ? defaultDatabase(await listDatabases(signal)) : "");
  const forEachQuery = <T>(send: (target: QueryTarget) => Promise<T>) =>
    Promise.all(targets.map(async (target) => ({ ...target, ...(await send(target).catch((error) => Promise.reject(new QueryFailure(target, error)))) })));
  const expanded = (query: string) => expandQuery(query, grid, signal, range);
  const sendStatement = async (query: string, over: Grid) =>
    sql
      ? (await import("../../../api/sql")).querySql({ query, database: db, grid: over, variables, explains: display === "explain" }, signal)
      : queryInflux(query, db, over, isConfirmed, signal);
  const fetchSeries = async ({ query }: QueryTarget) => {
    if (sql || isInfluxQL(query)) return display === "chart" ? queryWithFigures(query, sql, grid, sendStatement, signal) : sendStatement(query, grid);
    const text = await expanded(query);
    if (display === "chart") return withSelectorFigures(await queryGraph(text, grid, signal), text, grid, signal);
    if (instant === undefined) return queryRange(text, grid, { limit: maxLines }, signal);
    const plain = await queryInstant(text, instant, { limit: maxRows, lookback_delta: lookbackOf(grid.step) }, signal);
    return withLatest(plain, { query: text, time: instant, range, includes: "reporting" }, signal);
  };
  const fetchPlan = async ({ query }: QueryTarget) =>
    isInfluxQL(query) ? Promise.reject(new Error("Only PromQL and SQL queries can be explained.")) : explain(await expanded(query), grid, signal);

  const plans = display === "explain" && !sql ? await forEachQuery(fetchPlan) : [];
  const responses = display === "explain" && !sql ? [] : await forEachQuery(fetchSeries);
  const elapsedMs = performance.now() - startedAt;
  const keepsRange = responses.some(({ usesRange }) => usesRange);
  const drawnGrid = gridOf(responses, grid, keepsRange, (drawnRange) => stepOf({ range: drawnRange, step: undefined }));
  const areSingleRows = responses.every((response) => response.tables?.every((table) => table.rows.length < 2));
  const lacksTime = responses.some((response) => response.tables?.some(isTimeless));
  const drawn = display === "chart" && !areSingleRows && !lacksTime ? responses.map((response) => resampled(response, drawnGrid)) : [];
  return {
    ...request,
    db,
    requested: grid,
    grid: drawnGrid,
    responses,
    areDates: hasOnlyDates(responses, grid.step),
    plans,
    elapsedMs,
    distributions: distributionsOf(drawn),
    ...linesOf(drawn, drawnGrid),
  };
}
