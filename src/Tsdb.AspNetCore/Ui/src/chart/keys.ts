import { countUpTo, indexAt, stepCount, timeAt } from "../series/grid";
import { clamp } from "../text/numbers";
import { type Cursor, nearestTo, readingsAt } from "./cursor";
import type { Scene } from "./scene";

/** The cursor position after a key press; undefined for other keys. */
export function moveCursor(scene: Scene, from: Cursor | undefined, { key, shiftKey }: KeyboardEvent): Cursor | undefined {
  const at = from ?? { time: firstTimeWithValues(scene), height: 1 };
  const stride = shiftKey ? 10 : 1;
  const moveBy = (points: number) => moveInTime(scene, at, points);
  switch (key) {
    case "ArrowLeft":
      return moveBy(-stride);
    case "ArrowRight":
      return moveBy(stride);
    case "Home":
      return moveBy(-Infinity);
    case "End":
      return moveBy(Infinity);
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
  const column =
    heatmap &&
    timeAt(
      heatmap.grid,
      heatmap.columns.findIndex((cells) => cells.length),
    );
  return clamp(column ?? Math.min(grid.end, ...traces.map(({ times }) => times[0])), grid.start, grid.end);
}

/** Moves along the columns of a heatmap, or the points of the selected line. */
function moveInTime(scene: Scene, at: Cursor, points: number): Cursor {
  const { grid, heatmap, traces } = scene;
  if (heatmap) return { ...at, time: timeAt(heatmap.grid, clamp(indexAt(heatmap.grid, at.time) + points, 0, stepCount(heatmap.grid) - 1)) };

  const { line } = traces.find(({ line }) => line.id === at.lineId) ?? nearestTo(scene, at).at(0)?.trace ?? traces.at(0) ?? {};
  if (!line) return at;
  const [first, last] = [countUpTo(line.ends ?? line.times, grid.start - Number(!line.ends)), countUpTo(line.times, grid.end) - 1];
  const from = points < 0 ? countUpTo(line.times, at.time - 1) : countUpTo(line.times, at.time) - 1;
  const moved = { ...at, time: Math.max(grid.start, line.times[clamp(from + points, first, last)] ?? at.time), lineId: line.id };
  return { ...moved, height: nearestTo(scene, moved).at(0)?.height ?? at.height };
}

function moveVertically(scene: Scene, at: Cursor, direction: number): Cursor {
  if (scene.heatmap) {
    const rows = scene.heatmap.bounds.length - 1;
    return { ...at, height: (clamp(Math.floor(at.height * rows) + direction, 0, rows - 1) + 0.5) / rows };
  }
  const readings = readingsAt(scene, at);
  const current = nearestTo(scene, at).at(0)?.trace;
  const next = readings[readings.findIndex((reading) => reading.trace === current) + direction];
  return next ? { ...at, height: next.height, lineId: next.trace.line.id } : at;
}
