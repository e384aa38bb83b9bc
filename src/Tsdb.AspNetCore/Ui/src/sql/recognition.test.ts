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

test.each([[[]], [["site", "Pipe 1"]]])("the graph of the rows of a field by %j is translated", (tags: string[]) => {
  const [before, after] = [influxql, sql].map((language) => language.readingsQuery("Pump", "flow rate", tags));
  expect(translated(before, true)).toBe(after);
  expect(translated(after, false)).toBe(before);
});

test("another query keeps its text, except for the macro", () => {
  const query = "SELECT count(t) FROM air WHERE note = '$timeFilter' AND $timeFilter";
  expect(rowPageOf(query, false)).toBeUndefined();
  expect(rowPageOf("", true)).toBeUndefined();
  expect(translated(query, true)).toBe("SELECT count(t) FROM air WHERE note = '$timeFilter' AND $__timeFilter(time)");
  expect(translated(translated(query, true), false)).toBe(query);
});

const fields = new Map(Object.entries({ v: "float", id: "integer", State: "string" }));

test.each([
  [
    'select mean(v), MEAN(id) from "autogen"."Air" where ("site"::tag = \'O\\\'Neil\' or v > -1.5) and $timeFilter group by time($interval), "site" fill(null)',
    'SELECT $__dateBin(time) AS time, site, avg(v) AS mean, avg(id) AS mean_1 FROM autogen."Air" ' +
      "WHERE (site = 'O''Neil' OR v > -1.5) AND $__timeFilter(time) GROUP BY 1, site ORDER BY 1",
  ],
  [
    "SELECT max(v) AS \"Peak\" FROM m WHERE time > now() - 7d AND time < '2026-01-01' GROUP BY time(1h) fill(none) ORDER BY time DESC;",
    "SELECT date_bin(INTERVAL '1 hour', time) AS time, max(v) AS \"Peak\" FROM m " +
      "WHERE time > now() - INTERVAL '7 days' AND time < '2026-01-01' GROUP BY 1 ORDER BY 1 DESC",
  ],
  [
    "SELECT last(v), first(id), last(State) FROM m",
    "SELECT selector_last(v::double, time)['value'] AS last, selector_first(id::bigint, time)['value'] AS first, " +
      "selector_last(\"State\", time)['value'] AS last_1 FROM m",
  ],
  [
    "SELECT sum(v) FROM m WHERE a != 'x' AND b =~ /^(x|y)\\/ or z/ AND State != 'off' GROUP BY a",
    "SELECT a, sum(v) AS sum FROM m WHERE coalesce(a, '') != 'x' AND coalesce(b, '') ~ '^(x|y)/ or z' AND \"State\" != 'off' GROUP BY a",
  ],
])("%s is translated", (query, expected) => expect(translated(query, true, fields)).toBe(expected));

test.each([
  "SELECT mean(v) FROM m GROUP BY time(1h) fill(0)",
  "SELECT mean(v) FROM m GROUP BY time(1d, 6h)",
  "SELECT mean(v) FROM m GROUP BY time(1d) tz('Europe/Oslo')",
  "SELECT mean(v) FROM m GROUP BY time(1h), *",
  "SELECT mean(v) FROM m GROUP BY time(1h) LIMIT 3",
  "SELECT mean(v) FROM m WHERE time > 1700000000s GROUP BY time(1h)",
  "SELECT mean(v) FROM m, n GROUP BY time(1h)",
  "SELECT derivative(mean(v)) FROM m GROUP BY time(1h)",
  "SELECT mean(v) FROM (SELECT v FROM m) GROUP BY time(1h)",
  "SELECT mean(v) FROM m GROUP BY time(1h); SELECT mean(w) FROM m GROUP BY time(1h)",
  "SHOW MEASUREMENTS",
])("%s is cleared", (query) => expect(translated(query, true, fields)).toBe(""));

test("SQL that was typed before the switch stays, and does not run as InfluxQL", () => {
  const query = "SELECT date_bin(INTERVAL '1h', time), a, avg(v) FROM m GROUP BY 1, a";
  expect([query, "SHOW TABLES"].map((text) => translated(text, true))).toEqual([query, "SHOW TABLES"]);
  expect(translated(query, false)).toBe("");
});
