import { useMemo } from "preact/hooks";
import { type Field, fieldResolver, isCalled } from "../../../dashboards/overrides";
import { columnKeyOf, labelKeyOf, numberedColumn, type Row, rowsOf } from "../../../dashboards/rows";
import { type Display, displayOfLabel, displayOfLine, reduced } from "../../../dashboards/values";
import { interpolateText } from "../../../dashboards/variables";
import { countValues, labelTitle } from "../../../promql/labels";
import type { Line } from "../../../series/lines";
import { queryLetter } from "../../../series/response";
import { utc } from "../../../state/url";
import { clamp, formatValue } from "../../../text/numbers";
import { type Column, VirtualTable } from "../../../widgets/VirtualTable";
import { colorStyle } from "./readings";
import { type BodyProps, useLines } from "./useLines";

type FieldColumn = Column<Row> & { field: Field };

function columnOf(key: string, field: Field, rows: Row[], display: (row: Row) => Display): FieldColumn {
  const title = labelTitle(field.name);
  const cell = (row: Row) => {
    const { text, color } = display(row);
    return (
      <bdi title={text} style={colorStyle(color)}>
        {text}
      </bdi>
    );
  };
  const length = Math.max(title.length + 1, ...rows.map((row) => display(row).text.length));
  return { key, field, title, cell, widthPx: clamp(24 + 7.5 * length, 64, 280) };
}

/** A column for each label and for each query. */
export function TablePanel(props: BodyProps) {
  const { panel, bindings } = props;
  const lines = useLines(props);
  const { rows, columns, sort } = useMemo(() => {
    const { queries = [], order = [] } = panel;
    const rows = rowsOf(lines, panel.join);
    const resolve = fieldResolver(panel, bindings);
    const labelColumns = [...countValues(rows.map(({ labels }) => labels)).keys()].map((name): FieldColumn => {
      const field = resolve({ name });
      const sortBy = ({ labels }: Row) => labels.get(name) ?? "";
      return { ...columnOf(labelKeyOf(name), field, rows, (row) => displayOfLabel(sortBy(row), field)), sortBy };
    });
    const valueColumns = queries.flatMap(({ legend = "" }, position) => {
      const title = interpolateText(legend.replace(/\{\{[^{}]*\}\}/g, ""), bindings).trim();
      const own = [...new Set(lines.filter((line) => line.position === position).map(({ column }) => column))];
      return (own.length ? own : [undefined]).map((column): FieldColumn => {
        const isAlias = column === undefined || (own.length === 1 && !/\$|\[\[/.test(title));
        const field = resolve({ name: (isAlias && title) || column || (queries.length > 1 ? `Value ${queryLetter(position)}` : "Value"), position });
        const key = columnKeyOf({ position, column });
        const ofLine =
          <T,>(present: (line: Line) => T, missing: T) =>
          (row: Row) => {
            const line = row.lines.find((line) => columnKeyOf(line) === key);
            return line ? present(line) : missing;
          };
        const display = ofLine((line) => displayOfLine(line, panel.reduce, field, utc.value), { text: field.noValue ?? formatValue(NaN) });
        return { ...columnOf(key, field, rows, display), isNumber: true, sortBy: ofLine((line) => line.text ?? reduced(line, panel.reduce), NaN) };
      });
    });
    const rank = ({ field }: FieldColumn) => [...order, field.name].findIndex((name) => isCalled(field, name));
    const all = [...labelColumns, ...valueColumns].sort((a, b) => rank(a) - rank(b));
    const numbered = numberedColumn(lines, panel.sortBy);
    const sorted = all.find(({ key, field }) => key === numbered || isCalled(field, panel.sortBy));
    return { rows, columns: all.filter(({ field }) => !field.hidden), sort: sorted && { ...sorted, direction: panel.descending ? -1 : 1 } };
  }, [lines, utc.value]);
  return <VirtualTable label={panel.title || "Values"} rows={rows} columns={columns} defaultSort={sort} />;
}
