import { computed, signal } from "@preact/signals";
import { labelTitle } from "../promql/labels";
import { indexAt, timeAt } from "../series/grid";
import type { Heatmap } from "../series/heatmap";
import { clamp, formatValue } from "../text/numbers";
import { formatTime } from "../text/time";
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

export interface Reading {
  trace: Trace;
  height: number;
}

const heightAt = ({ axis, tops }: Trace, index: number) => clamp(heightOf(axis, tops[index]) || 0, 0, 1);

/** What a line says at a time: the nearest sample with its own time, or else the value of the step. `drawnAt` and `height` are its place in the plot. */
export function readOut({ grid }: Scene, trace: Trace, time: number) {
  const step = indexAt(grid, time);
  const sample = trace.line.sampleAt?.(step, !trace.bases);
  const index = sample?.index ?? step;
  return {
    trace,
    time: sample?.time ?? timeAt(grid, step),
    text: trace.textAt?.(step, sample?.value) ?? formatValue(sample?.value ?? trace.line.values[step], trace.line.unit),
    drawnAt: timeAt(grid, index),
    height: heightAt(trace, index),
  };
}

/** Returns the lines that have a value at `time`, from bottom to top. */
export function readingsAt({ grid, traces }: Scene, time: number): Reading[] {
  const index = indexAt(grid, time);
  return traces
    .filter((trace) => !Number.isNaN(trace.tops[index]))
    .map((trace) => ({ trace, height: heightAt(trace, index) }))
    .sort((a, b) => a.height - b.height);
}

/** The lines that have a value, nearest first. For stacked lines, the nearest is the area under the cursor. */
export function nearestTo(scene: Scene, at: Cursor): Reading[] {
  const index = indexAt(scene.grid, at.time);
  const distance = ({ trace, height }: Reading) => {
    const isInside = trace.bases && (height - at.height) * (heightOf(trace.axis, trace.bases[index]) - at.height) < 0;
    return trace.line.id === at.lineId ? -1 : isInside ? 0 : Math.abs(height - at.height);
  };
  return readingsAt(scene, at.time).sort((a, b) => distance(a) - distance(b));
}

export function bucketAt({ grid }: Scene, { bounds, columns, boundUnit, countUnit }: Heatmap, at: Cursor) {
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
  const time = formatTime(timeAt(scene.grid, indexAt(scene.grid, at.time)), utc);
  if (scene.heatmap) {
    const { bounds, count } = bucketAt(scene, scene.heatmap, at);
    return `${time}, ${bounds}, ${count}`;
  }
  const trace = nearestTo(scene, at).at(0)?.trace;
  if (!trace) return `${time}, no value`;
  const shown = readOut(scene, trace, at.time);
  return [formatTime(shown.time, utc), ...[...trace.title].map(([name, value]) => `${labelTitle(name)} ${value}`), shown.text].join(", ");
}
