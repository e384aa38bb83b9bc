import { isSignificant, type Token, tokensOf, unquoted } from "../influxql/text";

/** In PromQL's terms: a regular expression matches the whole value. */
export interface TagFilter {
  name: string;
  operator: string;
  value: string;
  /** In InfluxQL, for people. */
  text: string;
}

/** The stored values that an InfluxQL statement graphs. */
export interface Selection {
  database?: string;
  policy?: string;
  measurement: string;
  /** Undefined stands for `*`. */
  fields: (string | undefined)[];
  filters: TagFilter[];
}

/** The functions whose result is on the scale of the field, so that a threshold that is read from the graph applies to single values. */
const levelFunctions = ["mean", "median", "mode", "min", "max", "first", "last"];
const laterClauses = ["group", "fill", "order", "limit", "offset", "slimit", "soffset", "tz", ";"];

const wordOf = (token: Token | undefined) => token?.text.toLowerCase() ?? "";
const isName = (token: Token | undefined) => token?.kind === "name" || token?.kind === "word";

export const unsupported = (what: string) =>
  new Error(`Alerts use PromQL, and ${what} cannot be translated. Graph a plain field, or write the query in PromQL.`);
const untranslatable = (tokens: Token[]) => unsupported(`“${tokens.map(({ text }) => text).join(" ")}”`);

function split(tokens: Token[], ...separators: string[]): Token[][] {
  const parts: Token[][] = [[]];
  for (const token of tokens) {
    if (separators.includes(wordOf(token))) parts.push([]);
    else parts[parts.length - 1].push(token);
  }
  return parts;
}

/** Throws for a statement that does more than select fields by their tags: an alert on something else than the graph would mislead. */
export function selectionOf(statement: string): Selection {
  const tokens = tokensOf(statement)
    .filter(isSignificant)
    .filter((token, i, all) => token.text !== "::" && all[i - 1]?.text !== "::");
  const [select, rest, ...others] = split(tokens, "from");
  if (wordOf(select[0]) !== "select" || !rest || others.length) throw unsupported("anything but one simple SELECT");

  const [from, where = []] = split(split(rest, ...laterClauses)[0], "where");
  const path = split(from, ".").reverse();
  if (!path[0].length || path.some((part) => part.length > 1 || !part.every(isName))) throw untranslatable(from);
  const [measurement, policy, database] = path.map(([name]) => name && unquoted(name));

  if (split(where, "or").length > 1) throw unsupported("OR");
  const conditions = split(split(where, "(", ")").flat(), "and").filter(([first]) => first && !/^(time|"time"|\W+timefilter\W*)$/.test(wordOf(first)));
  return { database, policy, measurement, fields: split(select.slice(1), ",").map(fieldOf), filters: conditions.map(filterOf) };
}

function fieldOf(column: Token[]): string | undefined {
  const [value] = split(column, "as");
  const isCall = levelFunctions.includes(wordOf(value[0])) && wordOf(value[1]) === "(";
  const [field, ...more] = isCall ? value.slice(2, -1) : value;
  if (more.length || !(isName(field) || wordOf(field) === "*")) throw untranslatable(value);
  return isName(field) ? unquoted(field) : undefined;
}

function filterOf(condition: Token[]): TagFilter {
  const [key, comparison, value] = condition;
  if (condition.length === 3 && isName(key)) {
    const filter = { name: unquoted(key), operator: comparison.text.replace("<>", "!="), text: `${unquoted(key)} ${comparison.text} ${value.text}` };
    if (value.kind === "string" && ["=", "!="].includes(filter.operator)) return { ...filter, value: unquoted(value) };
    if (value.kind === "regex") return { ...filter, value: `.*(?:${value.text.slice(1, -1)}).*` };
  }
  throw untranslatable(condition);
}
