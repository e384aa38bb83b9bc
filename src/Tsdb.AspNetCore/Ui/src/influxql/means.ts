import { labelsText } from "../promql/labels";
import type { QueryResponse, Series } from "../series/response";
import { summarize } from "../series/thinning";
import { itemsOf, masked } from "./ages";
import { ascending } from "./drawing";

const figures = ["min", "max", "sum", "count", "last"] as const;
const byStep = /\b(time|date_bin)\s*\(\s*\$\{?(__)?interval\b|\$__dateBin/i;
const changesGroups = /\bselect\b.*\bselect\b|\b(s?limit|s?offset|having|distinct|join|over|into)\b|\bfill\s*\((?!\s*(null|none))|;\s*\S/is;
const plainMean = /^\s*(?:mean|avg)\s*\(\s*(\w+(?:::\w+)?)\s*\)\s*(?:as\s+\w+\s*)?$/di;

/**
 * A mean for each step only draws the rows of a field. Returns such a statement of InfluxQL or SQL with more columns, which yield the figures of the rows.
 * Undefined for any other statement, whose own rows are the samples.
 */
export function withFigureColumns(query: string, sql: boolean): string | undefined {
  const syntax = masked(query);
  const selected = /^\s*select\b((?:[^(]|\([^)]*\))*?)\bfrom\b/di.exec(syntax)?.indices?.[1];
  if (!selected || !byStep.test(syntax) || changesGroups.test(syntax) || (!sql && /[*/]/.test(syntax.slice(...selected)))) return undefined;

  const columns = itemsOf(query, syntax, selected).flatMap((item, position) => {
    const span = plainMean.exec(masked(item))?.indices?.[1];
    const callOf = (name: string, field: string) => (sql && name === "last" ? `selector_last(${field}, time)['value']` : `${name}(${field})`);
    return span ? figures.map((name) => `${callOf(name, item.slice(...span))} AS "${name} ${position}"`) : [];
  });
  return columns.length ? `${query.slice(0, selected[1])}, ${columns.join(", ")} ${query.slice(selected[1])}` : undefined;
}

/** @param figured The response to `withFigureColumns`, in groups of any length. */
export function withFiguresOfRows(response: QueryResponse, figured: QueryResponse): QueryResponse {
  const keyOf = ({ source }: Series, column = source?.column) => `${column} ${source?.measurement}${labelsText(source?.tags ?? new Map())}`;
  const summaries = new Map(figured.series.map((one) => [keyOf(one), summarize(ascending(one).values)]));
  const { columns = [], types } = response.tables?.at(0) ?? {};
  const series = response.series.map((one) => {
    const position = columns.indexOf(one.source?.column ?? "") - (types ? 0 : 1); // InfluxQL adds the time
    const [min, max, sum, count, last] = figures.map((name) => summaries.get(keyOf(one, `${name} ${position}`)));
    if (!min || !max || !sum || !count || !last) return one;
    return { ...one, summary: { ...summarize(one.values), min: min.min, max: max.max, mean: sum.sum / count.sum, last: last.last } };
  });
  return { ...response, series };
}
