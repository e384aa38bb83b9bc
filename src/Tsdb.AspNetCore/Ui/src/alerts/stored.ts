import type { Rule, RuleGroup } from "../api/monitoring";
import type { NewAlert } from "../api/ruler";
import { formatDuration, parseDuration, second } from "../text/duration";
import type { Condition, Subject } from "./condition";
import { asTemplate, summaryOf } from "./wording";

/** The alert of a chart. */
export interface ChartAlert {
  name: string;
  subject: Subject;
  condition: Condition;
}

export function ruleOf({ name, subject, condition }: ChartAlert): NewAlert {
  const { query, ...keys } = subject;
  const { kind, threshold, duration, survivesSilence } = condition;
  const summary = asTemplate(summaryOf(subject, condition));
  const own = kind === "silent" ? { silent: formatDuration(duration) } : { [kind]: String(threshold), keep_last: survivesSilence?.toString() };
  return {
    alert: name,
    expr: query,
    chart: Object.fromEntries(
      Object.entries({ ...keys, ...own })
        .flatMap(([key, value]) => (value === undefined ? [] : [[key, String(value)]]))
        .sort(),
    ),
    for: duration && kind !== "silent" ? formatDuration(duration) : undefined,
    annotations: { summary: kind === "silent" ? summary : `${summary}: {{ $value }}` },
  };
}

function withChart({ name, query, duration = 0 }: Rule, { above, below, silent, keep_last, ...keys }: Record<string, string>): ChartAlert {
  const kind = silent ? "silent" : above ? "above" : "below";
  const survivesSilence = keep_last ? keep_last === "true" : undefined;
  const condition = { kind, threshold: Number(above ?? below), duration: parseDuration(silent ?? "") ?? duration * second, survivesSilence } as const;
  return { name, subject: { query, title: keys.title ?? query, range: keys.range, ...keys }, condition };
}

// Release 0.7.0 stored the condition in the expression. Saving such a rule gives it a chart.
// The server returns an expression as it was written, or in its canonical format, which has no space between matchers.
const firing = String.raw`max without \(alertname, alertstate\) \(ALERTS\{alertname=".*", ?alertstate="firing"\}\)`;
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

/** Returns undefined for any other rule, also for one that was changed by hand, since saving it would lose that change. */
export function readAlert(group: RuleGroup, rule: Rule): ChartAlert | undefined {
  const { summary = "", ...others } = rule.annotations ?? {};
  if (group.name !== rule.name || rule.db || group.rules.length > 1 || rule.keepFiringFor || Object.keys({ ...others, ...rule.labels }).length)
    return undefined;
  const alert = rule.chart ? withChart(rule, rule.chart) : withoutChart(rule, summary);
  return alert && ruleOf(alert).annotations.summary === summary ? alert : undefined;
}

function withoutChart(rule: Rule, summary: string): ChartAlert | undefined {
  const [query, condition] = conditionOf(rule) ?? [];
  if (query === undefined || !condition) return undefined;
  const ending = condition.kind === "silent" ? "" : ": {{ $value }}";

  // The title and the unit are around the words of the condition.
  const text = summary.slice(0, summary.length - ending.length).replace(/\{\{ "(\{{2,})" \}\}/g, "$1");
  const words = summaryOf({ title: "", unit: "" }, condition);
  const at = text.lastIndexOf(words);
  const range = (condition.kind === "silent" && /\[(\w+)\]\) or max without/.exec(rule.query)?.[1]) || "1d";
  return { name: rule.name, subject: { query, title: text.slice(0, at), unit: text.slice(at + words.length + 1) || undefined, range }, condition };
}
