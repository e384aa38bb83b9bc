import { expect, test } from "vitest";
import type { Panel, Variable } from "../api/dashboards";
import type { Line } from "../series/lines";
import { allValues } from "../sql/selections";
import { createLimiter } from "./createLimiter";
import { keyOf, moved, visiblePanels, withNewKey } from "./layout";
import { namesOf } from "./legends";
import { withUnit } from "./units";
import { type Bindings, bind, interpolateText, variablesFor } from "./variables";

const bindings: Bindings = new Map([
  ["host", { values: ["a.b", "c"], isLiteral: true }],
  ["odd", { values: [`x"}'\\$&`], isLiteral: true }],
  ["disks", { values: ["sd[a-z]"], isLiteral: false }],
  ["every", { values: [], pattern: ".+", isLiteral: true }],
  ["window", { values: ["5m"], isLiteral: false }],
]);

test("titles list the values", () => expect(interpolateText("$host of $every", bindings)).toBe("a.b, c of All"));

test("options are requested only for a variable whose selection needs them", async () => {
  const variables: Variable[] = [
    { name: "chosen", label: "a" },
    { name: "pattern", label: "b", multiple: true, all: ".*" },
    { name: "first", label: "c", match: 'up{a="$chosen"}' },
    { name: "union", label: "d", multiple: true, default: ["z"] },
  ];
  const requested: string[] = [];
  const bound = await bind(variables, Object.entries({ chosen: "x", union: allValues }), async ({ name, match = "" }, before) => {
    requested.push(name + interpolateText(match, before));
    return { options: ["1.0", "2"], isTruncated: false };
  });
  expect(requested).toEqual(['firstup{a="x"}', "union"]);
  expect(variablesFor(["$pattern $first $union"], bound).map(({ values, pattern }) => pattern ?? values.join())).toEqual([".*", "1.0", "1.0,2"]);
});

test("fixed values are text, but a constant may be a pattern", async () => {
  const variables: Variable[] = [
    { name: "one", values: ["web (eu)", "c++"] },
    { name: "all", values: ["a.b", "[x]"], multiple: true },
    { name: "constant", values: ["sd[a-z]"] },
  ];
  const bound = await bind(variables, [], async ({ values = [] }) => ({ options: values, isTruncated: false }));
  expect(variablesFor(["$one $all $constant"], bound).map(({ isLiteral }) => isLiteral)).toEqual([true, true, false]);
});

test("for an alert, All is the source of the options, with the variables that it needs", async () => {
  const variables: Variable[] = [
    { name: "site", label: "site" },
    { name: "host", label: "host", match: 'up{site="$site"}', multiple: true },
  ];
  const bound = await bind(variables, [], async () => ({ options: ["a"], isTruncated: false }));
  expect(variablesFor(["$host"], bound)).toMatchObject([{ name: "host", values: ["a"] }]);
  expect(variablesFor(["$host"], bound, true)).toMatchObject([{ values: ["a"] }, { values: [], options: { label: "host" } }]);
});

test("a dependent variable drops a default that is not offered", async () => {
  const variables: Variable[] = [
    { name: "site", label: "site", default: ["gone"] },
    { name: "one", label: "host", match: 'up{site="$site"}', default: ["gone"] },
    { name: "some", label: "host", match: 'up{site="$site"}', default: ["gone", "b"], multiple: true },
  ];
  const bound = await bind(variables, [], async () => ({ options: ["a", "b"], isTruncated: false }));
  expect(interpolateText("$site $one $some", bound)).toBe("gone a b");
});

const line = (position: number, labels: Record<string, string>) => ({ position, labels: new Map(Object.entries(labels)) }) as unknown as Line;

test("a line is named by its template, its distinguishing labels, or its panel", () => {
  const panel: Panel = { type: "timeseries", title: "Load", queries: [{ query: "a", legend: "{{ mode }}{{missing}} in $window" }, { query: "b" }] };
  const lines = [line(0, { mode: "$&" }), line(1, { job: "x", cpu: "0" }), line(1, { job: "x", cpu: "1" })];
  expect(namesOf(lines, panel, bindings)).toEqual(["$& in 5m", "0", "1"]);
  expect(namesOf([line(0, {})], { ...panel, queries: [{ query: "sum(a)" }] }, bindings)).toEqual(["Load"]);
});

test("values are converted to the base unit", () => {
  const converted = withUnit({ ...line(0, {}), values: Float64Array.of(50), min: 50, max: 50, mean: 50, last: 50 }, { unit: "percent" });
  expect([converted.unit.of, converted.values[0], converted.max]).toEqual(["ratio", 0.5, 0.5]);
});

test("a collapsed section hides the panels up to the next, and a key is not saved", () => {
  const panels = ["a", "#b", "c", "#d", "e"].map((title) => withNewKey({ type: title[0] === "#" ? "section" : "stat", title }));
  expect(visiblePanels(panels, ({ title }) => title === "#b").map(({ title }) => title)).toEqual(["a", "#b", "#d", "e"]);
  expect(keyOf({ ...moved(panels, 0, 2)[2] })).toBe(keyOf(panels[0]));
  expect(JSON.stringify(panels[0])).toBe('{"type":"stat","title":"a"}');
});

test("the limiter frees the slot of a failed task", async () => {
  const limited = createLimiter(2);
  let [running, peak] = [0, 0];
  const task = async () => {
    peak = Math.max(peak, ++running);
    await new Promise((resume) => setTimeout(resume));
    running--;
    throw new Error("failed");
  };
  await Promise.allSettled(Array.from({ length: 7 }, () => limited(task)));
  expect(peak).toBe(2);
});
