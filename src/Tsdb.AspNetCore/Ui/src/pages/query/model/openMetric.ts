import { view } from "../../../state/url";
import { newQueryView } from "../../../state/view";
import { currentField, submitAt } from "./drafts";
import { defaultQueryFor } from "./explore";

let inFlight: AbortController | undefined;

/** Opens the query page and graphs a metric in the most recently used query field. */
export async function openMetric(selector: string) {
  inFlight?.abort();
  inFlight = new AbortController();
  const { signal } = inFlight;
  const { query, range, end } = await defaultQueryFor(selector, view.value, signal);
  const step = range === view.value.range ? view.value.step : undefined;
  if (!signal.aborted) submitAt(currentField.value, query, { ...newQueryView, range, end, step });
}
