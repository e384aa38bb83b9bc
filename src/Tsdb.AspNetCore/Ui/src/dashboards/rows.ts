import { countValues, type Labels, nameLabel, without } from "../promql/labels";
import type { Line } from "../series/lines";

/** A row of a table. It has at most one line of each value column. */
export interface Row {
  labels: Labels;
  lines: Line[];
}

type Pair = [row: Row, added: Row];

/** Identifies the value column of a line. A PromQL query has one, and an InfluxQL statement may have several. */
export const columnKeyOf = ({ position, column = "" }: Pick<Line, "position" | "column">) => `value ${position} ${column}`;

export const labelKeyOf = (name: string) => `label ${name}`;

/** Returns the key of the column `#1`, `#2` and so on. They are counted by query, its new labels before its values, as in Grafana's old tables. */
export function numberedColumn(lines: Line[], name = ""): string | undefined {
  const keys = [...Map.groupBy(lines, ({ position }) => String(position)).values()].flatMap((own) => [
    ...[...countValues(own.map(({ labels, column }) => (column === undefined ? labels : without(labels, nameLabel)))).keys()].map(labelKeyOf),
    ...own.map(columnKeyOf),
  ]);
  return name.startsWith("#") ? [...new Set(keys)][Number(name.slice(1)) - 1] : undefined;
}

/** Joins the lines of several queries on the labels that they share, or only on those in `keys`. Every line is in at least one row. */
export function rowsOf(lines: Line[], keys?: string[]): Row[] {
  const queries = [...Map.groupBy(lines, columnKeyOf).values()];

  // Queries of different metrics are joined, unless the name distinguishes the series of one query.
  const namesMatter = queries.some((own) => own.some(({ labels }) => labels.get(nameLabel) !== own[0].labels.get(nameLabel)));
  const rowOf = (line: Line): Row => ({ labels: namesMatter ? line.labels : without(line.labels, nameLabel), lines: [line] });
  return queries.reduce((rows: Row[], own) => joined(rows, own.map(rowOf), keys), []);
}

function joined(rows: Row[], added: Row[], keys: string[] | undefined): Row[] {
  let pairs = rows.flatMap((row) => added.filter((other) => agree(row.labels, other.labels, keys)).map((other): Pair => [row, other]));

  // Equal label sets take precedence. Of the rest, many-to-many matches are ambiguous, and stay apart.
  const isEqual = ([a, b]: Pair) => a.labels.size === b.labels.size && [...a.labels].every(([name, value]) => b.labels.get(name) === value);
  const taken = new Set(pairs.filter(isEqual).flat());
  pairs = pairs.filter((pair) => isEqual(pair) || !pair.some((row) => taken.has(row)));
  const counts = new Map<Row, number>();
  for (const row of pairs.flat()) counts.set(row, (counts.get(row) ?? 0) + 1);
  pairs = pairs.filter((pair) => pair.some((row) => counts.get(row) === 1));

  const paired = new Set(pairs.flat());
  const extended = (row: Row) => (paired.has(row) ? pairs.filter(([first]) => first === row).map(merged) : [row]);
  return [...rows.flatMap(extended), ...added.filter((row) => !paired.has(row))];
}

function agree(a: Labels, b: Labels, keys: string[] | undefined): boolean {
  let isShared = !a.size && !b.size;
  for (const name of keys ?? a.keys()) {
    if (!a.has(name) || !b.has(name)) continue;
    if (a.get(name) !== b.get(name)) return false;
    isShared = true;
  }
  return isShared;
}

/** A label that is not a key may differ between the queries. It then lists their values. */
function merged([row, added]: Pair): Row {
  const labels = new Map(row.labels);
  for (const [name, value] of added.labels) {
    const present = labels.get(name) ?? value;
    labels.set(name, present === value || present.split(", ").includes(value) ? present : `${present}, ${value}`);
  }
  return { labels, lines: [...row.lines, ...added.lines] };
}
