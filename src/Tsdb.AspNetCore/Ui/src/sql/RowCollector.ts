import { latestOf } from "../influxql/ages";
import { isNumber, parseExactly } from "../influxql/tables";
import { nameLabel } from "../promql/labels";
import { maxLines } from "../series/lines";
import type { Cell, Series, Table } from "../series/response";

interface Column {
  name: string;
  type: string;
  role?: string;
  fields?: Column[];
}

const billion = 1_000_000_000n;
const fractionText = (nanoseconds: bigint) => `.${String(nanoseconds).padStart(9, "0")}`.replace(/\.?0*$/, "");

function timestampText(nanoseconds: bigint): string {
  const fraction = ((nanoseconds % billion) + billion) % billion;
  return new Date(Number((nanoseconds - fraction) / 1_000_000n)).toISOString().replace(".000", fractionText(fraction));
}

/** Times become exact text, and durations seconds. */
function cellOf(value: unknown, { type, fields = [] }: Column): Cell {
  if (value === null) return null;
  switch (type) {
    case "timestamp":
      return timestampText(BigInt((value as string).split(" ")[0])); // an offset may follow, but the page has its own zone
    case "date":
      return timestampText(BigInt(value as string)).split("T")[0];
    case "duration":
      return Number(value) / 1e9;
    case "float":
      return Number(value);
    case "struct":
      return `{${fields.map((field) => `${field.name}: ${cellOf((value as Record<string, unknown>)[field.name], field)}`).join(", ")}}`;
    default:
      return value as Cell;
  }
}

/** Reads the lines of a response in the format `typed`. */
export class RowCollector {
  /** With the hints, which start with `hint:`, as in InfluxQL. */
  warnings: string[] = [];
  lacksRows = false;
  isComplete = false;
  private columns: Column[] = [];
  private readonly rows: Cell[][] = [];

  get cellCount() {
    return this.rows.length * this.columns.length;
  }

  /** Throws the error of a query that failed after its first rows. */
  add(line: string) {
    const parsed: unknown[] | { columns?: Column[]; warnings?: string[]; hints?: string[]; error?: string } = parseExactly(line);
    if (Array.isArray(parsed)) this.rows.push(parsed.map((value, i) => cellOf(value, this.columns[i])));
    else if (parsed.error) throw new Error(parsed.error);
    else {
      // The last line repeats the warnings of the first.
      this.warnings = [...(parsed.warnings ?? []), ...(parsed.hints ?? [])];
      this.columns = parsed.columns ?? this.columns;
      this.isComplete = !parsed.columns;
    }
  }

  tables(): Table[] {
    const columns = this.columns.map(({ name }) => name);
    return this.rows.length ? [{ statement: 0, name: "", tags: new Map(), columns, types: this.columns.map(({ type }) => type), rows: this.rows }] : [];
  }

  /**
   * Returns a series for each numeric column and each combination of the strings and Booleans, but not many more than can be shown.
   * @param end The time of the rows of a result that has no times.
   * @param withAges True to add the time of each last value. Only stored rows tell it, not bins.
   */
  series(end: number, withAges = false): Series[] {
    const { columns } = this;
    const ofType = (...types: string[]) => [...columns.keys()].filter((i) => types.includes(columns[i].type));
    const [times, numbers, texts] = [ofType("timestamp", "date"), ofType("float", "integer", "unsigned", "duration"), ofType("string", "boolean")];
    const time = times.find((i) => columns[i].name === "time") ?? times.at(0);
    const hasAges = withAges && time !== undefined && columns[time].role === "time";

    // Without numbers, a stat shows the other fields, or else the last column.
    const values = [numbers, texts.filter((i) => columns[i].role !== "tag")].find((list) => list.length) ?? [texts.at(-1) ?? columns.length - 1];
    const keys = texts.filter((i) => !values.includes(i));
    const timed = this.rows.map((cells) => ({ cells, at: time === undefined ? end : Date.parse(String(cells[time])) })).filter(({ at }) => !Number.isNaN(at));
    const groups = Map.groupBy(
      timed.filter(({ cells }) => values.some((i) => cells[i] !== null)),
      ({ cells }) => JSON.stringify(keys.map((i) => cells[i])),
    );
    return [...groups.values()].slice(0, maxLines + 1).flatMap((group) => {
      group.sort((a, b) => a.at - b.at);
      const tags = new Map(keys.filter((i) => group[0].cells[i] !== null).map((i) => [columns[i].name, String(group[0].cells[i])]));
      return values.map((i): Series => {
        const rows = group.filter(({ cells }) => cells[i] !== null);
        const rowTimes = Float64Array.from(rows, ({ at }) => at);
        return {
          labels: new Map([[nameLabel, columns[i].name], ...tags]),
          source: { measurement: "", column: columns[i].name, tags },
          times: rowTimes,
          latest: hasAges ? latestOf(rowTimes, end) : undefined,
          values: Float64Array.from(rows, ({ cells }) => (isNumber(cells[i]) ? Number(cells[i]) : NaN)),
          histograms: [],
          texts: rows.some(({ cells }) => typeof cells[i] !== "number") ? rows.map(({ cells }) => String(cells[i])) : undefined,
        };
      });
    });
  }
}
