import { minute, second } from "../../text/duration";

/** Long enough to contain a batch of a client that writes once per minute. */
export const rateWindow = minute;

export interface Reading {
  at: number;
  metrics: (name: string) => number;
}

/** Adds a reading, and drops those that are not needed to span the window. */
export function withReading(readings: Reading[], latest: Reading): Reading[] {
  const recent = readings.filter(({ at }) => latest.at - at < 2 * rateWindow);
  const first = recent.findLastIndex(({ at }) => latest.at - at >= rateWindow);
  return [...recent.slice(Math.max(0, first)), latest];
}

/** Returns a counter's mean rate per second over the readings, and its rate between each two. A restart of the server counts as no increase. */
export function ratesOf(readings: Reading[], metric: string) {
  const steps = readings.slice(1).map(({ at, metrics }, i) => ({
    increase: Math.max(0, metrics(metric) - readings[i].metrics(metric)),
    seconds: (at - readings[i].at) / second,
  }));
  const seconds = steps.reduce((sum, step) => sum + step.seconds, 0);
  return { seconds, mean: steps.reduce((sum, step) => sum + step.increase, 0) / seconds, each: steps.map((step) => step.increase / step.seconds) };
}
