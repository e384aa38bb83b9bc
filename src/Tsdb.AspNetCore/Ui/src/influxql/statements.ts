import { parse } from "../promql/selectors";

const leadingComments = /^(?:\s|--.*|\/\*[\s\S]*?\*\/)*/;
const firstKeyword = /^(?:select\s*\*\s*(?:,|from\b)|select\s+(?:[^\s{[]|\[\[)|(?:show|create|alter|drop|delete|kill|explain|grant|revoke|set)\s+\w)/i;

function isValidPromQL(query: string) {
  const cursor = parse(query).cursor();
  while (cursor.next()) if (cursor.type.isError) return false;
  return true;
}

/** A keyword of InfluxQL can also be a metric name, so valid PromQL stays PromQL. */
export const isInfluxQL = (query: string) => firstKeyword.test(query.replace(leadingComments, "")) && !isValidPromQL(query);
