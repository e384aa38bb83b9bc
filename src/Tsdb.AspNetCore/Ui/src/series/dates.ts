import { day } from "../text/duration";
import type { QueryResponse } from "./response";

/** A date alone is stored as midnight UTC, which is the day before in other zones. Its duplicates are nanoseconds later, which may be rounded up. */
export const isDate = (time: number) => time - Math.floor(time / day) * day <= 1;

/** Whether all times of some results are dates; undefined if they have no times. */
export function hasOnlyDates(responses: QueryResponse[]): boolean | undefined {
  const known = responses.flatMap(({ areDates }) => areDates ?? []);
  return known.length ? !known.includes(false) : undefined;
}
