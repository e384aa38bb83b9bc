import { parse, readSelector, replaced, type Selector, selectorsOf } from "./selectors";

/**
 * The selectors that read the newest sample within the lookback. Empty where `timestamp` cannot tell when that was: if the query moves its evaluation time,
 * or selects several metrics at once, whose names `timestamp` drops.
 */
export function instantSelectorsOf(query: string): string[] {
  const selectors: Selector[] = [];
  let isMoved = false;
  parse(query).iterate({
    enter({ name, node }) {
      isMoved ||= name === "OffsetExpr" || name === "StepInvariantExpr" || name === "SubqueryExpr";
      if (name === "VectorSelector") selectors.push(readSelector(query, node));
      return name !== "MatrixSelector";
    },
  });
  return isMoved || selectors.some(({ name }) => !name) ? [] : [...new Set(selectors.map(({ text }) => text))];
}

/** True for a selector, also in arithmetic with constants: each result is one stored series, so an old sample affects no other. */
export function isPerSeries(query: string): boolean {
  const selectors = selectorsOf(query);
  return selectors.length === 1 && /^[\s\d.e+\-*/^%()]*$/.test(replaced(query, selectors[0], ""));
}

/** True if a query yields the newest sample again at each step, so that the sum of its steps means nothing. */
export const repeatsSamples = (query: string) => instantSelectorsOf(query).length > 0 && !selectorsOf(query).some(({ to }) => /^\s*\[/.test(query.slice(to)));
