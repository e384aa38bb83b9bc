import { useMemo, useState } from "preact/hooks";
import { type Labels, splitLabels } from "../../../promql/labels";
import { type Answered, exactSamples } from "../../../series/answer";
import { utc } from "../../../state/address";
import { formatCount, parseValue } from "../../../text/numbers";
import { formatTime } from "../../../text/time";
import { matchesSearch } from "../../../text/words";
import { Button, copy } from "../../../widgets/Button";
import { Search } from "../../../widgets/Form";
import { type Column, LongTable } from "../../../widgets/LongTable";
import { Menu } from "../../../widgets/Menu";
import { mostRows } from "../model/evaluate";
import { CommonLabels, labelColumns } from "./labelCells";

interface Row {
  labels: Labels;
  position: number;
  time: number;
  value: string;
}

/** Returns at most `maxRows` + 1 rows; the extra row signals truncation. */
function rowsOf(answers: Answered[], search: string): Row[] {
  const rows: Row[] = [];
  for (const { position, series: all } of answers) {
    for (const series of all.filter(({ labels }) => !search || matchesSearch([...labels].map((pair) => pair.join("=")).join(" "), search))) {
      for (const [time, value] of exactSamples(series)) if (rows.push({ labels: series.labels, position, time, value }) > mostRows) return rows;
    }
  }
  return rows;
}

function layoutOf(answers: Answered[]) {
  const all = answers.flatMap(({ position, series }) => series.map(({ labels }) => ({ labels, position })));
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

export function SampleTable({ answers }: { answers: Answered[] }) {
  const [search, setSearch] = useState("");
  const { common, columns } = useMemo(() => layoutOf(answers), [answers]);
  const rows = useMemo(() => rowsOf(answers, search), [answers, search]);
  return (
    <div class="samples">
      <div class="row wrapping table-head">
        <CommonLabels labels={common} />
        {rows.length > mostRows && <span class="muted">Showing the first {formatCount(mostRows)} rows. Search for a series, or export all rows.</span>}
        <Search label="Search series" value={search} onInput={setSearch} />
      </div>
      <LongTable label="Samples" rows={rows.slice(0, mostRows)} columns={columns} />
    </div>
  );
}
