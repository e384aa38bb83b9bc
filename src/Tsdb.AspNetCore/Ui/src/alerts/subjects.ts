import { findSeries } from "../api/catalog";
import { builtInDatabase, readTables } from "../api/influx";
import { queryInstant } from "../api/queries";
import { listFields, listTagKeys } from "../api/schema";
import { isInfluxQL } from "../influxql/statements";
import { identifier } from "../influxql/text";
import { matcherText, quote } from "../promql/labels";
import { braces, selectorsOf } from "../promql/selectors";
import { cadenceOf } from "../series/cadence";
import type { Interval } from "../series/grid";
import { day, formatDuration, hour, minute, year } from "../text/duration";
import type { Subject } from "./condition";
import { withoutComments } from "./rules";
import { type Scale, scaled, unscaled } from "./scales";
import { type Selection, selectionOf, unsupported } from "./selection";

/** A query of a chart, or one field of it. */
export interface Choice {
  title: string;
  isField: boolean;
  /** Returns PromQL, or throws the reason why there is none. */
  resolve: (signal: AbortSignal) => Promise<string>;
  scale?: Scale;
  /** True if the chart converts its series differently, so that the alert converts none. */
  hasMixedUnits?: boolean;
  /** The same with the present values of the variables that are at All. */
  listed?: Choice;
}

export interface MeasuredSubject extends Subject {
  isCadenceKnown: boolean;
  hasSamples: boolean;
  isScraped: boolean;
  /** True if All stands for only some of the series, so that the query has to name them. */
  isListed: boolean;
}

const assumedCadence = 15 * minute;
const sampledRanges = [10 * minute, 3 * hour, 2 * day, 30 * day, 5 * year];
const maxSamples = 5000;

/** What a variable at All makes of a filter. */
const anyValue = /=~ \/\^?(\(\?:)?\.[*+]\)?\$?\/$/;

export async function choicesOf(query: string, defaultDatabase: string, signal: AbortSignal): Promise<Choice[]> {
  if (!isInfluxQL(query)) {
    const text = withoutComments(query);
    return [{ title: text.replace(/\s+/g, " "), isField: false, resolve: async () => text }];
  }
  try {
    const selection = selectionOf(query);
    const { database = defaultDatabase, measurement, fields } = selection;
    const numeric = (await listFields(database, [measurement], signal)).filter(({ type }) => type !== "string").map(({ name }) => name);
    const selected = new Set(fields.flatMap((field) => numeric.filter((name) => name === (field ?? name))));
    if (!selected.size) throw new Error(`The query selects no numeric field of ${measurement}.`);
    const where = selection.filters.flatMap(({ text }) => (anyValue.test(text) ? [] : text)).join(" and ");
    return [...selected].map((field) => ({
      title: (field === "value" ? measurement : `${measurement} ${field}`) + (where && ` where ${where}`),
      isField: true,
      resolve: (later) => selectorOf(selection, database, field, later),
    }));
  } catch (error) {
    return [{ title: query, isField: false, resolve: () => Promise.reject(error) }]; // the chart's other queries may be usable
  }
}

async function defaultPolicyOf(database: string, signal: AbortSignal): Promise<string> {
  const [{ columns, rows }] = await readTables(`SHOW RETENTION POLICIES ON ${identifier(database)}`, database, signal);
  return String(rows.find((row) => row[columns.indexOf("default")])?.[0] ?? "");
}

/** Whether a series has a label for its database, field or policy depends on what was written before it, so each label is looked up. */
async function selectorOf({ measurement, policy, filters }: Selection, database: string, field: string, signal: AbortSignal): Promise<string> {
  const tags = await listTagKeys(database, [measurement], signal);
  const other = filters.find(({ name }) => !tags.includes(name));
  if (other) throw unsupported(`the condition on ${other.name}, which is not a tag,`);

  const matchers = [quote(field === "value" ? measurement : `${measurement}_${field}`)];
  const exists = async (matcher: string) => (await findSeries({ match: braces([...matchers, matcher]), limit: 1 }, signal)).length > 0;
  const inDatabase = database === builtInDatabase ? matcherText("db", "=~", `|${database}`) : matcherText("db", "=", database);
  const isSeparated = await exists(inDatabase);
  if (isSeparated) matchers.push(inDatabase);
  for (const [label, value] of Object.entries({ __field__: field, __rp__: policy ?? (await defaultPolicyOf(database, signal)) })) {
    matchers.push(matcherText(label, "=", (await exists(matcherText(label, "=", value))) ? value : ""));
  }
  return braces([
    ...matchers,
    ...filters.map(({ name, operator, value }) => matcherText(isSeparated && name === "db" ? "exported_db" : name, operator, value)),
  ]);
}

/** Reads the last samples before `end`. The steps of a graph do not tell how often a series is written. */
async function sample(selector: string, end: number, signal: AbortSignal) {
  let chosen: string | undefined;
  for (const range of sampledRanges) {
    const samples = `${selector}[${formatDuration(range)}]`;
    const count = (await queryInstant(`max(count_over_time(${samples}))`, end, { limit: 1 }, signal)).series.at(0)?.values[0] ?? 0;
    if (count > maxSamples && !chosen) return (await queryInstant(samples, end, { limit: 1 }, signal)).series;
    if (count > maxSamples) break;
    if (count) chosen = samples;
    if (count >= 100 && range > hour) break;
  }
  return chosen ? (await queryInstant(chosen, end, { limit: 50 }, signal)).series : [];
}

/** Counts the series that each selector of a query reads. */
async function countSeries({ resolve }: Choice, { start, end }: Interval, signal: AbortSignal): Promise<string> {
  const count = async (selector: string) =>
    (await queryInstant(`count(last_over_time(${selector}[${formatDuration(end - start)}]))`, end, { limit: 1 }, signal)).series.at(0)?.values[0];
  return (await Promise.all(selectorsOf(await resolve(signal)).map(({ text }) => count(text)))).join();
}

/** The cadence is that of the slowest series. A variable may offer only some values of its label, and then the alert must not watch the others. */
export async function loadSubject(choice: Choice, interval: Interval, signal: AbortSignal): Promise<MeasuredSubject> {
  const { listed, scale = unscaled } = choice;
  const isListed = listed !== undefined && (await countSeries(listed, interval, signal)) !== (await countSeries(choice, interval, signal));
  const { title, resolve } = isListed ? listed : choice;
  const query = scaled(await resolve(signal), scale);
  const selectors = new Set(selectorsOf(query).map(({ text }) => text));
  const series = (await Promise.all([...selectors].map((selector) => sample(selector, interval.end, signal)))).flat();
  const cadence = Math.max(0, ...series.map(({ times, histograms }) => cadenceOf(times.length ? times : Float64Array.from(histograms, ([time]) => time)) ?? 0));
  const isScraped = series.length > 0 && series.every(({ labels }) => labels.has("job") && labels.has("instance"));
  return {
    title,
    query,
    unit: scale.unit,
    cadence: cadence || assumedCadence,
    isCadenceKnown: cadence > 0,
    hasSamples: series.length > 0,
    isScraped,
    isListed,
  };
}
