import type { ChartVariable, OptionSource } from "../api/charts";
import type { Variable } from "../api/dashboards";
import { allValues } from "../sql/selections";

export interface Binding extends Omit<ChartVariable, "name" | "options"> {
  isAll?: boolean;
  /** Defined if the server lists the options. */
  source?: OptionSource;
}

export type Bindings = ReadonlyMap<string, Binding>;

const reference = /\$(\w+)|\$\{(\w+)(?::[^{}]*)?\}|\[\[(\w+)(?::\w+)?\]\]/g;

const namesIn = (text: string) => Array.from(text.matchAll(reference), ([, bare, braced, bracketed]) => bare ?? braced ?? bracketed);

/** The names of the variables that the options of a variable depend on. */
export const dependenciesOf = ({ match, query, regex }: OptionSource) => namesIn([match, query, regex].join(" "));

export const sourceOf = ({ label, match, query, language, regex }: Variable): OptionSource | undefined =>
  label || query ? { label, match, query, language, regex } : undefined;

/**
 * Returns the variables that some texts refer to, for the server.
 * @param isOpen True if All must also cover later options, which the server then lists by itself.
 */
export function variablesFor(texts: (string | undefined)[], bindings: Bindings, isOpen = false): ChartVariable[] {
  const names = new Set(namesIn(texts.join(" ")));
  const optionsOf = ({ isAll, source }: Binding) => (isOpen && isAll ? source : undefined);
  for (const name of names) for (const other of dependenciesOf(optionsOf(bindings.get(name) ?? { values: [] }) ?? {})) names.add(other);
  return [...bindings].flatMap(([name, binding]) => {
    const { values, pattern, isLiteral, isMultiple } = binding;
    const options = optionsOf(binding);
    return names.has(name) ? { name, isLiteral, isMultiple, ...(options ? { values: [], options } : { values, pattern }) } : [];
  });
}

/** Replaces variables in a title or a legend. */
export const interpolateText = (text: string, bindings: Bindings) =>
  text.replace(reference, (whole, bare, braced, bracketed) => {
    const { values, pattern, isAll } = bindings.get(bare ?? braced ?? bracketed) ?? { values: [whole] };
    return pattern || isAll ? "All" : values.join(", ");
  });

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
  repeated: (string | undefined)[] = [],
): Promise<Bindings> {
  const bindings = new Map<string, Binding>();
  for (const variable of variables) {
    let request: ReturnType<typeof optionsOf> | undefined;
    const offered = () => (request ??= optionsOf(variable, bindings));
    let selection = selectionOf(variable, inUrl);

    // A default was chosen for one selection of the variables that it depends on, and may not exist for another.
    const isDefault = variable.default?.length && selection[0] !== allValues && !inUrl.some(([name]) => name === variable.name);
    if (isDefault && dependenciesOf(variable).some((name) => bindings.has(name))) {
      const { options, isTruncated } = await offered();
      if (options.length && !isTruncated) selection = selectionOf({ ...variable, default: selection.filter((value) => options.includes(value)) }, []);
    }
    const isAll = variable.multiple && selection[0] === allValues;
    const isQueried = Boolean(variable.label || variable.query);
    const isLiteral = isQueried || (variable.values?.length ?? 0) > (variable.multiple ? 0 : 1);
    const binding: Binding = { values: isAll ? [] : selection, pattern: isAll ? variable.all : undefined, isLiteral, isMultiple: variable.multiple, isAll };
    binding.source = variable.all ? undefined : sourceOf(variable);
    if (!binding.values.length && (!binding.pattern || repeated.includes(variable.name))) {
      const { options, isTruncated } = await offered();
      binding.values = isAll ? options : options.slice(0, 1);
      if (isAll && (isTruncated || !options.length)) binding.pattern ??= ".*";
    }

    // A fixed value may refer to an earlier variable.
    bindings.set(variable.name, isQueried ? binding : { ...binding, values: binding.values.map((value) => interpolateText(value, bindings)) });
  }
  return bindings;
}
