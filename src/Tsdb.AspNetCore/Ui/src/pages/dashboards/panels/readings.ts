import { themedColor } from "../../../dashboards/colors";
import { displayOf, displayOfLine, gaugeRange } from "../../../dashboards/values";
import { cssColor } from "../../../series/styles";
import { utc } from "../../../state/url";
import { clamp } from "../../../text/numbers";
import { type BodyProps, useLines } from "./useLines";

export const colorStyle = (color: string | undefined) => ({ color: color && cssColor(themedColor(color)) });

/** The color of a threshold would claim that the value still holds. */
const overdueStyle = { color: "var(--muted)" };

/** The value of each series that a stat or a gauge shows. Positions on a gauge are fractions, from 0 to 1. */
export function useReadings(props: BodyProps) {
  const { panel } = props;
  const lines = useLines(props).filter(({ field }) => !field.hidden);
  lines.sort((a, b) => Number(a.latest?.isOverdue ?? false) - Number(b.latest?.isOverdue ?? false));
  const values = lines.map((line) => line.reduced);
  return lines.map(({ id, name, field, unit, position, latest }, i) => {
    const [low, high] = gaugeRange(field, values);
    const fractionOf = (value: number) => clamp((value - low) / (high - low), 0, 1) || 0;
    const { text, color } = displayOfLine(lines[i], field, utc.value);
    const isNamed = lines.length > 1 || Boolean(panel.queries?.[position]?.legend) || field.name !== field.originalName;
    return {
      id,
      name,
      isNamed,
      text,
      latest,
      style: latest?.isOverdue ? overdueStyle : colorStyle(color),
      fraction: fractionOf(values[i]),
      range: [low, high].map((end) => displayOf(end, { unit: field.unit, scale: field.scale }, unit, utc.value, 3).text).join(" to "),
      zones: (field.thresholds ?? []).map(({ from = -Infinity, color }, index, all) => ({
        from: fractionOf(from),
        to: fractionOf(all[index + 1]?.from ?? Infinity),
        style: colorStyle(color),
      })),
    };
  });
}
