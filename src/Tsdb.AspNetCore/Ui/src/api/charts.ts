import { isInfluxQL } from "../influxql/statements";
import { parseExactly } from "../influxql/tables";
import { nameLabel } from "../promql/labels";
import type { Grid, Interval } from "../series/grid";
import type { Cell, Figures, Histogram, Points, QueryResponse, Series, Table } from "../series/response";
import { view } from "../state/url";
import { formatDuration, second } from "../text/duration";
import { parseValue } from "../text/numbers";
import { call, type Envelope, type Parameters, send, serverUnreachable } from "./client";

/** Where the values that a variable offers come from. */
export interface OptionSource {
  label?: string;
  match?: string;
  query?: string;
  language?: "sql";
  regex?: string;
}

/** What a variable stands for: some values, or a regular expression for all of them. */
export interface ChartVariable {
  name: string;
  values: string[];
  pattern?: string;
  /** False for free text and a constant, which may be regular expressions themselves. */
  isLiteral?: boolean;
  isMultiple?: boolean;
  /** Stands for the values that this lists when the chart is computed. */
  options?: OptionSource;
}

/** The parameters of `/api/v1/chart` besides the range, which docs/using/http-api.md explains. */
export type ChartQuery = {
  query: string;
  language?: string;
  db?: string;
  variables?: string;
  zone?: string;
  form?: string;
  reduce?: string;
  keep_bins?: string;
  whole_bins?: string;
  limit?: number;
  timeout?: string;
};

type Value = number | string;
type Pairs = [name: string, value: string][];

interface SentSeries extends Pick<Series, "text" | "cadence" | "isThinned" | "isOfSamples" | "addsUp" | "latest"> {
  labels: Pairs;
  measurement?: string;
  column?: string;
  figures: Record<keyof Figures, Value>;
  times?: number[];
  ends?: number[];
  values?: Value[];
  gaps?: number[];
  histograms?: [index: number, Histogram][];
}

type SentTable = Omit<Table, "tags"> & { tags: Pairs };
type SentChart = Omit<QueryResponse, "series" | "tables"> & { series: SentSeries[]; tables?: SentTable[] };

export const languageOf = (query: string, sql: boolean) => (sql ? "sql" : isInfluxQL(query) ? "influxql" : "promql");

/** The zone in which days begin. A page that shows only dates is in UTC too, but the server recognizes those by itself. */
export const chartZone = () => (view.value.utc ? "UTC" : Intl.DateTimeFormat().resolvedOptions().timeZone.replace("Etc/Unknown", "UTC"));

export const variablesText = (variables: ChartVariable[]) => (variables.length ? JSON.stringify(variables) : undefined);

/** Describes a query. PromQL reads all databases. */
export function chartQueryOf(query: string, sql: boolean, db: string, variables: ChartVariable[]): ChartQuery {
  const language = languageOf(query, sql);
  return { query, language, db: (language !== "promql" && db) || undefined, variables: variablesText(variables), zone: chartZone() };
}

const rangeOf = ({ start, end, step }: Interval & { step?: number }): Parameters => ({
  start: start / second,
  end: end / second,
  step: step && formatDuration(step),
});

const numberOf = (value: Value) => (typeof value === "string" ? parseValue(value) : Number(value));

function numbersOf(values: Value[] = []): Float64Array {
  const numbers = new Float64Array(values.length);
  for (let i = 0; i < numbers.length; i++) numbers[i] = numberOf(values[i]);
  return numbers;
}

function seriesOf(all: SentSeries[]): Series[] {
  let shared: Pick<Points, "times" | "ends"> = { times: numbersOf() };
  return all.map(({ labels, measurement = "", column, figures, times, ends, values, gaps, histograms, ...facts }) => {
    if (times) shared = { times: numbersOf(times), ends: ends && numbersOf(ends) };
    const named: Pairs = column === undefined ? [] : [[nameLabel, measurement ? `${measurement}.${column}` : column]];
    return {
      ...facts,
      ...shared,
      ...(Object.fromEntries(Object.entries(figures).map(([name, value]) => [name, numberOf(value)])) as Figures),
      labels: new Map([...named, ...labels.filter(([, value]) => value || !measurement)]),
      source: column === undefined ? undefined : { measurement, column, tags: new Map(labels) },
      values: numbersOf(values),
      gaps: new Set(gaps),
      histograms: new Map(histograms),
    };
  });
}

function tableOf({ tags, rows, ...table }: SentTable): Table {
  const floats = table.types?.flatMap((type, i) => (type === "float" ? i : [])) ?? [];
  const asNumber = (cell: Cell) => (cell === null ? cell : numberOf(cell as Value));
  for (const row of rows) for (const i of floats) row[i] = asNumber(row[i]);
  return { ...table, tags: new Map(tags), rows };
}

/** Returns what a query shows, in one request. The server runs no statement that would change something. */
export async function queryChart(chart: ChartQuery, grid: Interval & { step?: number }, signal?: AbortSignal, now = Date.now()): Promise<QueryResponse> {
  const response = await send("POST", "api/v1/chart", { ...chart, ...rangeOf(grid), time: now / second }, signal);
  const json = await response.text().catch(() => Promise.reject(serverUnreachable()));
  const { data, warnings = [], infos = [] }: Envelope<SentChart> = json.includes('],"tables":[{') ? parseExactly(json) : JSON.parse(json);
  const isStatement = (chart.language ?? "promql") !== "promql";
  return { ...data, isStatement, series: seriesOf(data.series), tables: data.tables?.map(tableOf), warnings, infos };
}

/** Returns a query with the values of its variables and, with a range, those of its macros. */
export const expandQuery = async ({ query, language, variables }: ChartQuery, grid?: Grid, signal?: AbortSignal) =>
  /\$|\[\[/.test(query) ? call<string>("POST", "chart/text", { query, language, variables, ...(grid && rangeOf(grid)) }, signal) : query;

export const listOptions = (source: OptionSource, variables: ChartVariable[], db: string, period: Interval, signal: AbortSignal) =>
  call<{ options: string[]; isTruncated: boolean }>(
    "POST",
    "chart/options",
    { ...source, variables: variablesText(variables), db: source.label ? undefined : db, ...rangeOf(period) },
    signal,
  );
