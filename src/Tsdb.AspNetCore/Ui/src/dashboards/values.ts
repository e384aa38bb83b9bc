import type { ValueMapping, ValueOptions } from "../api/dashboards";
import type { Line } from "../series/lines";
import { formatValue, roundStep, type Unit } from "../text/numbers";
import { formatTime, latest } from "../text/time";
import { factorOf, unitOf } from "./units";

export interface Display {
  text: string;
  color?: string;
}

function mappingOf(value: number | string, mappings: ValueMapping[] = []): ValueMapping | undefined {
  const number = value === "" ? NaN : Number(value);
  return mappings.find(({ value: exact, from = -Infinity, to = Infinity }) =>
    exact === undefined ? from <= number && number <= to : exact === value || (typeof value === "number" && exact !== "" && Number(exact) === value),
  );
}

/** Mappings, thresholds and limits refer to the query's values, before any scaling. */
export function displayOf(value: number, options: ValueOptions, inferred: Unit | undefined, utc: boolean, digits = 4): Display {
  if (Number.isNaN(value)) return { text: options.noValue ?? formatValue(value) };
  const mapping = mappingOf(value, options.mappings);
  const scaled = value * factorOf(options);
  const isTime = options.unit === "time" && scaled >= 0 && scaled * 1000 < latest;
  return {
    text: mapping?.text ?? (isTime ? formatTime(Math.round(scaled) * 1000, utc) : formatValue(scaled, unitOf(options) ?? inferred, digits)),
    color: mapping?.color ?? options.thresholds?.findLast(({ from = -Infinity }) => from <= value)?.color ?? options.color,
  };
}

export function displayOfLabel(value: string, { mappings }: ValueOptions): Display {
  const mapping = mappingOf(value, mappings);
  return { text: mapping?.text ?? value, color: mapping?.color };
}

/** The value of a line in a stat, a gauge or a table. */
export const displayOfLine = (line: Line, options: ValueOptions, utc: boolean) =>
  line.text === undefined ? displayOf(line.reduced, options, line.unit, utc) : displayOfLabel(line.text, options);

/** The ends of a gauge. By default it covers 0 to 100 %, or else 0, its thresholds, and all `values` of its panel. */
export function gaugeRange({ min, max, unit, scale = 1, thresholds = [] }: ValueOptions, values: number[]): [low: number, high: number] {
  const covered = [0, ...values.filter(Number.isFinite)];
  const full = unit === "percent" ? 100 : unit === "ratio" ? 1 : undefined;
  const low = min ?? Math.min(...covered);
  const largest = Math.max(...covered, ...thresholds.map(({ from = 0 }) => from));

  // A single value is not its own maximum, or its gauge would always be full.
  const isAlone = values.length === 1 && largest > 0 && largest === values[0];
  const high = max ?? (full ? full / scale : isAlone ? roundStep(1.1 * largest) : largest);
  return [low, high > low ? high : low + 1];
}
