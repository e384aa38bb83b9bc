import { colorOf, gray } from "../series/styles";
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
    const xs = Int32Array.from({ length: source.last - source.first + 1 }, (_, i) => Math.floor(source.x(source.first + i)));
    for (const trace of traces) coverage.addLine(xs, source.ys(trace));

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
    const scale = surface.stepPx / this.source.stepPx;
    surface.context.imageSmoothingEnabled = false;
    surface.context.drawImage(this.image, surface.x(0) - this.source.x(0) * scale, 0, this.image.width * scale, Math.ceil(surface.height));
  }
}
