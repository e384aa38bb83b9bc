import { expect, test } from "vitest";
import { day } from "../../text/duration";
import { periodOf, periodsAfterAdding, storedPeriod } from "./periods";

const fixed = (from: number, to: number) => ({ range: (to - from) * day, end: to * day });
const last = (days: number) => ({ range: days * day, end: undefined });

test.each([fixed(-3, 0), last(2), { range: 1001, end: 5001 }])("the time range %o is stored exactly", (period) => {
  expect(periodOf(storedPeriod(period))).toEqual(period);
});

test.each([
  [last(1), undefined, [last(1)]],
  [fixed(1, 3), undefined, [fixed(1, 3), last(2)]],
  [last(7), last(1), [last(1)]],
  [fixed(2, 3), fixed(1, 3), [fixed(1, 3)]],
  [fixed(98, 99), last(7), [last(7)]],
  [fixed(5, 6), fixed(1, 3), [fixed(1, 6), fixed(1, 3)]],
  [fixed(5, 6), last(1), [fixed(5, 100), last(1)]],
  [last(1), fixed(1, 3), [last(99), fixed(1, 3)]],
])("a chart of %o stays in view on a dashboard of %o", (chart, present, expected) => {
  expect(periodsAfterAdding(chart, present, 100 * day)).toEqual(expected);
});
