import { useState } from "preact/hooks";
import { createDashboard, type Dashboard, isStored, listDashboards, type Panel, readDashboard, replaceDashboard } from "../../api/dashboards";
import { defaultDatabase, listDatabases } from "../../api/influx";
import { withNewKey } from "../../dashboards/layout";
import { panelStatements, statementsOf } from "../../dashboards/statementsOf";
import { allValues, usedBy } from "../../sql/selections";
import { navigate, utc, view } from "../../state/url";
import { minute } from "../../text/duration";
import { formatPeriod } from "../../text/time";
import { Button } from "../../widgets/Button";
import { Dialog } from "../../widgets/Dialog";
import { Field, Form } from "../../widgets/Form";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice } from "../../widgets/Notice";
import { targetsOf } from "../query/model/evaluate";
import { distribution } from "../query/model/presentation";
import { result } from "../query/model/runner";
import { Select } from "./editing/inputs";
import { draftOf, edited, setDraftOf } from "./editing/useDraft";
import { canEdit } from "./navigation";
import { periodOf, periodsAfterAdding, storedPeriod } from "./periods";

/** The query page's view as a panel. */
function currentPanel(title: string): Panel {
  const { display, stack, log, zero, min, max, sql } = view.value;
  const language = sql ? "sql" : undefined;
  const queries = targetsOf(view.value).map(({ query }) => ({ query }));
  const isTable =
    display === "table" || (sql && display === "chart" && !result.value?.lines.length && result.value?.responses.some(({ tables }) => tables?.length));
  if (isTable || distribution.value) return { type: isTable ? "table" : "heatmap", title, language, queries };
  const [low, high] = [min || (zero && !log ? "0" : ""), max].map((limit) => (limit && Number.isFinite(Number(limit)) ? Number(limit) : undefined));
  return { type: "timeseries", title, language, queries, stack: stack || undefined, log: log || undefined, min: low, max: high };
}

/** Adds the variables that SQL has brought along from another dashboard, with their present values. */
function withVariables(dashboard: Dashboard, panel: Panel): Dashboard {
  const { variables = [] } = dashboard;
  const missing = usedBy(panelStatements(panel), view.value.variables).filter(([name]) => !variables.some((variable) => variable.name === name));
  if (!panel.language || !missing.length) return dashboard;
  const added = [...Map.groupBy(missing, ([name]) => name)].map(([name, pairs]) => {
    const values = pairs.map(([, value]) => value);
    if (values[0] === allValues) return { name, multiple: true, all: values[1] };
    return values.length > 1 ? { name, values, multiple: true } : { name, default: values };
  });
  return { ...dashboard, variables: [...variables, ...added] };
}

/** The first InfluxQL or SQL panel sets the dashboard's database. A later one names its own, if that differs. */
async function withPanel(dashboard: Dashboard, panel: Panel): Promise<Dashboard> {
  if (!panelStatements(panel).length) return { ...dashboard, panels: [...dashboard.panels, panel] };
  const own = view.value.db || defaultDatabase(await listDatabases());
  const database = dashboard.database ?? (statementsOf(dashboard).length ? undefined : own);
  return { ...withVariables(dashboard, panel), database, panels: [...dashboard.panels, { ...panel, database: own === database ? undefined : own }] };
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
  const { range, end } = view.value;
  const selected = data?.data.find((summary) => summary.id === id);
  const before = selected && periodOf(selected);
  const periods = periodsAfterAdding({ range, end }, before, Math.ceil(Date.now() / minute) * minute);

  // Others may rely on whether a dashboard follows the clock, so that never changes by default.
  const mustChoose = before && (before.end === undefined) !== (end === undefined);
  const add = async ({ title, dashboardTitle, period = "0" }: Record<string, string>) => {
    const draft = id === undefined ? undefined : draftOf(id);
    const present = id === undefined ? undefined : (draft?.base ?? (await readDashboard(id)));
    const base: Dashboard = draft?.dashboard ?? present?.dashboard ?? { formatVersion: 1, title: dashboardTitle, panels: [] };
    const chosen = periods[Number(period)];
    const dashboard = await withPanel(chosen === before ? base : { ...base, ...storedPeriod(chosen) }, withNewKey(currentPanel(title)));

    // Saving would conflict with the draft, so the panel joins that.
    if (draft) setDraftOf(draft.base.id, edited(draft, dashboard));
    const saved = draft?.base ?? (await (present ? replaceDashboard(present, dashboard) : createDashboard(dashboard)));
    navigate({ page: "dashboards", tab: saved.id, db: "", sql: false, queries: [""], variables: [] });
  };
  return (
    <Dialog title="Add to dashboard" onClose={onClose}>
      <Form action="Add panel" onSubmit={add}>
        <Field label="Panel title" name="title" required />
        <Select label="Dashboard" value={id} options={[["", "New dashboard"], ...stored]} onChange={setId} />
        {id === undefined && <Field label="Dashboard title" name="dashboardTitle" required />}
        {periods.length > 1 && (
          <label class="field" key={id}>
            The dashboard opens with
            <select name="period" aria-label="The dashboard opens with" required>
              {mustChoose && <option value="">Choose a time range</option>}
              {periods.map((period, index) => (
                <option key={index} value={index}>
                  {formatPeriod(period, utc.value)}
                  {before && (period === before ? " (unchanged)" : " (includes this graph)")}
                </option>
              ))}
            </select>
          </label>
        )}
        <ErrorNotice error={error} />
      </Form>
    </Dialog>
  );
}
