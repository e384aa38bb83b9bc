import { useState } from "preact/hooks";
import { ApiError } from "../../../api/client";
import { type Dashboard, replaceDashboard, type SavedDashboard } from "../../../api/dashboards";
import { withNewKey } from "../../../dashboards/layout";
import type { Scope } from "../../../dashboards/loading";
import { Button } from "../../../widgets/Button";
import { Notice } from "../../../widgets/Notice";
import { PanelDialog } from "./PanelDialog";
import { SettingsDialog } from "./SettingsDialog";

interface Props {
  draft: SavedDashboard;
  scope: Scope | undefined;
  onChange: (changes: Partial<Dashboard>) => void;
  /** @param saved Undefined if the changes were discarded. */
  onDone: (saved?: SavedDashboard) => void;
}

export function EditBar({ draft, scope, onChange, onDone }: Props) {
  const { dashboard } = draft;
  const [dialog, setDialog] = useState<"panel" | "settings">();
  const [error, setError] = useState<Error>();
  const [isSaving, setSaving] = useState(false);
  const save = async () => {
    setSaving(true);

    // The draft's panels are kept, with their loaded data.
    await replaceDashboard(draft, dashboard).then((saved) => onDone({ ...saved, dashboard }), setError);
    setSaving(false);
  };
  return (
    <div class="edit-bar card stack">
      <div class="row wrapping">
        <Button icon="plus" disabled={!scope} onClick={() => setDialog("panel")}>
          Add panel
        </Button>
        <Button icon="sliders" onClick={() => setDialog("settings")}>
          Settings
        </Button>
        <span class="grow" />
        <Button class="quiet" onClick={() => onDone()}>
          Discard
        </Button>
        <Button class="primary" disabled={isSaving} onClick={save}>
          Save
        </Button>
      </div>
      {error && (
        <Notice kind="error">
          <bdi>{error.message}</bdi>
          {error instanceof ApiError && error.status === 409 && " To keep your changes, choose Save a copy from the menu. Reload to see the other version."}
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
      {dialog === "settings" && <SettingsDialog dashboard={dashboard} onApply={onChange} onClose={() => setDialog(undefined)} />}
    </div>
  );
}
