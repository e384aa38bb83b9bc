import { expect, test } from "vitest";
import type { SentAlert, Silence } from "../../api/silences";
import { silenceMatcherText, silencesByAlert } from "./silences";

const silence = (id: string, endsAt: string): Silence => ({ id, status: { state: "active" }, matchers: [], startsAt: "", endsAt, createdBy: "", comment: "" });
const silences = [silence("short", "2026-11-24T12:00:00Z"), silence("long", "2026-11-25T12:00:00Z")];
const alert: SentAlert = {
  labels: { alertname: "Down", site: "berlin" },
  ruleLabels: { alertname: "Down" },
  receivers: [{ name: "webhook-1" }],
  status: { silencedBy: ["short", "newer than the list", "long"] },
};

test("an alert is found by the labels of its rule, and is silenced until its last silence ends", () =>
  expect([...silencesByAlert(silences, [alert], true)]).toEqual([['{alertname="Down"}', silences[1]]]));

test("an alert that only an Alertmanager gets is not silenced", () => {
  const unrouted = [{ ...alert, receivers: [] }];
  expect([true, false].map((hasAlertmanager) => silencesByAlert(silences, unrouted, hasAlertmanager).size)).toEqual([0, 1]);
});

test("matchers are written as in PromQL", () => {
  const texts = [false, true].flatMap((isRegex) => [true, false].map((isEqual) => silenceMatcherText({ name: "a", value: "b", isRegex, isEqual })));
  expect(texts).toEqual(['a="b"', 'a!="b"', 'a=~"b"', 'a!~"b"']);
});
