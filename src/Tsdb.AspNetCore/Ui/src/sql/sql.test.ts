import { expect, test } from "vitest";
import manual from "../../../../../docs/using/sql-functions.md?raw";
import { response } from "../series/examples.test-data";
import { expectationAt, functions } from "./completion";
import { toCsv, toJson, toSpreadsheet } from "./export";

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

test("exports have exact rows, and the numbers of a column that also has text", () => {
  const time = "1969-12-31T23:59:59.999999999Z";
  const rows = [
    [time, NaN, "=a,b"],
    ["2026-10-23T00:00:00+02:00", -1, "-5.5"],
  ];
  const shown = [{ ...response(), tables: [{ statement: 0, name: "", tags: new Map(), columns: ["time", "v", "s"], rows }] }];
  expect([...toCsv(shown)].join("")).toBe(`time,v,s\r\n${time},NaN,"'=a,b"\r\n2026-10-23T00:00:00+02:00,-1,-5.5\r\n`);
  expect([...toSpreadsheet(shown)].at(-1)).toContain(",-1,-5.5\r\n");
  expect(JSON.parse([...toJson(shown)].join(""))[0]).toEqual({ time, v: "NaN", s: "=a,b" });
});
