import { useMemo } from "preact/hooks";
import { interpolateText } from "../../../dashboards/variables";
import { countValues, labelsText, labelTitle, nameLabel, without } from "../../../promql/labels";
import { groupBy } from "../../../series/groupBy";
import { queryLetter } from "../../../series/response";
import { clamp, formatValue } from "../../../text/numbers";
import { type Column, VirtualTable } from "../../../widgets/VirtualTable";
import { type BodyProps, type NamedLine, useLines } from "./useLines";

const widthFor = (texts: string[]) => clamp(24 + 7.5 * Math.max(...texts.map((text) => text.length)), 64, 280);

/** A row for each label set, with a column for each query. */
export function TablePanel(props: BodyProps) {
  const { panel, bindings } = props;
  const lines = useLines(props);
  const { rows, columns } = useMemo(() => {
    const { queries = [], reduce = "last" } = panel;

    // Queries of different metrics are joined, unless the name distinguishes the series of one query.
    const namesMatter = [...groupBy(lines, ({ position }) => String(position)).values()].some((own) =>
      own.some(({ labels }) => labels.get(nameLabel) !== own[0].labels.get(nameLabel)),
    );
    const labelsOf = ({ labels }: NamedLine) => (namesMatter ? labels : without(labels, nameLabel));
    const labelColumns = [...countValues(lines.map(labelsOf))].map(([name, values]): Column<NamedLine[]> => {
      const text = ([{ labels }]: NamedLine[]) => labels.get(name) ?? "";
      const cell = (row: NamedLine[]) => <bdi title={text(row)}>{text(row)}</bdi>;
      return { key: `label ${name}`, title: labelTitle(name), widthPx: widthFor([name, ...values.keys()]), cell, sortBy: text };
    });
    const valueColumns = queries.map(({ legend = "" }, position): Column<NamedLine[]> => {
      const title =
        interpolateText(legend.replace(/\{\{[^{}]*\}\}/g, ""), bindings).trim() || (queries.length > 1 ? `Value ${queryLetter(position)}` : "Value");
      const lineOf = (row: NamedLine[]) => row.find((line) => line.position === position);
      const sortBy = (row: NamedLine[]) => lineOf(row)?.[reduce] ?? NaN;
      const cell = (row: NamedLine[]) => formatValue(sortBy(row), lineOf(row)?.unit, 4);
      return { key: `query ${position}`, title, widthPx: Math.max(96, widthFor([title])), isNumber: true, cell, sortBy };
    });
    return { rows: [...groupBy(lines, (line) => labelsText(labelsOf(line))).values()], columns: [...labelColumns, ...valueColumns] };
  }, [lines, panel.reduce]);
  return <VirtualTable label={panel.title || "Values"} rows={rows} columns={columns} />;
}
