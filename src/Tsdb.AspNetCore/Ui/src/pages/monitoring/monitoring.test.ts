import { expect, test } from "vitest";
import type { ActiveTarget, Alert, RelabelStep, Rule, RuleGroup } from "../../api/monitoring";
import { filterEntries, isWebUrl, parseEventTime } from "./listing";
import { listAlerts, listRules } from "./rules";
import { describeRule, filterJobs, groupByJob, traceRelabeling } from "./targets";

const never = "0001-01-01T00:00:00Z";

function target(scrapePool: string, instance: string, health: ActiveTarget["health"], lastError = ""): ActiveTarget {
  const url = `http://${instance}/metrics`;
  return {
    scrapePool,
    discoveredLabels: {},
    labels: { instance },
    scrapeUrl: url,
    globalUrl: url,
    health,
    lastError,
    lastScrape: never,
    lastScrapeDuration: 0,
  };
}

const dropped = { scrapePool: "node10", discoveredLabels: { __address__: "old:80" } };
const jobs = groupByJob({
  activeTargets: [target("node10", "a:80", "up"), target("node10", "b:80", "down", "connection refused"), target("constructor", "c:80", "unknown")],
  droppedTargets: [dropped, dropped],
  droppedTargetCounts: { node10: 7, node2: 0 },
});

test("jobs have counts, and include those without targets", () => {
  expect(jobs.map((job) => [job.name, job.up, job.total, job.droppedTotal, job.isDroppedListCut])).toEqual([
    ["constructor", 0, 1, 0, false],
    ["node2", 0, 0, 0, false],
    ["node10", 1, 2, 7, true],
  ]);
  expect(new Set(jobs[2].dropped.map(({ key }) => key)).size).toBe(2);
});

test.each([
  ["", "", "constructor 1/1 0, node2 0/0 0, node10 2/2 2"],
  ["down", "", "node10 1/2 0"],
  ["dropped", "", "node10 0/2 2"],
  ["", "REFUSED node", "node10 1/2 0"],
  ["", 'instance="c:80"', "constructor 1/1 0"],
  ["", "old", "node10 0/2 2"],
  ["", "node2", "node2 0/0 0"],
  ["up", "refused", ""],
])("state '%s' and search '%s' filter targets but not totals", (state, search, expected) => {
  const found = filterJobs(jobs, state, search).map((job) => `${job.name} ${job.active.length}/${job.total} ${job.dropped.length}`);
  expect(found.join(", ")).toBe(expected);
});

const replace = { action: "replace", separator: ";", regex: "(.*)", replacement: "$1" };

test("a trace marks each change and ends at the step that drops the target", () => {
  const step = (output: RelabelStep["output"], keep = true) => ({ rule: replace, output, keep });
  const steps = [step({ a: "1", constructor: "2" }), step({ a: "3" }), step({ a: "3" }), step({}, false), step({}, false)];
  const trace = traceRelabeling({ a: "1", empty: "" }, steps);
  expect(trace.map(({ isDrop, changes }) => (isDrop ? "drop" : changes.map((change) => Object.values(change).join())))).toEqual([
    ["added,constructor,,2"],
    ["changed,a,1,3", "removed,constructor,2,"],
    [],
    "drop",
  ]);
  expect(traceRelabeling({}, steps.slice(0, 3))).toHaveLength(3);
});

test("a relabeling rule is described without its defaults", () => {
  expect(describeRule({ ...replace, replacement: "", source_labels: ["a", "b"] })).toEqual(['replacement: ""', "source_labels: [a, b]"]);
});

test("alerts are listed under their own state, and rules without alerts as inactive", () => {
  const timing = { lastEvaluation: never, evaluationTime: 0 };
  const alert = (state: Alert["state"], host: string) => ({
    state,
    labels: { host },
    annotations: { summary: `Call ${host}` },
    activeAt: never,
    value: "1e+00",
  });
  const rule = (health: Rule["health"], alerts: Alert[]) => ({ name: "Down", query: "up == 0", health, alerts, ...timing });
  const groups: RuleGroup[] = [
    { name: "hosts", file: "a.yml", interval: 60, rules: [rule("ok", [alert("firing", "a"), alert("pending", "b")]), rule("err", [])], ...timing },
  ];
  const { active, inactive } = listAlerts(groups);
  const all = [...active, ...inactive];
  expect(all.map(({ state }) => state)).toEqual(["firing", "pending", "inactive"]);
  expect(new Set(all.map(({ key }) => key)).size).toBe(3);
  expect(filterEntries(all, "", 'call host="b"')).toEqual([active[1]]);
  expect(filterEntries(listRules(groups), "err", "a.yml").map(({ rule }) => rule)).toEqual([groups[0].rules[1]]);
});

test("only HTTP URLs are links", () => {
  const urls = ["http://a/metrics", "HTTPS://a", "javascript://a/%0Aalert(1)//http://", " javascript:alert(1)", "data:text/html,a", "//a", ""];
  expect(urls.filter(isWebUrl)).toEqual(urls.slice(0, 2));
});

test("the year 1 means never", () => {
  expect([never, "1970-01-01T00:00:01.500000000Z"].map(parseEventTime)).toEqual([undefined, 1500]);
});
