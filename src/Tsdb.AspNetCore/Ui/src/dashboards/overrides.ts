import type { Override, Panel, SeriesOptions } from "../api/dashboards";
import type { Labels } from "../promql/labels";
import { queryLetter } from "../series/response";
import { fillTemplate } from "./legends";
import { type Bindings, interpolateText } from "./variables";

/** A series or a table column. One of labels belongs to no query. */
export interface Subject {
  name: string;
  position?: number;
  labels?: Labels;
}

export interface Field extends SeriesOptions {
  name: string;
  originalName: string;
}

/** Returns undefined for an invalid expression. JavaScript lacks the prefix `(?i)`. */
function regexOf(pattern: string): RegExp | undefined {
  try {
    return pattern.startsWith("(?i)") ? new RegExp(pattern.slice(4), "i") : new RegExp(pattern);
  } catch {
    return undefined;
  }
}

export const invalidPatterns = ({ overrides = [] }: Panel) => overrides.flatMap(({ pattern }) => (pattern && !regexOf(pattern) ? [pattern] : []));

export const isCalled = (field: Field, name: string | undefined) => [field.name, field.originalName].some((own) => own.trim() === name?.trim());

/** Returns a function that applies the overrides of a panel to its options, in order. */
export function fieldResolver(panel: Panel, bindings: Bindings): (subject: Subject) => Field {
  const { unit, scale, min, max, color, thresholds, mappings, noValue, stack, bars, overrides = [] } = panel;
  const text = (template: string | undefined) => template && interpolateText(template, bindings);
  const rules = overrides.map(({ name, pattern, query, rename, ...options }: Override) => ({
    name: text(name),
    regex: pattern ? (regexOf(pattern) ?? /(?!)/) : undefined,
    query,
    rename: text(rename),
    options: { ...(options.unit && { scale: undefined }), ...Object.fromEntries(Object.entries(options).filter(([, value]) => value !== undefined)) },
  }));
  return ({ name: originalName, position, labels = new Map() }) => {
    const field: Field = { name: originalName, originalName, unit, scale, min, max, color, thresholds, mappings, noValue, stack, bars };
    for (const { name, regex, query, rename, options } of rules) {
      if ((name && !isCalled(field, name)) || regex?.test(field.name) === false || (query && (position === undefined || query !== queryLetter(position))))
        continue;
      Object.assign(field, options);
      if (rename !== undefined) field.name = fillTemplate(regex ? field.name.replace(regex, rename) : rename, labels) || field.name;
    }
    return field;
  };
}

/** Keeps each override with its query when the query at `position` is removed. */
export function withoutQuery({ queries = [], overrides }: Panel, position: number): Pick<Panel, "queries" | "overrides"> {
  const removed = queryLetter(position);
  const shifted = (letter: string | undefined) => (letter && letter > removed ? String.fromCharCode(letter.charCodeAt(0) - 1) : letter);
  return {
    queries: queries.toSpliced(position, 1),
    overrides: overrides?.filter(({ query }) => query !== removed).map((override) => ({ ...override, query: shifted(override.query) })),
  };
}
