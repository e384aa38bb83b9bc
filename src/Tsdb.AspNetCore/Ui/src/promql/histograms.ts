import type { SyntaxNode } from "@lezer/common";
import { parse, textOf } from "./selectors";

/** Returns true if the position is within a call such as `histogram_quantile`, which needs buckets or a native histogram. */
export function needsHistogram(query: string, position: number): boolean {
  for (let node: SyntaxNode | null = parse(query).resolve(position, -1); node; node = node.parent) {
    if (node.name === "FunctionCallBody" && textOf(query, node.prevSibling).startsWith("histogram_")) return true;
  }
  return false;
}

/** Keeps the names that can be histograms, buckets first. A native histogram has no suffix to recognize it by. */
export const histogramNames = (names: string[]) =>
  names.filter((name) => !/_(sum|count|total|created)$/.test(name)).sort((a, b) => Number(b.endsWith("_bucket")) - Number(a.endsWith("_bucket")));
