import type { Panel } from "../api/dashboards";
import type { StyledLine } from "../chart/scene";
import type { Line } from "../series/lines";
import { isSameUnit } from "../text/numbers";
import { themedColor } from "./colors";
import type { Field } from "./overrides";
import { factorOf, unitOf, withUnit } from "./units";
import { displayOf } from "./values";

/** Converts a line to its unit, and its options to those of a chart. */
export function traceOf(raw: Line, field: Field, panel: Panel, utc: boolean): Omit<StyledLine, "style" | "title"> {
  const line = withUnit(raw, field);
  const [factor, mainUnit] = [factorOf(field), unitOf(panel)];
  const isRight = field.axis ? field.axis === "right" : mainUnit && !isSameUnit(mainUnit, line.unit);
  const limit = (value: number | undefined) => (value ?? NaN) * factor;
  return {
    line,
    color: field.color && themedColor(field.color),
    stack: Boolean(field.stack) && (field.group ?? ""),
    isNegative: field.negative,
    isRight,
    hasBars: field.bars,
    limits: { min: limit(field.min), max: limit(field.max), log: field.log },

    // The panel's thresholds are values of the left axis.
    marks: (isRight && field.thresholds === panel.thresholds ? [] : (field.thresholds ?? [])).map(({ from, color }) => ({
      value: limit(from),
      color: themedColor(color),
    })),
    textAt: (index) => displayOf(raw.values[index], field, raw.unit, utc, 6).text,
  };
}
