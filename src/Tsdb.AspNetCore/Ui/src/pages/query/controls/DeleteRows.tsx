import { useState } from "preact/hooks";
import { countRows, deleteCounted, type Rows } from "../../../api/rows";
import { listFilterTags } from "../../../api/schema";
import type { TagFilter } from "../../../influxql/browsing";
import { describeExtent } from "../../../series/extent";
import { view } from "../../../state/url";
import { pluralize } from "../../../text/numbers";
import { parseCalendarPeriod, parsePeriod } from "../../../text/time";
import { Dialog } from "../../../widgets/Dialog";
import { Form } from "../../../widgets/Form";
import { retryUntilSuccess, useRequest } from "../../../widgets/hooks";
import { ErrorNotice } from "../../../widgets/Notice";
import { TextInput } from "../../dashboards/editing/inputs";
import { showDeletion } from "../model/deletions";
import type { Source } from "../model/openMeasurement";
import { TagFilters } from "./TagFilters";

function timesOf(text: string, utc: boolean): Rows["times"] {
  if (!text) return undefined;

  // In the time field, a number can mean seconds. Here it is more likely a year that is half typed.
  const period = /^[\d.]+$/.test(text) ? parseCalendarPeriod(text, utc) : parsePeriod(text, utc);
  if (!period) throw new Error("Enter a year, a day or a range, such as 2026, 2026-11-23 or 2026-11-23 08:00 to 12:00.");
  const end = period.end ?? Date.now();
  return [end - period.range, end];
}

export function DeleteRows({ table, onClose }: { table: Source; onClose: () => void }) {
  const [period, setPeriod] = useState("");
  const [filter, setFilter] = useState<TagFilter>([]);

  // The zone depends on this table, not on the result that the page shows.
  const { data: whole, error: tableError } = useRequest((signal) => countRows(table, signal), [], retryUntilSuccess);
  const areDates = whole && Boolean(whole.areDates);
  const utc = areDates || view.value.utc;
  const choice = JSON.stringify([period, filter, areDates, utc]);
  const load = async (signal: AbortSignal) => {
    if (!whole) return undefined;
    const rows = { ...table, filter, times: timesOf(period.trim(), utc) };
    return { choice, rows, count: await countRows(rows, signal) };
  };
  const { data, error = tableError, reload } = useRequest(load, [choice], { after: 250 });
  const { data: tags = [] } = useRequest((signal) => listFilterTags(table.database, table.measurement, signal), []);
  const counted = data?.choice === choice && !error ? data : undefined;
  const extent = counted && describeExtent({ ...counted.count, areDates }, utc);
  const isTable = !period.trim() && !filter.length;
  const confirm = async () => {
    if (!counted) throw new Error("Wait until the rows are counted.");
    if (!counted.count.rows && !isTable) throw new Error("There are no such rows.");
    if (!(await deleteCounted(counted.rows, counted.count))) {
      reload();
      throw new Error("Nothing was deleted, because the rows have changed since they were counted. Check the new count.");
    }
    showDeletion();
    onClose();
  };
  return (
    <Dialog title={`Delete from ${table.measurement}`} onClose={onClose}>
      <Form action={counted ? `Delete ${pluralize(counted.count.rows, "row")}` : "Delete"} isDangerous onSubmit={confirm}>
        <TextInput label="Time range to delete" placeholder="all time, or 2026, or 2026-11-23" value={period} onChange={(text = "") => setPeriod(text)} />
        {whole && (
          <p class="muted">
            {areDates ? "This table has dates, which are in UTC." : `Times are in ${utc ? "UTC" : Intl.DateTimeFormat().resolvedOptions().timeZone}.`}
          </p>
        )}
        {tags.length > 0 && (
          <div class="row wrapping">
            <TagFilters source={table} tags={tags} filter={filter} followsTyping onChange={setFilter} />
          </div>
        )}
        <ErrorNotice error={error} />
        <p role="status">
          {counted
            ? `This deletes ${isTable ? "the table with " : ""}${extent}, and cannot be undone. Rows that arrive later stay.`
            : !error && "Counting the rows…"}
        </p>
      </Form>
    </Dialog>
  );
}
