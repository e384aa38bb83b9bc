import { useMemo } from "preact/hooks";
import { isNumber, isTimeAt } from "../../../influxql/tables";
import { nameLabel, splitLabels } from "../../../promql/labels";
import type { Cell, Table } from "../../../series/response";
import { isPhone } from "../../../state/preferences";
import { utc } from "../../../state/url";
import { clamp, formatCount } from "../../../text/numbers";
import { type Column, VirtualTable } from "../../../widgets/VirtualTable";
import { maxRows } from "../model/evaluate";
import { CommonLabels } from "./labelCells";
import { timeColumn } from "./timeColumn";

interface Row {
  table: Table;
  cells: Cell[];
}

const labelsOf = ({ name, tags }: Table) => new Map([...(name ? [[nameLabel, name] as const] : []), ...tags]);

function columnOf(key: string, title: string, rows: Row[], cellOf: (row: Row) => Cell): Column<Row> {
  const textOf = (row: Row) => String(cellOf(row) ?? "");
  const isNumeric = rows.every((row) => cellOf(row) === null || isNumber(cellOf(row)));
  const hasNumbers = rows.at(0)?.cells.slice(1).some(isNumber); // on a phone, text leaves room for them
  const length = rows.reduce((longest, row) => Math.max(longest, textOf(row).length), title.length + 2);
  return {
    key,
    title,
    widthPx: clamp(24 + 8 * length, 60, isPhone.value ? (isNumeric || !hasNumbers ? 170 : 110) : 640),
    isNumber: isNumeric,
    sortBy: isNumeric ? (row) => Number(cellOf(row) ?? NaN) : textOf,
    cell: (row) => <bdi title={textOf(row)}>{textOf(row)}</bdi>,
  };
}

function fieldOf(table: Table, index: number, rows: Row[]): Column<Row> {
  const [key, title] = [`column ${index}`, table.columns[index]];
  if (!isTimeAt(table, index)) return columnOf(key, table.types?.[index] === "duration" ? `${title} (s)` : title, rows, (row) => row.cells[index]);
  const hasValue = (row: Row) => row.cells[index] !== null;
  const column = timeColumn(title, rows.filter(hasValue), (row) => String(row.cells[index]));
  return { ...column, key, cell: (row) => hasValue(row) && <span title={String(row.cells[index])}>{column.cell(row)}</span> };
}

function layoutOf(tables: Table[]) {
  const all = tables.flatMap((table) => table.rows.map((cells) => ({ table, cells })));
  const rows = all.slice(0, maxRows);
  const { common, differing } = splitLabels(tables.map(labelsOf));
  const tags = differing.map((name) => columnOf(`tag ${name}`, name === nameLabel ? "name" : name, rows, (row) => labelsOf(row.table).get(name) ?? ""));
  const fields = tables[0].columns.map((_, i) => fieldOf(tables[0], i, rows));
  const time = fields.filter((_, i) => tables[0].columns[i] === "time" && isTimeAt(tables[0], i));
  const columns = [...time, ...tags, ...fields.filter((field) => !time.includes(field))];
  return { common, columns, rows, isCut: all.length > rows.length };
}

/** The rows of an InfluxQL or SQL response. The series of a statement share a table if they have the same columns. */
export function InfluxTables({ tables, isPart }: { tables: Table[]; isPart: boolean }) {
  const layouts = useMemo(
    () => [...Map.groupBy(tables, ({ statement, columns }) => JSON.stringify([statement, columns])).values()].map(layoutOf),
    [tables, isPhone.value, utc.value],
  );
  return (
    <>
      {[...layouts.entries()].map(([key, { common, columns, rows, isCut }]) => (
        <div key={key} class="samples unpinned">
          <div class="row wrapping table-head">
            <CommonLabels labels={common} />
            {isCut && <span class="muted">Showing the first {formatCount(maxRows)} rows.</span>}
          </div>
          <VirtualTable label="Rows" rows={rows} columns={columns} isPart={isPart || isCut} />
        </div>
      ))}
    </>
  );
}
