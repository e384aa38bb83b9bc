import { indexAt, stepCount, timeAt } from "../series/grid";
import { clamp } from "../text/numbers";
import { type Cursor, nearestTo, readingsAt } from "./cursor";
import type { Scene } from "./scene";

/** The cursor position after a key press; undefined for other keys. */
export function moveCursor(scene: Scene, from: Cursor | undefined, { key, shiftKey }: KeyboardEvent): Cursor | undefined {
  const at = from ?? { time: firstTimeWithValues(scene), height: 1 };
  const stride = shiftKey ? 10 : 1;
  const moveBy = (steps: number) => moveInTime(scene, at, timeAt(scene.grid, clamp(indexAt(scene.grid, at.time) + steps, 0, stepCount(scene.grid) - 1)));
  switch (key) {
    case "ArrowLeft":
      return moveBy(-stride);
    case "ArrowRight":
      return moveBy(stride);
    case "Home":
      return moveInTime(scene, at, scene.grid.start);
    case "End":
      return moveInTime(scene, at, scene.grid.end);
    case "ArrowUp":
      return moveVertically(scene, at, 1);
    case "ArrowDown":
      return moveVertically(scene, at, -1);
    case "Enter":
      return { ...at, isPinned: !at.isPinned };
    default:
      return undefined;
  }
}

function firstTimeWithValues({ grid, traces, heatmap }: Scene): number {
  for (let i = 0; i < stepCount(grid); i++) {
    if (heatmap?.columns[i].length || traces.some((trace) => !Number.isNaN(trace.tops[i]))) return timeAt(grid, i);
  }
  return grid.start;
}

function moveInTime(scene: Scene, at: Cursor, time: number): Cursor {
  const moved = { ...at, time: timeAt(scene.grid, indexAt(scene.grid, time)) };
  const reading = nearestTo(scene, moved).at(0);
  return { ...moved, height: reading?.height ?? at.height, lineId: at.lineId ?? reading?.trace.line.id };
}

function moveVertically(scene: Scene, at: Cursor, direction: number): Cursor {
  if (scene.heatmap) {
    const rows = scene.heatmap.bounds.length - 1;
    return { ...at, height: (clamp(Math.floor(at.height * rows) + direction, 0, rows - 1) + 0.5) / rows };
  }
  const readings = readingsAt(scene, at.time);
  const current = nearestTo(scene, at).at(0)?.trace;
  const next = readings[readings.findIndex((reading) => reading.trace === current) + direction];
  return next ? { ...at, height: next.height, lineId: next.trace.line.id } : at;
}
