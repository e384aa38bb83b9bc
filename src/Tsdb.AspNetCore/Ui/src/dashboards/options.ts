import { labelValues } from "../api/catalog";
import type { Variable } from "../api/dashboards";
import { queryInflux } from "../api/influx";
import type { Table } from "../series/response";
import { minute } from "../text/duration";
import { compareNaturally } from "../text/strings";
import type { Period } from "../text/time";
import { type Bindings, filtered, interpolatePattern, interpolateQuery, selectionsFor } from "./variables";

export const maxOptions = 1000;

/** Requests the values that a variable offers. */
export async function loadOptions(
  variable: Variable,
  bindings: Bindings,
  { range, end = Date.now(), database }: Period & { database: string },
  signal: AbortSignal,
) {
  const { name, label, match, language, query = "", regex, values = [] } = variable;
  const period = { start: end - range, end };
  const find = async () => {
    if (label)
      return (await labelValues(label, { match: match && interpolateQuery(match, bindings), ...period, limit: maxOptions + 1 }, signal)).sort(compareNaturally);
    const grid = { ...period, step: minute };
    const { tables = [] } = language
      ? await (await import("../api/sql")).querySql({ query, database, grid, variables: selectionsFor([query], bindings) }, signal)
      : await queryInflux(interpolateQuery(query, bindings), database, grid, false, signal);
    return tables.flatMap(valuesOf);
  };
  if (!label && !query) return { options: values, isTruncated: false };
  try {
    const found = await find();
    const options = [...new Set(regex ? filtered(found, interpolatePattern(regex, bindings)) : found)];
    return { options: options.slice(0, maxOptions), isTruncated: (label ? found : options).length > maxOptions };
  } catch (error) {
    throw Object.assign(new Error(`Variable ${name}: ${(error as Error).message}`), { cause: error });
  }
}

/** The second column follows a time or a tag's key. Other results of SHOW start with the name. In SQL, Grafana's `__value` or the first column counts. */
function valuesOf({ columns, types, rows }: Table): string[] {
  const isSecond = columns.length > 1 && (columns[0] === "time" || columns[0] === "key");
  const column = types ? Math.max(0, columns.indexOf("__value")) : Number(isSecond);
  return rows.filter((row) => row[column] !== null).map((row) => String(row[column]));
}
