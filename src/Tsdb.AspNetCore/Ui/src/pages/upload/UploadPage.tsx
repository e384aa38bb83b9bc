import { useEffect, useRef } from "preact/hooks";
import { serverUrl } from "../../api/client";
import { access, canIngest } from "../../api/status";
import { formatBytes } from "../../text/numbers";
import { Card, Snippet } from "../../widgets/Card";
import { Notice } from "../../widgets/Notice";
import { Outcome } from "./Outcome";
import { Preview } from "./Preview";
import { choose, type Draft, draft, transfer } from "./state";

export function UploadPage() {
  // Each step removes the button that led to it, and with it the focus.
  const step = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (draft.value) step.current?.focus({ preventScroll: true });
  }, [draft.value?.file, transfer.value?.state]);
  if (access.value && !canIngest()) return <Notice kind="warning">Uploading a file needs the write or ingest permission.</Notice>;
  return (
    <div class="upload stack">
      <Card
        title="Upload a file"
        description="A table with a time in each row: CSV, JSON, an .xlsx workbook or Parquet. Nothing is stored until you click Import."
      >
        <FilePicker file={draft.value?.file} />
      </Card>
      <div class="stack" ref={step} tabIndex={-1}>
        {draft.value && <Step {...draft.value} />}
      </div>
    </div>
  );
}

/** The invisible input covers the whole area, so the browser handles clicks and dropped files. */
function FilePicker({ file }: { file?: File }) {
  const isSending = transfer.value?.state === "sending";
  const pick = (input: HTMLInputElement) => {
    if (input.files?.length) choose(input.files[0]);
    input.value = ""; // the same file can be chosen again after it was corrected
  };
  return (
    <div class="drop-zone">
      {file && (
        <p>
          <strong>
            <bdi>{file.name}</bdi>
          </strong>{" "}
          <span class="muted">{formatBytes(file.size)}</span>
        </p>
      )}
      {!isSending && (
        <>
          <p class="prompt">{file ? "Choose another file" : "Choose a file, or drop it here"}</p>
          <input type="file" aria-label="Choose a file" title="" onChange={(event) => pick(event.currentTarget)} />
        </>
      )}
    </div>
  );
}

function Step({ file, mapping, advice }: Draft) {
  if (transfer.value) return <Outcome transfer={transfer.value} totalBytes={file.size} />;
  if (!advice) return <Preview file={file} mapping={mapping} />;

  // Shells differ in their quoting, so a name that needs it is left to the user.
  const argument = (text: string, placeholder: string) => (/^\w[\w.-]*$/.test(text) ? text : placeholder);
  const command = `tsdb import ${argument(file.name, "FILE")} --db ${argument(mapping.options.db, "DATABASE")} --to ${serverUrl}`;
  return (
    <>
      <Notice kind="warning" title="This file cannot be uploaded.">
        {advice.text}
      </Notice>
      {advice.needsTool && <Snippet title="Shell" text={command} />}
    </>
  );
}
