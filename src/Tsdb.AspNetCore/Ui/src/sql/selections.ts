/** The value that selects all options, as in Grafana's links. */
export const allValues = "$__all";

/** The values of variables, in the form that a link has. `allValues` may be followed by the regular expression that it stands for. */
export type Selections = [name: string, value: string][];

export const selectionsOf = (variables: { name: string; values: string[]; pattern?: string }[]): Selections =>
  variables.flatMap(({ name, values: [first = "", ...rest], pattern }) =>
    (pattern ? [allValues, pattern] : [first, ...rest]).map((value): [string, string] => [name, value]),
  );

/** Returns the variables of a link, for the server. */
export const variablesOf = (selections: Selections) =>
  Array.from(
    Map.groupBy(selections, ([name]) => name),
    ([name, pairs]) => {
      const values = pairs.map(([, value]) => value);
      return values[0] === allValues ? { name, values: [], pattern: values[1] ?? ".*" } : { name, values };
    },
  );

/** Keeps the variables that some query mentions. */
export function usedBy(queries: string[], selections: Selections): Selections {
  const names = new Set(Array.from(queries.join(" ").matchAll(/(?:\$\{?|\[\[)(\w+)/g), ([, name]) => name));
  return selections.filter(([name]) => names.has(name));
}
