const names = "rate_interval_ms|rate_interval|interval_ms|interval|range_ms|range_s|range";
const skipped = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|`[^`]*`|#.*/.source;
const macroOrSkipped = new RegExp(`${skipped}|\\$(?:__(${names})\\b|\\{__(${names})\\}(ms|s)?)`, "g");

/** Calls `replace` for each macro outside strings and comments. The server expands them. */
const replaceMacros = (query: string, replace: (macro: string) => string) => query.replace(macroOrSkipped, (text) => (text[0] === "$" ? replace(text) : text));

/** Replaces each macro with a number of the same length, for parsers that do not know macros. */
export const maskMacros = (query: string) => replaceMacros(query, (macro) => "1".repeat(macro.length));

/** Applies a formatter that does not know macros, by passing it a distinctive duration in place of each. */
export async function keepingMacros(query: string, format: (query: string) => Promise<string>): Promise<string> {
  const macros: string[] = [];
  const formatted = await format(replaceMacros(query, (macro) => `23h59m58s${macros.push(macro)}ms`));
  const restored = formatted.replace(/23h59m58s(\d+)ms/g, (text, number) => macros[number - 1] ?? text);
  return macros.every((macro) => restored.includes(macro)) ? restored : query;
}
