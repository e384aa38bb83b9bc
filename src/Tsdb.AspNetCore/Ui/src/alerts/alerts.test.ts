import { expect, test } from "vitest";
import { day, minute, second } from "../text/duration";
import { episodesOf } from "./episodes";
import { type Condition, measureOf, ruleOf, withoutComments } from "./rules";
import { selectionOf } from "./selection";
import { describe, readAlert } from "./stored";

const subject = (query: string, cadence = 15 * minute) => ({ title: query, query, cadence });
const above: Condition = { kind: "above", threshold: -10, duration: 0, survivesSilence: true };
const silent: Condition = { ...above, kind: "silent", duration: 45 * minute };
const firing = 'max without (alertname, alertstate) (ALERTS{alertname="A", alertstate="firing"})';

/** As the server lists it. */
function listed(title: string, condition: Condition, change = {}) {
  const { expr, annotations } = ruleOf("A", { ...subject("t"), title }, condition);
  const duration = condition.kind === "silent" ? 0 : condition.duration / second;
  const times = { lastEvaluation: "", evaluationTime: 0 };
  const rule = { name: "A", query: expr, annotations, duration, health: "ok" as const, ...times, ...change };
  return readAlert({ name: "A", file: "charts", interval: 10, rules: [rule], ...times }, rule);
}

test.each<[Condition, string]>([
  [above, "Fires when {{t}} is above -10."],
  [{ kind: "below", threshold: 0.5, duration: 10 * minute, survivesSilence: false }, "Fires when {{t}} is below 0.5 for 10 min."],
  [{ ...silent, threshold: NaN }, "Fires when {{t}} has been silent for 45 min."],
])("a stored rule is read back: %j", (condition, words) => {
  const alert = listed("{{t}}", condition);
  expect([alert?.condition, alert && describe(alert)]).toEqual([condition, words]);
  expect(alert && ruleOf("A", { ...alert, cadence: 15 * minute }, condition)).toEqual(ruleOf("A", { ...subject("t"), title: "{{t}}" }, condition));
});

test.each([{ labels: { team: "a" } }, { query: "t > 5" }, { keepFiringFor: 60 }, { annotations: { summary: "Mine" } }])("%j is not edited", (change) => {
  expect(listed("t", above, change)).toBeUndefined();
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
      { name: "a b", operator: "!=", value: "it's" },
      { name: "host", operator: "=~", value: ".*(?:^x|y).*" },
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
