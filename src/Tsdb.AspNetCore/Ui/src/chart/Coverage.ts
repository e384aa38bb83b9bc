/** Heights are integers, in 1/16 pixel. */
const subpixelBits = 4;
const subpixels = 1 << subpixelBits;

/** Pixel opacity by line coverage in 1/16 pixel: one line is faint, many are solid. */
const opacities = Uint8Array.from({ length: 1024 }, (_, covered) => (255 * covered) / (covered + 0.7 * subpixels));

/**
 * Counts the lines that cover each pixel. The cost of stroking grows with every pixel a line crosses. Here a line only records where it enters and leaves each
 * pixel column, and one prefix sum down the columns yields the counts for all lines.
 */
export class Coverage {
  /** The coverage of each pixel minus that of the pixel above it, in row-major order. */
  private readonly deltas: Int32Array;

  constructor(
    private readonly width: number,
    private readonly height: number,
    private readonly linePx: number,
  ) {
    this.deltas = new Int32Array(width * (height + 2));
  }

  /** `xs` are integer pixel positions; `ys` are NaN in gaps. */
  addLine(xs: Int32Array, ys: Float64Array) {
    const { width, linePx } = this;
    for (let i = 0; i < ys.length; i++) {
      const rise = i + 1 < ys.length ? ys[i + 1] - ys[i] : NaN;
      if (Number.isFinite(rise)) {
        const columns = Math.max(1, xs[i + 1] - xs[i]);
        const slope = rise / columns;
        const halfHeight = Math.max(Math.abs(slope), linePx) / 2;
        for (let x = Math.max(0, xs[i]), end = Math.min(width, xs[i] + columns); x < end; x++) {
          const middle = ys[i] + slope * (x - xs[i] + 0.5);
          this.addSpan(x, this.toSubpixels(middle - halfHeight), this.toSubpixels(middle + halfHeight), 1);
        }
      } else if (Math.abs(ys[i]) === Infinity) this.addDot(xs[i], ys[i] < 0 ? 0 : this.height);
      else if (!Number.isNaN(ys[i]) && (i === 0 || !Number.isFinite(ys[i - 1]))) this.addDot(xs[i], ys[i]);
    }
  }

  toMask(): ImageData {
    const mask = new ImageData(this.width, this.height);
    for (let row = 0; row < this.height; row++) this.sumRow(row, mask.data);
    return mask;
  }

  private sumRow(row: number, pixels: Uint8ClampedArray) {
    const { deltas, width } = this;
    for (let i = row * width, end = i + width; i < end; i++) {
      deltas[i + width] += deltas[i];
      pixels[4 * i + 3] = opacities[Math.min(deltas[i], opacities.length - 1)];
    }
  }

  private addDot(x: number, y: number) {
    const radius = 2 * this.linePx;
    for (let column = Math.max(0, Math.floor(x - radius)); column < x + radius && column < this.width; column++) {
      const halfHeight = Math.sqrt(Math.max(0, radius ** 2 - (column + 0.5 - x) ** 2));
      this.addSpan(column, this.toSubpixels(y - halfHeight), this.toSubpixels(y + halfHeight), 4);
    }
  }

  private toSubpixels(y: number) {
    if (y < 0) return 0;
    return y < this.height ? (y * subpixels) | 0 : this.height * subpixels;
  }

  /** An endpoint between two rows is split between them, which antialiases the line. */
  private addSpan(x: number, top: number, bottom: number, weight: number) {
    const { deltas, width } = this;
    const entry = (top >> subpixelBits) * width + x;
    const exit = (bottom >> subpixelBits) * width + x;
    deltas[entry] += weight * (subpixels - (top & (subpixels - 1)));
    deltas[entry + width] += weight * (top & (subpixels - 1));
    deltas[exit] -= weight * (subpixels - (bottom & (subpixels - 1)));
    deltas[exit + width] -= weight * (bottom & (subpixels - 1));
  }
}
