import { expect, test } from "vitest";
import type { Panel } from "../api/dashboards";
import { seriesOf } from "../influxql/tables";
import { aliasOf } from "./aliases";
import { withNewKey } from "./layout";
import { copiesOf } from "./repeats";
import { type Bindings, bind, filtered, interpolateQuery, interpolateText } from "./variables";

const bindings: Bindings = new Map([
  ["host", { values: ["a.b"], isLiteral: true }],
  ["path", { values: ["/", "C:\\"], isLiteral: true, isMultiple: true }],
  ["odd", { values: [`x'"\\`], isLiteral: true }],
  ["free", { values: ["/dev/sd[a-z]"], isLiteral: false }],
  ["every", { values: [], pattern: ".+", isLiteral: true }],
  ["window", { values: ["5m"], isLiteral: false }],
]);

test.each([
  ["host =~ /$host$/ AND path !~ /^$path$/AND $timeFilter", String.raw`host =~ /a\.b$/ AND path !~ /^(\/|C:\\)$/AND $timeFilter`],
  [`"$odd" = '[[odd]]'`, String.raw`"x'\"\\" = 'x\'"\\'`],
  ["d =~ /$free|$every/ AND a / $window / 2 > 1", String.raw`d =~ /\/dev\/sd[a-z]|.+/ AND a / 5m / 2 > 1`],
  ["path ='$path' OR e <>'$every'", String.raw`path =~ /^(?:(\/|C:\\))$/ OR e !~ /^(?:.+)$/`],
  [`h =~ /$\{host:raw}/ -- it's\nGROUP BY $\{path:doublequote}`, 'h =~ /a.b/ -- it\'s\nGROUP BY "/","C:\\\\"'],
])("WHERE %s becomes %s", (condition, expected) =>
  expect(interpolateQuery(`SELECT v FROM /^$host/ WHERE ${condition}`, bindings)).toBe(`SELECT v FROM /^a\\.b/ WHERE ${expected}`),
);

test.each([
  ["/cpu[0-9]/", ["cpu0", "cpu10"]],
  ["cpu[0-9]", ["cpu0"]],
  ["/CPU-(.+)/i", ["total"]],
  ["/(?<text>u)(?<value>\\d+)/", ["0", "10"]],
])("the options of %s are %s", (regex, expected) => expect(filtered(["cpu0", "cpu10", "cpu-total"], regex)).toEqual(expected));

test.each([
  ["", "a.b.mean {host: h, my tag: t}"],
  ["$tag_host: $col of $m", "h: mean of a.b"],
  ["[[tag_my tag]] [[col]]s $1 {{host}} $tag_missing", "t means b h $tag_missing"],
])("the alias %s names a series %s", (alias, expected) => {
  const tags = new Map(Object.entries({ host: "h", "my tag": "t" }));
  expect(aliasOf(seriesOf({ statement: 0, name: "a.b", tags, columns: ["time", "mean"], rows: [[0, 1]] })[0], alias)).toBe(expected);
});

test("sections and panels are repeated for each value, also where all is a pattern", async () => {
  const variables = ["a", "b"].map((name) => ({ name, query: "SHOW", multiple: true, all: ".*" }));
  const bound = await bind(variables, [], async ({ name }) => ({ options: [`${name}1`, `${name}2`], isTruncated: false }), ["a", "b"]);
  const panels: Panel[] = [
    { type: "section", title: "$a", repeat: "a" },
    { type: "stat", title: "$a$b", repeat: "b" },
    { type: "section", title: "$a" },
  ];
  const copies = copiesOf(panels.map(withNewKey), bound);
  expect(copies.map((copy) => interpolateText(copy.panel.title, copy.bindings))).toEqual(["a1", "a1b1", "a1b2", "a2", "a2b1", "a2b2", "All"]);
  expect(new Set(copies.map(({ key }) => key)).size).toBe(7);
});
