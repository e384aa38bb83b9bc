import type { Labels } from "../promql/labels";
import { exactValue } from "../text/numbers";

/** A native histogram in the API's format. `rule` specifies which bounds of a bucket are inclusive. */
export interface Histogram {
  count: string;
  sum: string;
  buckets?: [rule: number, lower: string, upper: string, count: string][];
}

export interface Series {
  labels: Labels;
  times: Float64Array;
  values: Float64Array;
  histograms: [time: number, Histogram][];
  /** The raw value of an instant query, which may be a string. */
  text?: string;
}

export interface QueryResponse {
  series: Series[];
  isTruncated: boolean;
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

export const queryLetter = (position: number) => String.fromCharCode(65 + position);

function histogramText({ count, sum, buckets = [] }: Histogram): string {
  const parts = buckets.map(([rule, lower, upper, inside]) => `${"([(["[rule]}${lower},${upper}${"]))]"[rule]}:${inside}`);
  return [`count:${count}`, `sum:${sum}`, ...parts].join(" ");
}

/** Yields every sample with its value at full precision. */
export function* exactSamples({ times, values, histograms, text }: Series): Generator<[time: number, value: string]> {
  for (let i = 0; i < times.length; i++) yield [times[i], text ?? exactValue(values[i])];
  for (const [time, histogram] of histograms) yield [time, histogramText(histogram)];
}
