import type { Panel, ValueOptions } from "../api/dashboards";
import { fieldResolver } from "../dashboards/overrides";
import { unitOf } from "../dashboards/units";
import { plain, type Unit } from "../text/numbers";

/** Converts the values of a query to the numbers that its chart shows, without a prefix such as k or Mi. */
export interface Scale {
  factor: number;
  unit: string;
}

export const unscaled: Scale = { factor: 1, unit: "" };

const symbols: Record<Unit["of"], string> = { plain: "", bytes: "B", bits: "bit", seconds: "s", ratio: "%" };

/** These are formatted by way of another unit, but their numbers are already those that people read. */
const keptUnits: Record<string, string | undefined> = { milliseconds: "ms", percent: "%" };

/** @param inferred The unit that the chart derives from metric names. */
export function scaleOf(options: ValueOptions, inferred = plain): Scale {
  const factor = options.scale ?? 1;
  const kept = keptUnits[options.unit ?? ""];
  if (kept) return { factor, unit: kept };
  const { of, perSecond, symbol = symbols[of] } = unitOf(options) ?? inferred;
  return { factor: of === "ratio" ? Number((100 * factor).toPrecision(15)) : factor, unit: symbol.trim() + (perSecond ? "/s" : "") };
}

/** The options of a panel's query; undefined if its series may differ in their unit, so that no one conversion is right. */
export function optionsOfQuery(panel: Panel, position: number): ValueOptions | undefined {
  const overrides = panel.overrides?.filter(({ unit, scale }) => unit || scale !== undefined) ?? [];
  if (overrides.some(({ name, pattern }) => name || pattern)) return undefined;
  return fieldResolver({ ...panel, overrides }, new Map())({ name: "", position });
}

/** Divides where it can, as the server does: 3 × 0.1 is above 0.3, and 3 / 10 is not. */
export function scaled(value: number, factor: number): number {
  const divisor = Math.round(1 / factor);
  return Math.abs(divisor * factor - 1) < 1e-15 ? value / divisor : value * factor;
}
