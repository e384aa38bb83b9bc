import { view } from "../../../state/address";
import { afresh } from "../../../state/view";
import { currentField, submitAt } from "./drafts";
import { firstLook } from "./exploring";

let underway: AbortController | undefined;

/** Opens the query page and graphs a metric in the most recently used query field. */
export async function openMetric(selector: string) {
  underway?.abort();
  underway = new AbortController();
  const { signal } = underway;
  const { query, range, end } = await firstLook(selector, view.value, signal);
  const step = range === view.value.range ? view.value.step : undefined;
  if (!signal.aborted) submitAt(currentField.value, query, { ...afresh, range, end, step });
}
