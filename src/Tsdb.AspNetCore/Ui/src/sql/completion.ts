import type { Expectation } from "../influxql/completion";
import { isSignificant, type Token } from "../influxql/text";
import { identifier, isClosed, keywords, tokensOf, unquoted } from "./text";

export const functions = [
  "abs acos acosh approx_distinct approx_median approx_percentile_cont arg_max arg_min ascii asin asinh atan atan2 atanh avg bit_and bit_or bit_xor bool_and",
  "bool_or btrim cbrt ceil char_length character_length coalesce concat concat_ws contains corr cos cosh cot count count_if covar covar_pop covar_samp",
  "cume_dist current_date current_timestamp date_bin date_bin_gapfill date_bin_wallclock date_bin_wallclock_gapfill date_diff date_format date_part",
  "date_trunc datediff datepart datetrunc degrees dense_rank ends_with exp extract first first_value floor from_unixtime greatest ifnull increase initcap",
  "instr integral interpolate isnan isodow iszero lag last last_value lead least left length ln locf log log10 log2 lower lpad ltrim make_date max max_by",
  "mean median min min_by nanvl now nth_value ntile nullif nvl nvl2 octet_length percent_rank percentile_cont percentile_disc pi position pow power",
  "quantile_cont quantile_disc radians rank regexp_like regexp_replace regr_avgx regr_avgy regr_count regr_intercept regr_r2 regr_slope regr_sxx regr_sxy",
  "regr_syy repeat replace reverse right round row_number rpad rtrim selector_first selector_last selector_max selector_min sign signum sin sinh split_part",
  "sqrt starts_with stddev stddev_pop stddev_samp string_agg strpos substr substring sum tan tanh time_bucket time_weighted_avg to_char to_date to_local_time",
  "to_timestamp to_timestamp_micros to_timestamp_millis to_timestamp_nanos to_timestamp_seconds to_unixtime today trim trunc tz upper var var_pop",
  "var_population var_samp var_sample variance",
].flatMap((line) => line.split(" "));

/** The macros of Grafana's InfluxDB data source, which the server expands. */
const macroExamples = [
  ...["timeFilter", "timeRange", "timeRangeFrom", "timeRangeTo", "dateBin", "dateBinAlias"].map((name) => `$__${name}(time)`),
  ...["$__timeFrom", "$__timeTo", "$__interval", "$__timeGroup(time, hour)", "$__timeGroupAlias(time, hour)"],
];

const words = keywords.map((word) => word.toUpperCase());
const wordOf = (token: Token | undefined) => token?.text.toLowerCase() ?? "";
const isName = (token: Token | undefined): token is Token => token?.kind === "name" || (token?.kind === "word" && !keywords.includes(wordOf(token)));

function isTablePosition(tokens: Token[], index: number): boolean {
  const before = wordOf(tokens[index - 1]);
  if (before === ",") return wordOf(tokens.slice(0, index).findLast((token) => wordOf(token) !== "as" && keywords.includes(wordOf(token)))) === "from";
  if (before === ".") return isTablePosition(tokens, index - 2);
  return before === "join" || (before === "from" && wordOf(tokens[index - 4]) !== "extract" && wordOf(tokens[index - 2]) !== "distinct");
}

/** The tables of a query by their aliases, or else by their names. */
function tablesOf(tokens: Token[]): Map<string, string> {
  const tables = new Map<string, string>();
  for (const [i, token] of tokens.entries()) {
    if (!isName(token) || wordOf(tokens[i + 1]) === "." || !isTablePosition(tokens, i)) continue;
    const alias = tokens[wordOf(tokens[i + 1]) === "as" ? i + 2 : i + 1];
    tables.set(unquoted(isName(alias) ? alias : token), unquoted(token));
  }
  return tables;
}

const commonTablesOf = (tokens: Token[]) => tokens.filter((token, i) => isName(token) && wordOf(tokens[i + 1]) === "as" && wordOf(tokens[i + 2]) === "(");

/** Returns what may be written at the cursor. */
export function expectationAt(query: string, cursor: number): Expectation | undefined {
  const all = tokensOf(query);
  const touched = all.find(({ from, text }) => from < cursor && cursor <= from + text.length);
  if (touched?.kind === "comment" || /^\d/.test(wordOf(touched))) return undefined;
  const current = touched?.kind === "space" || touched?.kind === "other" ? undefined : touched;
  const isQuoted = current !== undefined && current.kind !== "word";
  const from = current?.from ?? cursor;
  const to = current && (!isQuoted || isClosed(current)) ? from + current.text.length : cursor;
  if (isQuoted && isClosed(current) && cursor === to) return undefined;

  const tokens = all.filter(isSignificant);
  const before = tokens.filter((token) => token.from < from);
  const tables = tablesOf(tokens);
  const typed = isQuoted ? unquoted({ ...current, text: query.slice(from, cursor) }) : query.slice(from, cursor);
  const base = { from, to, typed, measurements: [...new Set(tables.values())], listings: [], words: [] };
  const [previous, qualifier] = [before.at(-1), before.at(-2)];
  if (current?.kind === "string") {
    const tag = before.findLast((token) => token.kind !== "string" && !["=", "!=", "<>", "not", "in", "(", ","].includes(wordOf(token)));
    const isCompared = isName(tag) && ["=", "!=", "<>", "not", "in"].includes(wordOf(before[before.indexOf(tag) + 1]));
    return isCompared ? { ...base, listings: ["values"], tag: unquoted(tag) } : undefined;
  }
  if (typed.startsWith("$")) return { ...base, words: macroExamples };
  if (!previous) return { ...base, words: ["SELECT", "WITH", "SHOW TABLES", "EXPLAIN"] };
  if (isTablePosition(tokens, before.length)) return { ...base, listings: ["measurements"], words: commonTablesOf(tokens).map(unquoted).map(identifier) };
  if (previous.text === "." && isName(qualifier)) {
    return { ...base, measurements: [tables.get(unquoted(qualifier)) ?? unquoted(qualifier)], listings: ["fields", "tags"], words: ["time"] };
  }
  if (wordOf(previous) === "as") return undefined;
  const isWildcard = previous.text === "*" && ["select", ",", "."].includes(wordOf(qualifier));
  if (previous.kind === "string" || previous.text === ")" || isName(previous) || isWildcard) return { ...base, words };
  const started = typed && !isQuoted ? words.filter((word) => word.startsWith(typed.toUpperCase())) : [];
  return { ...base, listings: isQuoted ? ["fields", "tags"] : ["fields", "tags", "functions"], words: ["time", ...started] };
}
