import type { UnitName } from "../api/dashboards";
import type { Line } from "../series/lines";
import type { Unit } from "../text/numbers";

/** The units of a panel. `factor` converts its values to the base unit that is formatted. */
export const units: Record<UnitName, { title: string; unit: Unit; factor?: number }> = {
  number: { title: "Number", unit: { of: "plain" } },
  "per-second": { title: "Per second", unit: { of: "plain", perSecond: true } },
  bytes: { title: "Bytes", unit: { of: "bytes" } },
  "bytes-per-second": { title: "Bytes per second", unit: { of: "bytes", perSecond: true } },
  "bits-per-second": { title: "Bits per second", unit: { of: "bits", perSecond: true } },
  seconds: { title: "Seconds", unit: { of: "seconds" } },
  milliseconds: { title: "Milliseconds", unit: { of: "seconds" }, factor: 0.001 },
  ratio: { title: "Percent, from 0 to 1", unit: { of: "ratio" } },
  percent: { title: "Percent, from 0 to 100", unit: { of: "ratio" }, factor: 0.01 },
};

export const factorOf = (name: UnitName | undefined) => (name && units[name].factor) ?? 1;

export function withUnit(line: Line, name: UnitName | undefined): Line {
  if (!name) return line;
  const { unit, factor } = units[name];
  if (!factor) return { ...line, unit };
  const { values, min, max, mean, last } = line;
  return { ...line, unit, values: values.map((value) => value * factor), min: min * factor, max: max * factor, mean: mean * factor, last: last * factor };
}
