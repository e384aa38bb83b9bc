import { maxDistanceOf } from "../series/cadence";
import type { Latest } from "../series/response";
import { minute } from "../text/duration";
import { tokensOf } from "./text";

/** Writers buffer their rows, so a shorter silence means nothing. */
const minSilence = 5 * minute;
const rowsForCadence = 100;

/** Overwrites quoted texts and comments, so that a search finds only syntax, at its original position. */
export function masked(query: string): string {
  const fillers: Record<string, string> = { comment: " ", name: "_", string: "'", regex: "/" };
  return tokensOf(query)
    .map(({ kind, text }) => fillers[kind]?.repeat(text.length) ?? text)
    .join("");
}

/** True if the times of the result are those of stored rows. */
export const selectsRows = (query: string) => !/\b(?!(?:select|from|where|and|or|now|tz)\b)\w+\s*\(/i.test(masked(query));

/**
 * Returns for each column a statement that reads the newest rows of its field, because an aggregate has the time of its window, and `fill` invents rows.
 * Empty for an aggregate of the whole range other than `last`, which has no age, and for subqueries, wildcards and limits.
 */
export function newestRowStatements(query: string): string[] {
  const syntax = masked(query);
  const parts = /^\s*select\b(.*?)(\bfrom\b[^;]*?)(?:\bgroup\s+by\b([^;]*?))?(?:\b(?:fill\s*\(|order\s+by\b|tz\s*\()[^;]*)?[\s;]*$/dis.exec(syntax);
  if (!parts?.indices || /\bfrom\s*\(|\bs?(limit|offset)\b/i.test(syntax)) return [];

  const [, selected, source, grouping] = parts.indices;
  const isWindow = (text: string) => /^\s*time\s*\(/i.test(text);
  const dimensions = itemsOf(query, syntax, grouping);
  const tags = dimensions.filter((text) => !isWindow(text));
  const call = dimensions.some(isWindow) ? /\w\s*\(\s*(\w+(?:::\w+)?)\s*[,)]/d : /\blast\s*\(\s*(\w+(?:::\w+)?)\s*\)/di;
  const fields = itemsOf(query, syntax, selected).map((text) => text.slice(...(call.exec(masked(text))?.indices?.[1] ?? [0, 0])));
  const rest = `${query.slice(...(source ?? []))}\n${tags.length ? `GROUP BY${tags.join(",")}\n` : ""}ORDER BY time DESC LIMIT ${rowsForCadence}`;
  return fields.includes("") ? [] : fields.map((field) => `SELECT ${field} ${rest}`);
}

/** Splits a part of a statement at the commas outside parentheses. */
export function itemsOf(query: string, syntax: string, span: [number, number] | undefined): string[] {
  if (!span) return [];
  const items = [" "];
  let depth = 0;
  for (let i = span[0]; i < span[1]; i++) {
    depth += Number(syntax[i] === "(") - Number(syntax[i] === ")");
    if (syntax[i] === "," && !depth) items.push(" ");
    else items[items.length - 1] += query[i];
  }
  return items;
}

/** @param rowTimes In any order. */
export function latestOf(rowTimes: Float64Array, end: number): Latest | undefined {
  const times = rowTimes.toSorted();
  const time = times.at(-1);
  if (time === undefined) return undefined;

  // Several sensors that report seconds apart count as one.
  const maxDistance = maxDistanceOf(times.map((at) => at - (at % minute))) || maxDistanceOf(times);
  return { time, isOverdue: maxDistance > 0 && end - time > Math.max(maxDistance, minSilence) };
}
