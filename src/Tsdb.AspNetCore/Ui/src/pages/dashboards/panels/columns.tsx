import type { Panel } from "../../../api/dashboards";
import { type Field, isCalled } from "../../../dashboards/overrides";
import type { Display } from "../../../dashboards/values";
import { labelTitle } from "../../../promql/labels";
import { clamp } from "../../../text/numbers";
import type { Column } from "../../../widgets/VirtualTable";
import { colorStyle } from "./readings";

export type FieldColumn<Row> = Column<Row> & { field: Field };

export function columnOf<Row>(key: string, field: Field, rows: Row[], display: (row: Row) => Display): FieldColumn<Row> {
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

/** Orders, hides and sorts the columns of a table as its panel specifies. @param numbered The key of the column that `sortBy` names by number. */
export function arranged<Row>(columns: FieldColumn<Row>[], { order = [], sortBy, descending }: Panel, numbered: string | undefined) {
  const rank = ({ field }: FieldColumn<Row>) => [...order, field.name].findIndex((name) => isCalled(field, name));
  const all = columns.toSorted((a, b) => rank(a) - rank(b));
  const sorted = all.find(({ key, field }) => key === numbered || isCalled(field, sortBy));
  return { columns: all.filter(({ field }) => !field.hidden), sort: sorted && { ...sorted, direction: descending ? -1 : 1 } };
}
