import { toLabels } from "../promql/labels";
import type { Grid } from "../series/grid";
import { formatDuration, minute, second } from "../text/duration";
import { parseValue } from "../text/numbers";
import { call, type Parameters } from "./client";

export interface PlanNode {
  operator: string;
  expression: string;
  rollups?: string;
  group?: string;
  measured?: { seconds: number; series: number; samples: number; peakBytes: number };
  children: PlanNode[];
}

const defaultLookback = 5 * minute;

/** Returns the series of an instant vector. A native histogram has no value. */
export async function queryInstant(query: string, time: number, extra: Parameters & { limit: number }, signal?: AbortSignal) {
  type Vector = { result: { metric: Record<string, string>; value?: [number, string] }[] };
  const { result } = await call<Vector>("POST", "query", { query, time: time / second, ...extra }, signal);
  return result.map(({ metric, value }) => ({ labels: toLabels(metric), value: value && parseValue(value[1]) }));
}

/** Measures a query at the steps of its chart, whose lookback is at least one step. */
export async function explain(query: string, { start, end, step }: Grid, signal: AbortSignal) {
  const range = { start: Math.min(end, Math.ceil(start / step) * step) / second, end: end / second, step: formatDuration(step) };
  const lookback_delta = step >= defaultLookback ? range.step : undefined;
  return (await call<{ plan: PlanNode }>("POST", "explain", { query, analyze: "true", ...range, lookback_delta }, signal)).plan;
}

export const formatQuery = (query: string) => call<string>("POST", "format_query", { query });
