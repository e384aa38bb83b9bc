import { type Grid, type Interval, indexAt, stepCount, timeAt } from "../series/grid";
import { clamp } from "../text/numbers";
import type { Scene, Trace } from "./scene";
import { heightOf, type ValueAxis } from "./valueAxis";

/** The plot area of a canvas in device pixels, and the mapping of steps and values to it. */
export class Surface {
  /** The visible steps, and one more on either side. */
  readonly first: number;
  readonly last: number;
  readonly stepPx: number;
  readonly ratio = devicePixelRatio;
  private readonly grid: Grid;
  private readonly start: number;
  private readonly scratch: Float64Array;
  private readonly style = getComputedStyle(document.documentElement);

  constructor(
    readonly context: CanvasRenderingContext2D,
    readonly width: number,
    readonly height: number,
    { grid }: Scene,
    { start, end }: Interval,
  ) {
    this.first = Math.max(0, indexAt(grid, start) - 1);
    this.last = Math.min(stepCount(grid) - 1, indexAt(grid, end) + 1);
    this.stepPx = (grid.step / (end - start)) * width;
    this.grid = grid;
    this.start = start;
    this.scratch = new Float64Array(this.last - this.first + 1);
  }

  /** @param index May have a fraction. */
  x(index: number) {
    const nearest = clamp(Math.round(index), 0, stepCount(this.grid) - 1);
    return this.xAt(timeAt(this.grid, nearest)) + (index - nearest) * this.stepPx;
  }

  xAt(time: number) {
    return ((time - this.start) / this.grid.step) * this.stepPx;
  }

  y(axis: ValueAxis, value: number) {
    return (1 - heightOf(axis, value)) * this.height;
  }

  /** Returns `y` for the steps from `first` to `last`. The array is reused by the next call. */
  ys({ axis, tops: values }: Trace): Float64Array {
    const { scratch, first, height } = this;
    const { isLog, low, high } = axis;
    const scale = height / (high - low);
    for (let i = 0; i < scratch.length; i++) scratch[i] = isLog ? this.y(axis, values[first + i]) : (high - values[first + i]) * scale;
    return scratch;
  }

  /** @param color The name of a CSS variable, or a color. */
  color(color: string) {
    return color.startsWith("--") ? this.style.getPropertyValue(color) : color;
  }
}
