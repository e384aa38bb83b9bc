import { expect, test } from "vitest";
import type { Panel } from "../api/dashboards";
import * as influxql from "../influxql/browsing";
import { withFigureColumns } from "../influxql/means";
import { repeatsSamples } from "../promql/lookback";
import * as sql from "../sql/browsing";
import { hour } from "../text/duration";
import { panelStep } from "./steps";

test("the means that the field picker writes get the figures of their numbers", () => {
  expect(withFigureColumns(influxql.fieldQuery("a b", "c,d", true, ["e"]), false, ["mean"])).toContain(
    'mean("c,d") * count("c,d") AS "total 0", count("c,d") AS "count 0" FROM "a b"',
  );
  expect(withFigureColumns(sql.fieldQuery("t", "v", true, ["e"]), true, ["max", "last"])).toContain(
    `max(v::double) AS "max 2", selector_last(v::double, time)['value'] AS "last 2" FROM t`,
  );
});

test.each([
  "SELECT mean(v) FROM t WHERE $timeFilter GROUP BY time(1h)",
  "SELECT mean(v) * 2 FROM t WHERE $timeFilter GROUP BY time($__interval)",
  "SELECT mean(v) FROM  (SELECT max(v) AS v FROM t GROUP BY time($__interval)) GROUP BY time($__interval)",
])("%s keeps its own values", (query) => expect(withFigureColumns(query, false, ["max"])).toBeUndefined());

test("only windows can be added up", () =>
  expect(["sum(a)", "a * 2", "sum(increase(a[1m]))", "increase(a[1m]) * b"].map(repeatsSamples)).toEqual([true, true, false, false]));

test("the step of a stat does not depend on its width", () => {
  const panel: Panel = { type: "stat", title: "", queries: [{ query: "SELECT sum(v) FROM t GROUP BY time($__interval)" }] };
  expect(panelStep(panel, hour, 190)).toBe(panelStep(panel, hour, 1920));
});
