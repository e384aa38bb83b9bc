import { type ChartQuery, queryChart, variablesText } from "../api/charts";
import type { Panel } from "../api/dashboards";
import { type Bindings, interpolateText, variablesFor } from "../dashboards/variables";
import { unitOfQuery } from "../promql/units";
import type { Interval } from "../series/grid";
import type { QueryResponse } from "../series/response";
import { formatDuration, parseDuration } from "../text/duration";
import type { Period } from "../text/time";
import type { Subject } from "./condition";
import { optionsOfQuery, scaleOf, unscaled } from "./scales";

/** The queries of a chart. One of a dashboard also has its panel. */
export interface ChartSource extends Period {
  charts: ChartQuery[];
  /** The value of `$__interval`. */
  step: number;
  context?: { panel: Panel; bindings: Bindings };
}

export const reductions: Record<string, string> = {
  mean: "mean",
  min: "minimum",
  max: "maximum",
  sum: "sum",
  first: "first value",
  difference: "change",
  range: "range",
};

/** Returns what the server makes of a subject: its figures, or the lines of a preview. */
export async function loadSubject(subject: Subject, period: Interval, change: Partial<ChartQuery>, signal: AbortSignal): Promise<QueryResponse> {
  const { query, language, db, variables, zone, form = "figures", reduce, keep_bins, column, step = "" } = subject;
  const chart = { query, language, db, variables, zone, form, reduce, keep_bins, ...change };
  const response = await queryChart(chart, { ...period, step: parseDuration(step) }, signal);
  return { ...response, series: response.series.filter(({ source }) => !column || source?.column === column) };
}

/** Lists what the alert of a chart can watch: each query, or each numeric column of a statement. @param database For statements that have none. */
export async function subjectsOf({ charts, range, step, context }: ChartSource, database: string, period: Interval, signal: AbortSignal) {
  const ofQuery = async ({ query, language, db, variables, zone, form, reduce, keep_bins }: ChartQuery, position: number) => {
    const options = context ? optionsOfQuery(context.panel, position) : {};
    const { factor, unit } = options ? scaleOf(options, language === "promql" ? unitOfQuery(query) : undefined) : unscaled;
    const subject: Subject = {
      query,
      title: query.trim().replace(/\s+/g, " "),
      unit: unit || undefined,
      language,
      db: language === "promql" ? undefined : (db ?? database),
      variables: context ? variablesText(variablesFor([query], context.bindings, true)) : variables,
      range: formatDuration(range),
      step: formatDuration(step),
      zone,
      form: form === "bars" && language === "promql" ? form : undefined,
      keep_bins: form === "bars" || form === "figures" ? keep_bins : undefined,
      reduce: reduce === "reporting" ? undefined : reduce,
      scale: factor === 1 ? undefined : String(factor),
    };
    if (language === "promql") return [{ subject, hasMixedUnits: !options }];
    const { columns, titles } = await loadSubject(subject, period, { limit: 1 }, signal);
    return columns.map((column, i) => ({ subject: { ...subject, column, title: titles?.[i] ?? column }, hasMixedUnits: !options }));
  };
  const all = (await Promise.all(charts.map(ofQuery))).flat();
  const panelTitle = context ? interpolateText(context.panel.title, context.bindings) : "";
  for (const { subject } of all) {
    const own = reductions[subject.reduce ?? ""] ? `${reductions[subject.reduce ?? ""]} of ${subject.title}` : subject.title;
    subject.title = panelTitle && all.length > 1 ? `${panelTitle}: ${own}` : panelTitle || own;
  }
  return all;
}
