import { expect, test } from "vitest";
import type { TableReport } from "../../api/tables";
import { graphOf } from "./graphOf";
import { inFileOrder, initialMapping, type Mapping, queryOf, withColumn, withOption } from "./mapping";
import { inPageTerms } from "./optionNames";
import { adviceFor } from "./otherFormats";

const initial = initialMapping("Küche (2).CSV", "home");
const parametersOf = (mapping: Mapping) => Object.fromEntries(new URLSearchParams(queryOf(mapping)));

test("only what the user chose is sent", () => {
  expect(parametersOf(withOption(initial, "timezone", ""))).toEqual({ db: "home", measurement: "küche_2" });
  const edited = withOption(withColumn(initial, "t", { role: "float", name: "a&b " }), "columns", "start:time");
  expect(parametersOf(edited).columns).toBe("t:float:a&b,start:time");
  expect(parametersOf(withOption(edited, "delimiter", ";")).columns).toBeUndefined();
});

test("messages name the controls of the page", () => {
  expect(inPageTerms('"a sheet=b" is odd; specify date_order=dmy, or timezone=ZONE.')).toBe(
    '"a sheet=b" is odd; specify “Date order: Day first”, or “Time zone”.',
  );
  expect(inPageTerms("Use time_format=dd.MM.yy or replace=true with room=a.")).toBe("Use “Time format: dd.MM.yy” or “Replace” with room=a.");
});

test("time columns are joined in the order of the file", () => {
  const clicked = withColumn(withColumn(initial, "clock", { role: "time" }), "day", { role: "time" });
  expect(parametersOf(inFileOrder(clicked, ["day", "clock"])).columns).toBe("day:time,clock:time");
});

test("a mapping that the server would misread is rejected", () => {
  expect(() => queryOf(withColumn(initial, "t", { role: "tag", name: "a,b:ignore" }))).toThrow("comma");
  expect(() => queryOf(withOption(initial, "db", " "))).toThrow("database");
});

test.each([
  ["a.csv", "", "empty"],
  ["part-0", "PAR1\x15\x04", "none"],
  ["a.xlsx", "PK\x03\x04", "none"],
  ["a.ods", "PK\x03\x04", "as .xlsx"],
  ["renamed.csv", "\xd0\xcf\x11\xe0", "as .xlsx"],
  ["a.zip", "PK\x03\x04", "Extract"],
  ["a.csv.gz", "\x1f\x8b\x08", "Decompress"],
  ["light.csv", "PAR1,PAR2,time", "none"],
  ["logger.xls", "time\tvalue", "none"],
])("the advice for %s fits its content", async (name, content, expected) => {
  const advice = await adviceFor(new File([Uint8Array.from(content, (letter) => letter.charCodeAt(0))], name));
  expect(advice?.text ?? "none").toContain(expected);
});

test.each([
  [0, 0],
  [-5e9, -1],
  [1_700_000_000_001, 1_700_003_600_000],
])("the graph covers the rows from %d to %d", (minTimeMs, maxTimeMs) => {
  const report = {
    measurement: "my room",
    columns: [
      { name: "from", role: "tag" },
      { name: "°C", role: "field" },
    ],
    minTimeMs,
    maxTimeMs,
  } as TableReport;
  const { range = NaN, end = NaN, queries } = graphOf(report, report.columns[1]);
  expect(end - range).toBeLessThanOrEqual(minTimeMs);
  expect(end).toBeGreaterThan(maxTimeMs);

  // The time 0 is a date, so its row is drawn itself.
  const means = 'SELECT mean("°C") AS "°C" FROM "my room" WHERE $timeFilter GROUP BY time($__interval), "from"';
  expect(queries).toEqual([maxTimeMs ? means : 'SELECT "°C" FROM "my room" WHERE $timeFilter GROUP BY "from"']);
});
