import { countValues, type Labels, labelText, nameLabel } from "./labels";

export const maxGroups = 24;

/** Returns the labels that group these series into 2 to `maxGroups` lines, fewest groups first. */
export function groupingLabels(sets: Labels[]): { label: string; groups: number }[] {
  return [...countValues(sets)]
    .map(([label, values]) => ({ label, groups: values.size }))
    .filter(({ label, groups }) => label !== nameLabel && groups >= 2 && groups <= maxGroups)
    .sort((a, b) => a.groups - b.groups);
}

/** Rates are summed; anything else is averaged. */
export function aggregation(query: string, label?: string): string {
  return (/\b(i?rate|increase)\s*\(/.test(query) ? "sum" : "avg") + (label === undefined ? "" : ` by (${labelText(label)}) `);
}

/** If the query may end in a comment, the closing parenthesis goes on its own line. */
export const grouped = (query: string, label?: string) => `${aggregation(query, label)}(${query}${query.includes("#") ? "\n" : ""})`;
