import { useLayoutEffect, useRef } from "preact/hooks";
import { nameLabel } from "../promql/labels";
import { colorOf, cssColor } from "../series/styles";
import { isPhone } from "../state/preferences";
import { clamp, formatValue } from "../text/numbers";
import { formatTime, wallClock } from "../text/time";
import { bucketAt, cursor, exemplarAt, nearestTo, type Reading, stepAt, textOf, timeTextOf } from "./cursor";
import type { Box, PlotState } from "./Plot";
import { Swatch } from "./Swatch";
import type { PlacedExemplar } from "./scene";

const gapPx = 12;

/** The cursor line, and in the active chart its values, on the side that has more space. */
export function Tooltip({ plotState: { scene, interval, utc }, box, isActive }: { plotState: PlotState; box: Box; isActive: boolean }) {
  const tip = useRef<HTMLDivElement>(null);
  const at = cursor.value;
  const fraction = at ? (at.time - interval.start) / (interval.end - interval.start) : -1;
  const xOf = (time: number) => box.left + clamp((time - interval.start) / (interval.end - interval.start), 0, 1) * box.width;
  const x = xOf(at?.time ?? 0);
  const y = (height: number) => box.top + (1 - height) * box.height;

  useLayoutEffect(() => {
    const element = tip.current;
    if (!at || !element?.parentElement) return;
    const chart = element.parentElement.getBoundingClientRect();
    element.style.maxWidth = `${Math.min(520, Math.max(x, chart.width - x) - gapPx)}px`;
    const left = x > chart.width / 2 ? x - gapPx - element.offsetWidth : x + gapPx;
    const top = clamp(y(at.height) - element.offsetHeight / 2, Math.max(0, -chart.top), Math.min(chart.height, innerHeight - chart.top) - element.offsetHeight);
    element.style.translate = `${Math.round(left)}px ${Math.round(top)}px`;
  });
  if (!at || fraction < 0 || fraction > 1) return null;
  const line = <div class="cursor" style={{ translate: `${x}px ${box.top}px`, height: `${box.height}px` }} />;
  if (!isActive) return line;

  const exemplar = exemplarAt(scene, at);
  const readings = nearestTo(scene, at);
  const shown = readings.slice(0, isPhone.value ? 3 : 8);
  const heading = shown.at(0) ?? { time: stepAt(scene, at) };
  const bucket = scene.heatmap && bucketAt(scene.heatmap, at);
  const marked = bucket ?? shown.at(0);
  return (
    <>
      {line}
      {marked && (
        <div
          class="marker"
          style={{
            translate: `${bucket ? x : (xOf(shown[0].time) + xOf(shown[0].end ?? shown[0].time)) / 2}px ${y(marked.height)}px`,
            background: cssColor(bucket ? "--ink" : (shown[0].trace.color ?? colorOf(shown[0].trace.style))),
          }}
        />
      )}
      <div ref={tip} role="tooltip" class={at.isPinned ? "tooltip pinned" : "tooltip"}>
        <p class="muted">
          {timeTextOf(heading, scene, utc)}
          {at.isPinned && " · pinned"}
        </p>
        {bucket && (
          <div class="row">
            <span class="grow">{bucket.bounds}</span>
            <span>{bucket.count}</span>
          </div>
        )}
        {shown.map((one) => readingRow(one, heading.time, utc))}
        {readings.length > shown.length && <p class="muted">and {readings.length - shown.length} more</p>}
        {!marked && <p>No value</p>}
        {exemplar && <ExemplarDetails exemplar={exemplar} utc={utc} />}
      </div>
    </>
  );
}

const ExemplarDetails = ({ exemplar: { time, value, unit, labels }, utc }: { exemplar: PlacedExemplar; utc: boolean }) => (
  <div class="exemplar">
    <p>
      <strong>◆ Exemplar {formatValue(value, unit)}</strong> <span class="muted">{formatTime(time, utc)}</span>
    </p>
    {[...labels].map(([name, text]) => (
      <p key={name}>
        <span class="muted">
          <bdi>{name}</bdi>=
        </span>
        <bdi>{text}</bdi>
      </p>
    ))}
  </div>
);

/** The time of a sample that differs from the tooltip's, without the date if that is the same. */
function otherTime(time: number, heading: number, utc: boolean) {
  const text = wallClock(time, utc).replace(".000", "");
  return text.startsWith(wallClock(heading, utc).slice(0, 10)) ? text.slice(11) : text;
}

const readingRow = ({ trace, time, ...place }: Reading, heading: number, utc: boolean) => (
  <div class="row" key={trace.line.id}>
    <Swatch style={trace.style} color={trace.color} />
    <span class="grow">
      {[...trace.title].map(([name, value]) => (
        <span key={name}>
          {name !== nameLabel && (
            <span class="muted">
              <bdi>{name}</bdi>=
            </span>
          )}
          <bdi>{value}</bdi>{" "}
        </span>
      ))}
    </span>
    {time !== heading && <span class="muted">{otherTime(time, heading, utc)}</span>}
    <span>{textOf({ trace, time, ...place })}</span>
  </div>
);
