import { countValues } from "../promql/labels";
import { second } from "../text/duration";
import { exactValue } from "../text/numbers";
import { isoTime } from "../text/time";
import { exactSamples, type TargetResponse } from "./response";

export function field(text: string): string {
  // Spreadsheets execute text that looks like a formula, and labels are untrusted. An import removes one apostrophe again.
  const escaped = /^'*[=+\-@\t\r]/.test(text) && !/^-\d+(\.\d+)?(e[+-]?\d+)?$/.test(text) ? `'${text}` : text;
  return /[",\r\n]|^ |[ \t]$/.test(escaped) ? `"${escaped.replaceAll('"', '""')}"` : escaped;
}

const valueField = (text: string) => (/^[+-]Inf$/.test(text) ? text : field(text));

/** Yields CSV with one row per sample and one column per label, one series at a time. */
export function* toCsv(responses: TargetResponse[]): Generator<string> {
  const names = [...countValues(responses.flatMap((response) => response.series.map((series) => series.labels))).keys()];
  const ifSeveral = (text: string) => (responses.length > 1 ? [text] : []);
  const own = [...ifSeveral("query"), "time", "value"];
  const unused = (name: string): string => (names.includes(name) ? unused(`${name}_`) : name);
  yield `${[...ifSeveral("query"), ...names.map((name) => (own.includes(name) ? unused(name) : name)), "time", "value"].map(field).join(",")}\r\n`;
  for (const response of responses) {
    for (const series of response.series) {
      const labels = [...ifSeveral(response.query), ...names.map((name) => series.labels.get(name) ?? ""), ""].map(field).join(",");
      yield Array.from(exactSamples(series), ([time, value]) => `${labels}${isoTime(time)},${valueField(value)}\r\n`).join("");
    }
  }
}

/** Yields the series in the API's range query format, each with its query. */
export function* toJson(responses: TargetResponse[]): Generator<string> {
  let separator = "\n";
  yield "[";
  for (const { query, series } of responses) {
    for (const { labels, times, values, histograms, text } of series) {
      yield separator +
        JSON.stringify({
          query,
          metric: Object.fromEntries(labels),
          values: [...times].flatMap((time, i) => (histograms.has(i) ? [] : [[time / second, text ?? exactValue(values[i])]])),
          histograms: histograms.size ? Array.from(histograms, ([i, histogram]) => [times[i] / second, histogram]) : undefined,
        });
      separator = ",\n";
    }
  }
  yield "\n]\n";
}
