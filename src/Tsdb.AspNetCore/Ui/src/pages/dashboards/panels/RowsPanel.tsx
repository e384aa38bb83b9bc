import { useMemo } from "preact/hooks";
import { fieldResolver } from "../../../dashboards/overrides";
import { displayOf, displayOfLabel } from "../../../dashboards/values";
import { mergedRows } from "../../../influxql/rows";
import { isNumber } from "../../../influxql/tables";
import type { Cell } from "../../../series/response";
import { utc } from "../../../state/url";
import { formatCount } from "../../../text/numbers";
import { formatExactTime } from "../../../text/time";
import { VirtualTable } from "../../../widgets/VirtualTable";
import { maxRows } from "../../query/model/evaluate";
import { arranged, columnOf } from "./columns";
import type { BodyProps } from "./useLines";

type Row = Map<string, Cell>;

/** A table of the rows of InfluxQL or SQL. */
export function RowsPanel({ panel, bindings, data }: BodyProps) {
  const { rows, columns, sort } = useMemo(() => {
    const merged = mergedRows(data.responses);
    const { rows } = merged;
    const resolve = fieldResolver(panel, bindings);
    const columns = merged.columns.map(({ key, name, position, type }) => {
      const field = resolve({ name, position });
      const cellOf = (row: Row) => row.get(key) ?? null;
      const isNumeric = rows.every((row) => cellOf(row) === null || isNumber(cellOf(row)));
      const display = (row: Row) => {
        const cell = cellOf(row);
        if (cell === null) return { text: field.noValue ?? "" };
        if (type === "timestamp") return { text: formatExactTime(String(cell), data.areDates || utc.value) };

        // Without a unit, a number may be an identifier, so only a long fraction is rounded.
        if (typeof cell !== "number") return displayOfLabel(String(cell), field);
        const shown = displayOf(cell, field, undefined, utc.value);
        return field.unit || field.scale || field.mappings
          ? shown
          : { ...shown, text: String(Number.isInteger(cell) ? cell : Number(cell.toPrecision(Math.max(6, cell.toFixed(2).length - 1)))) };
      };
      const sortBy = (row: Row) => {
        if (type === "timestamp") return Date.parse(String(cellOf(row)));
        return isNumeric ? Number(cellOf(row) ?? NaN) : String(cellOf(row) ?? "");
      };
      return { ...columnOf(key, field, rows.slice(0, maxRows), display), isNumber: isNumeric, sortBy };
    });
    return { rows, ...arranged(columns, panel, columns.find((_, i) => panel.sortBy === `#${i + 1}`)?.key) };
  }, [panel, bindings, data, utc.value]);
  return (
    <>
      {rows.length > maxRows && (
        <p class="muted">
          Showing the first {formatCount(maxRows)} of {formatCount(rows.length)} rows.
        </p>
      )}
      <VirtualTable
        label={panel.title || "Rows"}
        rows={rows}
        columns={columns}
        defaultSort={sort}
        limit={maxRows}
        isPart={data.responses.some(({ lacksRows }) => lacksRows)}
      />
    </>
  );
}
