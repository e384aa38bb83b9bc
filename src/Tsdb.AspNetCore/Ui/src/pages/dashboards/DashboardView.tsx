import { useEffect, useState } from "preact/hooks";
import { type Dashboard, readDashboard, type SavedDashboard } from "../../api/dashboards";
import { withKeys } from "../../dashboards/layout";
import { isOutage } from "../../dashboards/loading";
import { view } from "../../state/url";
import { Button, Link } from "../../widgets/Button";
import { ErrorNotice } from "../../widgets/Notice";
import { LiveMenu, TimeControls } from "../query/controls/TimeControls";
import { Actions } from "./Actions";
import { EditBar } from "./editing/EditBar";
import { Skipped } from "./editing/ImportDialog";
import { edited, useDraft } from "./editing/useDraft";
import { canEdit, listView } from "./navigation";
import { PanelGrid } from "./panels/PanelGrid";
import { useScope } from "./useScope";
import { VariableBar } from "./VariableBar";

export function DashboardView({ saved, onSaved }: { saved: SavedDashboard; onSaved: (saved: SavedDashboard) => void }) {
  const [draft, setDraft] = useDraft(saved);
  const [round, setRound] = useState(0);
  const dashboard = draft?.dashboard ?? saved.dashboard;
  const { scope, database, isLoading, error } = useScope(dashboard, round);
  const change = draft && ((changes: Partial<Dashboard>) => setDraft(edited(draft, changes)));
  const [readError, setReadError] = useState<Error>();

  // The edits of the last save can be undone, unless another user has saved since.
  const [undoable, setUndoable] = useState<{ version?: string; earlier: Dashboard[] }>();
  const reload = async () => {
    setReadError(undefined);
    const stored = await readDashboard(saved.id);
    if (stored.version === saved.version) return saved;
    const latest = { ...stored, dashboard: withKeys(stored.dashboard) };
    onSaved(latest);
    return latest;
  };
  const refresh = () => {
    setRound(round + 1);

    // The panels report an outage, and its end.
    if (!draft && saved.version) reload().catch((thrown) => isOutage(thrown) || setReadError(thrown));
  };
  const [isOpening, setOpening] = useState(false);
  const edit = async () => {
    setOpening(true);
    await reload().then(
      (base) => setDraft({ base, dashboard: base.dashboard, earlier: undoable && undoable.version === base.version ? undoable.earlier : [] }),
      setReadError,
    );
    setOpening(false);
  };
  const finish = (result?: SavedDashboard) => {
    setDraft(undefined);
    if (!result) return reload().catch(setReadError);
    setUndoable({ version: result.version, earlier: draft?.earlier ?? [] });
    onSaved(result);
  };
  const isEditable = canEdit() && saved.version !== undefined;
  useEffect(() => {
    document.title = `${dashboard.title} · TsdbServer`;
  });
  return (
    <div class="dashboard stack">
      <div class="row wrapping dashboard-head">
        <h2 class="grow" title={dashboard.description}>
          <Link to={listView}>Dashboards</Link> <span class="muted">/</span> <bdi>{dashboard.title}</bdi>
        </h2>
        <TimeControls />
        <div class="row tight">
          <LiveMenu interval={view.value.live} />
          <Button class="quiet" icon="refresh" title="Refresh" onClick={refresh} />
          {isEditable && !draft && (
            <Button class="quiet" icon="edit" disabled={isOpening} onClick={edit}>
              Edit
            </Button>
          )}
          <Actions saved={saved} dashboard={dashboard} onDraftObsolete={() => setDraft(undefined)} />
        </div>
      </div>
      {draft && <EditBar draft={draft} scope={scope} setDraft={setDraft} onDone={finish} />}
      <VariableBar variables={dashboard.variables ?? []} scope={scope} database={database} />
      <ErrorNotice error={error ?? readError} />
      {saved.skipped.length > 0 && (
        <details>
          <summary class="muted">Converted from Grafana's format, with differences</summary>
          <Skipped items={saved.skipped} />
        </details>
      )}
      {scope && (
        <PanelGrid
          panels={dashboard.panels}
          scope={scope}
          isOutdated={isLoading || Boolean(error)}
          isLocked={draft?.isSaving}
          onChange={change && ((panels) => change({ panels }))}
        />
      )}
      {!dashboard.panels.length && (
        <div class="card empty">
          <h3>No panels</h3>
          {isEditable && <p class="muted">{draft ? "Click Add panel" : "Click Edit to add one"}, or use Add to dashboard on the query page.</p>}
        </div>
      )}
    </div>
  );
}
