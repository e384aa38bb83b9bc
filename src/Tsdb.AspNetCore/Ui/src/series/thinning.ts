/** The figures of a legend. */
export interface Summary {
  min: number;
  max: number;
  mean: number;
  last: number;
  first: number;
  sum: number;
}

export type Figure = keyof Summary;

export function summarize(values: Float64Array): Summary {
  let min = Infinity;
  let max = -Infinity;
  let sum = 0;
  let count = 0;
  for (let i = 0; i < values.length; i++) {
    const value = values[i];
    if (!Number.isFinite(value)) continue;
    if (value < min) min = value;
    if (value > max) max = value;
    sum += value;
    count++;
  }
  const isPresent = (value: number) => !Number.isNaN(value);
  const ends = { first: values.find(isPresent) ?? NaN, last: values.findLast(isPresent) ?? NaN };
  return { min: count ? min : NaN, max: count ? max : NaN, mean: sum / count, sum: count ? sum : NaN, ...ends };
}

/**
 * Returns `values` with the extremes that they hide, or undefined if there are none. A step has room for one value, so each two steps show their lowest and
 * their highest sample. Where the line passes these anyway, as that of a counter does, it stays as it is.
 * @param lows The lowest sample of each step, or NaN.
 */
export function peaksOf(values: Float64Array, lows: Float64Array, highs: Float64Array): Float64Array | undefined {
  let peaks: Float64Array | undefined;
  for (let from = 0; from + 1 < values.length; from += 2) {
    const to = from + 3 === values.length ? from + 3 : from + 2;
    let [low, high, lowAt, highAt] = [Infinity, -Infinity, from, from];
    let [floor, ceiling] = [Infinity, -Infinity];
    for (let i = from - 1; i <= to; i++) {
      if (values[i] < floor) floor = values[i];
      if (values[i] > ceiling) ceiling = values[i];
      if (i < from || i === to) continue;
      if (lows[i] < low) [low, lowAt] = [lows[i], i];
      if (highs[i] > high) [high, highAt] = [highs[i], i];
    }
    if (low >= floor && high <= ceiling) continue;

    // If one step has both, the one that stands out more stays in it.
    const neighbor = lowAt === from ? from + 1 : lowAt - 1;
    if (lowAt === highAt) [lowAt, highAt] = high - ceiling > floor - low ? [neighbor, highAt] : [lowAt, neighbor];
    peaks ??= values.slice();
    peaks[lowAt] = low;
    peaks[highAt] = high;
  }
  return peaks;
}
