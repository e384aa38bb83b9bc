import { expect, test } from "vitest";
import type { Panel } from "../api/dashboards";
import { latestOf, newestRowStatements, selectsRows } from "../influxql/ages";
import { resampled } from "../influxql/drawing";
import { instantSelectorsOf, isPerSeries } from "../promql/lookback";
import { cadenceOf, maxDistanceOf } from "../series/cadence";
import { countedHeatmap } from "../series/heatmap";
import { connected, sharedLookback } from "../series/holding";
import type { Series } from "../series/response";
import { day, hour, minute, second } from "../text/duration";
import { addsUpSteps, panelStep } from "./steps";

const every = (step: number, from: number, to: number) => Array.from({ length: (to - from) / step + 1 }, (_, i) => from + i * step);
const seriesOf = (times: number[], values = times): Series => ({
  labels: new Map(),
  times: Float64Array.from(times),
  values: Float64Array.from(values),
  histograms: [],
});
const historyOf = (times: number[], ends: number[] = []) => ({ selector: "", key: "", times, maxDistance: maxDistanceOf(times), ends: new Set(ends) });
const panelOf = (query: string, options?: Partial<Panel>): Panel => ({ type: "timeseries", title: "", queries: [{ query }], ...options });

test("neither an outage nor a repetition changes the cadence", () =>
  expect(
    [
      [0, 15],
      [0, 15, 900],
      [0, 1, 16, 31, 46, 900],
    ].map(cadenceOf),
  ).toEqual([undefined, 15, 15]));

test("a value is held between regular samples, but not in an outage or after the end", () => {
  const times = [0, 15, 30, 60, 75];
  const held = connected(seriesOf(times), seriesOf(every(5, 0, 100)), historyOf(times), { start: 0, end: 100, step: 5 }, 100);
  expect([...held.times]).toEqual([...every(5, 0, 30), ...every(5, 60, 75)]);
});

test("a slow series does not keep an ended fast one in a sum", () => {
  const beside = (last: number, ends?: number[]) =>
    sharedLookback([historyOf(every(20, 0, 200)), historyOf(every(2, 0, last), ends)], { start: 100, end: 200 });
  expect([beside(200), beside(150), beside(150, [150]), beside(50)]).toEqual([30, 3, 30, 30]);
});

test("only instant selectors at the evaluation time are held", () => {
  expect(["a / rate(b[5m]) + a", "a offset 1h", "a @ 5", "max_over_time(a[1h:])", "{job='x'}"].map(instantSelectorsOf)).toEqual([["a"], [], [], [], []]);
  expect(["(a{b='c'} - 32) / 1.8", "a > 1", "sum(a)", "a + b"].map(isPerSeries)).toEqual([true, false, false, false]);
});

test("a late row leaves no gap in a line, and gets no second bar", () => {
  const response = { query: "", position: 0, tables: [], isTruncated: false, samplesRead: 0, warnings: [], infos: [] };
  const [{ values }] = resampled({ ...response, series: [seriesOf(every(11, 0, 99))] }, { start: 0, end: 100, step: 10 }).series;
  expect(values.filter(Number.isNaN)).toHaveLength(0);
  const [bars] = resampled({ ...response, series: [seriesOf(every(11, 0, 99))] }, { start: 0, end: 100, step: 10 }, false).series;
  expect(bars.values.filter(Number.isFinite)).toHaveLength(10);
});

test("the age of an aggregate comes from the rows of its field", () => {
  const statements = (query: string) => newestRowStatements(query).map((text) => text.replace(/\s+/g, " "));
  expect(statements(`SELECT derivative(mean("a, b"), 1s) * 8, max(c) FROM m WHERE (t = 'group by') GROUP BY time(1h, 5m), "t" fill(0)`)).toEqual(
    ['"a, b"', "c"].map((field) => `SELECT ${field} FROM m WHERE (t = 'group by') GROUP BY "t" ORDER BY time DESC LIMIT 100`),
  );
  expect(statements("select last(a) from m;")).toEqual(["SELECT a from m ORDER BY time DESC LIMIT 100"]);
  expect(["SELECT mean(a) FROM m", "SELECT last(*) FROM m", "SELECT last(a) FROM (SELECT a FROM m)"].flatMap(statements)).toEqual([]);
  expect(["SELECT a FROM m WHERE (time > now() - 1h)", "SELECT mean(a) FROM m"].map(selectsRows)).toEqual([true, false]);
  expect([20, 25].map((age) => latestOf(Float64Array.from(every(15 * minute, 0, hour)), hour + age * minute)?.isOverdue)).toEqual([false, true]);
});

test("a panel has the step that Grafana would use", () => {
  const sum = panelOf('SELECT sum("value") FROM reqs WHERE $timeFilter GROUP BY time($__interval)');
  expect([5 * minute, 2 * hour, 7 * day, 365 * day].map((range) => panelStep(sum, range, 400))).toEqual([second, 20 * second, 30 * minute, 12 * hour]);
  expect([panelStep(panelOf("a"), hour, 800), panelStep(panelOf("a", { steps: 100 }), hour, 800)]).toEqual([15 * second, 30 * second]);
  expect([sum, panelOf("increase(a[$__interval])"), panelOf("rate(a[$__interval])")].map(addsUpSteps)).toEqual([true, true, false]);
});

test("a heatmap counts every plain value", () => {
  const { heatmap } = countedHeatmap([seriesOf([0, 0, 0, 1], [0, 4, 100, NaN])], { start: 0, end: 1, step: 1 }) ?? {};
  expect(heatmap?.columns.flat().map(({ from, count }) => `${heatmap.bounds[from]}: ${count}`)).toEqual(["0: 2", "100: 1"]);
});
