import { expect, test } from "vitest";
import { series } from "../series/examples.test-data";
import { hour } from "../text/duration";
import { plain, type Unit } from "../text/numbers";
import { describe, readingsAt, textOf } from "./cursor";
import { lineScene, type StyledLine, withExemplars } from "./scene";
import { timeLabels } from "./timeAxis";
import { heightOf, ticksThatFit, type ValueAxis, valueAxis } from "./valueAxis";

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

test("a low plot omits the ticks whose labels would overlap", () => {
  const { ticks } = valueAxis(0, 100, plain, automatic);
  expect(ticksThatFit(ticks, 200)).toEqual(ticks);
  expect(ticksThatFit(ticks, 45).map((tick) => tick.text)).toEqual(["0", "40", "80"]);
});

test("explicit min and max are not rounded", () => expect(valueAxis(0, 100, plain, { ...automatic, min: 3, max: 7.5 })).toMatchObject({ low: 3, high: 7.5 }));

test("time ticks show the date when it changes", () =>
  expect(timeLabels([-2 * hour, -hour, 0], hour, true)).toEqual(["22:00\nDec 31", "23:00", "00:00\nJan 1"]));

const grid = { start: 0, end: 1000, step: 1000 };
const styled = (unit: Unit, max: number): StyledLine => ({
  line: { ...series({}, 0, max), id: String(max), position: 0, unit, prominence: 1 },
  style: 0,
  title: new Map(),
});

test.each([false, true])("each unit has its own axis, which agrees with the tooltip (stacked: %s)", (stack) => {
  const lines = [styled({ of: "bytes" }, 4 * 1024 ** 3), styled(plain, 3), styled({ of: "seconds" }, 0.5)];
  const scene = lineScene(lines, grid, { ...automatic, stack });
  expect([scene.axis, ...scene.rightAxes].map((axis) => texts(axis).at(-1))).toEqual(["4 GiB", "3", "500 ms"]);
  expect(readingsAt(scene, { time: 1000, height: 0 }).map((reading) => `${textOf(reading)} at ${reading.height}`)).toEqual([
    "4 GiB at 1",
    "3 at 1",
    "500 ms at 1",
  ]);
});

test.each([
  [false, [2, 3, 4]],
  [true, [2, NaN, 4]],
])("a stack of series with other times (bars: %s) has each at its own value", (hasBars, expected) => {
  const at = (times: number[], ...values: number[]) => {
    const own = styled(plain, values[0]);
    return { ...own, hasBars, line: { ...own.line, times: Float64Array.from(times), values: Float64Array.from(values) } };
  };
  const { traces } = lineScene([at([0, 1000], 2, 4), at([500], 10)], grid, { ...automatic, stack: true });
  expect([[...traces[0].tops], traces[1].tops[1] - (traces[1].bases?.[1] ?? 0), traces[1].tops[0]]).toEqual([expected, 10, NaN]);
});

test("an exemplar is placed at its value on an axis of its unit, otherwise at the bottom, and is read out with its labels", () => {
  const exemplar = { time: 1000, value: 2, labels: new Map([["trace_id", "abc"]]), seriesLabels: new Map() };
  const exemplars = (["seconds", "bytes"] as const).map((of) => ({ ...exemplar, unit: { of } }));
  const scene = withExemplars(lineScene([styled({ of: "seconds" }, 4)], grid, { ...automatic, stack: false }), exemplars);
  expect(scene.exemplars?.map(({ height }) => height)).toEqual([0.5, 0]);
  expect(describe(scene, { time: 1000, height: 0.6 }, true)).toContain("exemplar 2 s, trace_id abc");
});
