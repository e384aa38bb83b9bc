import { formatValue, multipleFor, roundStep, type Unit } from "../text/numbers";

/** Heights are fractions of the plot: 0 at the bottom, 1 at the top. */
export interface Tick {
  height: number;
  text: string;
}

export interface ValueAxis {
  isLog: boolean;
  low: number;
  high: number;
  ticks: Tick[];
}

/** `min` and `max` are NaN unless the user set them. */
export interface AxisOptions {
  zero: boolean;
  log: boolean;
  min: number;
  max: number;
}

const intervals = 6;
const labelPixels = 14;
const largest = Number.MAX_VALUE / 8; // headroom for rounding outward and subtracting

/** Returns NaN for a value that cannot be plotted: a missing one, or a non-positive one on a logarithmic axis. */
export const heightOf = (axis: ValueAxis, value: number) => ((axis.isLog ? (value > 0 ? Math.log10(value) : NaN) : value) - axis.low) / (axis.high - axis.low);

/** Returns an axis with round ticks that covers `minValue` to `maxValue`. */
export function valueAxis(minValue: number, maxValue: number, unit: Unit, { zero, log, min, max }: AxisOptions): ValueAxis {
  const scaled = (value: number) => (log ? Math.log10(value) : value);
  const [fixedLow, fixedHigh] = [min, max].map((limit) => (Number.isFinite(scaled(limit)) && !(min >= max) ? scaled(limit) : undefined));
  const covered = [...(minValue <= maxValue ? [minValue, maxValue].map(scaled) : [0, 1]), ...(zero && !log ? [0] : [])];
  let [low, high] = [fixedLow ?? Math.min(...covered, fixedHigh ?? Infinity), fixedHigh ?? Math.max(...covered, fixedLow ?? -Infinity)].map((end) =>
    Math.max(-largest, Math.min(largest, end)),
  );
  if (high - low <= (log ? 1e-6 : Math.max(Math.abs(high) * 1e-12, 1e-300))) {
    const padding = log ? 0.01 : Math.abs(high) > 1e-290 ? Math.abs(high) / 20 : 1;
    [low, high] = [low === 0 && fixedHigh === undefined ? 0 : low - padding, high + padding];
  }

  const multiple = multipleFor(Math.max(-low, high), unit);
  const step = log ? Math.ceil((high - low) / intervals) : roundStep((high - low) / intervals / multiple[0]) * multiple[0];
  if (fixedLow === undefined) low = Math.floor(low / step + 1e-9) * step;
  if (fixedHigh === undefined) high = Math.ceil(high / step - 1e-9) * step;

  const axis: ValueAxis = { isLog: log, low, high, ticks: [] };
  const marks = Array.from({ length: intervals + 3 }, (_, i) => (Math.floor(low / step) + i) * step);
  const values = log ? marks.flatMap((power) => (high - low <= 2 ? [1, 2, 5] : [1]).map((factor) => factor * Number(`1e${power}`))) : marks;

  // Ticks are round numbers, so 15 significant digits print them without noise.
  axis.ticks = values
    .map((value) => ({ height: heightOf(axis, value), text: log ? formatValue(value, unit, 3) : formatValue(value, unit, 15, multiple) }))
    .filter(({ height }) => height > -1e-3 && height < 1.001);
  return axis;
}

/** Omits the ticks whose label would overlap the previous one on a plot of this height in CSS pixels. */
export function ticksThatFit(ticks: Tick[], pixels: number): Tick[] {
  let previous = -Infinity;
  return ticks.filter(({ height }) => {
    const fits = Math.abs(height * pixels - previous) >= labelPixels;
    if (fits) previous = height * pixels;
    return fits;
  });
}

/** Rows of equal height, labeled with as many bounds as fit. */
export function boundsAxis(bounds: number[], unit: Unit): ValueAxis {
  const rows = bounds.length - 1;
  const ticks = bounds.map((bound, i) => ({ height: i / rows, text: formatValue(bound, unit, 4) }));
  return { isLog: false, low: 0, high: rows, ticks: ticks.filter((_, i) => i % Math.ceil(rows / 12) === 0) };
}
