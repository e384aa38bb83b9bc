import type { Webhook } from "../../api/monitoring";
import { formatCount } from "../../text/numbers";

type Coverage = Pick<Webhook, "matchers" | "rules" | "undecidedRules" | "undecidedLabels">;

const maxNames = 10;

const listOf = (names: string[]) => names.slice(0, maxNames).join(", ") + (names.length > maxNames ? ` and ${formatCount(names.length - maxNames)} more` : "");

/** A test message ignores the matchers, so it also reaches a webhook whose matcher has a typo. */
export const coversNoRule = ({ matchers, rules }: Coverage) => matchers.length > 0 && rules.length === 0;

export function describeCoverage({ matchers, rules, undecidedRules, undecidedLabels }: Coverage) {
  if (matchers.length === 0) return "Covers every rule.";
  const covered = rules.length > 0 ? `Covers ${listOf(rules)}.` : "Covers no rule.";
  if (undecidedRules.length === 0) return covered;
  return `${covered} Alerts of ${listOf(undecidedRules)} are sent only if their series or a template gives them a matching ${undecidedLabels.join(" and ")}.`;
}
