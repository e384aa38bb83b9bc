import { ApiError } from "../../api/client";
import { countRows, type Rows } from "../../api/rows";
import type { Extent } from "../../series/extent";
import { second } from "../../text/duration";
import { pluralize } from "../../text/numbers";
import { Button } from "../../widgets/Button";
import { Card } from "../../widgets/Card";
import { useRequest } from "../../widgets/hooks";
import { Notice } from "../../widgets/Notice";
import { describeRows, ImportError } from "./Findings";
import { returnToPreview, startImport, type Transfer } from "./state";

/** An import that was canceled or has failed. No report says how far it came, so the table's rows are counted. */
export function Interrupted({ draft, replaced, error }: Extract<Transfer, { state: "interrupted" }>) {
  const { db, measurement } = draft.mapping.options;
  const { minTimeMs, maxTimeMs = 0 } = replaced ?? {};
  const place: Rows = { database: db.trim(), measurement: measurement.trim(), times: minTimeMs === undefined ? undefined : [minTimeMs, maxTimeMs + 1] };

  // The server may still be writing the batch at which it stops.
  const { data: held, error: countError } = useRequest((signal) => countHeld(place, signal), [], { every: 3 * second });
  const isTooLarge = error instanceof ApiError && error.status === 413;
  return (
    <Card title={error ? "Import failed" : "Import canceled"} actions={<Button onClick={returnToPreview}>Back to preview</Button>}>
      <ImportError error={error} />
      {isTooLarge && (
        <p>
          Use <code>tsdb import</code> for a file of this size.
        </p>
      )}
      {replaced?.stored && (
        <Notice kind="warning" title="The replacement did not finish.">
          It first deletes the {describeRows(replaced.stored)}, and then writes {pluralize(replaced.rows, "row")}. If it came as far as deleting, rows are
          missing until you replace again.
        </Notice>
      )}
      <p role="status">
        {countError && `The stored rows cannot be counted: ${countError.message}`}
        {!countError && !held && "Counting the stored rows…"}
        {!countError && held && (
          <>
            {place.times ? "In the file's time range, " : "The table "}
            <code>{place.measurement}</code> now holds {describeRows(held)}.
          </>
        )}
      </p>
      {!isTooLarge && (
        <div class="row">
          <Button onClick={() => startImport(draft)}>Import again</Button>
        </div>
      )}
    </Card>
  );
}

/** An import that stops early has created neither its table nor its database. */
const countHeld = (place: Rows, signal: AbortSignal) =>
  countRows(place, signal).catch((error: Error): Extent => {
    if (/\b(table|database)\b.* not found/i.test(error.message)) return { rows: 0 };
    throw error;
  });
