import type { Labels } from "../promql/labels";
import { exactValue } from "../text/numbers";

/** A native histogram in the API's format. `rule` specifies which bounds of a bucket are inclusive. */
export interface Histogram {
  count: string;
  sum: string;
  buckets?: [rule: number, lower: string, upper: string, count: string][];
}

/** The sample behind a last value. */
export interface Latest {
  time: number;
  /** True if the series has ended, or has missed a sample since. */
  isOverdue: boolean;
}

/** Of all rows of a series, also where its points stand for more. NaN if there is none. */
export type Figures = Record<"sum" | "mean" | "min" | "max" | "first" | "last" | "reduced", number>;

export interface Points {
  /** Ascending. */
  times: Float64Array;
  /** For a native histogram, its count of observations. */
  values: Float64Array;
  /** Defined if each point is a bin. */
  ends?: Float64Array;
  /** The points that an outage separates from the one before. */
  gaps: ReadonlySet<number>;
}

export interface Series extends Points, Figures {
  labels: Labels;
  /** By the index of their points. */
  histograms: ReadonlyMap<number, Histogram>;
  /** The last value, if none is a number. */
  text?: string;
  /** Defined for InfluxQL and SQL. */
  source?: { measurement: string; column: string; tags: Labels };
  /** The name that an alias gives it. */
  alias?: string;
  /** The usual time between its rows; 0 if that is not known. */
  cadence: number;
  isThinned?: boolean;
  /** True if the figures describe stored samples, and not what the query has computed from them. */
  isOfSamples?: boolean;
  addsUp?: boolean;
  latest?: Latest;
}

export type Cell = string | number | bigint | boolean | null;

/** A series of an InfluxQL response, or the result of SQL. */
export interface Table {
  statement: number;
  name: string;
  tags: Labels;
  columns: string[];
  /** Defined for SQL. */
  types?: string[];
  rows: Cell[][];
}

/** docs/using/http-api.md explains the members of a chart. */
export interface QueryResponse {
  series: Series[];
  isStatement: boolean;
  /** The rows of a statement, if they were asked for or cannot be drawn. */
  tables?: Table[];
  /** The numeric columns of a statement. */
  columns: string[];
  /** For InfluxQL, what each of them measures. */
  titles?: string[];
  /** The rows of a statement, or the samples that PromQL has read. */
  rowCount: number;
  step: number;
  usesRange?: boolean;
  isTruncated?: boolean;
  /** True if the tables were too large to load to their end. The last warning says so. */
  lacksRows?: boolean;
  lacksTime?: boolean;
  areDates?: boolean;
  isPerStep?: boolean;
  isFiltered?: boolean;
  warnings: string[];
  infos: string[];
}

/** A query and the index of its field. */
export interface QueryTarget {
  query: string;
  position: number;
}

export type TargetResponse = QueryTarget & QueryResponse;

export const queryAt = (targets: QueryTarget[], position: number) => targets.find((target) => target.position === position)?.query ?? "";

export const queryLetter = (position: number) => String.fromCharCode(65 + position);

function histogramText({ count, sum, buckets = [] }: Histogram): string {
  const parts = buckets.map(([rule, lower, upper, inside]) => `${"([(["[rule]}${lower},${upper}${"]))]"[rule]}:${inside}`);
  return [`count:${count}`, `sum:${sum}`, ...parts].join(" ");
}

/** Yields every sample with its value at full precision. */
export function* exactSamples({ times, values, histograms, text }: Series): Generator<[time: number, value: string]> {
  for (const [i, time] of times.entries()) {
    const histogram = histograms.get(i);
    yield [time, histogram ? histogramText(histogram) : (text ?? exactValue(values[i]))];
  }
}
