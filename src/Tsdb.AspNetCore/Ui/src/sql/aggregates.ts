import { isSignificant, itemsOf, masked, tokensOf, unquoted } from "../influxql/text";
import { identifier, literal } from "./text";

/** The type of each field of a table. Other names are tags. */
export type FieldTypes = Map<string, string>;

const clauses = new RegExp(
  String.raw`^\s*select\b(.*?)\bfrom\s+(\w+(?:\.\w+)?)\s*(?:\bwhere\b(.*?))?(?:\bgroup\s+by\b(.*?))?` +
    String.raw`(?:\bfill\s*\(\s*(?:none|null)\s*\)\s*)?(?:\border\s+by\s+time\b\s*(?:asc|(desc))?)?[\s;]*$`,
  "dis",
);
const key = /([a-z_]\w*)(?:::(?:tag|field))?/.source;
const call = new RegExp(String.raw`^\s*(mean|min|max|sum|count|median|stddev|first|last)\s*\(\s*${key}\s*\)\s*(?:as\s+(\w+)\s*)?$`, "di");
const tag = new RegExp(String.raw`^\s*${key}\s*$`, "di");
const comparison = new RegExp(String.raw`^\s*${key}\s*([=!]~|[<>!]=|<>|[=<>])\s*(.*?)\s*$`, "dis");
const units: Record<string, string> = { ms: "millisecond", s: "second", m: "minute", h: "hour", d: "day", w: "week" };
const casts: Record<string, string> = { float: "::double", integer: "::bigint" };

/** The original text of each group of a pattern that is matched against the syntax alone. */
const partsOf = (pattern: RegExp, text: string) => (pattern.exec(masked(text))?.indices ?? []).map((span) => (span ? text.slice(...span) : ""));
const nameOf = (text: string) => unquoted(tokensOf(text)[0]);
const listOf = (text: string) => (text ? itemsOf(text, masked(text), [0, text.length]) : []);

function intervalOf(duration = ""): string | undefined {
  const [, count, unit] = /^(\d+)(ms|[smhdw])$/.exec(duration) ?? [];
  return count && `INTERVAL '${count} ${units[unit]}${count === "1" ? "" : "s"}'`;
}

/** Translates aggregates of fields, by time and tags, from InfluxQL. Returns undefined for any other statement. */
export function aggregatesInSql(query: string, fields: FieldTypes): string | undefined {
  const [, selected, from, where, grouping, descending] = partsOf(clauses, query);
  if (!selected) return undefined;

  const steps = listOf(grouping).map((item) => /^\s*time\s*\(\s*(\S+?)\s*\)\s*$/i.exec(item)?.[1]);
  const bins = steps.flatMap((step) => (step ? [binOf(step)] : []));
  const tags = listOf(grouping).flatMap((item, i) => (steps[i] ? [] : [partsOf(tag, item).at(1)]));
  const names: string[] = [];
  const columns = listOf(selected).map((item) => columnOf(item, fields, names));
  const condition = where ? conditionOf(where, fields) : "";
  if ([...bins, ...tags, ...columns, condition].includes(undefined)) return undefined;

  const keys = tags.map((name = "") => identifier(nameOf(name)));
  const table = tokensOf(from).map((token) => (token.text === "." ? "." : identifier(unquoted(token))));
  return [
    `SELECT ${[...bins, ...keys, ...columns].join(", ")} FROM ${table.join("")}`,
    condition && ` WHERE ${condition}`,
    grouping && ` GROUP BY ${[...bins.map(() => 1), ...keys].join(", ")}`,
    bins.length ? ` ORDER BY 1${descending && " DESC"}` : "",
  ].join("");
}

function binOf(step: string): string | undefined {
  if (/^\$\{?(__)?interval\}?$/.test(step)) return "$__dateBin(time) AS time";
  return intervalOf(step) && `date_bin(${intervalOf(step)}, time) AS time`;
}

/** @param names Those of the earlier columns. As in InfluxQL, a repeated one gets a number. */
function columnOf(item: string, fields: FieldTypes, names: string[]): string | undefined {
  const [, written, field, alias] = partsOf(call, item);
  if (!written) return undefined;
  const [aggregate, column] = [written.toLowerCase(), identifier(nameOf(field))];
  const name = alias ? nameOf(alias) : aggregate;
  const repeats = names.filter((other) => other === name).length;
  names.push(name);

  // InfluxQL reads the numbers of a field that also has strings. A selector of SQL needs a cast for that, and one to the field's own type rounds nothing.
  const selector = `selector_${aggregate}(${column}${casts[fields.get(nameOf(field)) ?? ""] ?? ""}, time)['value']`;
  const value = aggregate === "first" || aggregate === "last" ? selector : `${aggregate.replace("mean", "avg")}(${column})`;
  return `${value} AS ${identifier(repeats ? `${name}_${repeats}` : name)}`;
}

/** Translates comparisons that AND, OR and parentheses join. */
function conditionOf(where: string, fields: FieldTypes): string | undefined {
  const parts = [""];
  const tokens = tokensOf(where).filter(isSignificant);
  for (const [i, { text }] of tokens.entries()) {
    const isOfNow = text + tokens[i + 1]?.text === "()" || tokens[i - 1]?.text + text === "()";
    if (/^(and|or|[()])$/i.test(text) && !isOfNow) parts.push(text.toUpperCase().replace(/\w+/, " $& "), "");
    else parts[parts.length - 1] += /\w$/.test(parts[parts.length - 1]) && /^\w/.test(text) ? ` ${text}` : text;
  }
  const translated = parts.map((part, i) => (i % 2 || !part ? part : comparisonOf(part, fields)));
  return translated.includes(undefined) ? undefined : translated.join("");
}

function comparisonOf(text: string, fields: FieldTypes): string | undefined {
  if (text === "$timeFilter") return "$__timeFilter(time)";
  const [, written, operator, value] = partsOf(comparison, text);
  if (!value) return undefined;
  const name = nameOf(written);
  const [token, ...rest] = tokensOf(operator + value).slice(1);
  const isText = !rest.length && (token?.kind === "string" || token?.kind === "regex");
  if (name.toLowerCase() === "time") {
    const [isNow, sign, duration] = /^now\(\)(?:([+-])(\w+))?$/i.exec(value) ?? [];
    const time = isNow ? (sign ? intervalOf(duration) && `now() ${sign} ${intervalOf(duration)}` : "now()") : isText && literal(unquoted(token));
    return time ? `time ${operator} ${time}` : undefined;
  }
  if (!isText) return /^(-?\d+(\.\d+)?|true|false)$/i.test(value) ? `${identifier(name)} ${operator} ${value}` : undefined;

  // A missing tag is empty in InfluxQL, and NULL in SQL.
  const content = token.kind === "regex" ? value.slice(1, -1).replaceAll("\\/", "/") : unquoted(token);
  const column = fields.has(name) || (operator === "=" && content) ? identifier(name) : `coalesce(${identifier(name)}, '')`;
  return `${column} ${operator.replace("=~", "~")} ${literal(content)}`;
}
