import { day, hour, minute, second, year } from "../text/duration";
import { wallClock } from "../text/time";

const months = "Jan Feb Mar Apr May Jun Jul Aug Sep Oct Nov Dec".split(" ");

/** Each tick shows the unit that varies between ticks, and below it the larger unit when that changes. */
export function timeLabels(ticks: number[], distance: number, utc: boolean): string[] {
  const parts = ticks.map((time) => {
    // A daylight saving change can put a day's tick 1 h before midnight.
    const clock = wallClock(distance >= day ? time + 3 * hour : time, utc);
    const month = months[Number(clock.slice(5, 7)) - 1];
    const date = `${month} ${Number(clock.slice(8, 10))}`;
    if (distance >= year) return [clock.slice(0, 4), ""];
    if (distance >= day) return [distance >= 28 * day ? month : date, clock.slice(0, 4)];
    return [clock.slice(11, distance >= minute ? 16 : distance >= second ? 19 : 23), date];
  });
  return parts.map(([small, large], i) => (large && large !== parts[i - 1]?.[1] ? `${small}\n${large}` : small));
}
