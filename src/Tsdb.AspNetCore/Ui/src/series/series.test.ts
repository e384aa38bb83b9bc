import { expect, test } from "vitest";
import { toLabels } from "../promql/labels";
import { response, series } from "./examples.test-data";
import { belongsTo, thinned } from "./exemplars";
import { toCsv, toJson } from "./export";
import { stepFor } from "./grid";
import { countedHeatmap, distributionsOf, heatmapOf } from "./heatmap";
import { linesOf, seriesName } from "./lines";
import type { Histogram } from "./response";
import { assignStyles } from "./styles";

const grid = { start: 0, end: 1000, step: 1000 };
const lines = (from: number, to: number) => Array.from({ length: to - from }, (_, i) => ({ id: String(from + i), prominence: (from + i) / to }));

test("the step limits a graph to between 120 and 1,000 points, depending on its width", () =>
  expect([10, 900, 9000].map((width) => stepFor(1_800_000, width))).toEqual([15_000, 5000, 2000]));

test("the most prominent lines get styles, in line order", () => expect(assignStyles(lines(0, 30), [])).toEqual(lines(6, 30).map(({ id }) => id)));

test("an absent line keeps its style while unused styles remain", () => expect(assignStyles(lines(1, 3), ["0", "2"])).toEqual(["0", "2", "1"]));

test("a new line reuses the style of an absent line if all styles are in use", () =>
  expect(assignStyles(lines(1, 26), assignStyles(lines(0, 24), [])).slice(0, 2)).toEqual(["25", "1"]));

test("a large result does not crowd out a small one", () => {
  const drawn = linesOf([response(...lines(0, 500).map(({ id }) => series({ id }, 1))), { ...response(series({}, 1)), position: 1 }]).lines;
  expect([drawn.length, drawn.at(-1)?.position]).toEqual([500, 1]);
});

test("cumulative classic buckets are converted to per-bucket counts", () => {
  const [distribution] = distributionsOf([response(series({ le: "+Inf" }, 7), series({ le: "10" }, 2), series({ le: "2" }, 2))]);
  expect(heatmapOf(distribution, grid)).toMatchObject({
    bounds: [0, 2, 10, Infinity],
    columns: [
      [
        { from: 0, to: 1, count: 2 },
        { from: 2, to: 3, count: 5 },
      ],
      [],
    ],
  });
});

test("a widened native bucket spans multiple rows", () => {
  const histograms = new Map(["2", "4"].map((upper, i): [number, Histogram] => [i, { count: "3", sum: "5", buckets: [[0, "1", upper, "3"]] }]));
  const [distribution] = distributionsOf([response({ ...series({}, 3, 3), histograms })]);
  expect(heatmapOf(distribution, grid)).toMatchObject({ bounds: [1, 2, 4], columns: [[{ from: 0, to: 1 }], [{ from: 0, to: 2 }]] });
});

test("a heatmap counts every plain value", () => {
  const heatmap = countedHeatmap([{ ...series({}, 0, 4, 100, NaN), times: Float64Array.of(0, 0, 0, 1) }], { start: 0, end: 1, step: 1 });
  expect(heatmap?.columns.flat().map(({ from, count }) => `${heatmap.bounds[from]}: ${count}`)).toEqual(["0: 2", "100: 1"]);
});

test("buckets mixed with other series are not a heatmap", () =>
  expect(distributionsOf([response(series({ le: "1" }), series({ le: "2" }), series({}))])).toEqual([]));

test("CSV export writes labels so that an import restores them", () =>
  expect([...toCsv([response(series({ a: "+49", b: "'=1", c: " x" }, 1))])][1]).toBe(`'+49,''=1," x",1970-01-01T00:00:00Z,1\r\n`));

test("CSV export quotes fields and escapes formulas", () =>
  expect([...toCsv([response(series({ a: 'x,"y"', b: "=1+1" }, -1.5))])].join("")).toBe(`a,b,time,value\r\n"x,""y""",'=1+1,1970-01-01T00:00:00Z,-1.5\r\n`));

test("CSV export gives each column a name of its own", () =>
  expect([...toCsv([response(series({ time: "a", value: "b", value_: "c" }, 1))])][0]).toBe("time_,value__,value_,time,value\r\n"));

test("JSON export uses the API format", () =>
  expect(JSON.parse([...toJson([response(series({ a: "b" }, NaN))])].join(""))).toEqual([{ query: "q", metric: { a: "b" }, values: [[0, "NaN"]] }]));

test("prominence compares sizes within a unit", () => {
  const all = [series({ __name__: "a_bytes" }, 4e9), series({ __name__: "b_bytes" }, 1e9), series({ __name__: "c" }, -2), series({ __name__: "d" }, NaN)];
  expect(linesOf([response(...all)]).lines.map((line) => line.prominence)).toEqual([1, 0.25, 1, 0]);
});

test("a lone series is named after its metric, or else its query", () =>
  expect([seriesName(toLabels({ __name__: "up" }), "up > 0"), seriesName(toLabels({}), "sum(\n  up\n)")]).toEqual(["up", "sum( up )"]));

const exemplar = (time: number, value: number) => ({
  time,
  value,
  unit: { of: "plain" as const },
  labels: toLabels({}),
  seriesLabels: toLabels({ __name__: "a_bucket", le: "1", job: "x" }),
});

test("of exemplars at nearly the same time, the largest is kept", () =>
  expect(thinned([exemplar(1, 1), exemplar(2, 9), exemplar(3, 2), exemplar(900, 1)], grid).map(({ time }) => time)).toEqual([2, 900]));

test("an exemplar belongs to the lines that aggregate its series", () =>
  expect([{}, { job: "x", le: "5" }, { job: "y" }].map((labels) => belongsTo(exemplar(0, 0), toLabels(labels as Record<string, string>)))).toEqual([
    true,
    true,
    false,
  ]));
