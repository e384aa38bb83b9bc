import { countUpTo, type Interval } from "../series/grid";
import type { Trace } from "./scene";
import { heightOf, type ValueAxis } from "./valueAxis";

/** The plot area of a canvas in device pixels, and the mapping of times and values to it. */
export class Surface {
  readonly ratio = devicePixelRatio;
  private scratch = new Float64Array(0);
  private readonly style = getComputedStyle(document.documentElement);

  constructor(
    readonly context: CanvasRenderingContext2D,
    readonly width: number,
    readonly height: number,
    readonly interval: Interval,
  ) {}

  /** The visible points, and one more on either side. */
  visible({ times }: Trace): [first: number, last: number] {
    return [Math.max(0, countUpTo(times, this.interval.start) - 1), Math.min(times.length - 1, countUpTo(times, this.interval.end))];
  }

  x(time: number) {
    const { start, end } = this.interval;
    return ((time - start) / (end - start)) * this.width;
  }

  y(axis: ValueAxis, value: number) {
    return (1 - heightOf(axis, value)) * this.height;
  }

  /** Returns `y` for the visible points. The array is reused by the next call. */
  ys(trace: Trace): Float64Array {
    const [first, last] = this.visible(trace);
    if (this.scratch.length <= last - first) this.scratch = new Float64Array(last - first + 1);
    const ys = this.scratch.subarray(0, last - first + 1);
    const { axis, tops } = trace;
    const scale = this.height / (axis.high - axis.low);
    for (let i = 0; i < ys.length; i++) ys[i] = axis.isLog ? this.y(axis, tops[first + i]) : (axis.high - tops[first + i]) * scale;
    return ys;
  }

  /** @param color The name of a CSS variable, or a color. */
  color(color: string) {
    return color.startsWith("--") ? this.style.getPropertyValue(color) : color;
  }
}
