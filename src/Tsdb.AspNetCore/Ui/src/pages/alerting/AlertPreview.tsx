import { maxPreviewed, type Preview } from "../../alerts/preview";
import { splitLabels } from "../../promql/labels";
import type { Series } from "../../series/response";
import { colorOf } from "../../series/styles";
import { humanizeDuration } from "../../text/duration";
import { formatValue, pluralize } from "../../text/numbers";
import { Episodes, minuteOf } from "./Episodes";

const maxListed = 4;

export function AlertPreview({ preview, cadence }: { preview: Preview; cadence: number }) {
  const { condition, grid, series, episodes, isTruncated } = preview;
  if (!series.length) return <p role="status">The time range has no numbers to preview.</p>;
  const { differing } = splitLabels(series.map(({ labels }) => labels));
  const outcome = episodes.length ? `Would have fired ${pluralize(episodes.length, "time")}` : "Would not have fired";
  return (
    <div class="alert-preview">
      <strong role="status">{condition.kind !== "silent" && Number.isNaN(condition.threshold) ? "Enter a threshold" : outcome}</strong>
      <Sketch {...preview} />
      <div class="row muted">
        <span class="grow">{minuteOf(grid.start)}</span>
        {minuteOf(grid.end)}
      </div>
      <Episodes episodes={episodes} names={differing} limit={maxListed} open="to the end" />
      {isTruncated && <p class="muted">The preview covers {maxPreviewed} series; the alert covers all.</p>}
      {grid.step > cadence && <p class="muted">The preview checks every {humanizeDuration(grid.step)}, so it may miss shorter changes.</p>}
    </div>
  );
}

/** The values and the threshold, over a band for each episode. */
function Sketch({ condition: { kind, threshold }, grid, series, episodes }: Preview) {
  const drawn = kind === "silent" ? [] : series;
  const numbers = drawn.flatMap(({ values }) => [threshold, ...values]).filter(Number.isFinite);
  const low = numbers.reduce((a, b) => Math.min(a, b), Infinity);
  const high = numbers.reduce((a, b) => Math.max(a, b), -Infinity);
  const x = (time: number) => ((100 * (time - grid.start)) / (grid.end - grid.start)).toFixed(2);
  const y = (value: number) => (high > low ? 5 + (90 * (high - value)) / (high - low) : 50).toFixed(1);
  const pathOf = ({ times, values }: Series) =>
    Array.from(values, (value, i) => {
      const continues = times[i] - times[i - 1] <= grid.step && Number.isFinite(values[i - 1]);
      return Number.isFinite(value) ? `${continues ? "L" : "M"}${x(times[i])} ${y(value)}` : "";
    }).join("");
  return (
    <div class={numbers.length ? "sketch" : "sketch flat"}>
      <svg viewBox="0 0 100 100" preserveAspectRatio="none" aria-hidden="true">
        <path class="episodes" d={episodes.map(({ start, end = grid.end }) => `M${x(start)} 0H${x(end)}V100H${x(start)}z`).join("")} />
        {drawn.map((one, style) => (
          <path key={one} d={pathOf(one)} stroke={`var(${colorOf(style)})`} />
        ))}
        {numbers.length > 0 && Number.isFinite(threshold) && <path class="limit" d={`M0 ${y(threshold)}H100`} />}
      </svg>
      {numbers.length > 0 && (
        <div class="muted">
          <span>{formatValue(high)}</span>
          <span>{formatValue(low)}</span>
        </div>
      )}
    </div>
  );
}
