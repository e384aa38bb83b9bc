import { expect, test } from "vitest";
import { formatView, parseView } from "./view";

test.each([
  "",
  "?query=a&query=b&range=30m&end=2026-11-24T10:55:00Z&step=5s&live=30s&view=table&stack=1&utc=1&only=x&heat=0&off=1&hide=y.z",
  "?page=server&tenant=a",
])("round-trips the query string '%s'", (search) => expect(formatView(parseView(search))).toBe(search));

test("links from the minimal page use seconds and local time", () =>
  expect(parseView("?query=up&range=300&end=2026-11-24T10:55")).toMatchObject({ range: 300_000, end: new Date(2026, 10, 24, 10, 55).getTime() }));

test("invalid parameters fall back to defaults", () => expect(parseView("?page=x&view=x&range=-1&end=x&step=0")).toEqual(parseView("")));
