import type { Reduction } from "../api/dashboards";
import { isInfluxQL } from "../influxql/statements";
import { labelsText, nameLabel } from "../promql/labels";
import { instantSelectorsOf } from "../promql/lookback";
import { selectorsOf } from "../promql/selectors";
import type { QueryResponse } from "../series/response";
import { type Summary, summarize } from "../series/thinning";
import { formatDuration } from "../text/duration";

type Figure = keyof Summary;

/** A query for one figure of all samples of each series. */
export interface FigureQuery {
  figure: Figure;
  query: string;
}

const name = /\w+|"(?:[^"\\]|\\.)*"/.source;
const step = /\$(?:__)?interval/.source;

/** The mean of a field by the step of a graph, as the field picker and the query page write it. Conditions and tags may differ. */
const influxMeans = new RegExp(
  String.raw`^\s*SELECT\s+mean\((${name})\)(?:\s+AS\s+(${name}))?(\s+FROM\s+[^(;\s][^;]*?)\s+GROUP\s+BY\s+time\(${step}\)` +
    String.raw`((?:\s*,\s*(?:${name}|\*))*)(?:\s+fill\((?:null|none)\))?[\s;]*$`,
  "i",
);
const sqlMeans = new RegExp(
  String.raw`^\s*SELECT\s+\$__dateBin\(time\)\s+AS\s+time((?:,\s*(?:${name}))*),\s*avg\((${name})\)\s+AS\s+(${name})` +
    String.raw`(\s+FROM\s+[^(;\s][^;]*?)\s+GROUP\s+BY\s+1\1\s+ORDER\s+BY\s+1[\s;]*$`,
  "i",
);

const withoutComma = (list: string) => list.replace(/^\s*,\s*/, "");
const groupedBy = (list: string) => (list ? `\nGROUP BY ${withoutComma(list)}` : "");

function ofInfluxQL(query: string, figure: Figure): string | undefined {
  const [, field, column = "mean", source, tags] = influxMeans.exec(query) ?? [];
  return field && `SELECT ${figure}(${field}) AS ${column}${source}${groupedBy(tags)}`;
}

function ofSql(query: string, figure: Figure): string | undefined {
  const [, tags, field, column, source] = sqlMeans.exec(query) ?? [];
  const value = figure === "first" || figure === "last" ? `selector_${figure}(${field}, time)['value']` : `${figure.replace("mean", "avg")}(${field})`;
  return field && `SELECT ${tags && `${withoutComma(tags)}, `}${value} AS ${column}${source}${groupedBy(tags)}`;
}

/** Undefined unless the query is the selector of one metric. */
const metricOf = (query: string) => selectorsOf(query).find(({ text }) => text === query.trim())?.name;

const ofPromQL = (query: string, figure: Figure, range: number) =>
  metricOf(query) && `${figure.replace("mean", "avg")}_over_time(${query.trim()}[${formatDuration(range)}])`;

const figuresOf = (reduction: Reduction): Figure[] => (reduction === "difference" ? ["first", "last"] : reduction === "range" ? ["min", "max"] : [reduction]);

/** Returns the queries with which the server computes a reduction from the samples. Empty for a query that computes values of its own. */
export function figureQueries(query: string, reduction: Reduction, isSql: boolean, range: number): FigureQuery[] {
  const rewrite = isSql ? ofSql : isInfluxQL(query) ? ofInfluxQL : ofPromQL;

  // The last value of a selector is that of an instant query, which respects staleness markers.
  if (rewrite === ofPromQL && reduction === "last") return [];
  return figuresOf(reduction).flatMap((figure) => {
    const text = rewrite(query, figure, range);
    return text ? { figure, query: text } : [];
  });
}

/** Joins the responses to the figure queries of `query`, so that each series has them as its summary. */
export function withFigures(query: string, figures: FigureQuery[], responses: QueryResponse[]): QueryResponse {
  // Most functions of PromQL drop the metric's name.
  const metric = responses[0].tables ? undefined : metricOf(query);
  const named = responses.map(({ series }) => series.map((one) => (metric ? { ...one, labels: new Map([[nameLabel, metric], ...one.labels]) } : one)));
  const values = named.map((series) => new Map(series.map(({ labels, values }) => [labelsText(labels), values[0]])));
  const series = named[0].map((one) => {
    const found = figures.map(({ figure }, i) => [figure, values[i].get(labelsText(one.labels)) ?? NaN]);
    return { ...one, summary: { ...summarize(one.values), ...Object.fromEntries(found) } };
  });
  return { ...responses[0], series };
}

/** True if PromQL yields the newest sample again at each step, so that the sum of its steps means nothing. */
export const repeatsSamples = (query: string) => instantSelectorsOf(query).length > 0 && !selectorsOf(query).some(({ to }) => /^\s*\[/.test(query.slice(to)));
