import { signal } from "@preact/signals";
import type { Dashboard, SavedDashboard } from "../../../api/dashboards";
import { tenant } from "../../../state/url";

/** A dashboard that is being edited. */
export interface Draft {
  /** The version that it started from. */
  base: SavedDashboard;
  dashboard: Dashboard;
  /** The dashboard before each edit, oldest first. */
  earlier: Dashboard[];
  isSaving?: boolean;
}

/** They outlive a visit to another page. */
const drafts = signal<Record<string, Draft | undefined>>({});

export const hasChanges = (draft: Draft | undefined) => draft !== undefined && draft.dashboard !== draft.base.dashboard;

export const edited = (draft: Draft, changes: Partial<Dashboard>): Draft => ({
  ...draft,
  dashboard: { ...draft.dashboard, ...changes },
  earlier: [...draft.earlier, draft.dashboard],
});

export const undone = (draft: Draft): Draft => ({ ...draft, dashboard: draft.earlier.at(-1) ?? draft.dashboard, earlier: draft.earlier.slice(0, -1) });

addEventListener("beforeunload", (event) => {
  if (Object.values(drafts.value).some(hasChanges)) event.preventDefault();
});

const keyOf = (id: string) => `${tenant.value}/${id}`;

/** Defined while the dashboard is being edited. */
export const draftOf = (id: string) => drafts.value[keyOf(id)];

export function setDraftOf(id: string, draft: Draft | undefined) {
  drafts.value = { ...drafts.value, [keyOf(id)]: draft };
}

export const unsavedDrafts = () => Object.values(drafts.value).flatMap((draft) => (draft && hasChanges(draft) ? draft : []));

export const useDraft = ({ id }: SavedDashboard) => [draftOf(id), (draft: Draft | undefined) => setDraftOf(id, draft)] as const;
