import { labelsText } from "../promql/labels";
import type { QueryResponse, Series } from "../series/response";
import { type Figure, summarize } from "../series/thinning";
import { itemsOf, masked } from "./ages";
import { ascending } from "./drawing";

const byStep = /\b(time|date_bin|date_bin_gapfill)\s*\(\s*\$\{?(__)?interval\b|\$__dateBin/i;
const changesGroups = /\bselect\b.*\bselect\b|\b(s?limit|s?offset|having|distinct|join|over|into)\b|;\s*\S/is;
const plainMean = /^\s*(?:(?:locf|interpolate)\s*\(\s*)?(?:mean|avg)\s*\(\s*(\w+(?:::\w+)?)\s*\)\s*\)?\s*(?:as\s+\w+\s*)?$/di;
const fill = /\bfill\s*\(([^)]*)\)/di;

/** The columns that yield a figure. The mean of several groups is weighted by their rows. It does not use `sum`, which can overflow for integers. */
function callsOf(figure: Figure, field: string, sql: boolean): Record<string, string> {
  const numbers = sql ? `${field}::double` : field; // as the mean does, this leaves out the strings of a field that has both
  if (figure === "mean") return { total: `mean(${numbers}) * count(${numbers})`, count: `count(${numbers})` };
  return { [figure]: sql && (figure === "first" || figure === "last") ? `selector_${figure}(${numbers}, time)['value']` : `${figure}(${numbers})` };
}

/**
 * A mean for each step only draws the rows of a field. Returns such a statement of InfluxQL or SQL with more columns, which yield the figures of the rows.
 * Undefined for any other statement, whose own rows are the samples.
 */
export function withFigureColumns(query: string, sql: boolean, figures: Figure[]): string | undefined {
  const syntax = masked(query);
  const selected = /^\s*select\b((?:[^(]|\([^)]*\))*?)\bfrom\b/di.exec(syntax)?.indices?.[1];
  if (!selected || !byStep.test(syntax) || changesGroups.test(syntax) || (!sql && /[*/]/.test(syntax.slice(...selected)))) return undefined;

  const columns = itemsOf(query, syntax, selected).flatMap((item, position) => {
    const span = plainMean.exec(masked(item))?.indices?.[1];
    const calls = span ? figures.flatMap((figure) => Object.entries(callsOf(figure, item.slice(...span), sql))) : [];
    return calls.map(([name, call]) => `${call} AS "${name} ${position}"`);
  });
  if (!columns.length) return undefined;

  // A value that fills a step is no row.
  const filling = fill.exec(syntax)?.indices?.[1];
  const rest = filling ? `${query.slice(selected[1], filling[0])}none${query.slice(filling[1])}` : query.slice(selected[1]);
  return `${query.slice(0, selected[1])}, ${columns.join(", ")} ${rest}`;
}

/** @param figured The response to `withFigureColumns`, in groups of any length. */
export function withFiguresOfRows(response: QueryResponse, figured: QueryResponse, figures: Figure[]): QueryResponse {
  const keyOf = ({ source }: Series, column = source?.column) => `${column} ${source?.measurement}${labelsText(source?.tags ?? new Map())}`;
  const summaries = new Map(figured.series.map((one) => [keyOf(one), summarize(ascending(one).values)]));
  const { columns = [], types } = response.tables?.at(0) ?? {};
  const series = response.series.map((one) => {
    const position = columns.indexOf(one.source?.column ?? "") - (types ? 0 : 1); // InfluxQL adds the time
    const of = (name: string) => summaries.get(keyOf(one, `${name} ${position}`));
    const found = figures.map((figure) => [figure, figure === "mean" ? (of("total")?.sum ?? NaN) / (of("count")?.sum ?? NaN) : (of(figure)?.[figure] ?? NaN)]);
    return found.every(([, value]) => Number.isNaN(value)) ? one : { ...one, summary: { ...summarize(ascending(one).values), ...Object.fromEntries(found) } };
  });
  return { ...response, series };
}
