export interface Unit {
  of: "plain" | "bytes" | "bits" | "seconds" | "ratio";
  perSecond?: boolean;
  /** Follows a plain number, such as °C. */
  symbol?: string;
}

export const plain: Unit = { of: "plain" };

export const isSameUnit = (a: Unit, b: Unit) => a.of === b.of && !a.perSecond === !b.perSecond && a.symbol === b.symbol;

type Multiple = [size: number, suffix: string];

const multiples: Record<Unit["of"], Multiple[]> = {
  plain: [" p", " n", " µ", " m", "", " k", " M", " G", " T", " P", " E"].map((suffix, i) => [Number(`1e${3 * i - 12}`), suffix]),
  bytes: [" B", " KiB", " MiB", " GiB", " TiB", " PiB", " EiB"].map((suffix, i) => [1024 ** i, suffix]),
  bits: [" bit", " kbit", " Mbit", " Gbit", " Tbit", " Pbit"].map((suffix, i) => [1000 ** i, suffix]),
  seconds: [
    [1e-9, " ns"],
    [1e-6, " µs"],
    [1e-3, " ms"],
    [1, " s"],
    [60, " min"],
    [3600, " h"],
    [86400, " d"],
  ],
  ratio: [[0.01, " %"]],
};

/** Returns the unit prefix that is most readable for a value. */
export function multipleFor(value: number, unit: Unit): Multiple {
  const size = Math.abs(value);
  const needsNoPrefix = unit.of === "plain" && size >= 1e-5 && size < 10_000;
  const magnitude = needsNoPrefix || size < 1e-12 || size >= 1e21 ? 1 : size;
  return multiples[unit.of].findLast(([threshold]) => threshold <= magnitude) ?? multiples[unit.of][0];
}

export function formatValue(value: number, unit = plain, digits = 6, [size, suffix] = multipleFor(value, unit)): string {
  if (!Number.isFinite(value)) return Number.isNaN(value) ? "–" : exactValue(value);
  const symbol = unit.symbol ? `${suffix && /^(Hz|V|A|W|Wh|J|B|B\/s)$/.test(unit.symbol) ? "" : " "}${unit.symbol}` : "";
  return value === 0 ? "0" : `${Number((value / size).toPrecision(digits))}${suffix}${symbol}${unit.perSecond ? "/s" : ""}`;
}

/** Formats a value as the server does: the shortest digits that round-trip to the same double. */
export const exactValue = (value: number) =>
  Object.is(value, -0)
    ? "-0"
    : String(value)
        .replace(/^Infinity/, "+Inf")
        .replace("Infinity", "Inf")
        .replace(/e-(\d)$/, "e-0$1");

export function parseValue(text: string): number {
  const value = Number(text);
  return Number.isNaN(value) ? Number(text.replace(/inf$/i, "Infinity")) : value;
}

export const formatCount = (count: number) => String(Math.round(count)).replace(/\B(?=(\d{3})+$)/g, ",");
export const formatCompact = (count: number) => (count >= 100 && count < 10_000 ? formatCount(count) : formatValue(count, plain, 3));
export const formatBytes = (bytes: number) => formatValue(bytes, { of: "bytes" }, 3);
export const formatSeconds = (seconds: number) => formatValue(seconds, { of: "seconds" }, 3);
export const pluralize = (count: number, one: string, many = `${one}s`) => `${formatCount(count)} ${count === 1 ? one : many}`;
export const clamp = (value: number, min: number, max: number) => Math.max(min, Math.min(max, value));

/** Rounds up to 1, 2 or 5 times a power of 10. */
export function roundStep(minStep: number): number {
  const power = 10 ** Math.floor(Math.log10(minStep));
  return power * ([1, 2, 5].find((factor) => factor * power >= minStep) ?? 10);
}
