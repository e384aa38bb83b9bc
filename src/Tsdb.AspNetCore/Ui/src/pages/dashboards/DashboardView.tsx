import { useEffect, useState } from "preact/hooks";
import type { Dashboard, SavedDashboard } from "../../api/dashboards";
import { view } from "../../state/url";
import { Button, Link } from "../../widgets/Button";
import { ErrorNotice } from "../../widgets/Notice";
import { LiveMenu, TimeControls } from "../query/controls/TimeControls";
import { Actions } from "./Actions";
import { EditBar } from "./editing/EditBar";
import { Skipped } from "./editing/ImportDialog";
import { useDraft } from "./editing/useDraft";
import { canEdit, listView } from "./navigation";
import { PanelGrid } from "./panels/PanelGrid";
import { useScope } from "./useScope";
import { VariableBar } from "./VariableBar";

export function DashboardView({ saved, onSaved }: { saved: SavedDashboard; onSaved: (saved: SavedDashboard) => void }) {
  const [draft, setDraft] = useDraft(saved);
  const [round, setRound] = useState(0);
  const dashboard = draft?.dashboard ?? saved.dashboard;
  const { scope, database, error } = useScope(dashboard, round);
  const change = draft && ((changes: Partial<Dashboard>) => setDraft({ ...draft, dashboard: { ...dashboard, ...changes } }));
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
          <Button class="quiet" icon="refresh" title="Refresh" onClick={() => setRound(round + 1)} />
          {isEditable && !draft && (
            <Button class="quiet" icon="edit" onClick={() => setDraft(saved)}>
              Edit
            </Button>
          )}
          <Actions saved={saved} dashboard={dashboard} onDeleted={() => setDraft(undefined)} />
        </div>
      </div>
      {draft && change && (
        <EditBar
          draft={draft}
          scope={scope}
          onChange={change}
          onDone={(result) => {
            if (result) onSaved(result);
            setDraft(undefined);
          }}
        />
      )}
      <VariableBar variables={dashboard.variables ?? []} scope={scope} database={database} />
      <ErrorNotice error={error} />
      {saved.skipped.length > 0 && (
        <details>
          <summary class="muted">Converted from Grafana's format, with differences</summary>
          <Skipped items={saved.skipped} />
        </details>
      )}
      {scope && <PanelGrid panels={dashboard.panels} scope={scope} onChange={change && ((panels) => change({ panels }))} />}
      {!dashboard.panels.length && (
        <div class="card empty">
          <h3>No panels</h3>
          {isEditable && <p class="muted">{draft ? "Click Add panel" : "Click Edit to add one"}, or use Add to dashboard on the query page.</p>}
        </div>
      )}
    </div>
  );
}
