import { expect, test } from "vitest";
import manual from "../../../../../docs/using/sql-functions.md?raw";
import { gridOf, newest, resampled } from "../influxql/drawing";
import { mergedRows } from "../influxql/rows";
import { errorRange } from "../promql/selectors";
import { expectationAt, functions } from "./completion";
import { toCsv, toJson } from "./export";
import { prepare } from "./prepare";
import { RowCollector } from "./RowCollector";
import type { Selections } from "./selections";

const grid = { start: 0, end: 60_000, step: 10_000 };
const odd = `it's "$one" \\`;
const variables = { one: [odd], many: ["a.b", "c'd"], n: ["5"], step: ["5m"], auto: ["$__rate_interval"], any: ["$__all", "web.*"] };
const selections: Selections = Object.entries(variables).flatMap(([name, values]) => values.map((value): [string, string] => [name, value]));

test.each([
  ["a = $one OR a = '[[one]]'", "a = $p1 OR a = $p1", [odd]],
  ["a LIKE'%''$one%'AND b", "a LIKE $p1 AND b", [`%'${odd}%`]],
  [`a IN ('x', \${many:singlequote})`, "a IN ('x', $p1, $p2)", variables.many],
  ["a<>'$many'", "a NOT IN ($p1, $p2)", variables.many],
  ["a ~ '^$many$'", "a ~ $p1", ["^(?:a\\.b|c'd)$"]],
  ["a NOT IN ($any)", "a !~ $p1", ["(?s)^(?:web.*)$"]],
  ["a = $n LIMIT $n", "a = $p2 LIMIT $p1", [5, "5"]],
  ["INTERVAL '$step', interval '$n days'", "CAST($p2 AS interval) , CAST($p1 AS interval)", ["5 days", "300000 milliseconds"]],
  ["INTERVAL '$auto'", "CAST($p1 AS interval)", ["60000 milliseconds"]],
  ["'\\' || '$1' -- $one", "'\\' || '$1' -- $one", []],
  ["$__timeFilter(t.time)", "(t.time >= CAST($p1 AS timestamp) AND t.time < CAST($p2 AS timestamp))", ["1970-01-01T00:00:00Z", "1970-01-01T00:01:00Z"]],
  ["$__timeTo()", "CAST($p1 AS timestamp)", ["1970-01-01T00:01:00Z"]],
  ["$__dateBin(tz(time, $one))", "date_bin(CAST($p2 AS interval), tz(time, $p1))", [odd, "10000 milliseconds"]],
  ["$__timeGroupAlias(time, month)", `date_part('month', time) AS "time_month", date_part('year', time) AS "time_year"`, []],
])("values of %s become parameters", (query, text, values) => {
  const statement = prepare(query, grid, selections);
  expect([statement.text.replace(/ +/g, " ").trim(), Object.values(statement.parameters)]).toEqual([text, values]);
});

test.each([
  ["SELECT * FROM $one", "cannot name a table"],
  ['SELECT "$one"', "cannot name a table"],
  ["a LIKE '$many%'", "several values"],
  ["a IN ('x', $any)", "several values"],
  ["WHERE $timeFilter", "not a variable"],
  ["WHERE $__timeFilter", "like $__timeFilter(time)"],
  ["$__timeGroup(time, 5m)", "like $__timeGroup(time, hour)"],
  ["$__dateBin(time", "not closed"],
  [`\${one:json}`, "format json"],
])("%s is rejected", (query, message) => expect(() => prepare(query, grid, selections)).toThrow(message));

test("an error points at the text before its macros were expanded", () => {
  const query = "SELECT *\nFROM m WHERE $__timeFilter(time) AND 'é' = wrong";
  const statement = prepare(query, grid, []);
  const column = statement.text.split("\n")[1].indexOf("wrong") + 2; // é has two bytes
  const range = errorRange(query, statement.located(`2:${column}: parse error: unknown column`));
  expect(query.slice(range?.from, range?.to)).toBe("wrong");
});

test.each([
  ["SELECT * FROM c|", { listings: ["measurements"], typed: "c" }],
  ["WITH x AS (SELECT 1) SELECT * FROM a, |", { listings: ["measurements"], words: ["x"] }],
  ['SELECT q.| FROM trades t JOIN iox."Quotes" AS q', { listings: ["fields", "tags"], measurements: ["Quotes"] }],
  ["SELECT extract(hour FROM |) FROM CPU", { listings: ["fields", "tags", "functions"], measurements: ["cpu"] }],
  ["SELECT * FROM cpu WHERE host IN ('a', 'W|')", { listings: ["values"], tag: "host", typed: "W" }],
  ["SELECT * FROM cpu wh|", { listings: [], words: expect.arrayContaining(["WHERE"]) }],
  ["SELECT $|", { words: expect.arrayContaining(["$__dateBin(time)"]) }],
])("completion of %s", (text, expected) => expect(expectationAt(text.replace("|", ""), text.indexOf("|"))).toMatchObject(expected));

test("completion offers the functions of the manual's generated list", () => {
  const firstCells = manual.match(/^\| `.*? \|/gm)?.join("") ?? "";
  expect(functions).toEqual([...new Set(firstCells.match(/(?<=`)\w+/g))].sort());
});

function responseOf(types: Record<string, string>, ...rows: unknown[]) {
  const collector = new RowCollector();
  for (const line of [{ columns: Object.entries(types).map(([name, type]) => ({ name, type, role: name })) }, ...rows]) collector.add(JSON.stringify(line));
  return {
    query: "",
    position: 0,
    tables: collector.tables(),
    series: collector.series(grid.end, true),
    isTruncated: false,
    samplesRead: 0,
    warnings: [],
    infos: [],
  };
}

test("rows in any order become a line for each text, and keep their order in a table", () => {
  const at = (seconds: number) => `${seconds}000000000`;
  const response = responseOf(
    { host: "string", v: "float", bin: "timestamp" },
    ["a", 2, at(20)],
    [null, 7, at(10)],
    ["a", 3, at(30)],
    ["a", 1, at(10)],
    ["a", 9, null],
  );
  const { series } = resampled(
    response,
    gridOf([response], grid, false, () => 1),
  );
  expect(series.map(({ labels, values }) => [labels.get("host"), ...values])).toEqual([
    ["a", 1, 2, 3],
    [undefined, 7, NaN, NaN],
  ]);
  expect(mergedRows([response]).rows.map((row) => [...row.values()][1])).toEqual([2, 7, 3, 1, 9]);
});

test("a result without times or numbers has a value for a stat", () => expect(newest(responseOf({ state: "string" }, ["on"])).series[0].texts).toEqual(["on"]));

test("only stored rows have an age", () => {
  const ageOf = (column: string) => responseOf({ [column]: "timestamp", v: "float" }, ["5000000", 1]).series[0].latest?.time;
  expect([ageOf("time"), ageOf("bin")]).toEqual([5, undefined]);
});

test("an error after the first rows fails the query", () => expect(() => responseOf({ v: "float" }, [1], { error: "overflow" })).toThrow("overflow"));

test("exports have exact rows", () => {
  const response = responseOf({ time: "timestamp", v: "float", s: "string" }, ["-1", "NaN", "=a,b"], ["0 3600", -1, null]);
  expect([...toCsv([response])].join("")).toBe(`time,v,s\r\n1969-12-31T23:59:59.999999999Z,NaN,"'=a,b"\r\n1970-01-01T00:00:00Z,-1,\r\n`);
  expect(JSON.parse([...toJson([response])].join(""))[0]).toEqual({ time: "1969-12-31T23:59:59.999999999Z", v: "NaN", s: "=a,b" });
});
