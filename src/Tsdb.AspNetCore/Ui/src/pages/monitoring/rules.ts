import type { Alert, Rule, RuleGroup } from "../../api/monitoring";
import { type Entry, labelMapText } from "./listing";

export interface RuleEntry extends Entry {
  key: string;
  group: RuleGroup;
  rule: Rule;
}

export interface AlertEntry extends RuleEntry {
  alert: Alert;
}

export const groupKey = ({ file, name }: RuleGroup) => JSON.stringify([file, name]);

/** The state of an entry is the rule's health. Rules are identified by position, because names may repeat. */
export const listRules = (groups: RuleGroup[]): RuleEntry[] =>
  groups.flatMap((group) =>
    group.rules.map((rule, i) => ({
      key: groupKey(group) + i,
      group,
      rule,
      state: rule.health,
      text: [group.file, group.name, rule.name, rule.query, labelMapText(rule.labels), rule.lastError, rule.warning].join(" "),
    })),
  );

/** Lists the alerts of alerting rules, each under its own state, and the rules that have none. */
export function listAlerts(groups: RuleGroup[]): { active: AlertEntry[]; inactive: RuleEntry[] } {
  const rules = listRules(groups);
  return {
    active: rules.flatMap((entry) =>
      (entry.rule.alerts ?? []).map((alert) => {
        const labels = labelMapText(alert.labels);
        const text = [entry.group.name, entry.rule.name, labels, ...Object.values(alert.annotations)].join(" ");
        return { ...entry, key: entry.key + labels, alert, state: alert.state, text };
      }),
    ),
    inactive: rules.filter(({ rule }) => !rule.alerts?.length).map((entry) => ({ ...entry, state: "inactive" })),
  };
}
