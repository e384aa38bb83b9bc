import { queryChart } from "../api/charts";
import { type Labels, labelsText, quote } from "../promql/labels";
import { day, formatDuration, minute } from "../text/duration";
import { type Episode, episodesOf } from "./episodes";

export const historyRange = 7 * day;
export const maxSeries = 50;

const keyOf = (labels: Labels) => labelsText(new Map([...labels].sort()));

/** The firings of an alert, newest first, to the minute or to its interval. Only those of `firing` have no end. */
export async function loadFirings(
  name: string,
  interval: number,
  firing: Labels[],
  signal: AbortSignal,
): Promise<{ episodes: Episode[]; isTruncated: boolean }> {
  const step = Math.max(minute, interval);
  const end = Date.now();
  const grid = { start: end - Math.ceil(historyRange / step) * step, end, step };
  const query = `max without (alertname, alertstate) (present_over_time(ALERTS{alertname=${quote(name)},alertstate="firing"}[${formatDuration(step)}]))`;
  const { series, isTruncated = false } = await queryChart({ query, limit: maxSeries }, grid, signal, end);
  const present = { kind: "above", threshold: 0, duration: 0 } as const;
  const episodes = series.flatMap((one) => episodesOf(one, end, present)).sort((a, b) => b.start - a.start);

  // The last step also has the alerts that were resolved during it.
  const open = new Set(firing.map(keyOf));
  return { episodes: episodes.map((one) => (open.has(keyOf(one.labels)) ? one : { ...one, end: one.end ?? end + step })), isTruncated };
}
