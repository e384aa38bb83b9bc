import { ApiError } from "../../api/client";
import type { Column } from "../../api/tables";
import { newQueryView } from "../../state/view";
import { formatBytes } from "../../text/numbers";
import { Button } from "../../widgets/Button";
import { Card } from "../../widgets/Card";
import { ErrorNotice } from "../../widgets/Notice";
import { submit } from "../query/model/drafts";
import { describeRows, Findings } from "./Findings";
import { graphOf } from "./graphOf";
import { returnToPreview, type Transfer } from "./state";

const Back = () => <Button onClick={returnToPreview}>Back to preview</Button>;

/** An import while it runs, and after it has ended. */
export function Outcome({ transfer, totalBytes }: { transfer: Transfer; totalBytes: number }) {
  if (transfer.state === "done") return <Imported {...transfer} />;
  if (transfer.state === "sending")
    return (
      <Card title="Importing" actions={<Button onClick={transfer.cancel}>Cancel</Button>}>
        <progress aria-label="Progress" max={totalBytes} value={transfer.sentBytes} />
        <p class="muted">
          {transfer.sentBytes < totalBytes ? `Sent ${formatBytes(transfer.sentBytes)} of ${formatBytes(totalBytes)}.` : "Storing the last rows."} Keep this tab
          open.
        </p>
      </Card>
    );
  return (
    <Card title={transfer.state === "failed" ? "Import failed" : "Import canceled"} actions={<Back />}>
      {transfer.state === "failed" && <ErrorNotice error={transfer.error} />}
      {transfer.state === "failed" && transfer.error instanceof ApiError && transfer.error.status === 413 && (
        <p>
          Use <code>tsdb import</code> for a file of this size.
        </p>
      )}
      <p role="status">Some rows may already be stored. Importing the file again with the same settings overwrites them.</p>
    </Card>
  );
}

function Imported({ report, db, tenant }: Extract<Transfer, { state: "done" }>) {
  const open = (field?: Column) => submit({ ...newQueryView, ...graphOf(report, field), db, tenant });
  const fields = report.columns.filter(({ numeric }) => numeric);
  return (
    <Card title={report.rows ? "Imported" : "Nothing was imported"} actions={(report.rejectedRows > 0 || !report.rows) && <Back />}>
      <p role="status">
        Stored {describeRows(report)} as <code>{report.measurement}</code> in the database <code>{db}</code>.
      </p>
      {report.rows > 0 && (
        <div class="row wrapping">
          {fields.map((field, index) => (
            <Button key={field.key} class={index ? undefined : "primary"} onClick={() => open(field)}>
              Graph {field.name}
            </Button>
          ))}
          <Button onClick={() => open()}>Show rows</Button>
        </div>
      )}
      <Findings report={report} />
    </Card>
  );
}
