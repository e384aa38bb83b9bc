import type { Rule, RuleGroup } from "../api/monitoring";
import { humanizeDuration, parseDuration, second } from "../text/duration";
import type { Condition } from "./rules";

/** A rule that `ruleOf` has written. */
export interface ChartAlert {
  name: string;
  title: string;
  /** The expression that is compared with the threshold, or the selector that must not be silent. */
  query: string;
  condition: Condition;
}

// The server returns an expression in its canonical format.
const firing = String.raw`max without \(alertname, alertstate\) \(ALERTS\{alertname=".*", alertstate="firing"\}\)`;
const silence = new RegExp(String.raw`^\(present_over_time\((.*)\[\w+\]\) or ${firing}\) unless present_over_time\(\1\[(\w+)\]\)$`, "s");
const latch = new RegExp(String.raw`^(.*) ([<>]) (\S+) or \(NaN \* ${firing} unless \1 [<>]= \3\)$`, "s");
const comparison = /^(.*) ([<>]) (\S+)$/s;

function conditionOf({ query, duration = 0 }: Rule): [query: string, Condition] | undefined {
  const silent = silence.exec(query);
  if (silent) return [silent[1], { kind: "silent", threshold: NaN, duration: parseDuration(silent[2]) ?? 0, survivesSilence: true }];
  const match = latch.exec(query) ?? comparison.exec(query);
  if (!match) return undefined;
  const [, measure, operator, threshold] = match;
  const kind = operator === ">" ? "above" : "below";
  return [measure, { kind, threshold: Number(threshold), duration: duration * second, survivesSilence: latch.test(query) }];
}

function wordsOf({ kind, threshold, duration }: Condition) {
  return kind === "silent" ? ` has been silent for ${humanizeDuration(duration)}` : ` is ${kind} ${threshold}`;
}

/** Returns undefined for any other rule, also for one that was changed by hand, since saving it would lose that change. */
export function readAlert(group: RuleGroup, rule: Rule): ChartAlert | undefined {
  const { summary = "", ...others } = rule.annotations ?? {};
  const hasAdditions = group.rules.length > 1 || rule.keepFiringFor || Object.keys({ ...others, ...rule.labels }).length;
  const [query, condition] = (group.name === rule.name && !hasAdditions && conditionOf(rule)) || [];
  if (query === undefined || !condition) return undefined;
  const ending = wordsOf(condition) + (condition.kind === "silent" ? "" : ": {{ $value }}");
  if (!summary.endsWith(ending)) return undefined;
  return { name: rule.name, title: summary.slice(0, -ending.length).replace(/\{\{ "(\{{2,})" \}\}/g, "$1"), query, condition };
}

/** The condition as a sentence. */
export function describe({ title, condition }: ChartAlert): string {
  const wait = condition.kind !== "silent" && condition.duration ? ` for ${humanizeDuration(condition.duration)}` : "";
  return `Fires when ${title}${wordsOf(condition)}${wait}.`;
}
