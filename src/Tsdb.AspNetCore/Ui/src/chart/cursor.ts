import { computed, signal } from "@preact/signals";
import { labelTitle } from "../promql/labels";
import { countUpTo, type Grid, indexAt, timeAt } from "../series/grid";
import type { Heatmap } from "../series/heatmap";
import type { Points } from "../series/response";
import { clamp, formatValue } from "../text/numbers";
import { formatPeriod, formatTime, zoneName } from "../text/time";
import type { PlacedExemplar, Scene, Trace } from "./scene";
import { heightOf } from "./valueAxis";

export interface Cursor {
  time: number;
  /** A fraction of the plot's height. */
  height: number;
  /** The line selected for keyboard navigation. */
  lineId?: string;
  isPinned?: boolean;
}

/** Shared by all charts of a page. Each draws the line at its time; only the one that the user is in shows values. */
export const cursor = signal<Cursor | undefined>(undefined);
export const cursorTime = computed(() => cursor.value?.time);

/** The ID of the line whose legend row is hovered. */
export const highlightedLineId = signal<string | undefined>(undefined);

/** A point of a line, and its place in the plot. */
export interface Reading {
  trace: Trace;
  index: number;
  time: number;
  /** Defined for a bar. */
  end?: number;
  height: number;
  /** Defined in a stack: the height at which its area begins. */
  base?: number;
}

/** The point that a line has at a time: its bar there, or the nearest one unless the time is in an outage. */
export function pointAt({ times, values, ends, gaps }: Points, hasBars: boolean | undefined, time: number, grid: Grid): number | undefined {
  const next = countUpTo(times, time);
  if (hasBars && ends) return time < ends[next - 1] ? next - 1 : undefined;
  const index = next === times.length || time - times[next - 1] <= times[next] - time ? next - 1 : next;
  const isConnected = next > 0 && next < times.length && !gaps.has(next);
  const isNear = Math.abs(times[index] - time) <= Math.max(grid.step, (grid.end - grid.start) / 100);
  return (isConnected || isNear) && !Number.isNaN(values[index]) ? index : undefined;
}

function readingOf(trace: Trace, index: number): Reading {
  const { line, axis, times, tops, bases, hasBars } = trace;
  const time = line.times[index];
  const drawn = times === line.times ? index : countUpTo(times, time) - 1;
  const height = clamp(heightOf(axis, tops[drawn]) || 0, 0, 1);
  return { trace, index, time, end: hasBars ? line.ends?.[index] : undefined, height, base: bases && heightOf(axis, bases[drawn]) };
}

/** The points of a thinned step are hardly a pixel apart, so the height of the cursor chooses among them. */
function readingAt(trace: Trace, at: Cursor, grid: Grid): Reading | undefined {
  const { line } = trace;
  const index = pointAt(line, trace.hasBars, at.time, grid);
  if (index === undefined) return undefined;
  let best = readingOf(trace, index);
  const reach = line.isThinned && best.time !== at.time ? grid.step : -1;
  for (let i = countUpTo(line.times, at.time - reach); line.times[i] <= at.time + reach; i++) {
    const other = readingOf(trace, i);
    if (Math.abs(other.height - at.height) < Math.abs(best.height - at.height)) best = other;
  }
  return best;
}

export const textOf = ({ trace, index }: Reading) => trace.textAt?.(index) ?? formatValue(trace.line.values[index], trace.line.unit);

/** The time of a reading, or the bin of a bar. */
export function timeTextOf({ time, end }: Pick<Reading, "time" | "end">, { grid }: Scene, utc: boolean): string {
  if (end === undefined) return formatTime(time, utc);
  return `${formatPeriod({ range: end - time, end }, utc)} ${zoneName(time, utc)}${time < grid.start || end > grid.end ? ", in part" : ""}`;
}

/** The step of a cursor that is on no point. */
export const stepAt = ({ grid, heatmap }: Scene, { time }: Cursor) =>
  heatmap ? timeAt(heatmap.grid, indexAt(heatmap.grid, time)) : Math.round(time / grid.step) * grid.step;

/** Returns the lines that have a value at the cursor, from bottom to top. */
export const readingsAt = ({ grid, traces }: Scene, at: Cursor): Reading[] =>
  traces.flatMap((trace) => readingAt(trace, at, grid) ?? []).sort((a, b) => a.height - b.height);

/** The lines that have a value, nearest first. For stacked lines, the nearest is the area under the cursor. */
export function nearestTo(scene: Scene, at: Cursor): Reading[] {
  const distance = ({ trace, height, base = height }: Reading) =>
    trace.line.id === at.lineId ? -1 : (height - at.height) * (base - at.height) < 0 ? 0 : Math.abs(height - at.height);
  return readingsAt(scene, at).sort((a, b) => distance(a) - distance(b));
}

export function bucketAt({ grid, bounds, columns, boundUnit, countUnit }: Heatmap, at: Cursor) {
  const rows = bounds.length - 1;
  const row = clamp(Math.floor(at.height * rows), 0, rows - 1);
  const { from, to, count } = columns[indexAt(grid, at.time)].find((cell) => cell.from <= row && row < cell.to) ?? { from: row, to: row + 1, count: 0 };
  return {
    height: (from + to) / 2 / rows,
    bounds: `${formatValue(bounds[from], boundUnit)} to ${formatValue(bounds[to], boundUnit)}`,
    count: formatValue(count, countUnit),
  };
}

/** Returns the exemplar nearest to the cursor, among those within a step or 1% of the time range. */
export function exemplarAt({ grid, exemplars = [] }: Scene, at: Cursor): PlacedExemplar | undefined {
  const range = grid.end - grid.start;
  const distance = ({ time, height }: PlacedExemplar) => Math.hypot((3 * (time - at.time)) / range, height - at.height); // a chart is about 3 times as wide as high
  return exemplars
    .filter(({ time }) => Math.abs(time - at.time) <= Math.max(grid.step, range / 100))
    .sort((a, b) => distance(a) - distance(b))
    .at(0);
}

/** The screen reader text for the cursor position. */
export function describe(scene: Scene, at: Cursor, utc: boolean): string {
  const exemplar = exemplarAt(scene, at);
  const details = exemplar ? [`exemplar ${formatValue(exemplar.value, exemplar.unit)}`, ...[...exemplar.labels].map((pair) => pair.join(" "))] : [];
  return [describeValue(scene, at, utc), ...details].join(", ");
}

function describeValue(scene: Scene, at: Cursor, utc: boolean): string {
  const time = formatTime(stepAt(scene, at), utc);
  if (scene.heatmap) {
    const { bounds, count } = bucketAt(scene.heatmap, at);
    return `${time}, ${bounds}, ${count}`;
  }
  const shown = nearestTo(scene, at).at(0);
  if (!shown) return `${time}, no value`;
  return [timeTextOf(shown, scene, utc), ...[...shown.trace.title].map(([name, value]) => `${labelTitle(name)} ${value}`), textOf(shown)].join(", ");
}
