import { type Labels, nameLabel } from "../promql/labels";
import type { Series } from "../series/response";

const placeholder = /\$(\w+)|\[\[([^[\]]+)\]\]|\{\{\s*([^{}]*?)\s*\}\}/g;

/** Names a series of InfluxQL as Grafana does, so that overrides find it: by an alias with placeholders, or by its measurement, column and tags. */
export function aliasOf({ labels, source }: Series, alias: string): string | undefined {
  if (!source) return undefined;
  const { measurement, column, tags } = source;
  if (!alias.trim() && !measurement) return [column, ...tags.values()].join(" "); // SQL
  if (!alias.trim()) return `${measurement}${column === "value" ? "" : `.${column}`}${tagsText(tags)}`;
  return alias.replace(placeholder, (whole, bare?: string, bracketed?: string, label?: string) => {
    const name = bare ?? bracketed;
    if (name === undefined) return labels.get(label || nameLabel) ?? "";
    if (name === "m" || name === "measurement") return measurement;
    if (name === "col") return column;
    return (name.startsWith("tag_") ? tags.get(name.slice("tag_".length)) : /^\d+$/.test(name) ? measurement.split(".")[Number(name)] : undefined) ?? whole;
  });
}

const tagsText = (tags: Labels) => (tags.size ? ` {${[...tags].map(([key, value]) => `${key}: ${value}`).join(", ")}}` : "");
