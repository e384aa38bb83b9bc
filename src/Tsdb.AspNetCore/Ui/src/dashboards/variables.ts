import type { Variable } from "../api/dashboards";
import { quote } from "../promql/labels";

/** The value that selects all options, as in Grafana's links. */
export const allValues = "$__all";

/** What a variable stands for: some values, or a regular expression for all of them. */
export interface Binding {
  values: string[];
  pattern?: string;
  /** False for fixed values and free text, which may be regular expressions themselves. */
  isLiteral: boolean;
}

export type Bindings = ReadonlyMap<string, Binding>;

const reference = /\$(\w+)|\$\{(\w+)(?::(\w+))?\}|\[\[(\w+)(?::\w+)?\]\]/g;
const strings = /([=!]~\s*)?("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`)|#.*|[^"'`=!#]+/g;

const escapeRegex = (text: string) => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

function substitute(text: string, bindings: Bindings, format: (binding: Binding, modifier?: string) => string): string {
  return text.replace(reference, (whole, bare, braced, modifier, bracketed) => {
    const binding = bindings.get(bare ?? braced ?? bracketed);
    return binding ? format(binding, modifier) : whole;
  });
}

function patternOf({ values, pattern, isLiteral }: Binding, modifier?: string): string {
  const escaped = modifier === "regex" || (isLiteral && modifier !== "raw" && modifier !== "pipe") ? values.map(escapeRegex) : values;
  return pattern ?? (escaped.length > 1 ? `(${escaped.join("|")})` : (escaped[0] ?? ""));
}

/** Replaces variables in PromQL. Within a string, values are escaped so that they cannot end it; after `=~` and `!~` they form a regular expression. */
export function interpolateQuery(query: string, bindings: Bindings): string {
  return query.replace(strings, (part, regexOperator?: string, string?: string) => {
    if (!string) return substitute(part, bindings, ({ values }) => values.join(","));
    const escaped = (text: string) =>
      string[0] === "`"
        ? text
        : quote(text)
            .slice(1, -1)
            .replaceAll("'", string[0] === "'" ? "\\'" : "'");
    const format = (binding: Binding, modifier?: string) =>
      escaped(regexOperator ? patternOf(binding, modifier) : (binding.pattern ?? binding.values.join("|")));
    return substitute(part, bindings, format);
  });
}

/** Replaces variables in a title or a legend. */
export const interpolateText = (text: string, bindings: Bindings) => substitute(text, bindings, ({ values, pattern }) => (pattern ? "All" : values.join(", ")));

/** The values in the URL, or else the default. Empty stands for the first option. */
export function selectionOf(variable: Variable, inUrl: [name: string, value: string][]): string[] {
  const chosen = inUrl.filter(([name]) => name === variable.name).map(([, value]) => value);
  const values = chosen.length ? chosen : (variable.default ?? []);
  if (!variable.multiple) return values.slice(0, 1);
  return values.length && !values.includes(allValues) ? values : [allValues];
}

/** Binds variables in order, because the options of one may depend on those before it. Options are requested only where the selection needs them. */
export async function bind(
  variables: Variable[],
  inUrl: [name: string, value: string][],
  optionsOf: (variable: Variable, before: Bindings) => Promise<{ options: string[]; isTruncated: boolean }>,
): Promise<Bindings> {
  const bindings = new Map<string, Binding>();
  for (const variable of variables) {
    const selection = selectionOf(variable, inUrl);
    const isAll = variable.multiple && selection[0] === allValues;
    const binding: Binding = { values: isAll ? [] : selection, pattern: isAll ? variable.all : undefined, isLiteral: Boolean(variable.label) };
    if (!binding.values.length && !binding.pattern) {
      const { options, isTruncated } = await optionsOf(variable, bindings);
      binding.values = isAll ? options : options.slice(0, 1);
      if (isAll) binding.pattern = isTruncated || !options.length ? ".*" : patternOf(binding);
    }

    // A fixed value may refer to an earlier variable.
    bindings.set(variable.name, variable.label ? binding : { ...binding, values: binding.values.map((value) => interpolateText(value, bindings)) });
  }
  return bindings;
}
