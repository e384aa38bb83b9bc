import { expect, test } from "vitest";
import { linesOf } from "../series/lines";
import type { TargetResponse } from "../series/response";
import { expectationAt } from "./completion";
import { gridOf, newest, resampled } from "./drawing";
import { withFigureColumns } from "./means";
import { hasRows, mergedRows } from "./rows";
import { expandMacros, isInfluxQL } from "./statements";
import { seriesOf, TableCollector } from "./tables";
import { measurementsOf } from "./text";

const requested = { start: 0, end: 1000, step: 10 };

function responseOf(query: string, ...chunks: string[]): TargetResponse {
  const collector = new TableCollector();
  for (const chunk of chunks) collector.add(`{"results":[{"statement_id":0,"series":[{"name":"m","columns":["time","f","s"],${chunk}}]}]}`);
  const { tables } = collector;
  return { query, position: 0, tables, series: tables.flatMap(seriesOf), isTruncated: false, samplesRead: 0, warnings: [], infos: [] };
}

test.each(["SELECT * FROM m", "select*from m", 'select "a" from m', " -- note\nSHOW DATABASES", "/* a */ drop measurement m", "SELECT -f FROM m"])(
  "%s is InfluxQL",
  (query) => expect(isInfluxQL(query)).toBe(true),
);

test.each(["select", "select * from", "select * from / 2", "show or drop", "delete offset 5m", 'select {a="b"', "selected_total", "drop[5m]", "-- select"])(
  "%s is PromQL",
  (query) => expect(isInfluxQL(query)).toBe(false),
);

test("macros are expanded outside quotes", () =>
  expect(expandMacros(`SELECT "$interval" FROM m WHERE a = 'it\\'s $timeFilter' AND $timeFilter GROUP BY time($__interval)`, requested)).toBe(
    `SELECT "$interval" FROM m WHERE a = 'it\\'s $timeFilter' AND time >= 0ms AND time < 1000ms GROUP BY time(10ms)`,
  ));

test("partial series are joined, and strings are kept", () => {
  const { tables, series } = responseOf("", '"values":[[1,1.5,"a"]],"partial":true', '"values":[[2,null,"b"]]', '"tags":{"k":"x"},"values":[[1,2,null]]');
  expect(tables?.map((table) => table.rows.length)).toEqual([2, 1]);
  expect(series.map(({ labels, times, texts }) => [[...labels.values()].join(), times.length, texts])).toEqual([
    ["m.f", 1, undefined],
    ["m.s", 2, ["a", "b"]],
    ["m.f,x", 1, undefined],
    ["m.s,x", 0, undefined],
  ]);
});

test("a failed statement throws its error", () => expect(() => new TableCollector().add('{"results":[{"statement_id":0,"error":"no"}]}')).toThrow("no"));

test("the grid follows the spacing of the rows, and their extent unless the range is kept", () => {
  const rows = responseOf("", '"values":[[550,1,null],[350,2,null],[250,3,null],[150,4,null]]');
  expect(gridOf([rows], requested, false, () => 10)).toEqual({ start: 150, end: 550, step: 100, times: [150, 250, 350, 450, 550] });
  expect(gridOf([rows], requested, true, () => 10)).toEqual({ ...requested, step: 100, times: Array.from({ length: 10 }, (_, i) => 50 + 100 * i) });
  expect(gridOf([rows, { ...responseOf(""), tables: undefined }], requested, false, () => 10)).toBe(requested);
});

const rowsOf = (rows: [time: number, value: number][]) => responseOf("", `"values":${JSON.stringify(rows.map((row) => [...row, "text"]))}`);

test.each([
  ["days across a clock change", ["2026-10-23T22:00Z", "2026-10-24T22:00Z", "2026-10-25T23:00Z", "2026-10-26T23:00Z"]],
  ["months", ["2026-01", "2026-02", "2026-03", "2026-04", "2026-05", "2026-06", "2026-07", "2026-08", "2026-09", "2026-10", "2026-11"]],
])("%s are drawn at their own times", (_, dates) => {
  const times = dates.map(Date.parse);
  const rows = rowsOf(times.map((time, i) => [time, i]));
  const grid = gridOf([rows], { start: times[0] + 5, end: times[times.length - 1] + 5, step: 10 }, true, () => 10);
  expect([grid.times, [...resampled(rows, grid).series[0].values]]).toEqual([times, [...times.keys()]]);
});

test.each([2, 3, 10, 11])("numeric columns on %d steps keep their extremes, and the legend has the figures of the rows", (steps) => {
  const grid = { start: 0, end: (steps - 1) * 10, step: 10 };
  for (let peak = 0; peak < grid.end; peak++) {
    const rows = Array.from({ length: grid.end + 1 }, (_, time): [number, number] => [time, time === peak ? 9 : time === peak + 1 ? -7 : 1]);
    const { lines } = linesOf([resampled(rowsOf(peak % 2 ? rows : rows.toReversed()), grid)], grid);
    const [{ values, min, max, mean, last }] = lines;
    expect([lines.length, Math.min(...values), Math.max(...values), min, max, mean, last]).toEqual([1, -7, 9, -7, 9, 1, rows[grid.end][1]]);
  }
});

test("a series with fewer rows than steps is connected, except across an outage", () => {
  const rows = [0, 20, 40, 60, 80, 150, 170].map((time): [number, number] => [time, time]);
  const [{ values }] = resampled(rowsOf(rows), { start: 0, end: 170, step: 10 }).series;
  expect([...values]).toEqual([0, 10, 20, 30, 40, 50, 60, 70, 80, ...Array(6).fill(NaN), 150, 160, 170]);
});

test("a step stands for the nearest row, or for the extreme that it shows", () => {
  const grid = { start: 0, end: 90, step: 10 };
  const [sparse] = resampled(rowsOf([0, 30, 60, 90].map((time) => [time, time])), grid).series;
  expect([1, 2].map((index) => sparse.sampleAt?.(index, true))).toEqual([
    { time: 0, value: 0, index: 0 },
    { time: 30, value: 30, index: 3 },
  ]);

  const rows = Array.from({ length: 91 }, (_, time): [number, number] => [time, time === 43 ? 99 : time === 37 ? -5 : time / 100]);
  const [dense] = resampled(rowsOf(rows), grid).series;
  const samples = Array.from({ length: 10 }, (_, index) => dense.sampleAt?.(index, true)).map((sample) => [sample?.time, sample?.value]);
  expect(rows).toEqual(expect.arrayContaining(samples));
  expect(samples).toEqual(expect.arrayContaining([rows[37], rows[43]]));
});

test("only a plain mean for each step gets the figures of its rows", () => {
  const extended = (selected: string, rest: string) => withFigureColumns(`SELECT ${selected} FROM m GROUP BY ${rest}`, false, ["min", "max"]);
  expect(extended('max(a), mean("b, c") AS "x y"', "time($__interval)")).toContain(`AS "x y" , min("b, c") AS "min 1", max("b, c") AS "max 1"`);
  expect(["time(1h)", "time($__interval) LIMIT 3"].map((rest) => extended("mean(a)", rest)).filter(Boolean)).toEqual([]);
  expect(["mean(a) + 1", "derivative(mean(a))", "mean(*), mean(a)"].map((selected) => extended(selected, "time($interval)")).filter(Boolean)).toEqual([]);
});

test("the newest value may be a string, and may come first", () => {
  const { lines } = linesOf([newest(responseOf("", '"values":[[9,1,"new"],[5,2,"old"]]'))], { start: 99, end: 99, step: 1 });
  expect(lines.map(({ last, text }) => text ?? last)).toEqual([1, "new"]);
});

test("the rows of several queries are joined by time and tags, and rows with equal times are kept", () => {
  const first = responseOf("", '"tags":{"k":"x"},"values":[[1,1,"a"],[1,2,"b"]]');
  const second = { ...responseOf("", '"tags":{"k":"x"},"values":[[1,3,null]]', '"tags":{"k":"y"},"values":[[1,4,null]]'), position: 1 };
  const { columns, rows } = mergedRows([first, second]);
  expect([hasRows([first]), hasRows([second]), columns.map(({ name }) => name).join()]).toEqual([true, false, "Time,k,f,s,f,s"]);
  expect(rows.map((row) => columns.map(({ key }) => row.get(key)).join())).toEqual(["1,x,1,a,3,", "1,x,2,b,,", "1,y,,,4,"]);
});

test("measurements are found without their qualifiers", () =>
  expect(measurementsOf(`SELECT a / 2 FROM db.rp."my \\"m", /re, x/, n WHERE b = 'FROM c'; SELECT x FROM (SELECT y FROM o) LIMIT 1`)).toEqual([
    'my "m',
    "n",
    "o",
  ]));

test.each([
  ["SELECT me| FROM cpu", "fields functions tags", "me"],
  ['SELECT mean("us|") FROM cpu', "fields tags", "us"],
  ["SELECT * F|", "FROM AS", "F"],
  ["SELECT a * |", "fields functions tags", ""],
  ["SELECT a FROM |", "measurements", ""],
  ["SELECT a FROM cpu WHERE (a > 1 OR |", "tags fields $timeFilter time", ""],
  [`SELECT a FROM cpu WHERE "host"::tag != 'it\\'s|'`, "values host", "it's"],
  ["SELECT a FROM cpu GROUP BY time(1m), |", "tags time($__interval)", ""],
  ["SELECT a FROM cpu; SHOW TAG VALUES WITH KEY = h|", "tags", "h"],
  ["SHOW MEASUREMENTS ON |", "databases", ""],
])("%s expects %s", (marked, expected, typed) => {
  const found = expectationAt(marked.replace("|", ""), marked.indexOf("|"));
  expect([found && [...found.listings, ...found.words, found.tag ?? ""].join(" ").trim(), found?.typed]).toEqual([expected, typed]);
});
