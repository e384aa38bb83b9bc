import type { Interval } from "../series/grid";
import type { Line } from "../series/lines";
import { colorOf } from "../series/styles";

/** A small preview of the lines, without axes. */
export function Thumbnail({ lines, interval: { start, end } }: { lines: Line[]; interval: Interval }) {
  const drawn = lines.filter((line) => line.min <= line.max);
  const [low, high] = [Math.min(...drawn.map((line) => line.min)), Math.max(...drawn.map((line) => line.max))];
  const pathOf = ({ times, values, gaps }: Line) =>
    Array.from(values, (value, i) => {
      const point = `${(100 * (times[i] - start)) / (end - start)} ${high > low ? (100 * (high - value)) / (high - low) : 50}`;
      return Number.isFinite(value) ? `${Number.isFinite(values[i - 1]) && !gaps.has(i) ? "" : `M${point}`}L${point}` : "";
    }).join("");
  return (
    <svg class="thumbnail" viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
      {drawn.map((line, style) => (
        <path key={line.id} d={pathOf(line)} stroke={`var(${colorOf(style)})`} />
      ))}
    </svg>
  );
}
