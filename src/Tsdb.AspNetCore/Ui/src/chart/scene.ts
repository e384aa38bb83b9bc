import type { Labels } from "../promql/labels";
import type { Exemplar } from "../series/exemplars";
import { type Grid, stepCount } from "../series/grid";
import type { Heatmap } from "../series/heatmap";
import type { Line } from "../series/lines";
import { gray } from "../series/styles";
import { clamp, isSameUnit, plain, type Unit } from "../text/numbers";
import { type AxisOptions, boundsAxis, heightOf, type ValueAxis, valueAxis } from "./valueAxis";

export interface StyledLine {
  line: Line;
  style: number;
  /** The labels that distinguish this line from the others. */
  title: Labels;
}

/** A line with its plotted values. When stacked, its area extends down to `bases`. */
export interface Trace extends StyledLine {
  tops: Float64Array;
  bases?: Float64Array;
  axis: ValueAxis;
}

export interface PlacedExemplar extends Exemplar {
  /** A fraction of the plot's height. */
  height: number;
}

/** The content of a chart, independent of size and theme. */
export interface Scene {
  grid: Grid;
  /** The left axis, which has the unit of the first line. */
  axis: ValueAxis;
  /** One for each further unit. */
  rightAxes: ValueAxis[];
  traces: Trace[];
  heatmap?: Heatmap;
  exemplars?: PlacedExemplar[];
}

export const heatScene = (heatmap: Heatmap, grid: Grid): Scene => ({
  grid,
  heatmap,
  traces: [],
  rightAxes: [],
  axis: boundsAxis(heatmap.bounds, heatmap.boundUnit),
});

type LineOptions = AxisOptions & { stack: boolean };

/** Each unit has its own axis and its own stack. `min` and `max` apply to the left axis. */
export function lineScene(lines: StyledLine[], grid: Grid, options: LineOptions): Scene {
  const units: Unit[] = [];
  for (const { line } of lines) if (!units.some((unit) => isSameUnit(unit, line.unit))) units.push(line.unit);
  const groups = (units.length ? units : [plain]).map((unit, i) => {
    const members = lines.filter(({ line }) => isSameUnit(unit, line.unit));
    return onAxis(members, unit, grid, i ? { ...options, min: NaN, max: NaN } : options);
  });
  const [axis, ...rightAxes] = groups.map((group) => group.axis);
  return { grid, axis, rightAxes, traces: groups.flatMap((group) => group.traces) };
}

/** Adds the exemplars within the grid. One is placed at its value if an axis measures observations of its kind, and at the bottom otherwise. */
export function withExemplars(scene: Scene, exemplars: Exemplar[]): Scene {
  const { grid, heatmap, traces } = scene;
  const heightFor = ({ value, unit }: Exemplar) => {
    if (heatmap) return (heatmap.bounds.findLastIndex((bound) => bound < value) + 0.5) / (heatmap.bounds.length - 1);
    const axis = traces.find(({ line }) => isSameUnit(line.unit, unit))?.axis;
    return axis ? heightOf(axis, value) : 0;
  };
  const visible = exemplars.filter(({ time }) => time >= grid.start && time <= grid.end);
  return { ...scene, exemplars: visible.map((exemplar) => ({ ...exemplar, height: clamp(heightFor(exemplar) || 0, 0, 1) })) };
}

function onAxis(lines: StyledLine[], unit: Unit, grid: Grid, options: LineOptions) {
  const traces = options.stack ? stacked(lines, stepCount(grid)) : lines.map((styled) => ({ ...styled, tops: styled.line.values }));
  let minValue = Infinity;
  let maxValue = -Infinity;
  for (const { line, tops } of traces) {
    for (const value of options.stack || options.log ? tops : [line.min, line.max]) {
      if (!Number.isFinite(value) || (options.log && value <= 0)) continue;
      minValue = Math.min(minValue, value);
      maxValue = Math.max(maxValue, value);
    }
  }
  const axis = valueAxis(minValue, maxValue, unit, { ...options, zero: options.zero || options.stack });
  return { axis, traces: traces.map((trace): Trace => ({ ...trace, axis })) };
}

/** Negative values stack downward. Gray lines come last, so that the colored areas are adjacent. */
function stacked(lines: StyledLine[], steps: number): Omit<Trace, "axis">[] {
  const [above, below] = [new Float64Array(steps), new Float64Array(steps)];
  return lines
    .toSorted((a, b) => Number(a.style === gray) - Number(b.style === gray))
    .map((styled) => {
      const bases = new Float64Array(steps);
      const tops = styled.line.values.map((value, i) => {
        const totals = value < 0 ? below : above;
        bases[i] = totals[i];
        if (Number.isFinite(value)) totals[i] += value;
        return bases[i] + value;
      });
      return { ...styled, tops, bases };
    });
}
