/** The value that selects all options, as in Grafana's links. */
export const allValues = "$__all";

/** The values of variables, in the form that a link has. `allValues` may be followed by the regular expression that it stands for. */
export type Selections = [name: string, value: string][];

/** Keeps the variables that some query mentions. */
export function usedBy(queries: string[], selections: Selections): Selections {
  const names = new Set(Array.from(queries.join(" ").matchAll(/(?:\$\{?|\[\[)(\w+)/g), ([, name]) => name));
  return selections.filter(([name]) => names.has(name));
}
