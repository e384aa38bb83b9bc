import { useEffect, useMemo, useState } from "preact/hooks";
import { cursorTime, highlightedLineId, pointAt } from "../../../chart/cursor";
import { Swatch } from "../../../chart/Swatch";
import { labelsText } from "../../../promql/labels";
import type { Grid } from "../../../series/grid";
import type { Line } from "../../../series/lines";
import { queryLetter } from "../../../series/response";
import { isPhone, isTouch, toggled } from "../../../state/preferences";
import { replaceView, view } from "../../../state/url";
import { formatValue } from "../../../text/numbers";
import { matchesSearch } from "../../../text/strings";
import { Button } from "../../../widgets/Button";
import { Search } from "../../../widgets/Form";
import { type Column, VirtualTable } from "../../../widgets/VirtualTable";
import type { Result } from "../model/evaluate";
import { type LegendRow, legendRows } from "../model/presentation";
import { CommonLabels, labelColumns } from "./labelCells";

const isolate = ({ id }: Line) => replaceView({ only: view.value.only === id ? "" : id });

function toggle({ id }: Line) {
  const hidden = view.value.only ? legendRows.value.filter((row) => !row.isShown).map((row) => row.line.id) : view.value.hide;
  replaceView({ only: "", hide: toggled(hidden, id) });
}

function highlight(line?: Line) {
  highlightedLineId.value = line?.id;
}

const rowProps = ({ line, isShown }: LegendRow) => ({
  class: isShown ? undefined : "hidden-line",
  onPointerMove: (event: PointerEvent) => event.pointerType !== "touch" && highlight(line),
  onPointerLeave: () => highlight(),
  onClick(event: MouseEvent) {
    const selection = getSelection();
    const isSelecting = selection?.type === "Range" && selection.containsNode(event.currentTarget as Node, true);
    if (!isSelecting && !(event.target as Element).closest("button:not(.key), label, .menu")) (event.ctrlKey || event.metaKey ? toggle : isolate)(line);
  },
});

function figuresText({ lines, hasSeveralQueries }: Result): string {
  const ofSamples = [...new Set(lines.filter((line) => line.isOfSamples).map((line) => (hasSeveralQueries ? queryLetter(line.position) : line.column)))];
  if (lines.every((line) => line.isOfSamples)) return "Figures of the samples";
  return `Figures of the result${ofSamples.length ? `; for ${ofSamples.join(", ")}, of the samples` : ""}`;
}

export function Legend({ shown }: { shown: Result }) {
  const [search, setSearch] = useState("");
  const all = legendRows.value;
  const rows = useMemo(
    () =>
      all
        .filter((row) => !search || matchesSearch([...row.title].map((pair) => pair.join("=")).join(" "), search))
        .sort((a, b) => b.line.prominence - a.line.prominence),
    [all, search],
  );
  const columns = useMemo(() => columnsOf(shown), [shown, isPhone.value]);
  const hiddenCount = all.filter((row) => !row.isShown).length;
  useEffect(() => () => highlight(), [shown.lines.length]);
  return (
    <div class="legend">
      <div class="row wrapping table-head">
        <CommonLabels labels={shown.common} />
        <span class="muted figures-of">{figuresText(shown)}</span>
        {hiddenCount > 0 && (
          <Button class="quiet" onClick={() => replaceView({ hide: [], only: "" })}>
            Show {hiddenCount} hidden
          </Button>
        )}
        {(all.length > 1 || search) && <Search label="Search series" value={search} onInput={setSearch} />}
      </div>
      <VirtualTable label="Series" rows={rows} columns={columns} rowProps={rowProps} />
    </div>
  );
}

function columnsOf({ lines, differing, grid, targets }: Result): Column<LegendRow>[] {
  const statColumn = (key: "min" | "mean" | "max" | "last", title: string): Column<LegendRow> => ({
    key,
    title,
    widthPx: 116,
    isNumber: true,
    sortBy: ({ line }) => line[key],
    cell: ({ line }) => <span class="muted">{formatValue(line[key], line.unit)}</span>,
  });
  return [
    { key: "shown", title: <span class="sr-only">Visible</span>, widthPx: isTouch.value ? 96 : 72, cell: keyCell },
    ...labelColumns(lines, differing, targets, (row: LegendRow) => row.line),
    ...(isPhone.value ? [] : [statColumn("min", "Min"), statColumn("mean", "Mean"), statColumn("max", "Max")]),
    { ...statColumn("last", "Last"), title: <ValueTitle />, cell: ({ line }) => <Value line={line} grid={grid} /> },
  ];
}

const keyCell = ({ line, style, title, isShown }: LegendRow) => (
  <>
    <label class="key">
      <input type="checkbox" aria-label={`Show ${labelsText(title)}`} checked={isShown} onChange={() => toggle(line)} />
    </label>
    <button type="button" class="bare key" aria-label={`Isolate ${labelsText(title)}`}>
      <Swatch style={style} />
    </button>
  </>
);

// Separate components, so that moving the cursor re-renders only these cells.
const ValueTitle = () => <>{cursorTime.value === undefined ? "Last" : "At cursor"}</>;
function Value({ line, grid }: { line: Line; grid: Grid }) {
  const value = cursorTime.value === undefined ? line.last : (line.values[pointAt(line, false, cursorTime.value, grid) ?? -1] ?? NaN);
  return <>{formatValue(value, line.unit)}</>;
}
