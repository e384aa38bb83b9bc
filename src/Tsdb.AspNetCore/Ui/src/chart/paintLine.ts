import { colorCount, colorOf, dashOf } from "../series/styles";
import { clamp } from "../text/numbers";
import type { Surface } from "./Surface";
import type { Trace } from "./scene";

/** Uses hairlines, which paint 10 times faster, for previews and for lines so noisy that they would cover the plot. Bars are behind lines. */
export function paintLines(surface: Surface, traces: Trace[], isPreview: boolean) {
  const travelPx = traces.reduce((sum, trace) => sum + travelOf(surface.ys(trace), surface.height), 0);
  const isDense = travelPx * surface.ratio > (surface.width * surface.height) / 4;
  for (const trace of traces.toReversed().sort((a, b) => Number(!a.hasBars) - Number(!b.hasBars))) {
    if ((isPreview || isDense) && !trace.hasBars) paintLine(surface, { ...trace, style: trace.style % colorCount }, 1 / surface.ratio);
    else paintLine(surface, trace, 1.75);
  }
}

/** Paints each threshold as a dashed horizontal line. */
export function paintMarks(surface: Surface, traces: Trace[]) {
  const { context, ratio } = surface;
  const colors = new Map(traces.flatMap(({ axis, marks = [] }) => marks.map(({ value, color }) => [surface.y(axis, value), color] as const)));
  context.lineWidth = ratio;
  context.setLineDash([8 * ratio, 4 * ratio]);
  for (const [y, color] of colors) {
    context.strokeStyle = surface.color(color);
    context.beginPath();
    context.moveTo(0, y);
    context.lineTo(surface.width, y);
    context.stroke();
  }
}

function travelOf(ys: Float64Array, height: number): number {
  let travel = 0;
  for (let i = 1; i < ys.length; i++) travel += Math.min(height, Math.abs(ys[i] - ys[i - 1])) || 0;
  return travel;
}

/** Paints a line with its gaps. An isolated sample is drawn as a dot, and a value beyond the axis as a triangle at the edge. */
export function paintLine(surface: Surface, trace: Trace, widthPx: number, color = trace.color ?? colorOf(trace.style)) {
  const { axis, times, tops, bases, gaps, style } = trace;
  const { context, ratio } = surface;
  context.strokeStyle = context.fillStyle = surface.color(color);
  context.lineWidth = widthPx * ratio;
  context.lineJoin = "bevel";
  context.setLineDash(dashOf(style).map((length) => length * ratio));
  if (trace.slot) return paintBars(surface, trace, trace.slot);
  paintOverflows(surface, trace);
  const [first, last] = surface.visible(trace);
  for (let from = first; from <= last; from++) {
    if (!Number.isFinite(surface.y(axis, tops[from]))) continue;
    let to = from;
    while (to < last && !gaps.has(to + 1) && Number.isFinite(surface.y(axis, tops[to + 1]))) to++;
    if (bases) paintArea(surface, trace, bases, from, to);
    if (to > from) paintRun(surface, trace, from, to);

    // A segment only a few pixels long is as hard to see as a single sample.
    if (surface.x(times[to]) - surface.x(times[from]) < 4 * ratio) {
      context.beginPath();
      context.arc(surface.x(times[to]), surface.y(axis, tops[to]), (widthPx + 1) * ratio, 0, 2 * Math.PI);
      context.fill();
    }
    from = to;
  }
}

/** The bars of a bin cover it, but for a tenth on either side. */
function paintBars(surface: Surface, trace: Trace, [from, to]: [number, number]) {
  const { context, ratio, width, height } = surface;
  const { axis, times, ends = times, tops, bases } = trace;
  const yOf = (value: number) => clamp(surface.y(axis, value), 0, height);
  const [first, last] = surface.visible(trace);
  for (let i = first; i <= last; i++) {
    const [left, right] = [times[i], ends[i]].map((time) => clamp(surface.x(time), 0, width));
    const [top, base, widthPx] = [yOf(tops[i]), yOf(bases?.[i] ?? 0), 0.8 * (right - left)];
    const bottom = Number.isNaN(base) ? height : base; // a logarithmic axis has no 0
    if (right > left) context.fillRect(left + (from + 0.125) * widthPx, top, Math.max(ratio, (to - from) * widthPx), bottom - top || (bases ? 0 : -ratio));
  }
}

function paintRun(surface: Surface, { axis, times, tops }: Trace, from: number, to: number) {
  const { context } = surface;
  context.beginPath();
  for (let i = from; i <= to; i++) context.lineTo(surface.x(times[i]), surface.y(axis, tops[i]));
  context.stroke();
}

function paintArea(surface: Surface, { axis, times, tops }: Trace, bases: Float64Array, from: number, to: number) {
  const { context } = surface;
  context.beginPath();
  for (let i = from; i <= to; i++) context.lineTo(surface.x(times[i]), surface.y(axis, tops[i]));
  for (let i = to; i >= from; i--) {
    const y = surface.y(axis, bases[i]);
    context.lineTo(surface.x(times[i]), Number.isNaN(y) ? surface.height : y);
  }
  context.globalAlpha = 0.3;
  context.fill();
  context.globalAlpha = 1;
}

/** A stack that exceeds its axis still shows its area. */
function paintOverflows(surface: Surface, trace: Trace) {
  const { axis, times, tops, bases } = trace;
  const [first, last] = surface.visible(trace);
  let nextX = -Infinity;
  for (let i = first; i <= last; i++) {
    const y = surface.y(axis, tops[i]);
    const isBeyond = Math.abs(tops[i]) === Infinity || (!bases && (y < -1 || y > surface.height + 1));
    if (!isBeyond || surface.x(times[i]) < nextX) continue;
    paintTriangle(surface, times[i], y < 0);
    nextX = surface.x(times[i]) + 10 * surface.ratio;
  }
}

function paintTriangle(surface: Surface, time: number, isAbove: boolean) {
  const { context, ratio } = surface;
  const [x, tip, size] = [surface.x(time), isAbove ? 0 : surface.height, (isAbove ? 6 : -6) * ratio];
  context.beginPath();
  context.moveTo(x, tip);
  context.lineTo(x - size / 2, tip + size);
  context.lineTo(x + size / 2, tip + size);
  context.fill();
}
