import { isPhone } from "../../../state/preferences";
import { utc } from "../../../state/url";
import { formatTime, wallClock, zoneName } from "../../../text/time";
import type { Column } from "../../../widgets/VirtualTable";

/** On a phone the zone moves to the title, and the caller puts the column first: further right, the last column would cover it. */
export function timeColumn<Row>(title: string, rows: Row[], timeOf: (row: Row) => number): Column<Row> {
  const zones = isPhone.value ? [...new Set(rows.map((row) => zoneName(timeOf(row), utc.value)))] : [];
  const hasOneZone = zones.length === 1;
  const textOf = (row: Row) => (hasOneZone ? wallClock(timeOf(row), utc.value).replace(".000", "") : formatTime(timeOf(row), utc.value));
  return {
    key: "time",
    title: hasOneZone ? `${title} (${zones[0]})` : title,
    widthPx: hasOneZone ? 16 + 7.5 * Math.max(...rows.map((row) => textOf(row).length)) : 250,
    sortBy: timeOf,
    cell: (row) => <span class="muted">{textOf(row)}</span>,
  };
}
