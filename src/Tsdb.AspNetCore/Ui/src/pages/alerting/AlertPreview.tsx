import { loadSubject } from "../../alerts/charts";
import type { Condition, Subject } from "../../alerts/condition";
import { type Episode, episodesOf, meets } from "../../alerts/episodes";
import { scaled } from "../../alerts/scales";
import type { ChartQuery } from "../../api/charts";
import { splitLabels } from "../../promql/labels";
import type { Interval } from "../../series/grid";
import type { Series } from "../../series/response";
import { colorOf } from "../../series/styles";
import { humanizeDuration } from "../../text/duration";
import { formatValue, pluralize } from "../../text/numbers";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice } from "../../widgets/Notice";
import { Episodes, minuteOf } from "./Episodes";

const maxListed = 4;
const maxPreviewed = 50;

/** The past of a last value can be replayed, and so can the silence of stored rows. Of anything else, only the present is shown. */
export function AlertPreview({ subject, period, condition, cadence }: { subject: Subject; period: Interval; condition: Condition; cadence: number }) {
  const { kind, threshold, duration } = condition;
  const whole_bins = kind === "below" && subject.reduce !== "sum" ? "true" : undefined;
  const load = async (signal: AbortSignal) => {
    const ask = (change: Partial<ChartQuery>) => loadSubject(subject, period, { whole_bins, limit: maxPreviewed, ...change }, signal);
    const hasPast = kind === "silent" || (subject.reduce ?? "last") === "last";
    const past = hasPast && (await ask({ form: subject.form ?? "lines", keep_bins: "true" }));
    if (past && (kind !== "silent" || past.series.every(({ isOfSamples }) => isOfSamples)) && !past.lacksTime) return { ...past, kind, isReplayed: true };
    return { ...(await ask(kind === "silent" ? { form: "figures", reduce: "aged" } : {})), kind, isReplayed: false };
  };
  const { data, error } = useRequest(load, [kind]);
  if (error || data?.kind !== kind) return <ErrorNotice error={error} />;
  const { isReplayed } = data;
  if (!data.series.length) return <p role="status">The time range has no numbers to preview.</p>;

  const factor = Number(subject.scale ?? 1);
  const series = data.series.map((one) => ({ ...one, values: one.values.map((value) => scaled(value, factor)) }));
  const episodes = series.flatMap((one) => episodesOf(one, period.end, condition)).sort((a, b) => b.start - a.start);
  const holds = ({ reduced, latest }: Series) =>
    kind === "silent" ? latest && period.end - latest.time > duration : meets(scaled(reduced, factor), condition);
  const holding = series.filter(holds).length;
  const past = episodes.length ? `Would have fired ${pluralize(episodes.length, "time")}` : "Would not have fired";
  const outcome = isReplayed ? past : `The condition holds for ${holding} of ${series.length} series`;
  const isCoarse = data.step > cadence && series.some(({ isOfSamples }) => !isOfSamples);
  return (
    <div class="alert-preview">
      <strong role="status">{kind !== "silent" && Number.isNaN(threshold) ? "Enter a threshold" : outcome}</strong>
      {isReplayed && (
        <>
          <Sketch condition={condition} grid={period} series={series} episodes={episodes} />
          <div class="row muted">
            <span class="grow">{minuteOf(period.start)}</span>
            {minuteOf(period.end)}
          </div>
          <Episodes episodes={episodes} names={splitLabels(series.map(({ labels }) => labels)).differing} limit={maxListed} open="to the end" />
          {isCoarse && <p class="muted">The preview checks every {humanizeDuration(data.step)}, so it may miss shorter changes.</p>}
        </>
      )}
      {data.isTruncated && <p class="muted">The preview covers {maxPreviewed} series; the alert covers all.</p>}
      {whole_bins && series.some(({ addsUp, ends }) => addsUp && ends) && <p class="muted">A bin counts once it has ended.</p>}
    </div>
  );
}

/** The values and the threshold, over a band for each episode. */
function Sketch({ condition: { kind, threshold }, grid, series, episodes }: { condition: Condition; grid: Interval; series: Series[]; episodes: Episode[] }) {
  const drawn = kind === "silent" ? [] : series;
  const numbers = drawn.flatMap(({ values }) => [threshold, ...values]).filter(Number.isFinite);
  const low = numbers.reduce((a, b) => Math.min(a, b), Infinity);
  const high = numbers.reduce((a, b) => Math.max(a, b), -Infinity);
  const x = (time: number) => ((100 * (time - grid.start)) / (grid.end - grid.start)).toFixed(2);
  const y = (value: number) => (high > low ? 5 + (90 * (high - value)) / (high - low) : 50).toFixed(1);
  const pathOf = ({ times, values, gaps }: Series) =>
    Array.from(values, (value, i) => {
      const continues = !gaps.has(i) && Number.isFinite(values[i - 1]);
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
