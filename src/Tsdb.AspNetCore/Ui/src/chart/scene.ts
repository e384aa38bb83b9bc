import type { Labels } from "../promql/labels";
import type { Exemplar } from "../series/exemplars";
import { countUpTo, type Grid } from "../series/grid";
import type { Heatmap } from "../series/heatmap";
import type { Line } from "../series/lines";
import type { Points } from "../series/response";
import { gray } from "../series/styles";
import { clamp, isSameUnit, plain, type Unit } from "../text/numbers";
import { type AxisOptions, boundsAxis, heightOf, type ValueAxis, valueAxis } from "./valueAxis";

export interface StyledLine {
  line: Line;
  style: number;
  /** The labels that distinguish this line from the others. */
  title: Labels;
  /** Replaces the color of the style: the name of a CSS variable, or a color. */
  color?: string;
  /** The name of its stack, or false for none. Default: as the chart. */
  stack?: string | false;
  isNegative?: boolean;
  isRight?: boolean;
  hasBars?: boolean;
  /** Options of its axis, which precede those of the chart. */
  limits?: Partial<AxisOptions>;
  /** Horizontal lines on its axis. */
  marks?: { value: number; color: string }[];
  textAt?: (index: number) => string;
}

/** A line with its plotted values. When stacked, it has the times of its stack, and its area extends down to `bases`. */
export interface Trace extends StyledLine, Omit<Points, "values"> {
  tops: Float64Array;
  bases?: Float64Array;
  axis: ValueAxis;
  /** Defined for bars: the part of each bin that they fill, as fractions. */
  slot?: [from: number, to: number];
}

type Plotted = Omit<Trace, "axis">;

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

/** `normalize` scales each stack to 100 %. */
type LineOptions = AxisOptions & { stack: boolean; normalize?: boolean };

const stackOf = ({ stack }: StyledLine, options: LineOptions) => stack ?? (options.stack && "");

/** Each unit has its own axis on either side, and each axis its own stacks. `min` and `max` apply to the left axis. */
export function lineScene(lines: StyledLine[], grid: Grid, options: LineOptions): Scene {
  const isShare = (styled: StyledLine) => Boolean(options.normalize) && stackOf(styled, options) !== false;
  const shareAxis = (a: StyledLine, b: StyledLine) => isSameUnit(a.line.unit, b.line.unit) && !a.isRight === !b.isRight && isShare(a) === isShare(b);
  const firsts: StyledLine[] = [];
  for (const styled of lines) if (!firsts.some((first) => shareAxis(first, styled))) firsts.push(styled);
  const groups = firsts
    .sort((a, b) => Number(Boolean(a.isRight)) - Number(Boolean(b.isRight)))
    .map((first, i) => {
      const members = lines.filter((styled) => shareAxis(first, styled));
      if (isShare(first)) return onAxis(members, { of: "ratio" }, { ...options, min: NaN, max: NaN });
      const limit = (end: "min" | "max") => members.map(({ limits }) => limits?.[end]).find(Number.isFinite) ?? (i || first.isRight ? NaN : options[end]);
      return onAxis(members, first.line.unit, { ...options, min: limit("min"), max: limit("max"), log: first.limits?.log ?? options.log });
    });
  const [axis = onAxis([], plain, options).axis, ...rightAxes] = groups.map((group) => group.axis);
  return {
    grid,
    axis,
    rightAxes,
    traces: withSlots(
      groups.flatMap((group) => group.traces),
      options,
    ),
  };
}

/** Bars stand side by side, except those of one stack. */
function withSlots(traces: Trace[], options: LineOptions): Trace[] {
  const shareSlot = (a: Trace, b: Trace) => a === b || (a.bases && a.axis === b.axis && stackOf(a, options) === stackOf(b, options));
  const firsts: Trace[] = [];
  for (const trace of traces) if (trace.hasBars && !firsts.some((first) => shareSlot(first, trace))) firsts.push(trace);
  return traces.map((trace) => {
    if (!trace.hasBars) return trace;
    const index = firsts.findIndex((first) => shareSlot(first, trace));
    return { ...trace, slot: [index / firsts.length, (index + 1) / firsts.length] };
  });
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

function onAxis(lines: StyledLine[], unit: Unit, options: LineOptions) {
  const plotted = lines.map((styled) => {
    const { times, ends, gaps, values } = styled.line;
    return { ...styled, times, ends, gaps, tops: styled.isNegative ? values.map((value) => -value) : values };
  });
  const traces = [...Map.groupBy(plotted, (styled) => JSON.stringify(stackOf(styled, options))).values()].flatMap((members): Plotted[] =>
    stackOf(members[0], options) === false ? members : stacked(members, options.normalize),
  );
  let minValue = Infinity;
  let maxValue = -Infinity;
  for (const { tops } of traces) {
    for (const value of tops) {
      if (!Number.isFinite(value) || (options.log && value <= 0)) continue;
      minValue = Math.min(minValue, value);
      maxValue = Math.max(maxValue, value);
    }
  }
  const axis = valueAxis(minValue, maxValue, unit, { ...options, zero: options.zero || traces.some(({ bases, hasBars }) => bases || hasBars) });
  return { axis, traces: traces.map((trace): Trace => ({ ...trace, axis })) };
}

/** Gives a line more times. Between its connected points it is straight, and a bar is only in its own bin. */
function onTimes(own: Plotted, times: Float64Array): Plotted {
  if (own.times.length === times.length) return own;
  const [tops, ends] = [new Float64Array(times.length).fill(NaN), times.slice()];
  let next = 0;
  for (const [i, time] of times.entries()) {
    while (own.times[next] < time) next++;
    if (own.times[next] === time) [tops[i], ends[i]] = [own.tops[next], own.ends?.[next] ?? time];
    else if (!own.hasBars && !own.gaps.has(next))
      tops[i] = own.tops[next] + ((own.tops[next - 1] - own.tops[next]) * (own.times[next] - time)) / (own.times[next] - own.times[next - 1]);
  }
  return { ...own, times, tops, ends, gaps: new Set([...own.gaps].map((gap) => countUpTo(times, own.times[gap]) - 1)) };
}

/** Negative values stack downward. Gray lines come last, so that the colored areas are adjacent. */
function stacked(lines: Plotted[], normalize: boolean | undefined): Plotted[] {
  const distinct = new Set<number>();
  for (const own of new Set(lines.map(({ times }) => times))) for (const time of own) distinct.add(time);
  const times = Float64Array.from(distinct).sort();
  const [above, below] = [new Float64Array(times.length), new Float64Array(times.length)];
  const traces = lines
    .toSorted((a, b) => Number(a.style === gray) - Number(b.style === gray))
    .map((own) => {
      const [styled, bases] = [onTimes(own, times), new Float64Array(times.length)];
      const tops = styled.tops.map((value, i) => {
        const totals = value < 0 || (value === 0 && styled.isNegative) ? below : above;
        bases[i] = totals[i];
        if (Number.isFinite(value)) totals[i] += value;
        return bases[i] + value;
      });
      return { ...styled, tops, bases };
    });
  const share = (value: number, i: number) => value / ((value < 0 ? -below[i] : above[i]) || 1);
  return normalize ? traces.map((trace) => ({ ...trace, tops: trace.tops.map(share), bases: trace.bases.map(share) })) : traces;
}
