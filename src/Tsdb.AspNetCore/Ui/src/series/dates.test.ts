import { expect, test } from "vitest";
import { day, hour } from "../text/duration";
import { hasOnlyDates } from "./dates";
import { describeExtent, isDrawnAsRows } from "./extent";
import type { TargetResponse } from "./response";

const responseOf = (query: string, ...times: number[]) => ({ query, tables: [], series: [{ times: Float64Array.from(times) }] }) as unknown as TargetResponse;

test("results are dates only if their rows show it", () => {
  const means = "SELECT mean(v) FROM t GROUP BY time($__interval)";
  expect(hasOnlyDates([responseOf("SELECT v FROM t", -day, day + 1)], 7 * day)).toBe(true);
  expect(hasOnlyDates([responseOf("SELECT v FROM t", day, day + hour, 2 * day)], hour)).toBe(false);
  expect(hasOnlyDates([responseOf(means, day, 2 * day)], hour)).toBe(true);
  expect(hasOnlyDates([responseOf(means, day, 2 * day)], day)).toBe(false);
  expect(hasOnlyDates([{ ...responseOf("up", day), tables: undefined }], hour)).toBe(false);
  expect(hasOnlyDates([responseOf("SELECT count(v) FROM t", 0)], hour)).toBeUndefined();
});

test("one day is named once, also with duplicates", () => {
  expect(describeExtent({ rows: 2, minTimeMs: day, maxTimeMs: day + 1 }, false)).toBe("2 rows on 1970-01-02");
  expect(describeExtent({ rows: 1, minTimeMs: day, maxTimeMs: day, areDates: false }, true)).toBe("1 row at 1970-01-02 00:00:00 UTC");
});

test("dates and long ranges are drawn as rows, unless they are too many", () => {
  const drawn = (rows: number, maxTimeMs: number) => isDrawnAsRows({ rows, minTimeMs: 0, maxTimeMs }, []);
  expect([drawn(9, 9 * day), drawn(9, 900 * day + hour), drawn(9, 9 * day + hour), drawn(1e6, 900 * day)]).toEqual([true, true, false, false]);
});
