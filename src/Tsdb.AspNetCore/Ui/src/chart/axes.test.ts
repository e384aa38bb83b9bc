import { expect, test } from "vitest";
import { hour } from "../text/duration";
import { plain } from "../text/numbers";
import { timeLabels } from "./timeAxis";
import { heightOf, type ValueAxis, valueAxis } from "./valueAxis";

const automatic = { zero: false, log: false, min: NaN, max: NaN };
const texts = (axis: ValueAxis) => axis.ticks.map((tick) => tick.text);

test.each([false, true])("any value range gets distinct ticks and fits the axis (logarithmic: %s)", (log) => {
  const values = [-1e300, -5, 0, 1e-200, 0.3, 0.1 + 0.2, 1, 1 + 1e-11, 1e9, 1e9 + 1, 2 ** 63, 1e300].filter((value) => !log || value > 0);
  for (const [i, minValue] of values.entries()) {
    for (const maxValue of values.slice(i)) {
      const axis = valueAxis(minValue, maxValue, plain, { ...automatic, log });
      expect(new Set(texts(axis)).size, `${minValue} to ${maxValue}`).toBe(Math.max(2, axis.ticks.length));
      for (const value of [minValue, maxValue]) expect(Math.abs(heightOf(axis, value) - 0.5), `${minValue} to ${maxValue}`).toBeLessThan(0.501);
    }
  }
});

test("ticks are round numbers in the display unit", () =>
  expect(texts(valueAxis(3e6, 3.5e6, { of: "bytes" }, { ...automatic, zero: true })).join()).toBe("0,1 MiB,2 MiB,3 MiB,4 MiB"));

test("explicit min and max are not rounded", () => expect(valueAxis(0, 100, plain, { ...automatic, min: 3, max: 7.5 })).toMatchObject({ low: 3, high: 7.5 }));

test("time ticks show the date when it changes", () =>
  expect(timeLabels([-2 * hour, -hour, 0], hour, true)).toEqual(["22:00\nDec 31", "23:00", "00:00\nJan 1"]));
