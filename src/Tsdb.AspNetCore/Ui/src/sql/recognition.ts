import type { RowPage, TagFilter } from "../influxql/browsing";
import * as influxqlQueries from "../influxql/browsing";
import * as influxqlText from "../influxql/text";
import { aggregatesInSql, type FieldTypes } from "./aggregates";
import * as sqlQueries from "./browsing";
import * as sqlText from "./text";

// The UI recognizes the queries that it writes: it reads their names, writes them again, and compares. So a link needs nothing but the query.

const languageOf = (isSql: boolean) => (isSql ? { ...sqlQueries, ...sqlText } : { ...influxqlQueries, ...influxqlText });

const aggregate = /^(SELECT .*?)\b(min|max|sum|count|median)\(/;

// What only one language has. Without any of it, a query may already be meant for the other.
const onlyInfluxQL = [
  /\b(time|fill|first|last|spread|percentile|difference|moving_average|cumulative_sum|\w*derivative)\s*\(/i,
  /=~|!~\s*\/|::(tag|field)\b|\b\d+(ns|u|ms|[smhdw])\b|\bs(limit|offset)\b|\bby\s+\*|^\s*show\s+(?!tables|columns)\w/i,
];
const onlySql = /\$__(dateBin|timeGroup)|\b(date_bin\w*|selector_\w+|avg)\s*\(/i;

function read(query: string, isSql: boolean) {
  const { tokensOf, unquoted } = languageOf(isSql);
  const tokens = tokensOf(influxqlQueries.withoutPaging(query)).filter(influxqlText.isSignificant);
  const indexOf = (text: string) => tokens.findIndex((token) => token.text === text);
  const isName = ({ kind, text }: influxqlText.Token) => kind === "name" || (kind === "word" && /^(?!time$)[a-z_]/i.test(text));
  const namesIn = (start: number, end?: number) => tokens.slice(start, end).filter(isName).map(unquoted);
  const from = indexOf("FROM");
  return {
    table: namesIn(from + 1, from + 2).join(),
    columns: namesIn(1, from),
    groups: namesIn(indexOf("GROUP") + 2, indexOf("ORDER") < 0 ? undefined : indexOf("ORDER")),
    filter: tokens.flatMap((token, i): TagFilter => (token.kind === "string" && i > 1 ? [[unquoted(tokens[i - 2]), unquoted(token)]] : [])),
    upTo: /AND time <= '([^']*)' ORDER BY time DESC LIMIT/.exec(query)?.[1],
    offset: Number(/ OFFSET (\d+)$/.exec(query)?.[1] ?? 0),
  };
}

/** Returns undefined unless the query is the `rowsQuery` of a page. */
export function rowPageOf(query: string, isSql: boolean): RowPage | undefined {
  const { table, columns, filter, upTo, offset } = read(query, isSql);
  const page = { table, columns, filter, ...(upTo && { upTo }), offset };
  return languageOf(isSql).rowsQuery(page) === query ? page : undefined;
}

/** Translates the graph of a field, also after its mean was replaced by another function that both languages have. */
function translatedGraph(query: string, toSql: boolean): string | undefined {
  const { table, columns, groups } = read(query, !toSql);
  const graphIn = (isSql: boolean) => {
    const text = languageOf(isSql).fieldQuery(table, columns.at(-1) ?? "", true, groups);
    const name = aggregate.exec(query)?.[2];
    return name ? text.replace(isSql ? ", avg(" : " mean(", `${isSql ? "," : ""} ${name}(`) : text;
  };
  return graphIn(!toSql) === query ? graphIn(toSql) : undefined;
}

function translatedReadings(query: string, toSql: boolean): string | undefined {
  const { table, columns, groups } = read(query, !toSql);

  // In SQL, the tags are followed by the field, its cast and its alias.
  const tags = toSql ? (query.includes(" GROUP BY ") ? groups : []) : columns.slice(0, columns.lastIndexOf("double", -2) - 1);
  const readingsIn = (isSql: boolean) => languageOf(isSql).readingsQuery(table, columns.at(-1) ?? "", tags);
  return readingsIn(!toSql) === query ? readingsIn(toSql) : undefined;
}

/**
 * Translates from InfluxQL to SQL, or back. Returns an empty text for a query that has no translation and would fail. Any other keeps its text, except for
 * the macro of the time range.
 */
export function translated(query: string, toSql: boolean, fields: FieldTypes = new Map()): string {
  const page = rowPageOf(query, !toSql);
  if (page) return languageOf(toSql).rowsQuery(page);

  const syntax = influxqlText.masked(query);
  const wouldFail = toSql ? onlyInfluxQL.some((pattern) => pattern.test(syntax)) : onlySql.test(syntax);
  const isRewritten = toSql && (wouldFail || /\bgroup\s+by\b/i.test(syntax)); // SQL does not select the tags of its groups by itself
  const rewritten = translatedGraph(query, toSql) ?? translatedReadings(query, toSql) ?? (isRewritten ? aggregatesInSql(query, fields) : undefined);
  if (rewritten || wouldFail) return rewritten ?? "";
  return query.replace(/'[^']*'|"[^"]*"|\$timeFilter\b|\$__timeFilter\(time\)/g, (text) => {
    if (!text.startsWith("$")) return text;
    return toSql ? "$__timeFilter(time)" : "$timeFilter";
  });
}
