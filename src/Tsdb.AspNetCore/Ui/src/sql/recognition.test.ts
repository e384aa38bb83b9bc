import { expect, test } from "vitest";
import * as influxql from "../influxql/browsing";
import * as sql from "./browsing";
import { rowPageOf, translated } from "./recognition";

const pages: influxql.RowPage[] = [
  influxql.firstPageOf("air"),
  { table: "Air", columns: ["deviceID", "from", "state"], filter: [["deviceID", ""]], offset: 200 },
  { table: 'a "b" FROM', columns: [], filter: [["x y", "O'Neil \\ $timeFilter OFFSET 1"]], offset: 0 },
];

test.each(pages)("a page of $table is recognized and translated", (page) => {
  expect(rowPageOf(influxql.rowsQuery(page), false)).toEqual(page);
  expect(rowPageOf(sql.rowsQuery(page), true)).toEqual(page);
  expect(translated(influxql.rowsQuery(page), true)).toBe(sql.rowsQuery(page));
  expect(translated(sql.rowsQuery(page), false)).toBe(influxql.rowsQuery(page));
});

test.each([[[]], [["site", "Pipe 1"]]])("the graph of a field by %j is translated, with its function", (tags: string[]) => {
  const [before, after] = [influxql, sql].map((language) => language.fieldQuery("Pump", "flow rate", true, tags));
  expect(translated(before, true)).toBe(after);
  expect(translated(after, false)).toBe(before);
  expect(translated(before.replace("mean", "max"), true)).toBe(after.replace("avg", "max"));
  expect(translated(after.replace("avg", "max"), false)).toBe(before.replace("mean", "max"));
});

test("another query keeps its text, except for the macro", () => {
  const query = "SELECT count(t) FROM air WHERE note = '$timeFilter' AND $timeFilter";
  expect(rowPageOf(query, false)).toBeUndefined();
  expect(rowPageOf("", true)).toBeUndefined();
  expect(translated(query, true)).toBe("SELECT count(t) FROM air WHERE note = '$timeFilter' AND $__timeFilter(time)");
  expect(translated(translated(query, true), false)).toBe(query);
});
