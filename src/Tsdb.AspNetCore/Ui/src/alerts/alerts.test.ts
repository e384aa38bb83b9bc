import { expect, test } from "vitest";
import type { Panel, ValueOptions } from "../api/dashboards";
import { day, minute, second } from "../text/duration";
import type { Condition } from "./condition";
import { episodesOf } from "./episodes";
import { measureOf, ruleOf, withoutComments } from "./rules";
import { optionsOfQuery, scaled, scaleOf } from "./scales";
import { selectionOf } from "./selection";
import { readAlert } from "./stored";
import { defaultNameOf, describe, isDefaultName } from "./wording";

const subject = (query: string, cadence = 15 * minute) => ({ title: query, query, cadence, unit: "" });
const above: Condition = { kind: "above", threshold: -10, duration: 0, survivesSilence: true };
const silent: Condition = { ...above, kind: "silent", duration: 45 * minute };
const firing = 'max without (alertname, alertstate) (ALERTS{alertname="A", alertstate="firing"})';

/** As the server lists it, which removes the space between matchers. */
function listed(title: string, condition: Condition, change = {}, unit = "") {
  const { expr, annotations } = ruleOf("A", { ...subject("t"), title, unit }, condition);
  const duration = condition.kind === "silent" ? 0 : condition.duration / second;
  const times = { lastEvaluation: "", evaluationTime: 0 };
  const rule = { name: "A", query: expr.replace('", ', '",'), annotations, duration, health: "ok" as const, ...times, ...change };
  return readAlert({ name: "A", file: "charts", interval: 10, rules: [rule], ...times }, rule);
}

test.each<[Condition, string]>([
  [above, "Fires when {{t}} is above -10."],
  [{ kind: "below", threshold: 0.5, duration: 10 * minute, survivesSilence: false }, "Fires when {{t}} is below 0.5 for 10 min."],
  [{ ...silent, threshold: NaN }, "Fires when {{t}} has been silent for 45 min."],
])("a stored rule is read back: %j", (condition, words) => {
  const alert = listed("{{t}}", condition);
  expect([alert?.condition, alert && describe(alert, alert.condition)]).toEqual([condition, words]);
  expect(alert && ruleOf("A", { ...alert, cadence: 15 * minute }, condition)).toEqual(ruleOf("A", { ...subject("t"), title: "{{t}}" }, condition));
});

test.each([{ labels: { team: "a" } }, { query: "t > 5" }, { keepFiringFor: 60 }, { annotations: { summary: "Mine" } }])("%j is not edited", (change) => {
  expect(listed("t", above, change)).toBeUndefined();
});

test("a unit is read back", () => {
  expect(listed("t is above -10", above, {}, "°C")).toMatchObject({ title: "t is above -10", unit: "°C", condition: above });
  expect(listed("t", above, { annotations: { summary: "t is above -100: {{ $value }}" } })).toBeUndefined();
});

test("a default name is that of any condition", () => {
  const named = { title: "t".repeat(300), unit: "°C" };
  const names = [defaultNameOf(named, above), defaultNameOf(named, { ...above, kind: "below", threshold: 1e21 }), defaultNameOf(named, silent)];
  expect(names.map((name) => isDefaultName(name, named))).toEqual([true, true, true]);
  expect(["Warm", "t is above freezing", "t is above 5 again"].some((name) => isDefaultName(name, subject("t")))).toBe(false);
});

test.each<[ValueOptions, string, string]>([
  [{ unit: "suffix:°C", scale: 0.1 }, "(a + b) / 10", "°C"],
  [{ unit: "ratio" }, "(a + b) * 100", "%"],
  [{ unit: "percent" }, "a + b", "%"],
  [{ unit: "milliseconds" }, "a + b", "ms"],
  [{ unit: "bits-per-second", scale: 8 }, "(a + b) * 8", "bit/s"],
])("a threshold is in the numbers of a panel with %j", (options, query, unit) => {
  expect([scaled("a + b", scaleOf(options)), scaleOf(options).unit]).toEqual([query, unit]);
});

test("a scale is that of the query, unless series have their own", () => {
  const panel: Panel = {
    type: "timeseries",
    title: "",
    scale: 2,
    overrides: [
      { query: "B", scale: 3 },
      { name: "x", color: "red" },
    ],
  };
  expect([0, 1].map((position) => optionsOfQuery(panel, position)?.scale)).toEqual([2, 3]);
  expect(optionsOfQuery({ ...panel, overrides: [{ name: "x", unit: "bytes" }] }, 0)).toBeUndefined();
});

test("only a sample resolves an alert", () => {
  expect(ruleOf("A", subject("t"), above).expr).toBe(`last_over_time(t[7d]) > -10 or (NaN * ${firing} unless last_over_time(t[7d]) <= -10)`);
  expect(ruleOf("A", subject("avg(t)"), silent).expr).toBe(`(present_over_time(t[7d]) or ${firing}) unless present_over_time(t[45m])`);
  expect(ruleOf("A", subject("t"), { ...silent, duration: 10 * day }).expr).toContain("t[30d]");
  expect(() => ruleOf("A", subject("a / b"), silent)).toThrow("several metrics");
});

test.each(["t > 0", "a unless b", "topk(1, t)", "limitk(1, t)", "absent(t)"])("the alert of %s resolves without a value", (query) => {
  expect(ruleOf("A", subject(query), above).expr).not.toContain("ALERTS");
});

test("a series that may end is read for three samples", () => {
  const ending = { ...above, survivesSilence: false };
  expect(ruleOf("A", subject("t"), ending).expr).toBe("last_over_time(t[45m]) > -10");
  expect(ruleOf("A", subject("t", 15 * second), ending).expr).toBe("t > -10");
});

test.each([
  ["a or b # why", "(last_over_time(a[7d]) or last_over_time(b[7d]))"],
  ['max({"°C #"} offset 1h)', 'max(last_over_time({"°C #"}[7d] offset 1h))'],
  ["rate(a[1h] offset 1d)", "rate(a[1h] offset 1d)"],
  ["timestamp(a)", "timestamp(a)"],
])("%s is measured as %s", (query, expected) => expect(measureOf(subject(withoutComments(query)), above)).toBe(expected));

test("a title is no template", () => {
  expect(ruleOf("A", { ...subject("t"), title: "{{{x}}" }, above).annotations.summary).toBe('{{ "{{{" }}x}} is above -10: {{ $value }}');
});

test("episodes wait for their duration, and outlast a gap if they latch", () => {
  const series = { labels: new Map(), times: Float64Array.of(0, 1, 2, 3, 6, 7, 8), values: Float64Array.of(0, -20, 0, 0, -10, 0, 0), histograms: [] };
  const spans = (latches: boolean) =>
    episodesOf(series, { start: 0, end: 8, step: 1 }, { ...above, duration: 1 }, latches).map(({ start, end = "" }) => `${start}-${end}`);
  expect(spans(true)).toEqual(["3-6", "8-"]);
  expect(spans(false)).toEqual(["3-4", "8-"]);
});

test("a statement selects fields by tags", () => {
  const where = `("a b"::tag <> 'it\\'s' AND host =~ /^x|y/) AND $timeFilter AND time > now() - 1h`;
  expect(selectionOf(`SELECT mean("T (°C)") AS "from", max(*) FROM home.."my room" WHERE ${where} GROUP BY time($__interval), * fill(none)`)).toEqual({
    database: "home",
    measurement: "my room",
    fields: ["T (°C)", undefined],
    filters: [
      { name: "a b", operator: "!=", value: "it's", text: "a b <> 'it\\'s'" },
      { name: "host", operator: "=~", value: ".*(?:^x|y).*", text: "host =~ /^x|y/" },
    ],
  });
});

test.each([
  "SELECT sum(v) FROM m",
  "SELECT mean(v) * 2 FROM m",
  "SELECT max(v) - min(v) FROM m",
  "SELECT v FROM m, n",
  "SELECT v FROM /m/",
  "SELECT v FROM (SELECT v FROM m)",
  "SELECT v FROM m WHERE v > 1",
  "SELECT v FROM m WHERE time > 0 OR a = 'b'",
  "SHOW TAG KEYS FROM m",
])("%s is rejected", (statement) => expect(() => selectionOf(statement)).toThrow("cannot be translated"));
