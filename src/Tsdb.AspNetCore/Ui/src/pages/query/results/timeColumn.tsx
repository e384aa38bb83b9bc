import { isPhone } from "../../../state/preferences";
import { utc } from "../../../state/url";
import { formatExactTime, zoneName } from "../../../text/time";
import type { Column } from "../../../widgets/VirtualTable";

/** On a phone the zone moves to the title, and the caller puts the column first. @param isoOf Returns the time in RFC 3339. */
export function timeColumn<Row>(title: string, rows: Row[], isoOf: (row: Row) => string): Column<Row> {
  const zones = isPhone.value ? [...new Set(rows.map((row) => zoneName(Date.parse(isoOf(row)), utc.value)))] : [];
  const hasOneZone = zones.length === 1;
  const textOf = (row: Row) => formatExactTime(isoOf(row), utc.value).replace(hasOneZone ? / UTC.*/ : "", "");
  const longest = rows.reduce((found, row) => (isoOf(row).length > isoOf(found).length ? row : found), rows[0]);
  return {
    key: "time",
    title: hasOneZone ? `${title} (${zones[0]})` : title,
    widthPx: Math.max(hasOneZone ? 0 : 250, longest ? 16 + 7.5 * textOf(longest).length : 0),
    sortBy: (row) => Date.parse(isoOf(row)),
    cell: (row) => <span class="muted">{textOf(row)}</span>,
  };
}
