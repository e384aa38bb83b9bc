import type { SyntaxNode } from "@lezer/common";
import { parser } from "@prometheus-io/lezer-promql";
import { matcherText, nameLabel, quote } from "./labels";
import { maskMacros } from "./macros";

/** A fragment of a query, with its position. */
export interface Span {
  from: number;
  to: number;
  text: string;
}

export interface Matcher extends Span {
  name: string;
  operator: string;
  value: string;
}

export interface Selector extends Span {
  name: string | undefined;
  /** The complete matchers, including the metric name in either syntax. */
  matchers: Matcher[];
}

export const parse = (query: string) => parser.parse(maskMacros(query));
export const textOf = (query: string, node: SyntaxNode | null) => (node ? query.slice(node.from, node.to) : "");
export const replaced = (query: string, span: Span, text: string) => query.slice(0, span.from) + text + query.slice(span.to);
export const braces = (matchers: string[]) => `{${matchers.join(",")}}`;

/** Returns the selector for a metric name, quoted if PromQL would parse the name as something else. */
export const metricText = (name: string) => (/^[a-z_:][\w:]*$/i.test(name) && selectorsOf(name).at(0)?.name === name ? name : `{${quote(name)}}`);

export function unquote(text: string): string {
  if (!/^["'`]/.test(text)) return text;
  try {
    return JSON.parse(text);
  } catch {
    return text.slice(1, -1); // single-quoted or backtick-quoted
  }
}

export function selectorsOf(query: string): Selector[] {
  const selectors: Selector[] = [];
  parse(query).iterate({
    enter({ name, node }) {
      if (name === "VectorSelector") selectors.push(readSelector(query, node));
    },
  });
  return selectors;
}

/** The selector that a query consists of, if it does. */
export const plainSelectorOf = (query: string) => selectorsOf(query).find(({ text }) => text === query.trim());

export function readSelector(query: string, node: SyntaxNode): Selector {
  const inBraces = (type: string) => node.getChild("LabelMatchers")?.getChildren(type) ?? [];
  const matchers = [...node.getChildren("Identifier"), ...inBraces("QuotedLabelName")].map((name): Matcher => {
    const value = unquote(textOf(query, name));
    return { from: name.from, to: name.to, text: matcherText(nameLabel, "=", value), name: nameLabel, operator: "=", value };
  });
  for (const matcher of [...inBraces("UnquotedLabelMatcher"), ...inBraces("QuotedLabelMatcher")]) {
    const [name, operator, value] = [matcher.firstChild, matcher.getChild("MatchOp"), matcher.getChild("StringLiteral")].map((part) => textOf(query, part));
    if (operator && value)
      matchers.push({ from: matcher.from, to: matcher.to, text: textOf(query, matcher), name: unquote(name), operator, value: unquote(value) });
  }
  const name = matchers.find((matcher) => matcher.name === nameLabel && matcher.operator === "=")?.value;
  return { from: node.from, to: node.to, text: textOf(query, node), name, matchers };
}

/** Adds a matcher to every selector that lacks it. A second metric name is never added. */
export function withMatcher(query: string, name: string, operator: string, value: string): string {
  const added = matcherText(name, operator, value);
  return selectorsOf(query).reduceRight((text, selector) => {
    if (selector.matchers.some((matcher) => matcher.text === added) || (name === nameLabel && selector.name)) return text;
    const open = selector.text.endsWith("}") ? selector.text.replace(/[\s,]*}$/, "") : `${selector.text}{`;
    return replaced(text, selector, `${open}${open.endsWith("{") ? "" : ", "}${added}}`);
  }, query);
}

/** The range of an error at `line:column` (in UTF-8 bytes): the word there, or the last character of an incomplete query. */
export function errorRange(query: string, message: string): { from: number; to: number } | undefined {
  const position = /(\d+):(\d+): parse error/.exec(message);
  if (!position || !query.trim()) return undefined;
  const lines = query.split("\n").slice(0, Number(position[1]));
  const prefix = new TextDecoder().decode(new TextEncoder().encode(lines.pop()).subarray(0, Number(position[2]) - 1));
  const from = Math.min([...lines, prefix].join("\n").length, query.trimEnd().length - 1);
  return { from, to: from + (/^\$?\w+/.exec(query.slice(from))?.[0].length ?? 1) };
}
