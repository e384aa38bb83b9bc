import { explain, lookbackOf, type PlanNode, queryInstant, queryRange } from "../../../api/queries";
import type { Answered, Asked } from "../../../series/answer";
import { type Grid, stepFor } from "../../../series/grid";
import { type Distribution, distributionsOf } from "../../../series/heatmap";
import { type LineSet, linesOf, mostLines } from "../../../series/lines";
import { isWide, metricsFolded } from "../../../state/preferences";
import type { View } from "../../../state/view";
import type { Period } from "../../../text/time";

export const mostRows = 5000;

export interface Request extends Period {
  asked: Asked[];
  tenant: string;
  display: View["display"];
  grid: Grid;
  /** The evaluation time of an instant query; undefined for a range query. */
  instant: number | undefined;
}

export interface Result extends Request, LineSet {
  answers: Answered[];
  distributions: Distribution[];
  plans: PlanNode[];
  took: number;
}

export class QueryFailure extends Error {
  constructor(
    readonly asked: Asked,
    readonly error: Error,
  ) {
    super(error.message.replace(/^invalid parameter "query": /, ""));
  }
}

export const askedIn = ({ queries, off }: View): Asked[] =>
  queries.map((query, position) => ({ query, position })).filter(({ query, position }) => query.trim() && !off.includes(String(position)));

/** The chart's width is estimated from the window's, because the query is sent before the chart exists. */
export const stepOf = ({ range, step }: Pick<View, "range" | "step">) =>
  step ?? stepFor(range, innerWidth - (isWide.peek() && !metricsFolded.value ? 360 : 100));

export async function evaluate(request: Request, signal: AbortSignal): Promise<Result> {
  const { asked, display, grid, instant } = request;
  const began = performance.now();
  const forEachQuery = <T>(ask: (query: string) => Promise<T>) =>
    Promise.all(asked.map(async (one) => ({ ...one, ...(await ask(one.query).catch((error) => Promise.reject(new QueryFailure(one, error)))) })));
  const answer = (query: string) =>
    instant === undefined
      ? queryRange(query, grid, { limit: mostLines }, signal)
      : queryInstant(query, instant, { limit: mostRows, lookback_delta: lookbackOf(grid.step) }, signal);

  const plans = display === "explain" ? await forEachQuery((query) => explain(query, grid, signal)) : [];
  const answers = display === "explain" ? [] : await forEachQuery(answer);
  const drawn = display === "chart" ? answers : [];
  return { ...request, answers, plans, took: performance.now() - began, distributions: distributionsOf(drawn), ...linesOf(drawn, grid) };
}
