import { parseValue } from "./numbers";

const padded = (text: string) => text.replace(/\d+/g, (digits) => digits.padStart(20, "0"));

export const compare = <T extends number | string>(a: T, b: T) => (a < b ? -1 : a > b ? 1 : 0);

/** Natural order, independent of browser and locale: `cpu2` before `cpu10`, `0.25` before `0.5` before `+Inf`. */
export function compareNaturally(a: string, b: string): number {
  const [x, y] = [parseValue(a), parseValue(b)];
  return Number(Number.isNaN(x)) - Number(Number.isNaN(y)) || compare(x, y) || compare(padded(a), padded(b));
}

/** Returns true if `text` contains every word of `search`, ignoring case. */
export const matchesSearch = (text: string, search: string) =>
  search
    .toLowerCase()
    .split(/\s+/)
    .every((word) => text.toLowerCase().includes(word));

/** Returns what `text` may have meant, best first: all candidates that contain it, or else those with the smallest edit distance. */
export function closest(text: string, candidates: string[]): string[] {
  const ranked = [...new Set(candidates)].map((candidate) => ({ candidate, edits: editDistance(text, candidate) })).sort((a, b) => a.edits - b.edits);
  const longer = ranked.filter(({ candidate }) => candidate.toLowerCase().includes(text.toLowerCase()));
  return (longer.length ? longer : ranked.filter(({ edits }) => edits === ranked[0].edits)).map(({ candidate }) => candidate);
}

function editDistance(a: string, b: string): number {
  const [rows, columns] = [a, b].map((text) => Math.min(text.length, 100));
  let above = Array.from({ length: columns + 1 }, (_, i) => i);
  for (let i = 0; i < rows; i++) {
    const row = [i + 1];
    for (let j = 0; j < columns; j++) row.push(Math.min(row[j] + 1, above[j + 1] + 1, above[j] + Number(a[i] !== b[j])));
    above = row;
  }
  return above[columns];
}

/** FNV-1a. Shared links contain these hashes, so the function must not change. */
export function hash(text: string): string {
  let state = 0x811c9dc5;
  for (let i = 0; i < text.length; i++) state = Math.imul(state ^ text.charCodeAt(i), 0x01000193);
  return (state >>> 0).toString(36);
}
