import { formatDuration, minute, second } from "../text/duration";

/** What the macros stand for, in milliseconds. */
export interface MacroValues {
  step: number;
  range: number;
  /** The time between two samples of a series. By default 1 min, the default of Prometheus and of the OpenTelemetry SDKs. */
  sampleInterval?: number;
}

const names = "rate_interval_ms|rate_interval|interval_ms|interval|range_ms|range_s|range";
const skipped = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`|#.*/.source;
const macroOrSkipped = new RegExp(`${skipped}|\\$(?:__(${names})\\b|\\{__(${names})\\}(ms|s)?)`, "g");

/** Calls `replace` for each macro outside strings and comments. `unit` is the `s` of `${__range_s}s`. */
const replaceMacros = (query: string, replace: (macro: string, name: string, unit: string) => string) =>
  query.replace(macroOrSkipped, (text, bare?: string, braced?: string, unit = "") => {
    const name = bare ?? braced;
    return name ? replace(text, name, unit) : text;
  });

/** As in Grafana: long enough for 4 samples, and for the windows of neighboring steps to overlap. */
export const rateInterval = ({ step, sampleInterval = minute }: Omit<MacroValues, "range">) => Math.max(step + sampleInterval, 4 * sampleInterval);

export const usesRateInterval = (query: string) => [...query.matchAll(macroOrSkipped)].some(([, bare, braced]) => (bare ?? braced)?.startsWith("rate_"));

/** Expands Grafana's duration macros. Values are padded to the length of their macro, so that the position in a parse error applies to the original text. */
export function expandMacros(query: string, values: MacroValues): string {
  const durations: Record<string, number> = { rate_interval: rateInterval(values), interval: values.step, range: values.range };
  return replaceMacros(query, (macro, name, unit) => {
    const [, base, countedIn] = /^(.*?)(?:_(ms|s))?$/.exec(name) ?? [];
    const text = countedIn ? String(Math.round(durations[base] / (countedIn === "s" ? second : 1))) : formatDuration(durations[base]);
    return (text + unit).padStart(macro.length);
  });
}

/** Replaces each macro with a number of the same length, for parsers that do not know macros. */
export const maskMacros = (query: string) => replaceMacros(query, (macro) => "1".repeat(macro.length));

/** Applies a formatter that does not know macros, by passing it a distinctive duration in place of each. */
export async function keepingMacros(query: string, format: (query: string) => Promise<string>): Promise<string> {
  const macros: string[] = [];
  const formatted = await format(replaceMacros(query, (macro) => `23h59m58s${macros.push(macro)}ms`));
  const restored = formatted.replace(/23h59m58s(\d+)ms/g, (text, number) => macros[number - 1] ?? text);
  return macros.every((macro) => restored.includes(macro)) ? restored : query;
}
