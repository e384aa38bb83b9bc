import { parse } from "../promql/selectors";
import type { Grid } from "../series/grid";

const leadingComments = /^(?:\s|--.*|\/\*[\s\S]*?\*\/)*/;
const firstKeyword = /^(?:select\s*\*\s*(?:,|from\b)|select\s+[^\s{[]|(?:show|create|alter|drop|delete|kill|explain|grant|revoke|set)\s+\w)/i;
const macroOrQuoted = /'(?:[^'\\]|\\.)*'|"(?:[^"\\]|\\.)*"|--.*|\$(timeFilter|(?:__)?interval)\b/g;

function isValidPromQL(query: string) {
  const cursor = parse(query).cursor();
  while (cursor.next()) if (cursor.type.isError) return false;
  return true;
}

/** A keyword of InfluxQL can also be a metric name, so valid PromQL stays PromQL. */
export const isInfluxQL = (query: string) => firstKeyword.test(query.replace(leadingComments, "")) && !isValidPromQL(query);

export const usesTimeFilter = (query: string) => [...query.matchAll(macroOrQuoted)].some(([, macro]) => macro === "timeFilter");

/** Replaces Grafana's `$timeFilter`, `$__interval` and `$interval`, except in quotes. */
export const expandMacros = (query: string, { start, end, step }: Grid) =>
  query.replace(macroOrQuoted, (text, macro?: string) => (!macro ? text : macro === "timeFilter" ? `time >= ${start}ms AND time <= ${end}ms` : `${step}ms`));
