import { colorOf, grey } from "../series/styles";
import { Coverage } from "./Coverage";
import type { Surface } from "./Surface";
import type { Trace } from "./scene";

/** Hundreds of gray lines, rendered as one image. */
export class Crowd {
  private readonly picture: OffscreenCanvas;

  constructor(
    private readonly madeFor: Surface,
    traces: Trace[],
  ) {
    const [width, height] = [Math.ceil(madeFor.width), Math.ceil(madeFor.height)];
    const coverage = new Coverage(width, height, madeFor.ratio);
    const xs = Int32Array.from({ length: madeFor.last - madeFor.first + 1 }, (_, i) => Math.floor(madeFor.x(madeFor.first + i)));
    for (const { tops } of traces) coverage.addLine(xs, madeFor.ys(tops));

    this.picture = new OffscreenCanvas(width, height);
    const context = this.picture.getContext("2d");
    if (!context) return;
    context.putImageData(coverage.toMask(), 0, 0);
    context.globalCompositeOperation = "source-in";
    context.fillStyle = madeFor.color(colorOf(grey));
    context.fillRect(0, 0, width, height);
  }

  /** If the surface shows a different interval, the image is translated and scaled to fit. */
  paint(surface: Surface) {
    const stretch = surface.stepPx / this.madeFor.stepPx;
    surface.context.imageSmoothingEnabled = false;
    surface.context.drawImage(this.picture, surface.x(0) - this.madeFor.x(0) * stretch, 0, this.picture.width * stretch, Math.ceil(surface.height));
  }
}
