import { expect, test } from "vitest";
import type { Panel } from "../api/dashboards";
import * as influxql from "../influxql/browsing";
import * as sql from "../sql/browsing";
import { day, hour } from "../text/duration";
import { figureQueries, repeatsSamples } from "./figures";
import { panelStep } from "./steps";

const textsOf = (...parameters: Parameters<typeof figureQueries>) => figureQueries(...parameters).map(({ query }) => query.replace(/\s+/g, " "));

test("the means that the field picker writes become a figure of the samples", () => {
  expect(textsOf(influxql.fieldQuery("a b", "c,d", true, ["e", "f g"]), "range", false, day)).toEqual(
    ["min", "max"].map((name) => `SELECT ${name}("c,d") AS "c,d" FROM "a b" WHERE $timeFilter GROUP BY e, "f g"`),
  );
  expect(textsOf(sql.fieldQuery("t", "v", true, ["e", "f g"]), "mean", true, day)).toEqual([
    'SELECT e, "f g", avg(v) AS v FROM t WHERE $__timeFilter(time) GROUP BY e, "f g"',
  ]);
  expect(textsOf(sql.fieldQuery("t", "v", true, []), "last", true, day)).toEqual([
    "SELECT selector_last(v, time)['value'] AS v FROM t WHERE $__timeFilter(time)",
  ]);
});

test.each([
  "SELECT mean(v) FROM t WHERE $timeFilter GROUP BY time(1h)",
  "SELECT mean(v) * 2 FROM t WHERE $timeFilter GROUP BY time($__interval)",
  "SELECT mean(v) FROM t WHERE $timeFilter GROUP BY time($__interval) fill(0)",
  "SELECT mean(v) FROM  (SELECT max(v) AS v FROM t GROUP BY time($__interval)) GROUP BY time($__interval)",
  "rate(a[5m])",
  "a offset 1h",
  "{job='a'}",
])("%s keeps its own values", (query) => expect(textsOf(query, "max", false, day)).toEqual([]));

test("only windows can be added up", () =>
  expect(["sum(a)", "a * 2", "sum(increase(a[1m]))", "increase(a[1m]) * b"].map(repeatsSamples)).toEqual([true, true, false, false]));

test("the step of a stat does not depend on its width", () => {
  const panel: Panel = { type: "stat", title: "", queries: [{ query: "SELECT sum(v) FROM t GROUP BY time($__interval)" }] };
  expect(panelStep(panel, hour, 190)).toBe(panelStep(panel, hour, 1920));
});
