import type { Panel } from "../api/dashboards";
import { type Labels, labelTitle, nameLabel, splitLabels } from "../promql/labels";
import type { Line } from "../series/lines";
import { type Bindings, interpolateText } from "./variables";

export const fillTemplate = (template: string, labels: Labels) => template.replace(/\{\{([^{}]*)\}\}/g, (_, name) => labels.get(name.trim()) ?? "");

function described(labels: Labels, names: string[]): string {
  const own = names.filter((name) => labels.has(name));
  return own.map((name) => (names.length === 1 || name === nameLabel ? labels.get(name) : `${labelTitle(name)}=${labels.get(name)}`)).join(" ");
}

/** Names each line by the legend template of its query, or else by the labels that distinguish it, its metric, or its query. */
export function namesOf(lines: Line[], { queries = [], title }: Panel, bindings: Bindings): string[] {
  const templates = queries.map(({ legend }) => interpolateText(legend ?? "", bindings));
  const filled = lines.map(({ labels, position, alias }) => alias || fillTemplate(templates[position] ?? "", labels).trim());
  const { differing } = splitLabels(lines.filter((_, i) => !filled[i]).map(({ labels }) => labels));
  return lines.map(({ labels, position }, i) => {
    // A template that names only missing labels shows that the series is not simply what the title says.
    const intended = templates[position] && described(labels, [...labels.keys()]);
    const fallback = (queries.length === 1 && interpolateText(title, bindings)) || (queries[position]?.query ?? "");
    return filled[i] || described(labels, differing) || intended || labels.get(nameLabel) || fallback;
  });
}

/** Where lines have the same name, appends the labels in which they differ. */
export function distinctNames(lines: Line[], nameOf: (index: number) => string): string[] {
  const names = lines.map((_, i) => nameOf(i));
  for (const namesakes of Map.groupBy([...lines.keys()], nameOf).values()) {
    const { differing } = splitLabels(namesakes.map((i) => lines[i].labels));
    for (const i of namesakes) names[i] = `${names[i]} ${described(lines[i].labels, differing)}`.trim();
  }
  return names;
}
