// The state is outside the components, so that an import continues while another page is shown.
import { signal } from "@preact/signals";
import { importTable, type TableReport } from "../../api/tables";
import { tenant, view } from "../../state/url";
import { initialMapping, type Mapping, queryOf } from "./mapping";
import { type Advice, adviceFor } from "./otherFormats";

export interface Draft {
  file: File;
  mapping: Mapping;
  advice?: Advice;
}

export type Transfer =
  | { state: "sending"; sentBytes: number; cancel: () => void }
  | { state: "canceled" }
  | { state: "overlapping"; report: TableReport; draft: Draft }
  | { state: "failed"; error: Error }
  | { state: "done"; report: TableReport; db: string; tenant: string };

export const draft = signal<Draft | undefined>(undefined);
export const transfer = signal<Transfer | undefined>(undefined);

addEventListener("beforeunload", (event) => {
  if (transfer.value?.state === "sending") event.preventDefault();
});

export async function choose(file: File) {
  const db = draft.value?.mapping.options.db || view.value.db || "home";
  draft.value = undefined;
  transfer.value = undefined;
  const advice = await adviceFor(file).catch(() => ({ text: "It is a directory, or cannot be read." }));
  draft.value = { file, advice, mapping: initialMapping(file.name, db) };
}

/** What to do about the rows that the table already holds in the place of the file's. */
const onOverlap = { ask: "&if_empty=true", add: "", replace: "&replace=true" };

export async function startImport({ file, mapping }: Draft, choice: keyof typeof onOverlap = "ask") {
  const request = new AbortController();
  const destination = { db: mapping.options.db.trim(), tenant: tenant.value };
  const showProgress = (sentBytes: number) => {
    transfer.value = { state: "sending", sentBytes, cancel: () => request.abort() };
  };
  showProgress(0);
  try {
    const report = await importTable(file, queryOf(mapping) + onOverlap[choice], showProgress, request.signal);
    transfer.value = report.errorType === "conflict" ? { state: "overlapping", report, draft: { file, mapping } } : { state: "done", report, ...destination };
  } catch (error) {
    transfer.value = request.signal.aborted ? { state: "canceled" } : { state: "failed", error: error as Error };
  }
}

export function returnToPreview() {
  transfer.value = undefined;
}
