import { useState } from "preact/hooks";
import { ApiError } from "../../../api/client";
import { type Dashboard, replaceDashboard, type SavedDashboard } from "../../../api/dashboards";
import { withNewKey } from "../../../dashboards/layout";
import type { Scope } from "../../../dashboards/loading";
import { Button } from "../../../widgets/Button";
import { Dialog } from "../../../widgets/Dialog";
import { Form } from "../../../widgets/Form";
import { Notice } from "../../../widgets/Notice";
import { PanelDialog } from "./PanelDialog";
import { SettingsDialog } from "./SettingsDialog";
import { type Draft, edited, hasChanges, undone } from "./useDraft";

interface Props {
  draft: Draft;
  scope: Scope | undefined;
  setDraft: (draft: Draft) => void;
  /** @param saved Undefined if the changes were discarded. */
  onDone: (saved?: SavedDashboard) => void;
}

export function EditBar({ draft, scope, setDraft, onDone }: Props) {
  const { base, dashboard, earlier, isSaving } = draft;
  const [dialog, setDialog] = useState<"panel" | "settings" | "discard">();
  const [error, setError] = useState<Error>();
  const onChange = (changes: Partial<Dashboard>) => setDraft(edited(draft, changes));
  const save = async () => {
    setDraft({ ...draft, isSaving: true });
    try {
      // The draft's panels are kept, with their loaded data.
      onDone({ ...(await replaceDashboard(base, dashboard)), dashboard });
    } catch (thrown) {
      setError(thrown as Error);
      setDraft(draft);
    }
  };
  return (
    <div class="edit-bar card stack">
      <div class="row wrapping">
        <Button icon="plus" disabled={!scope || isSaving} onClick={() => setDialog("panel")}>
          Add panel
        </Button>
        <Button icon="sliders" disabled={isSaving} onClick={() => setDialog("settings")}>
          Settings
        </Button>
        <Button class="quiet" disabled={!earlier.length || isSaving} onClick={() => setDraft(undone(draft))}>
          Undo
        </Button>
        <span class="grow" />
        <Button class="quiet" disabled={isSaving} onClick={() => (hasChanges(draft) ? setDialog("discard") : onDone())}>
          Discard
        </Button>
        <Button class="primary" disabled={isSaving} onClick={save}>
          {isSaving ? "Saving…" : "Save"}
        </Button>
      </div>
      {error && (
        <Notice kind="error">
          <bdi>{error.message}</bdi>
          {error instanceof ApiError && error.status === 409 && " To keep your changes, choose Save a copy from the menu. Discard shows the other version."}
        </Notice>
      )}
      {dialog === "panel" && scope && (
        <PanelDialog
          panel={{ type: "timeseries", title: "" }}
          scope={scope}
          onApply={(panel) => onChange({ panels: [...dashboard.panels, withNewKey(panel)] })}
          onClose={() => setDialog(undefined)}
        />
      )}
      {dialog === "discard" && (
        <Dialog title="Discard changes" onClose={() => setDialog(undefined)}>
          <Form action="Discard changes" isDangerous onSubmit={() => onDone()}>
            <p>
              Your unsaved changes to <bdi>{dashboard.title}</bdi> will be lost.
            </p>
          </Form>
        </Dialog>
      )}
      {dialog === "settings" && <SettingsDialog dashboard={dashboard} onApply={onChange} onClose={() => setDialog(undefined)} />}
    </div>
  );
}
