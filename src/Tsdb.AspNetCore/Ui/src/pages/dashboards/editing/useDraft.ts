import { signal } from "@preact/signals";
import type { SavedDashboard } from "../../../api/dashboards";
import { tenant } from "../../../state/url";

/** Unsaved edits, each with the version that it started from. They outlive a visit to another page. */
const drafts = signal<Record<string, SavedDashboard | undefined>>({});

addEventListener("beforeunload", (event) => {
  if (Object.values(drafts.value).some(Boolean)) event.preventDefault();
});

/** The draft is defined while the dashboard is being edited. */
export function useDraft({ id }: SavedDashboard): [SavedDashboard | undefined, (draft: SavedDashboard | undefined) => void] {
  const key = `${tenant.value}/${id}`;
  const set = (draft: SavedDashboard | undefined) => {
    drafts.value = { ...drafts.value, [key]: draft };
  };
  return [drafts.value[key], set];
}
