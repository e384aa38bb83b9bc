import type { NamedCount } from "../../api/status";
import { day } from "../../text/duration";
import { formatCount } from "../../text/numbers";
import { isoTime } from "../../text/time";

/** The length of the lists that are read for the day before. They are longer than those shown, because an entry that has grown was further down. */
export const comparedEntries = 1000;

export const dateOf = (time: number) => isoTime(time).slice(0, "2026-11-24".length);
export const isDate = (text: string) => /^[1-9]\d{3}-\d\d-\d\d$/.test(text) && !Number.isNaN(Date.parse(text));
export const dayBefore = (date: string) => dateOf(Date.parse(date) - day);

export const formatChange = (change: number) => `${change > 0 ? "+" : change < 0 ? "−" : "±"}${formatCount(Math.abs(change))}`;

/** Returns a function that compares an entry with a list of the day before. If that list is cut, an entry that it lacks had at most its last count. */
export function changeFrom(before: NamedCount[]) {
  const counts = new Map(before.map(({ name, value }) => [name, value]));
  const cutAt = before.at(comparedEntries - 1)?.value;
  return ({ name, value }: NamedCount) => {
    if (counts.has(name) || cutAt === undefined) return formatChange(value - (counts.get(name) ?? 0));
    return value > cutAt ? `≥ ${formatChange(value - cutAt)}` : "";
  };
}
