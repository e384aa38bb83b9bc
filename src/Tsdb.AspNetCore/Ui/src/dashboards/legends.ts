import type { Panel } from "../api/dashboards";
import { type Labels, labelTitle, nameLabel, splitLabels } from "../promql/labels";
import type { Line } from "../series/lines";
import { type Bindings, interpolateText } from "./variables";

const fillTemplate = (template: string, labels: Labels) => template.replace(/\{\{([^{}]*)\}\}/g, (_, name) => labels.get(name.trim()) ?? "");

/** Names each line by the legend template of its query, or else by the labels that distinguish it, its metric, or its query. */
export function namesOf(lines: Line[], { queries = [], title }: Panel, bindings: Bindings): string[] {
  const templates = queries.map(({ legend }) => interpolateText(legend ?? "", bindings));
  const { differing } = splitLabels(lines.filter(({ position }) => !templates[position]).map(({ labels }) => labels));
  return lines.map(({ labels, position, alias }) => {
    if (alias) return alias;
    const own = differing.filter((name) => labels.has(name));
    const described = own.map((name) => (differing.length === 1 || name === nameLabel ? labels.get(name) : `${labelTitle(name)}=${labels.get(name)}`));
    const fallback = (queries.length === 1 && interpolateText(title, bindings)) || (queries[position]?.query ?? "");
    return fillTemplate(templates[position] ?? "", labels).trim() || described.join(" ") || labels.get(nameLabel) || fallback;
  });
}
