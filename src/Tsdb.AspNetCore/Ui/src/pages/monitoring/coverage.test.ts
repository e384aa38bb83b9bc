import { expect, test } from "vitest";
import { coversNoRule, describeCoverage } from "./coverage";

const none = { matchers: ['severty="critical"'], rules: [], undecidedRules: [], undecidedLabels: [] };

test("a webhook without matchers covers every rule, even before there is one", () => {
  expect(describeCoverage({ ...none, matchers: [] })).toBe("Covers every rule.");
  expect(coversNoRule({ ...none, matchers: [] })).toBe(false);
});

test("a misspelled label covers no rule, and is named", () => {
  const webhook = { ...none, undecidedRules: ["Down", "Warm"], undecidedLabels: ["severty"] };
  expect(describeCoverage(webhook)).toBe("Covers no rule. Alerts of Down, Warm are sent only if their series or a template gives them a matching severty.");
  expect(coversNoRule(webhook)).toBe(true);
});

test("a long list of rules is cut", () => {
  expect(describeCoverage({ ...none, rules: [..."ABCDEFGHIJKL"] })).toBe("Covers A, B, C, D, E, F, G, H, I, J and 2 more.");
});
