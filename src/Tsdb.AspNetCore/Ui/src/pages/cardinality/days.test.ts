import { expect, test } from "vitest";
import { changeFrom, comparedEntries, dayBefore, isDate } from "./days";

test("an entry that a whole list lacks is new", () => {
  const changeOf = changeFrom([{ name: "a", value: 5 }]);
  expect([2, 5, 2005].map((value) => changeOf({ name: "a", value }))).toEqual(["−3", "±0", "+2,000"]);
  expect(changeOf({ name: "b", value: 7 })).toBe("+7");
});

test("an entry that a cut list lacks gets only the growth that is certain", () => {
  const changeOf = changeFrom(Array.from({ length: comparedEntries }, (_, i) => ({ name: `m${i}`, value: 10 })));
  expect([50, 10].map((value) => changeOf({ name: "other", value }))).toEqual(["≥ +40", ""]);
});

test("days are those of the calendar", () => {
  expect(dayBefore("2024-03-01")).toBe("2024-02-29");
  expect(["2026-11-24", "2026-13-01", "0002-11-24", "firing"].map(isDate)).toEqual([true, false, false, false]);
});
