/**
 * Returns the usual time between the samples of a series, or undefined for fewer than 3 distinct times. It is the upper quartile of the distances, so that
 * neither an outage nor a repeated transmission changes it.
 * @param times In ascending order.
 */
export function cadenceOf(times: ArrayLike<number>): number | undefined {
  const distances = Float64Array.from(times, (time, i) => time - times[i - 1]).filter((distance) => distance > 0);
  return distances.length < 2 ? undefined : distances.sort()[((distances.length - 1) * 3) >> 2];
}

/** The longest distance between two samples that is not an outage: one may be late, but none missing. 0 if the cadence is unknown. */
export const maxDistanceOf = (times: ArrayLike<number>) => 1.5 * (cadenceOf(times) ?? 0);
