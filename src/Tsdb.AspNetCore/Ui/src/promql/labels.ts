import { compare } from "../text/strings";

/** A Map, because a label may be named `constructor` or `__proto__`. */
export type Labels = ReadonlyMap<string, string>;

export const nameLabel = "__name__";

export const toLabels = (metric: Record<string, string>): Labels => new Map(Object.entries(metric));
export const without = (labels: Labels, name: string): Labels => new Map([...labels].filter(([other]) => other !== name));
export const quote = (text: string) => JSON.stringify(text);
export const labelText = (name: string) => (/^[a-z_]\w*$/i.test(name) ? name : quote(name));
export const matcherText = (name: string, operator: string, value: string) => `${labelText(name)}${operator}${quote(value)}`;
export const labelsText = (labels: Labels) => `{${[...labels].map(([name, value]) => matcherText(name, "=", value)).join(", ")}}`;
export const labelTitle = (name: string) => (name === nameLabel ? "metric" : name);

/** Returns a case-insensitive matcher for values that contain `text`. */
export const containing = (name: string, text: string) => matcherText(name, "=~", text ? `(?i).*${text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&")}.*` : ".+");

/** Counts the label sets that have each value of each label. The metric name comes first. */
export function countValues(sets: Labels[]): Map<string, Map<string, number>> {
  const counts = new Map<string, Map<string, number>>();
  for (const labels of sets) {
    for (const [name, value] of labels) {
      const values = counts.get(name) ?? new Map<string, number>();
      counts.set(name, values.set(value, (values.get(value) ?? 0) + 1));
    }
  }
  return new Map([...counts].sort(([a], [b]) => Number(b === nameLabel) - Number(a === nameLabel) || compare(a, b)));
}

/** Separates the labels common to all sets from the names of those that differ. */
export function splitLabels(sets: Labels[]): { common: Labels; differing: string[] } {
  const common = new Map<string, string>();
  const differing: string[] = [];
  for (const [name, [[value, count]]] of countValues(sets)) {
    if (count === sets.length) common.set(name, value);
    else differing.push(name);
  }
  return { common, differing };
}
