import { expect, test } from "vitest";
import { response } from "../series/examples.test-data";
import type { Cell } from "../series/response";
import { expectationAt } from "./completion";
import { hasRows, mergedRows } from "./rows";
import { isInfluxQL } from "./statements";
import { measurementsOf } from "./text";

test.each(["SELECT * FROM m", "select*from m", 'select "a" from m', " -- note\nSHOW DATABASES", "/* a */ drop measurement m", "SELECT -f FROM m"])(
  "%s is InfluxQL",
  (query) => expect(isInfluxQL(query)).toBe(true),
);

test.each(["select", "select * from", "select * from / 2", "show or drop", "delete offset 5m", 'select {a="b"', "selected_total", "drop[5m]", "-- select"])(
  "%s is PromQL",
  (query) => expect(isInfluxQL(query)).toBe(false),
);

test("the rows of several queries are joined by time and tags, and rows with equal times are kept", () => {
  const table = (k: string, ...rows: Cell[][]) => ({ statement: 0, name: "m", tags: new Map([["k", k]]), columns: ["time", "f", "s"], rows });
  const [utc, local] = ["2026-01-01T00:00:00.5Z", "2026-01-01T01:00:00.5+01:00"];
  const first = { ...response(), tables: [table("x", [utc, 1, "a"], [utc, 2, "b"])] };
  const second = { ...response(), tables: [table("x", [local, 3, null]), table("y", [local, 4, null])], position: 1 };
  const { columns, rows } = mergedRows([first, second]);
  expect([hasRows([first]), hasRows([second]), columns.map(({ name }) => name).join()]).toEqual([true, false, "Time,k,f,s,f,s"]);
  expect(
    rows.map((row) =>
      columns
        .slice(1)
        .map(({ key }) => row.get(key))
        .join(),
    ),
  ).toEqual(["x,1,a,3,", "x,2,b,,", "y,,,4,"]);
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
