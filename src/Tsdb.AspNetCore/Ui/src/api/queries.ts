import { labelsText, toLabels } from "../promql/labels";
import { type Grid, stepCount, timeAt } from "../series/grid";
import type { Histogram, QueryResponse, Series } from "../series/response";
import { formatDuration, minute, second } from "../text/duration";
import { parseValue } from "../text/numbers";
import { call, type Envelope, type Parameters, send, serverUnreachable } from "./client";
import { createTimeSlicer } from "./pacing";
import { SampleExtractor } from "./SampleExtractor";

export interface PlanNode {
  operator: string;
  expression: string;
  rollups?: string;
  group?: string;
  measured?: { seconds: number; series: number; samples: number; peakBytes: number };
  children: PlanNode[];
}

interface ResponseSeries {
  metric: Record<string, string>;
  value?: [number, string];
  values?: [index: number];
  histogram?: [number, Histogram];
  histograms?: [number, Histogram][];
}

type ResponseData = { stats?: { samples: { totalQueryableSamples: number } } } & (
  | { resultType: "matrix" | "vector"; result: ResponseSeries[] }
  | { resultType: "scalar" | "string"; result: [number, string] }
);

const truncated = "results truncated due to limit";

export const defaultLookback = 5 * minute;

/** With a step of 5 min or more, the lookback extends to the previous step, so that no sample falls between two steps. */
export const lookbackOf = (step: number) => (step >= defaultLookback ? formatDuration(step) : undefined);

const parametersOf = (grid: Grid) => ({
  start: timeAt(grid, 0) / second,
  end: timeAt(grid, stepCount(grid) - 1) / second,
  step: formatDuration(grid.step),
  lookback_delta: lookbackOf(grid.step),
});

/** The server evaluates whole steps, so a shorter last step is a request of its own. A query that refers to the ends of its range cannot be split. */
export async function queryRange(query: string, grid: Grid, extra: Parameters & { limit: number }, signal: AbortSignal): Promise<QueryResponse> {
  const over = (steps: Grid) => sendQuery("query_range", { query, ...parametersOf(steps), ...extra }, signal);
  const { times = [], step } = grid;
  const hasShortStep = times[times.length - 1] - times[times.length - 2] < step;
  if (!hasShortStep || /\b(start|end|range)\s*\(\s*\)/.test(query)) return over(grid);
  return joined(...(await Promise.all([over({ ...grid, times: times.slice(0, -1) }), over({ ...grid, times: times.slice(-1) })])));
}

function joined(earlier: QueryResponse, later: QueryResponse): QueryResponse {
  const series = new Map(earlier.series.map((one) => [labelsText(one.labels), one]));
  const concat = (first: Float64Array, rest: Float64Array) => {
    const all = new Float64Array(first.length + rest.length);
    all.set(first);
    all.set(rest, first.length);
    return all;
  };
  for (const one of later.series) {
    const key = labelsText(one.labels);
    const before = series.get(key);
    if (before) {
      const histograms = [...before.histograms, ...one.histograms];
      series.set(key, { ...before, times: concat(before.times, one.times), values: concat(before.values, one.values), histograms });
    } else if (!earlier.isTruncated) series.set(key, one);
  }
  return {
    series: [...series.values()],
    isTruncated: earlier.isTruncated || later.isTruncated,
    samplesRead: earlier.samplesRead + later.samplesRead,
    warnings: [...new Set([...earlier.warnings, ...later.warnings])],
    infos: [...new Set([...earlier.infos, ...later.infos])],
  };
}

export const queryInstant = (query: string, time: number, extra: Parameters & { limit: number }, signal?: AbortSignal) =>
  sendQuery("query", { query, time: time / second, ...extra }, signal);

export const explain = async (query: string, grid: Grid, signal: AbortSignal) =>
  (await call<{ plan: PlanNode }>("POST", "explain", { query, analyze: "true", ...parametersOf(grid) }, signal)).plan;

export const formatQuery = (query: string) => call<string>("POST", "format_query", { query });

async function sendQuery(path: string, parameters: Parameters, signal?: AbortSignal): Promise<QueryResponse> {
  const extractor = await extract(await send("POST", `api/v1/${path}`, { ...parameters, stats: "all" }, signal));
  const { data, warnings = [], infos = [] } = extractor.finish<Envelope<ResponseData>>();
  const rawSeries = data.resultType === "matrix" || data.resultType === "vector" ? data.result : [{ metric: {}, value: data.result } as ResponseSeries];
  const toSeries = ({ metric, value, values, histogram, histograms = histogram ? [histogram] : [] }: ResponseSeries): Series => ({
    labels: toLabels(metric),
    times: new Float64Array(value ? [Math.round(value[0] * second)] : []),
    values: new Float64Array(value ? [parseValue(value[1])] : []),
    ...(values && extractor.samples[values[0]]),
    histograms: histograms.map(([time, counts]) => [Math.round(time * second), counts]),
    texts: value && [value[1]],
  });
  return {
    series: rawSeries.map(toSeries),
    isTruncated: warnings.includes(truncated),
    samplesRead: data.stats?.samples.totalQueryableSamples ?? 0,
    warnings: warnings.filter((warning) => warning !== truncated),
    infos,
  };
}

async function extract(response: Response): Promise<SampleExtractor> {
  const extractor = new SampleExtractor();
  const reader = response.body?.getReader();
  const maybeYield = createTimeSlicer();
  while (reader) {
    const { value } = await reader.read().catch(() => {
      throw serverUnreachable();
    });
    if (!value) break;
    extractor.add(value);

    // Chunks that are already buffered would otherwise all be processed in one task.
    await maybeYield();
  }
  return extractor;
}
