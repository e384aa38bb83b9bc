import { isAdmin } from "../../api/status";
import type { Column } from "../../api/tables";
import { newQueryView } from "../../state/view";
import { formatBytes, pluralize } from "../../text/numbers";
import { Button } from "../../widgets/Button";
import { Card } from "../../widgets/Card";
import { Notice } from "../../widgets/Notice";
import { submit } from "../query/model/drafts";
import { describeRows, Findings } from "./Findings";
import { graphOf } from "./graphOf";
import { Interrupted } from "./Interrupted";
import { returnToPreview, startAdding, startReplacing, type Transfer } from "./state";

const Back = () => <Button onClick={returnToPreview}>Back to preview</Button>;

/** An import while it runs, and after it has ended. */
export function Outcome({ transfer, totalBytes }: { transfer: Transfer; totalBytes: number }) {
  if (transfer.state === "done") return <Imported {...transfer} />;
  if (transfer.state === "overlapping") return <Overlapping {...transfer} />;
  if (transfer.state === "interrupted") return <Interrupted {...transfer} />;
  return (
    <Card title="Importing" actions={<Button onClick={transfer.cancel}>Cancel</Button>}>
      <progress aria-label="Progress" max={totalBytes} value={transfer.sentBytes} />
      <p class="muted">
        {transfer.sentBytes < totalBytes ? `Sent ${formatBytes(transfer.sentBytes)} of ${formatBytes(totalBytes)}.` : "Checking and storing the rows."} Keep
        this tab open.
      </p>
    </Card>
  );
}

function Overlapping({ report, draft, hasGrown }: Extract<Transfer, { state: "overlapping" }>) {
  const { stored } = report;
  const atLeast = stored?.exact ? "" : "at least ";
  const add = <Button onClick={() => startAdding(draft)}>Add the file</Button>;
  if (!stored)
    return (
      <Card title="The table may already have rows there" actions={<Back />}>
        <p role="status">Nothing is stored yet.</p>
        <Findings report={report} verb="would be" />
        <div class="row">{add}</div>
      </Card>
    );
  return (
    <Card title="The table already has rows there" actions={<Back />}>
      {hasGrown && <Notice kind="warning">More rows have arrived since they were counted, so nothing was replaced.</Notice>}
      <p role="status">
        Nothing is stored yet. The file has {describeRows(report)}. In their place, <code>{report.measurement}</code> holds {atLeast}
        {describeRows(stored)}.
      </p>
      <p>
        {isAdmin()
          ? "Replace them to correct an earlier import."
          : "Your token cannot delete them: to correct an earlier import, an administrator must replace them."}{" "}
        The file differs from them in {pluralize(stored.changedValues, "value")}. For another device's file, go back and choose another table.
      </p>
      <div class="row wrapping">
        {isAdmin() && (
          <Button class="primary dangerous" onClick={() => startReplacing(draft, report)}>
            Replace {atLeast}
            {pluralize(stored.rows, "row")}
          </Button>
        )}
        {stored.changedValues ? (
          <>
            <Button onClick={() => startAdding(draft, "overwrite")}>Overwrite {pluralize(stored.changedValues, "value")}</Button>
            <Button onClick={() => startAdding(draft, "keep")}>Keep both</Button>
          </>
        ) : (
          add
        )}
        <p class="muted">Without replacing, the stored rows at other times stay.</p>
      </div>
    </Card>
  );
}

function Imported({ report, db }: Extract<Transfer, { state: "done" }>) {
  const open = (field?: Column) => submit({ ...newQueryView, ...graphOf(report, field), db });
  const fields = report.columns.filter(({ numeric }) => numeric);
  return (
    <Card title={report.rows ? "Imported" : "Nothing was imported"} actions={<Back />}>
      <p role="status">
        Stored {describeRows({ ...report, rows: report.rows - (report.mergedRows ?? 0) })} as <code>{report.measurement}</code> in the database{" "}
        <code>{db}</code>.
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
