import { useMemo, useState } from "preact/hooks";
import { type Labels, splitLabels } from "../../../promql/labels";
import { exactSamples, type TargetResponse } from "../../../series/response";
import { isPhone } from "../../../state/preferences";
import { utc } from "../../../state/url";
import { clamp, formatCount, parseValue } from "../../../text/numbers";
import { matchesSearch } from "../../../text/strings";
import { formatTime, isoTime } from "../../../text/time";
import { Button, copy } from "../../../widgets/Button";
import { Search } from "../../../widgets/Form";
import { Menu } from "../../../widgets/Menu";
import { type Column, VirtualTable } from "../../../widgets/VirtualTable";
import { maxRows } from "../model/evaluate";
import { CommonLabels, labelColumns } from "./labelCells";
import { timeColumn } from "./timeColumn";

interface Row {
  labels: Labels;
  position: number;
  time: number;
  value: string;
}

/** Returns at most `maxRows` + 1 rows; the extra row signals truncation. */
function rowsOf(responses: TargetResponse[], search: string): Row[] {
  const rows: Row[] = [];
  for (const { position, series: all } of responses) {
    for (const series of all.filter(({ labels }) => !search || matchesSearch([...labels].map((pair) => pair.join("=")).join(" "), search))) {
      for (const [time, value] of exactSamples(series)) {
        if (rows.push({ labels: series.labels, position, time, value }) > maxRows) return rows;
      }
    }
  }
  return rows;
}

/** On a phone, a time that all rows share is shown once, which leaves its width to the labels. */
function layoutOf(responses: TargetResponse[]) {
  const all = responses.flatMap(({ position, series }) => series.map(({ labels }) => ({ labels, position })));
  const { common, differing } = splitLabels(all.map(({ labels }) => labels));
  const labels = labelColumns(all, differing, responses, (row: Row) => row);
  const rows = isPhone.value ? rowsOf(responses, "") : [];
  const time = timeColumn("Time", rows, (row) => isoTime(row.time));
  const widthPx = isPhone.value ? clamp(24 + 8 * Math.max(...rows.map((row) => row.value.length)), 72, 180) : 200;
  const value: Column<Row> = { key: "value", title: "Value", widthPx, isNumber: true, sortBy: (row) => parseValue(row.value), cell: valueCell };
  if (!isPhone.value) return { common, columns: [...labels, time, value] };
  const hasOneTime = rows.every((row) => row.time === rows[0].time);
  return hasOneTime ? { common, sharedTime: rows.at(0)?.time, columns: [...labels, value] } : { common, columns: [time, ...labels, value] };
}

/** A long value, such as a histogram, opens in a popover with one line per bucket. */
const valueCell = ({ value }: Row) =>
  value.length <= 25 ? (
    value
  ) : (
    <Menu class="bare dotted" label={value}>
      {() => (
        <>
          <pre>{value.replaceAll(" ", "\n")}</pre>
          <Button class="item" onClick={() => copy(value)}>
            Copy
          </Button>
        </>
      )}
    </Menu>
  );

export function SampleTable({ responses }: { responses: TargetResponse[] }) {
  const [search, setSearch] = useState("");
  const { common, sharedTime, columns } = useMemo(() => layoutOf(responses), [responses, isPhone.value, utc.value]);
  const rows = useMemo(() => rowsOf(responses, search), [responses, search]);
  return (
    <div class="samples">
      <div class="row wrapping table-head">
        <CommonLabels labels={common} />
        {sharedTime !== undefined && <span class="muted">{formatTime(sharedTime, utc.value)}</span>}
        {rows.length > maxRows && <span class="muted">Showing the first {formatCount(maxRows)} rows. Search for a series, or export all rows.</span>}
        <Search label="Search series" value={search} onInput={setSearch} />
      </div>
      <VirtualTable
        label="Samples"
        rows={rows}
        columns={columns}
        limit={maxRows}
        isPart={rows.length > maxRows || responses.some(({ isTruncated }) => isTruncated)}
      />
    </div>
  );
}
