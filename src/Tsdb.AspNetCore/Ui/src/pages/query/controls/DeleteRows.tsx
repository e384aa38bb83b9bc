import { useState } from "preact/hooks";
import { countRows, deleteRows, type Rows } from "../../../api/rows";
import { describeExtent } from "../../../series/extent";
import { utc } from "../../../state/url";
import { pluralize } from "../../../text/numbers";
import { parsePeriod } from "../../../text/time";
import { Dialog } from "../../../widgets/Dialog";
import { Form } from "../../../widgets/Form";
import { useRequest } from "../../../widgets/hooks";
import { ErrorNotice } from "../../../widgets/Notice";
import { TextInput } from "../../dashboards/editing/inputs";

/** A relative range is fixed here, so that the rows that are deleted are those that were counted. */
function rowsOf(table: Rows, period: string): Rows {
  if (!period.trim()) return table;
  const parsed = parsePeriod(period, utc.value);
  if (!parsed) throw new Error("Enter a time range such as 2026-11-23 to 2026-11-24.");
  const end = parsed.end ?? Date.now();
  return { ...table, times: [end - parsed.range, end] };
}

export function DeleteRows({ table, onDeleted, onClose }: { table: Rows; onDeleted: () => void; onClose: () => void }) {
  const [period, setPeriod] = useState("");
  const load = async (signal: AbortSignal) => {
    const rows = rowsOf(table, period);
    return { period, rows, extent: await countRows(rows, signal) };
  };
  const { data, error } = useRequest(load, [period], { after: 250 });
  const counted = data?.period === period ? data : undefined;
  const confirm = async () => {
    if (!counted) throw new Error("Wait until the rows are counted.");
    await deleteRows(counted.rows);
    onDeleted();
    onClose();
  };
  return (
    <Dialog title={`Delete from ${table.measurement}`} onClose={onClose}>
      <Form action={counted ? `Delete ${pluralize(counted.extent.rows, "row")}` : "Delete"} isDangerous onSubmit={confirm}>
        <TextInput label="Time range to delete" placeholder="the whole table" value={period} onChange={(text = "") => setPeriod(text)} />
        <ErrorNotice error={error} />
        <p role="status">
          {counted
            ? `This deletes ${counted.rows.times ? "" : "the table with "}${describeExtent(counted.extent, utc.value)}, and cannot be undone.`
            : !error && "Counting the rows…"}
        </p>
      </Form>
    </Dialog>
  );
}
