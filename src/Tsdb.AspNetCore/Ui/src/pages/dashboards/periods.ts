import type { Dashboard } from "../../api/dashboards";
import { formatDuration, hour, parseDuration } from "../../text/duration";
import { isoTime, type Period, parseTime } from "../../text/time";

type StoredPeriod = Pick<Dashboard, "range" | "end">;

/** The time range with which a dashboard opens. */
export const periodOf = ({ range = "", end = "" }: StoredPeriod): Period => ({ range: parseDuration(range) ?? hour, end: parseTime(end, true) });

export const storedPeriod = ({ range, end }: Period): StoredPeriod => ({ range: formatDuration(range), end: end === undefined ? undefined : isoTime(end) });

/**
 * Returns the time ranges that a dashboard may have once a chart is added. The first keeps the chart's data in view.
 * @param present Undefined for a new dashboard.
 */
export function periodsAfterAdding(chart: Period, present: Period | undefined, now = Date.now()): Period[] {
  if (!present) return chart.end === undefined ? [chart] : [chart, { range: chart.range, end: undefined }];
  if (chart.end === undefined && present.end === undefined) return [present];

  const start = Math.min((chart.end ?? now) - chart.range, (present.end ?? now) - present.range);
  const end = Math.max(chart.end ?? now, present.end ?? now);
  if (end - start === present.range) return [present];
  const both = chart.end === undefined ? { range: Math.ceil((now - start) / hour) * hour, end: undefined } : { range: end - start, end };
  return [both, present];
}
