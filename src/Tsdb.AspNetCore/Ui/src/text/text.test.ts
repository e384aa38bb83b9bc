import { expect, test, vi } from "vitest";
import { day, formatDuration, hour, minute, parseDuration } from "./duration";
import { exactValue, formatValue, parseValue, plain, type Unit } from "./numbers";
import { closest, compareNaturally, hash } from "./strings";
import { formatPeriod, formatTime, parsePeriod, parseTime } from "./time";

vi.stubEnv("TZ", "Europe/Berlin");

test.each(Object.entries({ "1h30m": 90 * minute, "5 min": 5 * minute, "3600": hour, "1.5d": 36 * hour, "2w": 14 * day, "20ms": 20 }))(
  "parses the duration %s",
  (text, duration) => {
    expect(parseDuration(text)).toBe(duration);
    expect(parseDuration(formatDuration(duration))).toBe(duration);
  },
);

test.each(["", "0", "-1h", "1x", "1h and", "1..2", "99999y"])("rejects the duration '%s'", (text) => expect(parseDuration(text)).toBeUndefined());

test.each(["2026-11-24 11:40:05", "2026-11-24T10:40:05Z", "2026-11-24 11:40:05 UTC+1", "2026-11-24T05:10:05-05:30", "1795516805", "1795516805000"])(
  "parses the time %s",
  (text) => expect(parseTime(text, false)).toBe(1795516805000),
);

test.each(["2026-02-31", "2026-13", "2026-11-24 25:00", "99999999999999999", "soon"])("rejects the time %s", (text) =>
  expect(parseTime(text, true)).toBeUndefined(),
);

test("a time is formatted with the UTC offset in effect on its date", () => {
  expect(formatTime(Date.parse("2026-07-01T13:00Z"), false)).toBe("2026-07-01 15:00:00 UTC+2");
  expect(formatTime(Date.parse("1958-03-01T00:00:00.250Z"), true)).toBe("1958-03-01 00:00:00.250 UTC");
});

test.each(["last 2d", "2026-11-24 10:30 to 10:55", "1958-01-01 to 2020-01-01", "2026-11-24 to 00:00:01.500", "2026-10-25 02:40 UTC+2 to 02:20 UTC+1"])(
  "round-trips the period %s",
  (text) => {
    const period = parsePeriod(text, false);
    expect(period && formatPeriod(period, false)).toBe(text);
  },
);

const now = Date.parse("2026-03-31T12:34:56.789+02:00");

test.each(
  Object.entries({
    "3600": hour,
    "now-1h": hour,
    "now - 90m to now": 90 * minute,
    "Last 2 hours": 2 * hour,
    "last hour": hour,
    "past 1 week": 7 * day,
    "3 days ago": 3 * day,
  }),
)("the period '%s' follows the clock", (text, range) => expect(parsePeriod(text, false, now)).toEqual({ range, end: undefined }));

test.each(
  Object.entries({
    "2026": "2026-01-01 to 2027-01-01",
    "2026-12": "2026-12-01 to 2027-01-01",
    "2026-10-25": "2026-10-25 to 2026-10-26", // 25 hours long
    "2027-01-04 to 2027-01-04": "2027-01-04 to 2027-01-05",
    "2027-01-04 23:00 to 01:00": "2027-01-04 23:00 to 2027-01-05 01:00",
    today: "2026-03-31 to 12:34:57",
    yesterday: "2026-03-30 to 2026-03-31",
    "now-1d/d": "2026-03-30 to 2026-03-31 12:34:57",
    "now-2d/d to now-2d/d": "2026-03-29 to 2026-03-30", // 23 hours long
    "now-1M/M to now-1M/M": "2026-02-01 to 2026-03-01",
    "now/w to now/w": "2026-03-30 to 2026-04-06",
    "now-1y/y to now/h": "2025-01-01 to 2026-03-31 13:00",
  }),
)("the period '%s' is aligned to the local calendar", (text, expected) => {
  const period = parsePeriod(text, false, now);
  expect(period && formatPeriod(period, false)).toBe(expected);
});

test.each(["now", "now+1h", "now-1x", "now-1d/x", "now-999999999M/d", "last", "last 2 constructors", "2026-02-31"])("rejects the period '%s'", (text) =>
  expect(parsePeriod(text, false, now)).toBeUndefined(),
);

test("rejects a period that ends before it starts", () => expect(parsePeriod("2020 to 1958", true)).toBeUndefined());

test.each<[number, Unit, string]>([
  [0.8333333, plain, "0.833333"],
  [-1234567, plain, "-1.23457 M"],
  [1536, { of: "bytes", perSecond: true }, "1.5 KiB/s"],
  [0.025, { of: "seconds" }, "25 ms"],
  [90, { of: "seconds" }, "1.5 min"],
  [0.07, { of: "ratio" }, "7 %"],
  [1e300, plain, "1e+300"],
])("formats %d with its unit", (value, unit, text) => expect(formatValue(value, unit)).toBe(text));

test.each(["0.30000000000000004", "1e-07", "1e+21", "-0", "NaN", "+Inf", "-Inf"])("round-trips the server value %s", (text) =>
  expect(exactValue(parseValue(text))).toBe(text),
);

test("sorts numbers numerically", () =>
  expect(["cpu10", "+Inf", "0.5", "cpu2", "0.25"].sort(compareNaturally)).toEqual(["0.25", "0.5", "+Inf", "cpu2", "cpu10"]));

test("finds the closest match", () => expect(closest("usr", ["idle", "irq", "user"])).toEqual(["user"]));

test("finds every name that contains the text", () =>
  expect(closest("weather", ["weather_temperature", "leather", "weather_wind"])).toEqual(["weather_wind", "weather_temperature"]));

test("the hash used in links is FNV-1a", () => expect(hash("a")).toBe((0xe40c292c).toString(36)));
