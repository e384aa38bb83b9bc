import { signal } from "@preact/signals";
import { result, run } from "./runner";

/** Counts the changes of data that this page has made. Lists of tables, rows and tags reload when it changes. */
export const deletions = signal(0);

result.subscribe((latest) => {
  if (latest?.isConfirmed) deletions.value = deletions.peek() + 1;
});

/** The last result is discarded, because it would stay on the page if the query fails, as SQL does for a dropped table. */
export function showDeletion() {
  deletions.value++;
  result.value = undefined;
  run();
}
