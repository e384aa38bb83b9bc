import type { ComponentChildren } from "preact";

interface Props<Row> {
  label: string;
  rows: Row[];
  keyOf: (row: Row) => string | number;
  columns: [title: string, cell: (row: Row) => ComponentChildren, kind?: "number" | "main" | "actions"][];
}

/** A short table whose text wraps. On a phone each row becomes a block. */
export function Table<Row>({ label, rows, keyOf, columns }: Props<Row>) {
  return (
    <table class="table" aria-label={label}>
      <thead>
        <tr>
          {columns.map(([title, , kind]) => (
            <th key={title} class={kind}>
              <span class={kind === "actions" ? "sr-only" : undefined}>{title}</span>
            </th>
          ))}
        </tr>
      </thead>
      <tbody>
        {rows.map((row) => (
          <tr key={keyOf(row)}>
            {columns.map(([title, cell, kind]) => (
              <td key={title} class={kind} data-title={title}>
                {cell(row)}
              </td>
            ))}
          </tr>
        ))}
      </tbody>
    </table>
  );
}
