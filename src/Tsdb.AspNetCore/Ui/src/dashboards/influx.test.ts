import { expect, test } from "vitest";
import type { Panel } from "../api/dashboards";
import { series } from "../series/examples.test-data";
import { aliasOf } from "./aliases";
import { withNewKey } from "./layout";
import { copiesOf } from "./repeats";
import { bind, interpolateText } from "./variables";

test.each([
  ["", "a.b.mean {host: h, my tag: t}"],
  ["$tag_host: $col of $m", "h: mean of a.b"],
  ["[[tag_my tag]] [[col]]s $1 {{host}} $tag_missing", "t means b h $tag_missing"],
])("the alias %s names a series %s", (alias, expected) => {
  const tags = new Map(Object.entries({ host: "h", "my tag": "t" }));
  expect(aliasOf({ ...series({ host: "h" }), source: { measurement: "a.b", column: "mean", tags } }, alias)).toBe(expected);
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
