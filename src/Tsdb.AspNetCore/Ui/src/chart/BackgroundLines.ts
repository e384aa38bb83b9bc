import { colorOf, gray } from "../series/styles";
import { clamp } from "../text/numbers";
import { Coverage } from "./Coverage";
import type { Surface } from "./Surface";
import type { Trace } from "./scene";

/** Hundreds of gray lines, rendered as one image. */
export class BackgroundLines {
  private readonly image: OffscreenCanvas;

  constructor(
    private readonly source: Surface,
    traces: Trace[],
  ) {
    const [width, height] = [Math.ceil(source.width), Math.ceil(source.height)];
    const coverage = new Coverage(width, height, source.ratio);
    for (const trace of traces) {
      const [[first], ys] = [source.visible(trace), source.ys(trace)];
      const xs = new Int32Array(ys.length);
      for (let i = 0; i < xs.length; i++) xs[i] = Math.floor(clamp(source.x(trace.times[first + i]), -1e9, 1e9));
      const ends = [...trace.gaps].map((gap) => gap - first).filter((gap) => gap > 0 && gap < ys.length);
      for (const [i, end] of [...ends, ys.length].entries()) coverage.addLine(xs.subarray(ends[i - 1] ?? 0, end), ys.subarray(ends[i - 1] ?? 0, end));
    }

    this.image = new OffscreenCanvas(width, height);
    const context = this.image.getContext("2d");
    if (!context) return;
    context.putImageData(coverage.toMask(), 0, 0);
    context.globalCompositeOperation = "source-in";
    context.fillStyle = source.color(colorOf(gray));
    context.fillRect(0, 0, width, height);
  }

  /** If the surface shows a different interval, the image is translated and scaled to fit. */
  paint(surface: Surface) {
    const { start, end } = this.source.interval;
    const scale = (surface.x(end) - surface.x(start)) / this.source.width;
    surface.context.imageSmoothingEnabled = false;
    surface.context.drawImage(this.image, surface.x(start), 0, this.image.width * scale, Math.ceil(surface.height));
  }
}
