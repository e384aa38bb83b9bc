import { compare } from "../text/strings";
import type { Line } from "./lines";

export const colorCount = 8;
const dashes = [[], [6, 3], [2, 3]];
export const styleCount = colorCount * dashes.length;

/** The style shared by lines that have no assigned style. */
export const gray = -1;

export const dashOf = (style: number) => dashes[Math.floor(style / colorCount)] ?? [];

/** Returns the name of the CSS variable. */
export const colorOf = (style: number) => (style === gray ? "--series-other" : `--series-${style % colorCount}`);

/** @param color The name of a CSS variable, or a color. */
export const cssColor = (color: string) => (color.startsWith("--") ? `var(${color})` : color);

/**
 * Returns the ID of the line assigned to each style. Existing assignments are kept. The most prominent new lines get the unused styles first,
 * then those of removed lines.
 */
export function assignStyles(lines: Pick<Line, "id" | "prominence">[], previous: string[]): string[] {
  const assignments = previous.slice(0, styleCount);
  const present = new Set(lines.map((line) => line.id));
  const styles = Array.from({ length: styleCount }, (_, style) => style);
  const free = [...styles.slice(assignments.length), ...styles.slice(0, assignments.length).filter((style) => !present.has(assignments[style]))];
  const newLines = lines.filter((line) => !assignments.includes(line.id));
  const largest = new Set(newLines.toSorted((a, b) => compare(b.prominence, a.prominence)).slice(0, free.length));
  for (const [i, line] of newLines.filter((line) => largest.has(line)).entries()) assignments[free[i]] = line.id;
  return assignments;
}
