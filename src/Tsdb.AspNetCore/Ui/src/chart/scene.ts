import type { Labels } from "../promql/labels";
import { type Grid, stepCount } from "../series/grid";
import type { Heatmap } from "../series/heatmap";
import type { Line } from "../series/lines";
import { gray } from "../series/styles";
import { plain } from "../text/numbers";
import { type AxisOptions, boundsAxis, type ValueAxis, valueAxis } from "./valueAxis";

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
}

/** The content of a chart, independent of size and theme. */
export interface Scene {
  grid: Grid;
  axis: ValueAxis;
  traces: Trace[];
  heatmap?: Heatmap;
}

export const heatScene = (heatmap: Heatmap, grid: Grid): Scene => ({ grid, heatmap, traces: [], axis: boundsAxis(heatmap.bounds, heatmap.boundUnit) });

export function lineScene(lines: StyledLine[], grid: Grid, options: AxisOptions & { stack: boolean }): Scene {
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
  const unit = lines.at(0)?.line.unit ?? plain;
  const isShared = lines.every(({ line }) => line.unit.of === unit.of && line.unit.perSecond === unit.perSecond);
  return { grid, traces, axis: valueAxis(minValue, maxValue, isShared ? unit : plain, { ...options, zero: options.zero || options.stack }) };
}

/** Negative values stack downward. Gray lines come last, so that the colored areas are adjacent. */
function stacked(lines: StyledLine[], steps: number): Trace[] {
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
