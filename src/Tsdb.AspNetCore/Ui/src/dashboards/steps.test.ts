import { expect, test } from "vitest";
import type { Panel } from "../api/dashboards";
import { day, hour, minute, second } from "../text/duration";
import { panelStep } from "./steps";

const panelOf = (query: string, options?: Partial<Panel>): Panel => ({ type: "timeseries", title: "", queries: [{ query }], ...options });
const sum = panelOf('SELECT sum("value") FROM reqs WHERE $timeFilter GROUP BY time($__interval)');

test("a panel has the step that Grafana would use", () => {
  expect([5 * minute, 2 * hour, 7 * day, 365 * day].map((range) => panelStep(sum, range, 400))).toEqual([second, 20 * second, 30 * minute, 12 * hour]);
  expect([panelStep(panelOf("a"), hour, 800), panelStep(panelOf("a", { steps: 100 }), hour, 800)]).toEqual([15 * second, 30 * second]);
});

test("the step of a stat does not depend on its width", () =>
  expect(panelStep({ ...sum, type: "stat" }, hour, 190)).toBe(panelStep({ ...sum, type: "stat" }, hour, 1920)));
