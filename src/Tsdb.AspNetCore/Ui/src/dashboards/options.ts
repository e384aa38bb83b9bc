import { listOptions } from "../api/charts";
import type { Variable } from "../api/dashboards";
import { compareNaturally } from "../text/strings";
import type { Period } from "../text/time";
import { type Bindings, sourceOf, variablesFor } from "./variables";

export const maxOptions = 1000;

/** Requests the values that a variable offers. */
export async function loadOptions(
  variable: Variable,
  bindings: Bindings,
  { range, end = Date.now(), database }: Period & { database: string },
  signal: AbortSignal,
) {
  const source = sourceOf(variable);
  if (!source) return { options: variable.values ?? [], isTruncated: false };
  try {
    const used = variablesFor([source.match, source.query, source.regex], bindings);
    const { options, isTruncated } = await listOptions(source, used, database, { start: end - range, end }, signal);
    return { options: source.label ? options.sort(compareNaturally) : options, isTruncated };
  } catch (error) {
    throw Object.assign(new Error(`Variable ${variable.name}: ${(error as Error).message}`), { cause: error });
  }
}
