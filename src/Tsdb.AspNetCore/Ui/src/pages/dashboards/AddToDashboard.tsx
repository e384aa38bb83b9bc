import { useState } from "preact/hooks";
import { createDashboard, isStored, listDashboards, type Panel, readDashboard, replaceDashboard } from "../../api/dashboards";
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

export function AddToDashboard() {
  const [isOpen, setOpen] = useState(false);
  if (!canEdit() || targetsOf(view.value).some(({ query }) => isInfluxQL(query))) return null;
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
    const saved = await (present
      ? replaceDashboard(present, { ...present.dashboard, panels: [...present.dashboard.panels, panel] })
      : createDashboard({ formatVersion: 1, title: dashboardTitle, range: formatDuration(view.value.range), panels: [panel] }));
    navigate({ page: "dashboards", tab: saved.id, queries: [""], variables: [] });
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
