import { useMemo } from "preact/hooks";
import { fieldResolver } from "../../../dashboards/overrides";
import { columnKeyOf, labelKeyOf, numberedColumn, type Row, rowsOf } from "../../../dashboards/rows";
import { displayOfLabel, displayOfLine } from "../../../dashboards/values";
import { interpolateText } from "../../../dashboards/variables";
import { countValues } from "../../../promql/labels";
import type { Line } from "../../../series/lines";
import { queryLetter } from "../../../series/response";
import { utc } from "../../../state/url";
import { formatValue } from "../../../text/numbers";
import { VirtualTable } from "../../../widgets/VirtualTable";
import { arranged, columnOf, type FieldColumn } from "./columns";
import { type BodyProps, useLines } from "./useLines";

/** A column for each label and for each query. */
export function TablePanel(props: BodyProps) {
  const { panel, bindings, data } = props;
  const lines = useLines(props);
  const { rows, columns, sort } = useMemo(() => {
    const { queries = [] } = panel;
    const rows = rowsOf(lines, panel.join);
    const resolve = fieldResolver(panel, bindings);
    const labelColumns = [...countValues(rows.map(({ labels }) => labels)).keys()].map((name): FieldColumn<Row> => {
      const field = resolve({ name });
      const sortBy = ({ labels }: Row) => labels.get(name) ?? "";
      return { ...columnOf(labelKeyOf(name), field, rows, (row) => displayOfLabel(sortBy(row), field)), sortBy };
    });
    const valueColumns = queries.flatMap(({ legend = "" }, position) => {
      const title = interpolateText(legend.replace(/\{\{[^{}]*\}\}/g, ""), bindings).trim();
      const own = [...new Set(data.responses.at(position)?.series.map(({ source }) => source?.column))];
      return (own.length ? own : [undefined]).map((column): FieldColumn<Row> => {
        const isAlias = column === undefined || (own.length === 1 && !/\$|\[\[/.test(title));
        const field = resolve({ name: (isAlias && title) || column || (queries.length > 1 ? `Value ${queryLetter(position)}` : "Value"), position });
        const key = columnKeyOf({ position, column });
        const ofLine =
          <T,>(present: (line: Line) => T, missing: T) =>
          (row: Row) => {
            const line = row.lines.find((line) => columnKeyOf(line) === key);
            return line ? present(line) : missing;
          };
        const shown = (line: Line) => {
          const value = displayOfLine(line, field, utc.value);
          return line.latest?.isOverdue ? { text: `${value.text} (ended)` } : value;
        };
        const display = ofLine(shown, { text: field.noValue ?? formatValue(NaN) });
        return { ...columnOf(key, field, rows, display), isNumber: true, sortBy: ofLine((line) => line.text ?? line.reduced, NaN) };
      });
    });
    return { rows, ...arranged([...labelColumns, ...valueColumns], panel, numberedColumn(lines, panel.sortBy)) };
  }, [lines, utc.value]);
  const isPart = data.responses.some(({ isTruncated }) => isTruncated) || data.responses.flatMap(({ series }) => series).length > lines.length;
  return <VirtualTable label={panel.title || "Values"} rows={rows} columns={columns} defaultSort={sort} isPart={isPart} />;
}
