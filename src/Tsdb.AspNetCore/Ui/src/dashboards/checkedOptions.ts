import type { ValueOptions } from "../api/dashboards";
import { compare } from "../text/strings";

/** Sorts the thresholds, and throws for what the server would reject only when the dashboard is saved. */
export function checkedOptions<T extends ValueOptions>(options: T): T {
  const { min = -Infinity, max = Infinity, thresholds, mappings = [] } = options;
  if (min >= max) throw new Error("Max must be greater than Min.");
  if (thresholds && new Set(thresholds.map(({ from }) => from)).size < thresholds.length) throw new Error("Two thresholds start at the same value.");
  if (mappings.some(({ value, from, to }) => (value === undefined) === ((from ?? to) === undefined) || (from ?? -Infinity) > (to ?? Infinity)))
    throw new Error("A mapping needs either a value or an ascending range.");
  return { ...options, thresholds: thresholds?.toSorted((a, b) => compare(a.from ?? -Infinity, b.from ?? -Infinity)) };
}
