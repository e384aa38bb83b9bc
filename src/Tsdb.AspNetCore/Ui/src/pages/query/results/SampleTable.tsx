import { useMemo, useState } from "preact/hooks";
import { type Labels, splitLabels } from "../../../promql/labels";
import { exactSamples, type TargetResponse } from "../../../series/response";
import { utc } from "../../../state/url";
import { formatCount, parseValue } from "../../../text/numbers";
import { matchesSearch } from "../../../text/strings";
import { formatTime } from "../../../text/time";
import { Button, copy } from "../../../widgets/Button";
import { Search } from "../../../widgets/Form";
import { Menu } from "../../../widgets/Menu";
import { type Column, VirtualTable } from "../../../widgets/VirtualTable";
import { maxRows } from "../model/evaluate";
import { CommonLabels, labelColumns } from "./labelCells";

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
      for (const [time, value] of exactSamples(series)) if (rows.push({ labels: series.labels, position, time, value }) > maxRows) return rows;
    }
  }
  return rows;
}

function layoutOf(responses: TargetResponse[]) {
  const all = responses.flatMap(({ position, series }) => series.map(({ labels }) => ({ labels, position })));
  const { common, differing } = splitLabels(all.map(({ labels }) => labels));
  const columns: Column<Row>[] = [
    ...labelColumns(all, differing, (row: Row) => row),
    { key: "time", title: "Time", widthPx: 250, sortBy: (row) => row.time, cell: (row) => <span class="muted">{formatTime(row.time, utc.value)}</span> },
    { key: "value", title: "Value", widthPx: 200, isNumber: true, sortBy: (row) => parseValue(row.value), cell: valueCell },
  ];
  return { common, columns };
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
  const { common, columns } = useMemo(() => layoutOf(responses), [responses]);
  const rows = useMemo(() => rowsOf(responses, search), [responses, search]);
  return (
    <div class="samples">
      <div class="row wrapping table-head">
        <CommonLabels labels={common} />
        {rows.length > maxRows && <span class="muted">Showing the first {formatCount(maxRows)} rows. Search for a series, or export all rows.</span>}
        <Search label="Search series" value={search} onInput={setSearch} />
      </div>
      <VirtualTable label="Samples" rows={rows.slice(0, maxRows)} columns={columns} />
    </div>
  );
}
