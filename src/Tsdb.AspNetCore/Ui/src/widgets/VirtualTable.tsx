import type { ComponentChildren, ComponentProps } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { isTouch } from "../state/preferences";
import { compare, compareNaturally } from "../text/strings";
import { Button } from "./Button";

export interface Column<Row> {
  key: string;
  title: ComponentChildren;
  widthPx: number;
  /** The column with `fills` takes the remaining width. */
  fills?: boolean;
  isNumber?: boolean;
  cell: (row: Row) => ComponentChildren;
  sortBy?: (row: Row) => string | number;
}

interface Props<Row> {
  label: string;
  rows: Row[];
  columns: Column<Row>[];
  /** Applies until the user sorts. Its column need not be shown. */
  defaultSort?: Pick<Column<Row>, "key" | "sortBy"> & { direction: number };
  /** How many rows are shown, after sorting. */
  limit?: number;
  /** True if the result has further rows. Such a table is not sorted, which would pass off its largest value as that of all. */
  isPart?: boolean;
  rowProps?: (row: Row) => ComponentProps<"tr">;
}

const overscanRows = 3;

function sortedBy<Row>(rows: Row[], sortBy: Column<Row>["sortBy"], direction: number): Row[] {
  if (!sortBy) return rows;
  const order = (a: string | number, b: string | number) => (typeof a === "string" ? compareNaturally(a, String(b)) : compare<string | number>(a, b));
  return rows
    .map((row) => ({ row, key: sortBy(row) }))
    .sort((a, b) => Number(Number.isNaN(a.key)) - Number(Number.isNaN(b.key)) || direction * order(a.key, b.key))
    .map(({ row }) => row);
}

/** A sortable, virtualized table with its own scroll area. */
export function VirtualTable<Row>({ label, rows: all, columns: stated, defaultSort, limit, isPart, rowProps }: Props<Row>) {
  const columns = isPart ? stated.map((column) => ({ ...column, sortBy: undefined })) : stated;
  const area = useRef<HTMLDivElement>(null);
  const [scrolledPx, setScrolled] = useState(0);
  const [heightPx, setHeight] = useState(0);
  const [chosen, setSort] = useState<Props<Row>["defaultSort"]>();
  const sort = (isPart ? undefined : (chosen ?? defaultSort)) ?? { key: "", direction: 1 };
  const sortBy = columns.find((column) => column.key === sort.key)?.sortBy ?? sort.sortBy;
  const rows = useMemo(() => sortedBy(all, sortBy, sort.direction).slice(0, limit), [all, sortBy, sort.direction, limit]);
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([{ contentRect }]) => setHeight(contentRect.height));
    if (area.current) observer.observe(area.current);
    return () => observer.disconnect();
  }, []);

  const rowPx = isTouch.value ? 44 : 28;
  const count = Math.ceil(heightPx / rowPx) + 2 * overscanRows;
  const first = Math.max(0, Math.min(Math.floor(scrolledPx / rowPx) - overscanRows, rows.length - count));
  const head = ({ key, title, widthPx, fills, isNumber, sortBy }: Column<Row>) => (
    <th
      key={key}
      class={isNumber ? "number" : undefined}
      style={{ width: fills ? "auto" : `${widthPx}px` }}
      aria-sort={key === sort.key ? (sort.direction > 0 ? "ascending" : "descending") : undefined}
    >
      {sortBy ? (
        <Button class="bare" onClick={() => setSort({ key, direction: key === sort.key ? -sort.direction : isNumber ? -1 : 1 })}>
          <bdi>{title}</bdi>
        </Button>
      ) : (
        title
      )}
    </th>
  );

  // Without a button in a header, the keyboard could not reach the area to scroll it.
  const tabIndex = columns.some((column) => column.sortBy) ? undefined : 0;
  return (
    <div class="virtual-table" tabIndex={tabIndex} ref={area} onScroll={(event) => setScrolled(event.currentTarget.scrollTop)}>
      <div style={{ height: `${(rows.length + 1) * rowPx}px`, paddingTop: `${first * rowPx}px` }}>
        <table
          aria-label={label}
          aria-rowcount={rows.length + 1}
          style={{ "--row": `${rowPx}px`, minWidth: `${columns.reduce((sum, column) => sum + column.widthPx, 0)}px` }}
        >
          <thead>
            <tr aria-rowindex={1}>{columns.map(head)}</tr>
          </thead>
          <tbody>
            {rows.slice(first, first + count).map((row, i) => (
              <tr key={first + i} aria-rowindex={first + i + 2} {...rowProps?.(row)}>
                {columns.map(({ key, isNumber, cell }) => (
                  <td key={key} class={isNumber ? "number" : undefined}>
                    {cell(row)}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </div>
  );
}
