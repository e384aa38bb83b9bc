import { parse } from "../promql/selectors";
import type { Grid } from "../series/grid";
import { minute, second } from "../text/duration";
import { tokensOf } from "./text";

const leadingComments = /^(?:\s|--.*|\/\*[\s\S]*?\*\/)*/;
const firstKeyword = /^(?:select\s*\*\s*(?:,|from\b)|select\s+(?:[^\s{[]|\[\[)|(?:show|create|alter|drop|delete|kill|explain|grant|revoke|set)\s+\w)/i;
const macro = /^\$(\w+)$|^\$\{(\w+)\}$|^\[\[(\w+)\]\]$/;

function isValidPromQL(query: string) {
  const cursor = parse(query).cursor();
  while (cursor.next()) if (cursor.type.isError) return false;
  return true;
}

/** A keyword of InfluxQL can also be a metric name, so valid PromQL stays PromQL. */
export const isInfluxQL = (query: string) => firstKeyword.test(query.replace(leadingComments, "")) && !isValidPromQL(query);

const macroOf = (text: string) => macro.exec(text)?.slice(1).find(Boolean);

export const usesTimeFilter = (query: string) => tokensOf(query).some(({ text }) => macroOf(text) === "timeFilter");

/** Replaces Grafana's macros, except in quotes, regular expressions and comments. */
export function expandMacros(query: string, { start, end, step }: Grid): string {
  const values = new Map(
    Object.entries({
      timeFilter: `time >= ${start}ms AND time < ${end}ms`,
      interval: `${step}ms`,
      __interval: `${step}ms`,
      __interval_ms: step,
      __rate_interval: `${Math.max(step, minute)}ms`,
      __range: `${end - start}ms`,
      __range_ms: end - start,
      __range_s: Math.round((end - start) / second),
      __from: start,
      __to: end,
    }),
  );
  return tokensOf(query)
    .map(({ text }) => values.get(macroOf(text) ?? "") ?? text)
    .join("");
}
