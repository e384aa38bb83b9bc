import type { Variable } from "../api/dashboards";
import { isInfluxQL } from "../influxql/statements";
import { escaped, isSignificant, literal, regexOf, tokensOf } from "../influxql/text";
import { quote } from "../promql/labels";
import { unquote } from "../promql/selectors";
import { allValues, type Selections, usedBy } from "../sql/selections";

/** What a variable stands for: some values, or a regular expression for all of them. */
export interface Binding {
  values: string[];
  pattern?: string;
  /** False for free text and a constant, which may be regular expressions themselves. */
  isLiteral: boolean;
  isMultiple?: boolean;
  isAll?: boolean;
}

export type Bindings = ReadonlyMap<string, Binding>;

const reference = /\$(\w+)|\$\{(\w+)(?::(\w+))?\}|\[\[(\w+)(?::\w+)?\]\]/g;
const strings = /(?:([=!]~|!?=)\s*)?("(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`)|#.*|[^"'`=!#]+/g;

const escapeRegex = (text: string) => text.replace(/[\\^$.*+?()[\]{}|]/g, "\\$&");

const hasSeveral = ({ values, pattern }: Binding) => Boolean(pattern) || values.length > 1;

const namesIn = (text: string) => Array.from(text.matchAll(reference), ([, bare, braced, , bracketed]) => bare ?? braced ?? bracketed);
const bindingsIn = (text: string, bindings: Bindings) => namesIn(text).flatMap((name) => bindings.get(name) ?? []);

/** The names of the variables that the options of a variable depend on. */
export const dependenciesOf = ({ match, query, regex }: Variable) => namesIn([match, query, regex].join(" "));

function substitute(text: string, bindings: Bindings, format: (binding: Binding, modifier?: string) => string): string {
  return text.replace(reference, (whole, bare, braced, modifier, bracketed) => {
    const binding = bindings.get(bare ?? braced ?? bracketed);
    return binding ? format(binding, modifier) : whole;
  });
}

function patternOf({ values, pattern, isLiteral }: Binding, modifier?: string): string {
  const parts = modifier === "regex" || (isLiteral && modifier !== "raw" && modifier !== "pipe") ? values.map(escapeRegex) : values;
  return pattern ?? (parts.length > 1 ? `(${parts.join("|")})` : (parts[0] ?? ""));
}

export const interpolateQuery = (query: string, bindings: Bindings) => (isInfluxQL(query) ? interpolateInfluxQL : interpolatePromQL)(query, bindings);

/** Replaces variables in a regular expression. */
export const interpolatePattern = (pattern: string, bindings: Bindings) => substitute(pattern, bindings, patternOf);

/** Replaces variables in PromQL. Within a string, values are escaped so that they cannot end it; in a matcher, several form a regular expression. */
function interpolatePromQL(query: string, bindings: Bindings): string {
  return query.replace(strings, (part, operator?: string, string?: string) => {
    if (!string) return substitute(part, bindings, ({ values }) => values.join(","));
    if ((operator === "=" || operator === "!=") && bindingsIn(string, bindings).some(hasSeveral))
      return `${operator[0]}~${quote(patternOfText(unquote(string), bindings))}`;
    const inString = (text: string) =>
      string[0] === "`"
        ? text
        : quote(text)
            .slice(1, -1)
            .replaceAll("'", string[0] === "'" ? "\\'" : "'");
    const format = (binding: Binding, modifier?: string) =>
      inString(operator?.endsWith("~") ? patternOf(binding, modifier) : (binding.pattern ?? binding.values.join("|")));
    return substitute(part, bindings, format);
  });
}

/** Returns the pattern that matches a text with any of the values of its variables. */
function patternOfText(text: string, bindings: Bindings): string {
  return text.replace(new RegExp(`${reference.source}|.`, "gs"), (part) => {
    const [binding] = bindingsIn(part, bindings);
    return binding ? `(?:${patternOf(binding, "regex")})` : escapeRegex(part);
  });
}

const isVerbatim = (modifier?: string) => modifier === "raw" || modifier === "pipe";

/** As in Grafana, the values of a variable that allows several are escaped even if they are free text. */
function influxPatternOf(binding: Binding, modifier?: string): string {
  const { values, pattern, isLiteral, isMultiple } = binding;
  if (pattern || isVerbatim(modifier) || !(isLiteral || isMultiple))
    return patternOf(binding, modifier).replace(/\\.|\//g, (text) => (text === "/" ? "\\/" : text));
  return values.length > 1 ? `(${values.map(regexOf).join("|")})` : regexOf(values[0] ?? "");
}

function influxListOf({ values }: Binding, modifier?: string): string {
  const quoted = (value: string) =>
    modifier === "doublequote" ? `"${escaped(value, '"')}"` : modifier === "singlequote" || modifier === "sqlstring" ? literal(value) : value;
  return values.map(quoted).join(modifier === "pipe" ? "|" : ",");
}

/** Replaces variables in InfluxQL. Values are escaped for the string, name or regular expression that they are in. */
function interpolateInfluxQL(query: string, bindings: Bindings): string {
  const tokens = tokensOf(query);
  const texts = tokens.map(({ kind, text }) => {
    if (kind === "regex") return substitute(text, bindings, influxPatternOf);
    if (kind === "string" || kind === "name") return substitute(text, bindings, (binding, modifier) => escaped(influxListOf(binding, modifier), text[0]));
    return kind === "word" ? substitute(text, bindings, influxListOf) : text;
  });

  // A tag cannot equal several values, so = '$name' becomes a match.
  for (const [i, { kind, text }] of tokens.entries()) {
    const binding = kind === "string" && bindings.get(/^'\$\{?(\w+)\}?'$/.exec(text)?.[1] ?? "");
    if (!binding || !hasSeveral(binding)) continue;
    const operator = tokens.slice(0, i).findLastIndex(isSignificant);
    if (!["=", "!=", "<>"].includes(texts[operator])) continue;
    texts[operator] = texts[operator] === "=" ? "=~" : "!~";
    texts[i] = ` /^(?:${influxPatternOf(binding)})$/`;
  }
  return texts.join("");
}

/** The values of the variables that SQL queries mention. They are sent as parameters. */
export function selectionsFor(queries: string[], bindings: Bindings): Selections {
  const valuesOf = ({ values: [first = "", ...rest], pattern }: Binding) => (pattern ? [allValues, pattern] : [first, ...rest]);
  return usedBy(
    queries,
    [...bindings].flatMap(([name, binding]) => valuesOf(binding).map((value): [string, string] => [name, value])),
  );
}

/** Replaces variables in a title or a legend. */
export const interpolateText = (text: string, bindings: Bindings) =>
  substitute(text, bindings, ({ values, pattern, isAll }) => (pattern || isAll ? "All" : values.join(", ")));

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

/**
 * Keeps the values that match, as Grafana does: a pattern without slashes must match the whole value, and a group extracts a part.
 * @param regex `/pattern/flags`, or a pattern.
 */
export function filtered(values: string[], regex: string): string[] {
  const [, source = `^${regex}$`, flags = ""] = /^\/(.*)\/([a-z]*)$/s.exec(regex) ?? [];
  const pattern = new RegExp(source, `${flags.replace("g", "")}g`);
  return values.flatMap((value) =>
    [...value.matchAll(pattern)]
      .slice(0, flags.includes("g") ? undefined : 1)
      .map((match) => match.groups?.value ?? match.groups?.text ?? (match.length > 1 ? match[1] : value) ?? value),
  );
}
