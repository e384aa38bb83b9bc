import { day } from "../text/duration";
import type { TargetResponse } from "./response";

/** A date alone is stored as midnight UTC, which is the day before in other zones. Its duplicates are nanoseconds later, which may be rounded up. */
export const isDate = (time: number) => time - Math.floor(time / day) * day <= 1;

const groupsByStep = /\$\{?(__)?interval\b|\[\[(__)?interval\]\]|\$__dateBin/;

/** Whether all times of some results are dates; undefined if they have no times. @param step The value of `$__interval`. */
export function hasOnlyDates(responses: TargetResponse[], step: number): boolean | undefined {
  // An aggregate without a time range has the time 0.
  const timed = responses.filter(({ series }) => series.some(({ times }) => times.some(Boolean)));
  if (!timed.length) return undefined;

  // Steps of whole days begin at midnight UTC whatever the rows are, and a zoom must not change the zone.
  return timed.every(({ query, tables, series }) => tables && !(step >= day && groupsByStep.test(query)) && series.every(({ times }) => times.every(isDate)));
}
