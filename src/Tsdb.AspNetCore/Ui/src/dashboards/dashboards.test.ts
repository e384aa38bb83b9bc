import { expect, test } from "vitest";
import type { Panel, Variable } from "../api/dashboards";
import type { Line } from "../series/lines";
import { allValues } from "../sql/selections";
import { createLimiter } from "./createLimiter";
import { keyOf, moved, visiblePanels, withNewKey } from "./layout";
import { namesOf } from "./legends";
import { withUnit } from "./units";
import { type Bindings, bind, interpolateQuery, interpolateText } from "./variables";

const bindings: Bindings = new Map([
  ["host", { values: ["a.b", "c"], isLiteral: true }],
  ["odd", { values: [`x"}'\\$&`], isLiteral: true }],
  ["disks", { values: ["sd[a-z]"], isLiteral: false }],
  ["every", { values: [], pattern: ".+", isLiteral: true }],
  ["window", { values: ["5m"], isLiteral: false }],
]);
const braced = (name: string) => `$\{${name}}`;

test.each([
  ['up{h=~"$host"}', 'up{h=~"(a\\\\.b|c)"}'],
  [`up{h !~ "${braced("host:pipe")}:9100"}`, 'up{h !~ "(a.b|c):9100"}'],
  ['up{h="[[odd]]"}', `up{h="x\\"}'\\\\$&"}`],
  ['up{h="$host", i != "$every.x", j="$window"}', 'up{h=~"(?:(a\\\\.b|c))", i !~"(?:.+)\\\\.x", j="5m"}'],
  ["x # it's $window\n{h='$odd'}", `x # it's 5m\n{h='x\\"}\\'\\\\$&'}`],
  ["up{h='$odd'}", `up{h='x\\"}\\'\\\\$&'}`],
  ['rate(io{d=~"$disks",e=~"$every"}[$window]) != 0', 'rate(io{d=~"sd[a-z]",e=~".+"}[5m]) != 0'],
  ['label_replace(x[$__range], "a", "$1", "$hostname")', 'label_replace(x[$__range], "a", "$1", "$hostname")'],
])("%s becomes %s", (query, expected) => expect(interpolateQuery(query, bindings)).toBe(expected));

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
    requested.push(name + interpolateQuery(match, before));
    return { options: ["1.0", "2"], isTruncated: false };
  });
  expect(requested).toEqual(['firstup{a="x"}', "union"]);
  expect(interpolateQuery('{b=~"$pattern",c="$first",d=~"$union"}', bound)).toBe('{b=~".*",c="1.0",d=~"(1\\\\.0|2)"}');
});

test("fixed values are text, but a constant may be a pattern", async () => {
  const variables: Variable[] = [
    { name: "one", values: ["web (eu)", "c++"] },
    { name: "all", values: ["a.b", "[x]"], multiple: true },
    { name: "constant", values: ["sd[a-z]"] },
  ];
  const bound = await bind(variables, [], async ({ values = [] }) => ({ options: values, isTruncated: false }));
  expect(interpolateQuery("{a=~`$one`,b=~`$all`,c=~`$constant`}", bound)).toBe("{a=~`web \\(eu\\)`,b=~`(a\\.b|\\[x\\])`,c=~`sd[a-z]`}");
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
