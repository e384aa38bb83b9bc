import { expect, test } from "vitest";
import type { TargetResponse } from "../series/response";
import { gridOf, resampled } from "./drawing";
import { expandMacros, isInfluxQL } from "./statements";
import { seriesOf, TableCollector } from "./tables";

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
    `SELECT "$interval" FROM m WHERE a = 'it\\'s $timeFilter' AND time >= 0ms AND time <= 1000ms GROUP BY time(10ms)`,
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

test("the grid follows the spacing of the rows, and their extent unless $timeFilter is used", () => {
  const rows = '"values":[[550,1,null],[350,2,null],[250,3,null],[150,4,null]]';
  expect(gridOf([responseOf("", rows)], requested, () => 10)).toEqual({ start: 150, end: 550, step: 100 });
  expect(gridOf([responseOf("$timeFilter", rows)], requested, () => 10)).toEqual({ start: -50, end: 1050, step: 100 });
  expect(gridOf([responseOf("", rows), { ...responseOf(""), tables: undefined }], requested, () => 10)).toBe(requested);
});

test("only numeric columns are drawn, with the mean of each step", () => {
  const { series, isAveraged } = resampled(responseOf("", '"values":[[0,1,"a"],[2,3,"b"],[20,5,"c"],[90,7,"d"]]'), { start: 0, end: 20, step: 10 });
  expect([series.map(({ values }) => [...values]), isAveraged]).toEqual([[[2, NaN, 5]], true]);
});
