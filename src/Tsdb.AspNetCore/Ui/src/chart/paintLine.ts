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
  const { axis, tops, bases, style } = trace;
  const { context, ratio } = surface;
  context.strokeStyle = context.fillStyle = surface.color(color);
  context.lineWidth = widthPx * ratio;
  context.lineJoin = "bevel";
  context.setLineDash(dashOf(style).map((length) => length * ratio));
  if (trace.slot) return paintBars(surface, trace, trace.slot);
  paintOverflows(surface, trace);
  for (let from = surface.first; from <= surface.last; from++) {
    if (!Number.isFinite(surface.y(axis, tops[from]))) continue;
    let to = from;
    while (to < surface.last && Number.isFinite(surface.y(axis, tops[to + 1]))) to++;
    if (bases) paintArea(surface, trace, bases, from, to);
    if (to > from) paintRun(surface, trace, from, to);

    // A segment only a few pixels long is as hard to see as a single sample.
    if (to === from || (to - from) * surface.stepPx < 4 * ratio) {
      context.beginPath();
      context.arc(surface.x(to), surface.y(axis, tops[to]), (widthPx + 1) * ratio, 0, 2 * Math.PI);
      context.fill();
    }
    from = to;
  }
}

/** The bars of a step are centered on its time, and leave a fifth of it free. */
function paintBars(surface: Surface, { axis, tops, bases }: Trace, [from, to]: [number, number]) {
  const { context, ratio, height } = surface;
  const widthPx = 0.8 * surface.stepPx;
  const yOf = (value: number) => clamp(surface.y(axis, value), 0, height);
  for (let i = surface.first; i <= surface.last; i++) {
    const [top, base] = [yOf(tops[i]), yOf(bases?.[i] ?? 0)];
    const bottom = Number.isNaN(base) ? height : base; // a logarithmic axis has no 0
    context.fillRect(surface.x(i) + (from - 0.5) * widthPx, top, Math.max(ratio, (to - from) * widthPx), bottom - top || (bases ? 0 : -ratio));
  }
}

function paintRun(surface: Surface, { axis, tops }: Trace, from: number, to: number) {
  const { context } = surface;
  context.beginPath();
  for (let i = from; i <= to; i++) context.lineTo(surface.x(i), surface.y(axis, tops[i]));
  context.stroke();
}

function paintArea(surface: Surface, { axis, tops }: Trace, bases: Float64Array, from: number, to: number) {
  const { context } = surface;
  context.beginPath();
  for (let i = from; i <= to; i++) context.lineTo(surface.x(i), surface.y(axis, tops[i]));
  for (let i = to; i >= from; i--) {
    const y = surface.y(axis, bases[i]);
    context.lineTo(surface.x(i), Number.isNaN(y) ? surface.height : y);
  }
  context.globalAlpha = 0.3;
  context.fill();
  context.globalAlpha = 1;
}

/** A stack that exceeds its axis still shows its area. */
function paintOverflows(surface: Surface, { axis, tops, bases }: Trace) {
  let nextX = -Infinity;
  for (let i = surface.first; i <= surface.last; i++) {
    const y = surface.y(axis, tops[i]);
    const isBeyond = Math.abs(tops[i]) === Infinity || (!bases && (y < -1 || y > surface.height + 1));
    if (!isBeyond || surface.x(i) < nextX) continue;
    paintTriangle(surface, i, y < 0);
    nextX = surface.x(i) + 10 * surface.ratio;
  }
}

function paintTriangle(surface: Surface, index: number, isAbove: boolean) {
  const { context, ratio } = surface;
  const [x, tip, size] = [surface.x(index), isAbove ? 0 : surface.height, (isAbove ? 6 : -6) * ratio];
  context.beginPath();
  context.moveTo(x, tip);
  context.lineTo(x - size / 2, tip + size);
  context.lineTo(x + size / 2, tip + size);
  context.fill();
}
