import { type Interval, transformed } from "../../../series/grid";
import { hasPreviousView, navigate, view } from "../../../state/url";
import { year } from "../../../text/duration";
import { clamp } from "../../../text/numbers";
import { earliest, latest } from "../../../text/time";
import { stepOf } from "./evaluate";

/** The ends are rounded to steps, which is precise enough and gives readable times. */
export function zoomTo({ start, end }: Interval) {
  const { range: rangeBefore, end: endBefore = Date.now() } = view.value;
  const step = stepOf({ range: Math.min(rangeBefore, 4 * (end - start)), step: undefined });
  const rounded = (time: number) => Math.round(time / step) * step;
  const range = clamp(rounded(end - start), 10, 500 * year);

  // Panning forward stops at the current time and makes the range relative to now.
  const reachesNow = end >= Date.now() - step && endBefore <= Date.now();
  navigate({ range, end: reachesNow ? undefined : clamp(rounded(end), earliest, latest) });
}

function currentInterval(): Interval {
  const { range, end = Date.now() } = view.value;
  return { start: end - range, end };
}

export const moveByHalf = (direction: number) => zoomTo(transformed(currentInterval(), 1, 0, direction / 2));
export const zoomOut = () => zoomTo(transformed(currentInterval(), 2));
export const zoomBack = () => (hasPreviousView() ? history.back() : zoomOut());
