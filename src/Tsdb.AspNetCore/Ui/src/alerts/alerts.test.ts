import { expect, test } from "vitest";
import type { Panel, ValueOptions } from "../api/dashboards";
import type { Rule } from "../api/monitoring";
import { series } from "../series/examples.test-data";
import { minute, second } from "../text/duration";
import type { Condition, Subject } from "./condition";
import { episodesOf } from "./episodes";
import { optionsOfQuery, scaled, scaleOf } from "./scales";
import { readAlert, ruleOf } from "./stored";
import { describe } from "./wording";

const subject: Subject = { query: "SELECT v FROM t", language: "sql", db: "d", title: "{{t}}", unit: "°C", range: "1d", reduce: "max" };
const above: Condition = { kind: "above", threshold: -10, duration: 0, survivesSilence: true };
const silent: Condition = { kind: "silent", threshold: NaN, duration: 45 * minute };
const firing = 'max without (alertname, alertstate) (ALERTS{alertname="A",alertstate="firing"})';

function read(own: Partial<Rule>) {
  const times = { lastEvaluation: "", evaluationTime: 0 };
  const rule: Rule = { name: "A", query: "", health: "ok", ...times, ...own };
  return readAlert({ name: "A", file: "charts", interval: 10, rules: [rule], ...times }, rule);
}

function listed(condition: Condition, change = {}) {
  const { expr, chart, annotations } = ruleOf({ name: "A", subject, condition });
  return read({ query: expr, chart: chart as Rule["chart"], annotations, duration: condition.kind === "silent" ? 0 : condition.duration / second, ...change });
}

test.each<[Condition, string]>([
  [above, "Fires when {{t}} is above -10 °C."],
  [{ kind: "below", threshold: 0, duration: 10 * minute }, "Fires when {{t}} is below 0 °C for 10 min."],
  [silent, "Fires when {{t}} has been silent for 45 min."],
])("a stored rule is read back, and saving it again changes nothing: %j", (condition, words) => {
  const alert = listed(condition);
  expect([alert, alert && describe(alert.subject, alert.condition)]).toEqual([{ name: "A", subject, condition }, words]);
  expect(JSON.stringify(alert && ruleOf(alert))).toBe(JSON.stringify(ruleOf({ name: "A", subject, condition })));
});

test.each([{ labels: { team: "a" } }, { keepFiringFor: 60 }, { annotations: { summary: "Mine" } }])("%j is not edited", (change) => {
  expect(listed(above, change)).toBeUndefined();
});

test.each([
  [`t[7d] > -10 or (NaN * ${firing} unless t[7d] <= -10)`, "t is above -10 °C: {{ $value }}", { above: "-10", keep_last: "true", unit: "°C", range: "1d" }],
  ["t[7d] < 5", "t is below 5: {{ $value }}", { below: "5", keep_last: "false", range: "1d" }],
  [`(present_over_time(t[7d]) or ${firing}) unless present_over_time(t[45m])`, "t has been silent for 45 min", { silent: "45m", range: "7d" }],
])("the rule %s of release 0.7.0 becomes a chart", (query, summary, chart) => {
  const alert = read({ query, annotations: { summary } });
  expect(alert && ruleOf(alert).chart).toEqual({ title: "t", ...chart });
});

test.each<[ValueOptions, number, string]>([
  [{ unit: "suffix:°C", scale: 0.1 }, 0.3, "°C"],
  [{ unit: "ratio" }, 300, "%"],
  [{ unit: "percent" }, 3, "%"],
  [{ unit: "milliseconds" }, 3, "ms"],
  [{ unit: "bits-per-second", scale: 8 }, 24, "bit/s"],
])("a threshold is in the numbers of a panel with %j", (options, value, unit) => {
  expect([scaled(3, scaleOf(options).factor), scaleOf(options).unit]).toEqual([value, unit]);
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

test("a title is no template", () => {
  expect(ruleOf({ name: "A", subject: { ...subject, title: "{{{x}}" }, condition: above }).annotations.summary).toBe(
    '{{ "{{{" }}x}} is above -10 °C: {{ $value }}',
  );
});

test("episodes wait for their duration, and outlast a gap if the last value is kept", () => {
  const line = { ...series({}, 0, -20, 0, 0, -10, 0, 0), times: Float64Array.of(0, 1, 2, 3, 6, 7, 8), gaps: new Set([4]), cadence: 1 };
  const spans = (condition: Condition) => episodesOf(line, 8, condition).map(({ start, end = "" }) => `${start}-${end}`);
  expect(spans({ ...above, duration: 1 })).toEqual(["3-6", "8-"]);
  expect(spans({ ...above, duration: 1, survivesSilence: false })).toEqual(["3-4", "8-"]);
  expect(spans({ ...silent, duration: 2 })).toEqual(["5-6"]);
});
