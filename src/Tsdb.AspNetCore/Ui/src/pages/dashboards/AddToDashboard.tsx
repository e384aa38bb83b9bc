import { useState } from "preact/hooks";
import { createDashboard, type Dashboard, isStored, listDashboards, type Panel, readDashboard, replaceDashboard } from "../../api/dashboards";
import { defaultDatabase, listDatabases } from "../../api/influx";
import { statementsOf } from "../../dashboards/statementsOf";
import { isInfluxQL } from "../../influxql/statements";
import { navigate, view } from "../../state/url";
import { formatDuration } from "../../text/duration";
import { Button } from "../../widgets/Button";
import { Dialog } from "../../widgets/Dialog";
import { Field, Form } from "../../widgets/Form";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice } from "../../widgets/Notice";
import { targetsOf } from "../query/model/evaluate";
import { distribution } from "../query/model/presentation";
import { Select } from "./editing/inputs";
import { canEdit } from "./navigation";

/** The query page's view as a panel. */
function currentPanel(title: string): Panel {
  const { display, stack, log, zero, min, max } = view.value;
  const queries = targetsOf(view.value).map(({ query }) => ({ query }));
  if (display === "table" || distribution.value) return { type: display === "table" ? "table" : "heatmap", title, queries };
  const [low, high] = [min || (zero && !log ? "0" : ""), max].map((limit) => (limit && Number.isFinite(Number(limit)) ? Number(limit) : undefined));
  return { type: "timeseries", title, queries, stack: stack || undefined, log: log || undefined, min: low, max: high };
}

/** The first InfluxQL panel sets the dashboard's database. A later one names its own, if that differs. */
async function withPanel(dashboard: Dashboard, panel: Panel): Promise<Dashboard> {
  if (!panel.queries?.some(({ query }) => isInfluxQL(query))) return { ...dashboard, panels: [...dashboard.panels, panel] };
  const own = view.value.db || defaultDatabase(await listDatabases());
  const database = dashboard.database ?? (statementsOf(dashboard).length ? undefined : own);
  return { ...dashboard, database, panels: [...dashboard.panels, { ...panel, database: own === database ? undefined : own }] };
}

export function AddToDashboard() {
  const [isOpen, setOpen] = useState(false);
  if (!canEdit()) return null;
  return (
    <>
      <Button class="quiet" icon="panels" title="Add to dashboard" onClick={() => setOpen(true)} />
      {isOpen && <AddDialog onClose={() => setOpen(false)} />}
    </>
  );
}

function AddDialog({ onClose }: { onClose: () => void }) {
  const { data, error } = useRequest(listDashboards, []);
  const [id, setId] = useState<string>();
  const stored = data?.data.filter(isStored).map(({ id, title }): [string, string] => [id, title]) ?? [];
  const add = async ({ title, dashboardTitle }: Record<string, string>) => {
    const panel = currentPanel(title);
    const present = id === undefined ? undefined : await readDashboard(id);
    const dashboard = await withPanel(
      present?.dashboard ?? { formatVersion: 1, title: dashboardTitle, range: formatDuration(view.value.range), panels: [] },
      panel,
    );
    const saved = await (present ? replaceDashboard(present, dashboard) : createDashboard(dashboard));
    navigate({ page: "dashboards", tab: saved.id, db: "", queries: [""], variables: [] });
  };
  return (
    <Dialog title="Add to dashboard" onClose={onClose}>
      <Form action="Add panel" onSubmit={add}>
        <Field label="Panel title" name="title" required />
        <Select label="Dashboard" value={id} options={[["", "New dashboard"], ...stored]} onChange={setId} />
        {id === undefined && <Field label="Dashboard title" name="dashboardTitle" required />}
        <ErrorNotice error={error} />
      </Form>
    </Dialog>
  );
}
