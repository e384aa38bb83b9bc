import { type Labels, labelsText, nameLabel, without } from "../promql/labels";
import { exactValue } from "../text/numbers";
import type { Summary } from "./thinning";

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

/** A stored sample or a row, and the index of the step that draws it. */
export interface Sample {
  time: number;
  value: number;
  index: number;
}

/** Returns the sample that a step stands for; undefined while that is unknown. @param withPeaks True if the line is drawn with its extremes. */
export type SampleFinder = (index: number, withPeaks: boolean) => Sample | undefined;

export interface Series {
  labels: Labels;
  times: Float64Array;
  values: Float64Array;
  histograms: [time: number, Histogram][];
  /** The raw values, where they may be something else than doubles. */
  texts?: string[];
  /** Defined for InfluxQL and SQL. */
  source?: { measurement: string; column: string; tags: Labels };
  /** The name that an alias gives it. */
  alias?: string;
  /** Defined if `values` stand for more samples: the figures of all of them. */
  summary?: Summary;
  /** Defined if `values` hide extremes: one value per step, with the extremes. */
  peaks?: Float64Array;
  /** Defined if the samples have other times than the steps. */
  sampleAt?: SampleFinder;
  latest?: Latest;
}

/** Identifies a series also in the result of a function, which drops the metric name. */
export const keyOf = ({ labels }: Series) => labelsText(without(labels, nameLabel));

export type Cell = string | number | bigint | boolean | null;

/** A series of an InfluxQL response, with times in milliseconds, or the result of SQL, with times as text. */
export interface Table {
  statement: number;
  name: string;
  tags: Labels;
  columns: string[];
  /** Defined for SQL. */
  types?: string[];
  rows: Cell[][];
}

export interface QueryResponse {
  series: Series[];
  /** Defined for InfluxQL and SQL. */
  tables?: Table[];
  /** True if a statement refers to the time range. */
  usesRange?: boolean;
  isTruncated: boolean;
  /** True if the result of a statement was too large to load to its end. The last warning says so. */
  lacksRows?: boolean;
  samplesRead: number;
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
export function* exactSamples({ times, values, histograms, texts }: Series): Generator<[time: number, value: string]> {
  for (let i = 0; i < times.length; i++) yield [times[i], texts?.[i] ?? exactValue(values[i])];
  for (const [time, histogram] of histograms) yield [time, histogramText(histogram)];
}
