import { labelValues } from "../api/catalog";
import type { Variable } from "../api/dashboards";
import { queryInflux } from "../api/influx";
import type { Table } from "../series/response";
import { minute } from "../text/duration";
import { compareNaturally } from "../text/strings";
import type { Period } from "../text/time";
import { type Bindings, filtered, interpolatePattern, interpolateQuery } from "./variables";

export const maxOptions = 1000;

/** Requests the values that a variable offers. */
export async function loadOptions(
  variable: Variable,
  bindings: Bindings,
  { range, end = Date.now(), database }: Period & { database: string },
  signal: AbortSignal,
) {
  const { name, label, match, query, regex, values = [] } = variable;
  const period = { start: end - range, end };
  const find = async () => {
    if (label)
      return (await labelValues(label, { match: match && interpolateQuery(match, bindings), ...period, limit: maxOptions + 1 }, signal)).sort(compareNaturally);
    const { tables = [] } = await queryInflux(interpolateQuery(query ?? "", bindings), database, { ...period, step: minute }, false, signal);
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

/** The second column follows a time or a tag's key. Other results of SHOW start with the name. */
function valuesOf({ columns, rows }: Table): string[] {
  const column = columns.length > 1 && (columns[0] === "time" || columns[0] === "key") ? 1 : 0;
  return rows.filter((row) => row[column] !== null).map((row) => String(row[column]));
}
