import { findSeries, labelNames, labelValues, metricNames } from "../../../api/catalog";
import { histogramNames, needsHistogram } from "../../../promql/histograms";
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
  /** Similar existing names, each with the query corrected with it. */
  suggestions?: { text: string; query: string }[];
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
        suggestions: matcher.operator === "=" ? await suggestionsFor(query, selector, matcher, braces(passed), signal) : undefined,
      };
    passed.push(matcher.text);
  }
  return { selector };
}

async function suggestionsFor(query: string, selector: Selector, failingMatcher: Matcher, match: string, signal: AbortSignal) {
  const { name, value } = failingMatcher;
  if (name === nameLabel) {
    const similar = await similarNames(value, signal);
    const others = selector.matchers.filter((matcher) => matcher !== failingMatcher).map((matcher) => matcher.text);
    return closest(value, needsHistogram(query, selector.to) ? histogramNames(similar) : similar).map((text) => {
      const isBare = failingMatcher.from === selector.from && /^[a-z_]\w*$/i.test(text);
      return { text, query: isBare ? replaced(query, failingMatcher, text) : replaced(query, selector, braces([quote(text), ...others])) };
    });
  }
  const scope = { match, limit: maxCandidates };
  const corrected = (otherName: string, otherValue: string) => replaced(query, failingMatcher, matcherText(otherName, "=", otherValue));
  const values = closest(value, await labelValues(name, scope, signal));
  if (values.length) return values.map((text) => ({ text, query: corrected(name, text) }));
  const names = (await labelNames(scope, signal)).filter((label) => label !== nameLabel);
  return closest(name, names).map((text) => ({ text, query: corrected(text, value) }));
}

/** A single typo leaves one half of a name intact. */
async function similarNames(name: string, signal: AbortSignal): Promise<string[]> {
  const longer = await metricNames(name, maxCandidates, signal);
  const halves = [name.slice(0, name.length / 2), name.slice(name.length / 2)].filter((half) => half.length > 2);
  return longer.length ? longer : (await Promise.all(halves.map((half) => metricNames(half, maxCandidates, signal)))).flat();
}
