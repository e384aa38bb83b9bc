import { isSignificant, measurementsOf, type Token, tokensOf, unquoted } from "./text";

const wordsOf = (list: string) => list.split(/,\s*/);

export const functions = wordsOf(`count, distinct, integral, mean, median, mode, spread, stddev, sum, bottom, first, last, max, min, percentile, sample, top,
  cumulative_sum, derivative, difference, elapsed, moving_average, non_negative_derivative, non_negative_difference, holt_winters, holt_winters_with_fit,
  exponential_moving_average, abs, ceil, floor, round, sqrt, pow, exp, ln, log, log2, log10, sin, cos, tan, asin, acos, atan, atan2`);

const shown = wordsOf("DATABASES, MEASUREMENTS, SERIES, TAG KEYS, TAG VALUES, FIELD KEYS, RETENTION POLICIES, CONTINUOUS QUERIES, QUERIES");
const ending = wordsOf("ORDER BY time DESC, LIMIT, OFFSET, SLIMIT");

/** The words that may follow a complete operand of each clause. */
const continuations: Record<string, string[]> = {
  select: ["FROM", "AS"],
  from: ["WHERE", "GROUP BY", ...ending],
  where: ["AND", "OR", "GROUP BY", ...ending],
  group: ["fill(none)", "fill(0)", "fill(previous)", "fill(linear)", ...ending],
  order: ["DESC", "LIMIT", "OFFSET", "SLIMIT"],
};
const clauses = [...Object.keys(continuations), "show", "on", "with", "limit", "offset", "slimit", "soffset", "into"];
const beforeOperand = /^([(,.=<>+\-/%]|[<>!]=|<>|select|from|where|and|or|by|on|distinct)$/;

export type Listing = "databases" | "measurements" | "fields" | "tags" | "values" | "functions";

/** What may be written at a position. */
export interface Expectation {
  /** The token that a completion replaces. */
  from: number;
  to: number;
  typed: string;
  listings: Listing[];
  words: string[];
  measurements: string[];
  /** The tag whose values are listed. */
  tag?: string;
  /** The database of an ON clause. */
  database?: string;
}

/** Returns undefined within a comment or a regular expression. */
export function expectationAt(query: string, position: number): Expectation | undefined {
  const all = tokensOf(query);
  const start = all.findLast(({ text, from }) => text === ";" && from < position)?.from ?? -1;
  const end = all.find(({ text, from }) => text === ";" && from >= position)?.from ?? query.length;
  const at = all.findLast(({ from }) => from < position);
  if (at?.kind === "comment" || at?.kind === "regex") return undefined;

  const isQuoted = at?.kind === "string" || at?.kind === "name";
  const isClosed = isQuoted && /^(.)(?:[^\\]|\\.)*\1$/s.test(at.text);
  if (isClosed && position === at.from + at.text.length) return undefined;
  const current = isQuoted || at?.kind === "word" ? at : undefined;
  const from = current?.from ?? position;
  const before = all.filter((token) => token.from > start && token.from < from && isSignificant(token));
  const on = before.findIndex(({ text }) => text.toLowerCase() === "on");
  const { listings, words, tag } = expected(before);
  return {
    from,
    to: current && (isClosed || !isQuoted) ? from + current.text.length : position,
    typed: current ? unquoted({ ...current, text: query.slice(from, position) }) : "",
    listings: listings.filter((listing) => !isQuoted || (at.kind === "string" ? listing === "values" : listing !== "values" && listing !== "functions")),
    words: isQuoted ? [] : words,
    measurements: measurementsOf(query.slice(start + 1, end)),
    tag,
    database: on >= 0 && before[on + 1] ? unquoted(before[on + 1]) : undefined,
  };
}

function expected(before: Token[]): Pick<Expectation, "listings" | "words" | "tag"> {
  const texts = before.map(({ text }) => text.toLowerCase());
  const clause = texts.findLast((text) => clauses.includes(text)) ?? "";
  const last = texts.at(-1) ?? "";
  const only = (words: string[]) => ({ listings: [], words });
  if (!texts.length) return only(["SELECT", "SHOW"]);
  if (last === "show") return only(shown);
  if (texts[0] === "show" && clause === "show" && /^(tag|field)$/.test(last)) return only(last === "tag" ? ["KEYS", "VALUES"] : ["KEYS"]);
  if (last === "group" || last === "order") return only(["BY"]);

  // An asterisk after an operand multiplies; elsewhere it is an operand itself.
  if (!beforeOperand.test(last) && !(last === "*" && !beforeOperand.test(texts.at(-2) ?? ""))) {
    if (texts[0] !== "show" || clause === "where") return only(last === "as" ? [] : (continuations[clause] ?? []));
    return only([...(clause === "show" ? ["ON"] : []), ...(texts.includes("from") ? [] : ["FROM"]), ...(texts[2] === "values" ? ["WITH KEY ="] : []), "WHERE"]);
  }
  if (clause === "on") return { listings: ["databases"], words: [] };
  if (clause === "from") return last === "(" ? only(["SELECT"]) : { listings: ["measurements"], words: [] };
  if (clause === "with") return { listings: [texts.includes("key") ? "tags" : "measurements"], words: [] };
  if (clause === "select") return { listings: ["fields", "functions", "tags"], words: [] };
  if (clause === "order") return only(["time"]);
  if (clause === "group" && last === "(") return only(texts.at(-2) === "fill" ? ["none", "null", "previous", "linear"] : ["$__interval"]);
  if (clause === "group") return { listings: ["tags"], words: ["time($__interval)"] };
  if (clause !== "where") return only([]);

  const key = before.at(texts.at(-3) === "::" ? -4 : -2);
  if (!/^([=<>]|[<>!]=|<>)$/.test(last) || !key) return { listings: ["tags", "fields"], words: ["$timeFilter", "time"] };
  return unquoted(key) === "time" ? only(["now()"]) : { listings: ["values"], words: [], tag: unquoted(key) };
}
