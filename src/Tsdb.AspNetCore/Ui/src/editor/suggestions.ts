import type { Completion, CompletionContext, CompletionResult } from "@codemirror/autocomplete";
import { syntaxTree } from "@codemirror/language";
import type { SyntaxNode } from "@lezer/common";
import { analyzeCompletion, ContextKind, HybridComplete } from "@prometheus-io/codemirror-promql/dist/esm/complete/hybrid";
import { getFunction } from "@prometheus-io/codemirror-promql/dist/esm/types/function";
import { describeMetric, labelNames, labelValues, metricNames } from "../api/catalog";
import { histogramNames, needsHistogram } from "../promql/histograms";
import { containing, labelText, nameLabel, quote } from "../promql/labels";
import { braces, metricText, parse, selectorsOf, textOf, unquote } from "../promql/selectors";
import { historyOf } from "../state/preferences";

export const maxSuggestions = 50;
const maxLabelNames = 1000; // the API cannot search them
const grammar = new HybridComplete();
export const moreHint: Completion = { label: "Keep typing for more results", type: "more", apply: () => {} };

/** Completions from the grammar, then the server, then the query history. */
export async function suggest(context: CompletionContext): Promise<CompletionResult | null> {
  const { state, pos } = context;
  const request = new AbortController();
  context.addEventListener("abort", () => request.abort(), { onDocChange: true });

  const query = state.doc.toString();
  const node = syntaxTree(state).resolve(pos, -1);
  const kinds = analyzeCompletion(state, node, pos).map((completion) => completion.kind);
  const words = await grammar.promQL(context);
  const inString = node.name === "StringLiteral";
  const isClosed = inString && node.to > node.from + 1 && query[node.to - 1] === query[node.from];
  if (!words || (isClosed && pos === node.to)) return null;

  const isName = kinds.includes(ContextKind.MetricName) || kinds.includes(ContextKind.LabelName);
  const from = inString ? node.from + 1 : isName ? (context.matchBefore(/[\w:]*/)?.from ?? pos) : Math.min(pos, words.from);
  const to = isClosed ? node.to - 1 : pos + query.slice(pos).search(/[^\w:]|$/);
  const typed = query.slice(from, pos);
  if (!typed && !context.explicit && !inString && !kinds.includes(ContextKind.LabelName) && !kinds.includes(ContextKind.Duration)) return null;

  // Grammar completions work without the server, and running the query reports the error.
  const stored = await fromServer(kinds, query, node, pos, typed, request.signal).catch(() => []);
  const matchIndex = ({ label }: Completion) => label.toLowerCase().indexOf(typed.toLowerCase());
  const rank = (option: Completion) => (option.label === typed ? 0 : matchIndex(option) === 0 ? 1 : 2);
  const matching = [
    ...words.options.filter((word) => (word.detail === "snippet" ? matchIndex(word) === 0 : matchIndex(word) >= 0)).map(withSignature),
    ...stored.filter((option) => matchIndex(option) >= 0),
  ];
  const options = [
    ...matching.sort((a, b) => rank(a) - rank(b)).slice(0, maxSuggestions),
    ...(typed === query ? fromHistory(typed) : []),
    ...(matching.length > maxSuggestions ? [moreHint] : []),
  ];
  return {
    from,
    to,
    options,
    filter: false,
    getMatch: (option) => (option === moreHint || matchIndex(option) < 0 ? [] : [matchIndex(option), matchIndex(option) + typed.length]),
  };
}

async function fromServer(kinds: ContextKind[], query: string, node: SyntaxNode, pos: number, typed: string, signal: AbortSignal): Promise<Completion[]> {
  const selectors = selectorsOf(query);

  // Labels in `by (…)` are completed from the next selector, or from the last one if none follows.
  const selector = selectors.find(({ to }) => to >= pos) ?? selectors.at(-1);
  const others = selector?.matchers.filter(({ from, to }) => pos <= from || pos > to).map((matcher) => matcher.text) ?? [];
  const escaped = (text: string, bare: (text: string) => string) => (node.name === "StringLiteral" ? quote(text).slice(1, -1) : bare(text));

  if (kinds.includes(ContextKind.LabelValue)) {
    const name = unquote(textOf(query, node.parent?.firstChild ?? null));
    const values = await labelValues(name, { match: braces([...others, containing(name, typed)]), limit: maxSuggestions + 1 }, signal);
    return values.map((label) => ({ label, apply: escaped(label, quote) }));
  }
  if (kinds.includes(ContextKind.MetricName) && !(kinds.includes(ContextKind.LabelName) && others.length)) {
    // A classic histogram has 3 names, of which 1 is kept.
    const names = needsHistogram(query, pos)
      ? histogramNames(await metricNames(typed, 3 * maxSuggestions + 3, signal))
      : await metricNames(typed, maxSuggestions + 1, signal);
    return names.map((label) => ({ label, detail: "metric", apply: escaped(label, metricText), info: helpOf }));
  }
  if (kinds.includes(ContextKind.LabelName)) {
    const names = await labelNames({ match: others.length ? braces([...others, containing(nameLabel, "")]) : undefined, limit: maxLabelNames }, signal);
    return names.filter((name) => name !== nameLabel).map((label) => ({ label, detail: "label", apply: escaped(label, labelText) }));
  }
  return [];
}

async function helpOf({ label }: Completion) {
  const metadata = await describeMetric(label).catch(() => undefined);
  return metadata ? document.createTextNode(`${metadata.type}: ${metadata.help}`) : null;
}

function withSignature(word: Completion): Completion {
  const called = word.detail === "function" && parse(`${word.label}()`).topNode.firstChild?.getChild("FunctionIdentifier")?.firstChild;
  const signature = called && getFunction(called.type.id);
  return signature ? { ...word, detail: `(${signature.argTypes.join(", ").replace("matrix", "range")}${signature.variadic < 0 ? ", …" : ""})` } : word;
}

const fromHistory = (typed: string): Completion[] =>
  historyOf(false)
    .recent.value.filter((query) => query !== typed && query.includes(typed))
    .slice(0, 5)
    .map((label) => ({ label, detail: "history" }));
