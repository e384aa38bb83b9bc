// The state is outside the components, so that an import continues while another page is shown.
import { signal } from "@preact/signals";
import { ownDatabase } from "../../api/status";
import { importTable, type TableReport } from "../../api/tables";
import { view } from "../../state/url";
import { initialMapping, type Mapping, queryOf } from "./mapping";
import { type Advice, adviceFor } from "./otherFormats";

export interface Draft {
  file: File;
  mapping: Mapping;
  advice?: Advice;
}

export type Transfer =
  | { state: "sending"; sentBytes: number; cancel: () => void }
  | { state: "overlapping"; report: TableReport; draft: Draft; hasGrown: boolean }
  /** Without an error, it was canceled. */
  | { state: "interrupted"; draft: Draft; replaced?: TableReport; error?: Error }
  | { state: "done"; report: TableReport; db: string };

export const draft = signal<Draft | undefined>(undefined);
export const transfer = signal<Transfer | undefined>(undefined);

addEventListener("beforeunload", (event) => {
  if (transfer.value?.state === "sending") event.preventDefault();
});

export async function choose(file: File) {
  const db = draft.value?.mapping.options.db || view.value.db || (ownDatabase() ?? "home");
  draft.value = undefined;
  transfer.value = undefined;
  const advice = await adviceFor(file).catch(() => ({ text: "It is a directory, or cannot be read." }));
  draft.value = { file, advice, mapping: initialMapping(file.name, db) };
}

/** Stores nothing if the table already holds rows in the place of the file's. */
export const startImport = (draft: Draft) => send(draft, "&if_empty=true");

/** A rule replaces the one that the draft has for rows with equal tags and time. */
export function startAdding(draft: Draft, duplicates?: "keep" | "overwrite") {
  const { mapping } = draft;
  return send(duplicates ? { ...draft, mapping: { ...mapping, options: { ...mapping.options, duplicates } } } : draft, "");
}

/** Deletes no more rows than a report has counted. */
export const startReplacing = (draft: Draft, report: TableReport) => send(draft, `&replace=true&replace_at_most=${report.stored?.rows}`, report);

async function send(draft: Draft, onOverlap: string, replaced?: TableReport) {
  const { file, mapping } = draft;
  const request = new AbortController();
  const showProgress = (sentBytes: number) => {
    transfer.value = { state: "sending", sentBytes, cancel: () => request.abort() };
  };
  showProgress(0);
  try {
    const report = await importTable(file, `${queryOf(mapping)}&attended=true${onOverlap}`, showProgress, request.signal);
    transfer.value =
      report.errorType === "conflict"
        ? { state: "overlapping", report, draft, hasGrown: replaced !== undefined }
        : { state: "done", report, db: mapping.options.db.trim() };
  } catch (error) {
    transfer.value = { state: "interrupted", draft, replaced, error: request.signal.aborted ? undefined : (error as Error) };
  }
}

export function returnToPreview() {
  transfer.value = undefined;
}
