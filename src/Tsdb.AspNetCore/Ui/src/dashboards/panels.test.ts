import { expect, test } from "vitest";
import type { Panel, ValueOptions } from "../api/dashboards";
import { lineScene } from "../chart/scene";
import { toLabels } from "../promql/labels";
import { series } from "../series/examples.test-data";
import type { Line } from "../series/lines";
import { plain } from "../text/numbers";
import { checkedOptions } from "./checkedOptions";
import { themedColor } from "./colors";
import { distinctNames, namesOf } from "./legends";
import { fieldResolver, invalidPatterns, withoutQuery } from "./overrides";
import { numberedColumn, rowsOf } from "./rows";
import { traceOf } from "./traces";
import { displayOf, displayOfLabel, gaugeRange } from "./values";

const line = (position: number, labels: Record<string, string>, ...values: number[]): Line => ({
  ...series(labels, ...values),
  id: "",
  position,
  unit: plain,
  prominence: 1,
});

const graph = (options: Partial<Panel>): Panel => ({ type: "timeseries", title: "Title", ...options });

function sceneOf(panel: Panel, values: Record<string, number>) {
  const resolve = fieldResolver(panel, new Map());
  const lines = Object.entries(values).map(([name, value], style) => ({
    ...traceOf(line(0, {}, value), resolve({ name }), panel, true),
    style,
    title: new Map(),
  }));
  return lineScene(lines, { start: 0, end: 0, step: 1 }, { zero: false, log: false, stack: false, normalize: panel.normalize, min: NaN, max: 1000 });
}

test("overrides take series out of the stack, mirror them and move them to the right axis", () => {
  const overrides = [
    { name: "Total", stack: false },
    { pattern: "(?i)^OUT", negative: true },
    { name: "Share", unit: "percent", max: 100 },
  ] satisfies Panel["overrides"];
  const scene = sceneOf(graph({ unit: "bytes", stack: true, overrides }), { Share: 40, Total: 10, Used: 3, Free: 7, out1: 1, out2: 2 });
  expect(scene.traces.map(({ tops }) => tops[0])).toEqual([10, 3, 10, -1, -3, 0.4]);
  expect(scene.traces[4].textAt?.(0)).toBe("2 B");
  expect([scene.axis.high, scene.rightAxes[0].ticks.at(-1)?.text]).toEqual([1000, "100 %"]);
});

test("each stack is normalized by itself", () => {
  const scene = sceneOf(graph({ stack: true, normalize: true, overrides: [{ name: "c", group: "other" }] }), { a: 1, b: 3, c: 9 });
  expect(scene.traces.map(({ tops }) => tops[0])).toEqual([0.25, 1, 1]);
});

test("overrides apply in order, to the original and the new name", () => {
  const overrides = [
    { pattern: "^(.*):9100", rename: "$1 {{job}}" },
    { name: "web node", unit: "bytes" },
    { name: "web:9100", color: "red" },
    { query: "A", hidden: true },
    { pattern: "(", hidden: true },
  ] satisfies Panel["overrides"];
  const panel = graph({ unit: "seconds", scale: 60, overrides });
  const { name, unit, scale, color, hidden } = fieldResolver(panel, new Map())({ name: "web:9100", position: 1, labels: toLabels({ job: "node" }) });
  expect([name, unit, scale, color, hidden]).toEqual(["web node", "bytes", undefined, "red", undefined]);
  expect(invalidPatterns(panel)).toEqual(["("]);
});

test("overrides follow their queries when one is removed", () => {
  const overrides = ["A", "B", "C"].map((query) => ({ query, name: query }));
  expect(withoutQuery(graph({ overrides }), 1).overrides?.map(({ name, query }) => `${name}${query}`)).toEqual(["AA", "CB"]);
});

const load: ValueOptions = {
  unit: "percent",
  noValue: "N/A",
  thresholds: [{ color: "green" }, { from: 80, color: "red" }],
  mappings: [
    { value: "0", text: "Idle" },
    { from: 100, color: "purple" },
  ],
};

test.each<[number, ValueOptions, string, string?]>([
  [79.9, load, "79.9 %", "green"],
  [80, load, "80 %", "red"],
  [0, load, "Idle", "green"],
  [100, load, "100 %", "purple"],
  [NaN, load, "N/A"],
  [2048, { unit: "bytes", scale: 1024 }, "2 MiB"],
  [2.4e9, { unit: "suffix:Hz" }, "2.4 GHz"],
  [21.5, { unit: "suffix:°C" }, "21.5 °C"],
  [86_400_000, { unit: "time", scale: 0.001 }, "1970-01-02 00:00:00 UTC"],
])("%d is displayed by its options", (value, options, text, color = undefined) => expect(displayOf(value, options, plain, true)).toEqual({ text, color }));

test("an empty label is not the number 0", () => expect(["0", ""].map((label) => displayOfLabel(label, load).text)).toEqual(["Idle", ""]));

test("a gauge covers 100 %, or its values and thresholds", () => {
  expect([gaugeRange(load, [3]), gaugeRange({ ...load, unit: "bytes" }, [3, NaN]), gaugeRange({}, [-2, 5]), gaugeRange({}, [21])].join(" ")).toBe(
    "0,100 0,80 -2,5 0,50",
  );
});

const table = (lines: Line[], keys?: string[]) => rowsOf(lines, keys).map((row) => [...row.labels.values(), ...row.lines.map(({ last }) => last)].join(" "));

test("a host is one row, although its queries have different labels", () => {
  const lines = [
    line(0, { __name__: "info", host: "a", os: "linux" }, 1),
    line(0, { __name__: "info", host: "b", os: "bsd" }, 1),
    line(1, { host: "a" }, 2),
    line(1, { host: "c" }, 3),
    line(2, { __name__: "load", host: "a", job: "x" }, 4),
  ];
  expect(table(lines)).toEqual(["a linux x 1 2 4", "b bsd 1", "c 3"]);
});

test("one series joins many, but many do not join many", () => {
  const disks = ["d1", "d2"].map((disk, i) => line(0, { host: "a", disk }, i));
  expect(table([...disks, line(1, { host: "a" }, 7)])).toEqual(["a d1 0 7", "a d2 1 7"]);
  expect(table([...disks, ...["n1", "n2"].map((nic) => line(1, { host: "a", nic }, 7))])).toHaveLength(4);
});

test("the columns of an InfluxQL statement share a row", () => {
  expect(table(["used", "free"].map((column, i) => ({ ...line(0, { __name__: `disk.${column}`, host: "a" }, i), column })))).toEqual(["a 0 1"]);
});

test("columns are numbered by query", () => {
  const lines = [line(0, { host: "a" }, 1), line(1, { disk: "d", host: "a" }, 2)];
  expect(["#2", "#3", "#5", "2"].map((name) => numberedColumn(lines, name))).toEqual(["value 0 ", "label disk", undefined, undefined]);
});

test("labels that are not keys may differ", () => {
  const lines = [line(0, { host: "a", job: "x" }, 1), line(1, { host: "a", job: "y" }, 2)];
  expect([table(lines), table(lines, ["host"])]).toEqual([["a x 1", "a y 2"], ["a x, y 1 2"]]);
});

test("a template whose label is missing does not hide the labels that exist", () => {
  const panel = graph({ queries: [{ query: "a", legend: "{{scheme}}" }] });
  expect(namesOf([line(0, { url_scheme: "http" })], panel, new Map())).toEqual(["http"]);
  const lines = ["a", "b"].map((host) => line(0, { host, job: "x" }));
  expect(distinctNames(lines, () => "Used")).toEqual(["Used a", "Used b"]);
});

test("extreme colors become visible in both themes", () => {
  expect(["#ffffff", "#000000", "#0000ff", "red"].map(themedColor)).toEqual(["rgb(145 145 145)", "rgb(104 104 104)", "rgb(78 78 255)", "--red"]);
  expect(themedColor("#052b51")).toBe("--muted");
});

test("the editor sorts thresholds and rejects a mapping without a condition", () => {
  expect(checkedOptions({ ...load, thresholds: load.thresholds?.toReversed() })).toEqual(load);
  expect(() => checkedOptions({ mappings: [{ text: "a" }] })).toThrow("either a value");
});
