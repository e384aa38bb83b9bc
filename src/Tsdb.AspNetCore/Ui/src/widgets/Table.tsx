import { type ComponentChildren, Fragment } from "preact";

interface Props<Row> {
  label: string;
  rows: Row[];
  keyOf: (row: Row) => string | number;
  columns: [title: string, cell: (row: Row) => ComponentChildren, kind?: "number" | "main" | "actions"][];
  /** Content shown at full width below a row, if any. */
  detailsOf?: (row: Row) => ComponentChildren;
}

/** A short table whose text wraps. On a phone each row becomes a block. */
export function Table<Row>({ label, rows, keyOf, columns, detailsOf }: Props<Row>) {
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
        {rows.map((row) => {
          const details = detailsOf?.(row);
          return (
            <Fragment key={keyOf(row)}>
              <tr>
                {columns.map(([title, cell, kind]) => (
                  <td key={title} class={kind} data-title={title}>
                    {cell(row)}
                  </td>
                ))}
              </tr>
              {details && (
                <tr class="details">
                  <td class="main" colSpan={columns.length}>
                    {details}
                  </td>
                </tr>
              )}
            </Fragment>
          );
        })}
      </tbody>
    </table>
  );
}
