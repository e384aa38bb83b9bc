import type { NamedUnit, UnitName, ValueOptions } from "../api/dashboards";
import type { Line } from "../series/lines";
import type { Unit } from "../text/numbers";

/** The units of a panel. `factor` converts its values to the base unit that is formatted. */
export const units: Record<NamedUnit, { title: string; unit: Unit; factor?: number }> = {
  number: { title: "Number", unit: { of: "plain" } },
  "per-second": { title: "Per second", unit: { of: "plain", perSecond: true } },
  bytes: { title: "Bytes", unit: { of: "bytes" } },
  "bytes-per-second": { title: "Bytes per second", unit: { of: "bytes", perSecond: true } },
  bits: { title: "Bits", unit: { of: "bits" } },
  "bits-per-second": { title: "Bits per second", unit: { of: "bits", perSecond: true } },
  seconds: { title: "Seconds", unit: { of: "seconds" } },
  milliseconds: { title: "Milliseconds", unit: { of: "seconds" }, factor: 0.001 },
  ratio: { title: "Percent, from 0 to 1", unit: { of: "ratio" } },
  percent: { title: "Percent, from 0 to 100", unit: { of: "ratio" }, factor: 0.01 },
  time: { title: "Unix time in seconds", unit: { of: "plain" } },
};

export const suffixUnit = "suffix:";

/** The symbols that the editor offers. They are saved like any other suffix. */
export const commonSymbols = ["°C", "°F", "hPa", "ppm", "W", "kW", "Wh", "kWh", "V", "A", "m³", "L", "mm", "m/s", "km/h"];

const isNamed = (name: UnitName): name is NamedUnit => !name.startsWith(suffixUnit);

export const unitOf = ({ unit }: ValueOptions): Unit | undefined =>
  unit && (isNamed(unit) ? units[unit].unit : { of: "plain", symbol: unit.slice(suffixUnit.length) });

export const factorOf = ({ unit, scale = 1 }: ValueOptions) => scale * ((unit && isNamed(unit) ? units[unit].factor : 1) ?? 1);

/** Converts what a chart needs. */
export function withUnit(line: Line, options: ValueOptions): Line {
  const [unit, factor] = [unitOf(options) ?? line.unit, factorOf(options)];
  if (factor === 1) return { ...line, unit };
  const { values, min, max } = line;
  return { ...line, unit, values: values.map((value) => value * factor), min: min * factor, max: max * factor };
}
