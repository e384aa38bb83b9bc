import { explain, lookbackOf, type PlanNode, queryInstant, queryRange } from "../../../api/queries";
import { type Grid, stepFor } from "../../../series/grid";
import { type Distribution, distributionsOf } from "../../../series/heatmap";
import { type LineSet, linesOf, maxLines } from "../../../series/lines";
import type { QueryTarget, TargetResponse } from "../../../series/response";
import { isWide, sidebarCollapsed } from "../../../state/preferences";
import type { View } from "../../../state/view";
import type { Period } from "../../../text/time";

export const maxRows = 5000;

export interface Request extends Period {
  targets: QueryTarget[];
  tenant: string;
  display: View["display"];
  grid: Grid;
  /** The evaluation time of an instant query; undefined for a range query. */
  instant: number | undefined;
}

export interface Result extends Request, LineSet {
  responses: TargetResponse[];
  distributions: Distribution[];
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

/** The chart's width is estimated from the window's, because the query is sent before the chart exists. */
export const stepOf = ({ range, step }: Pick<View, "range" | "step">) =>
  step ?? stepFor(range, innerWidth - (isWide.peek() && !sidebarCollapsed.value ? 360 : 100));

export async function evaluate(request: Request, signal: AbortSignal): Promise<Result> {
  const { targets, display, grid, instant } = request;
  const startedAt = performance.now();
  const forEachQuery = <T>(send: (query: string) => Promise<T>) =>
    Promise.all(
      targets.map(async (target) => ({ ...target, ...(await send(target.query).catch((error) => Promise.reject(new QueryFailure(target, error)))) })),
    );
  const fetchSeries = (query: string) =>
    instant === undefined
      ? queryRange(query, grid, { limit: maxLines }, signal)
      : queryInstant(query, instant, { limit: maxRows, lookback_delta: lookbackOf(grid.step) }, signal);

  const plans = display === "explain" ? await forEachQuery((query) => explain(query, grid, signal)) : [];
  const responses = display === "explain" ? [] : await forEachQuery(fetchSeries);
  const drawn = display === "chart" ? responses : [];
  return { ...request, responses, plans, elapsedMs: performance.now() - startedAt, distributions: distributionsOf(drawn), ...linesOf(drawn, grid) };
}
