import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { type Dashboard, readDashboard, type SavedDashboard } from "../../api/dashboards";
import { withKeys } from "../../dashboards/layout";
import { replaceView, view } from "../../state/url";
import { Button, Link } from "../../widgets/Button";
import { ErrorNotice } from "../../widgets/Notice";
import { LiveMenu, TimeControls } from "../query/controls/TimeControls";
import { Actions } from "./Actions";
import { EditBar } from "./editing/EditBar";
import { Skipped } from "./editing/ImportDialog";
import { useDraft } from "./editing/useDraft";
import { canEdit, listView, viewOf } from "./navigation";
import { PanelGrid } from "./panels/PanelGrid";
import { useScope } from "./useScope";
import { VariableBar } from "./VariableBar";

export function DashboardPage({ id }: { id: string }) {
  const [saved, setSaved] = useState<SavedDashboard>();
  const [error, setError] = useState<Error>();

  // Every panel waits for this request, so it is sent before the first paint.
  useLayoutEffect(() => {
    const request = new AbortController();
    const hasRange = new URLSearchParams(location.search).has("range");
    const show = (loaded: SavedDashboard) => {
      const { range, live } = viewOf(id, loaded.dashboard);
      if (!hasRange) replaceView({ range, live: view.peek().live ?? live });
      setSaved({ ...loaded, dashboard: withKeys(loaded.dashboard) });
    };
    readDashboard(id, request.signal).then(show, setError);
    return () => request.abort();
  }, []);
  if (saved) return <LoadedDashboard saved={saved} onSaved={setSaved} />;
  return error ? (
    <>
      <ErrorNotice error={error} />
      <Link to={listView}>All dashboards</Link>
    </>
  ) : null;
}

function LoadedDashboard({ saved, onSaved }: { saved: SavedDashboard; onSaved: (saved: SavedDashboard) => void }) {
  const [draft, setDraft] = useDraft(saved);
  const [round, setRound] = useState(0);
  const dashboard = draft?.dashboard ?? saved.dashboard;
  const { scope, error } = useScope(dashboard, round);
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
      {scope && <VariableBar variables={dashboard.variables ?? []} scope={scope} />}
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
