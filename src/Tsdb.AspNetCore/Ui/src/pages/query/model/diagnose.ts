import { findSeries, labelNames, labelValues, metricNames } from "../../../api/catalog";
import { containing, matcherText, nameLabel, quote } from "../../../promql/labels";
import { braces, type Matcher, replaced, type Selector } from "../../../promql/selectors";
import { closest } from "../../../text/strings";
import { newestSample } from "./explore";

const maxCandidates = 200;

export interface Diagnosis {
  selector: Selector;
  newest?: number;
  /** The first matcher that eliminates all remaining series. */
  failingMatcher?: Matcher;
  /** A similar existing name, and the query corrected with it. */
  suggestion?: { text: string; query: string };
}

/** Diagnoses why a selector returned no series. */
export async function diagnose(query: string, selector: Selector, signal: AbortSignal): Promise<Diagnosis> {
  const newest = selector.name ? await newestSample(selector.text, signal) : undefined;
  if (newest !== undefined) return { selector, newest };

  const passed = [containing(nameLabel, "")];
  for (const matcher of selector.matchers) {
    const found = await findSeries({ match: braces([...passed, matcher.text]), limit: 1 }, signal);
    if (!found.length)
      return {
        selector,
        failingMatcher: matcher,
        suggestion: matcher.operator === "=" ? await suggestionFor(query, selector, matcher, braces(passed), signal) : undefined,
      };
    passed.push(matcher.text);
  }
  return { selector };
}

async function suggestionFor(query: string, selector: Selector, failingMatcher: Matcher, match: string, signal: AbortSignal) {
  const { name, value } = failingMatcher;
  if (name === nameLabel) {
    const text = closest(value, await similarNames(value, signal));
    if (!text) return undefined;
    const others = selector.matchers.filter((matcher) => matcher !== failingMatcher).map((matcher) => matcher.text);
    const isBare = failingMatcher.from === selector.from && /^[a-z_]\w*$/i.test(text);
    return { text, query: isBare ? replaced(query, failingMatcher, text) : replaced(query, selector, braces([quote(text), ...others])) };
  }
  const scope = { match, limit: maxCandidates };
  const otherValue = closest(value, await labelValues(name, scope, signal));
  const otherName = otherValue
    ? name
    : closest(
        name,
        (await labelNames(scope, signal)).filter((label) => label !== nameLabel),
      );
  return otherName ? { text: otherValue ?? otherName, query: replaced(query, failingMatcher, matcherText(otherName, "=", otherValue ?? value)) } : undefined;
}

/** A single typo leaves one half of a name intact. */
async function similarNames(name: string, signal: AbortSignal): Promise<string[]> {
  const longer = await metricNames(name, maxCandidates, signal);
  const halves = [name.slice(0, name.length / 2), name.slice(name.length / 2)].filter((half) => half.length > 2);
  return longer.length ? longer : (await Promise.all(halves.map((half) => metricNames(half, maxCandidates, signal)))).flat();
}
