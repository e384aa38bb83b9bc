import { useState } from "preact/hooks";
import { labelValues } from "../../api/catalog";
import { createDashboard, type DashboardSummary, isStored, listDashboards } from "../../api/dashboards";
import { matcherText, nameLabel } from "../../promql/labels";
import { navigate } from "../../state/url";
import { second } from "../../text/duration";
import { pluralize } from "../../text/numbers";
import { matchesSearch } from "../../text/strings";
import { Button, Link } from "../../widgets/Button";
import { Dialog } from "../../widgets/Dialog";
import { Field, Form, Search } from "../../widgets/Form";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice, Notice } from "../../widgets/Notice";
import { ImportDialog } from "./editing/ImportDialog";
import { canEdit, viewOf } from "./navigation";

async function loadOffered(signal: AbortSignal) {
  const { data, warnings = [] } = await listDashboards(signal);
  const wanted = data.flatMap(({ metrics = [] }) => metrics);
  const present = await labelValues(nameLabel, { match: `{${matcherText(nameLabel, "=~", wanted.join("|"))}}`, limit: wanted.length }, signal);
  return { offered: data.filter(({ metrics }) => !metrics || metrics.some((metric) => present.includes(metric))), warnings };
}

export function DashboardList() {
  const { data, error, reload } = useRequest(loadOffered, [], { every: 5 * second });
  const [search, setSearch] = useState("");
  const [dialog, setDialog] = useState<"new" | "import">();
  const shown = data?.offered.filter(({ title, description = "" }) => matchesSearch(`${title} ${description}`, search));
  const create = async ({ title }: Record<string, string>) => {
    const { id, dashboard } = await createDashboard({ formatVersion: 1, title, panels: [] });
    navigate(viewOf(id, dashboard));
  };
  return (
    <>
      <div class="row wrapping">
        <Search label="Search dashboards" value={search} onInput={setSearch} />
        <span class="grow" />
        {canEdit() && (
          <>
            <Button onClick={() => setDialog("import")}>Import</Button>
            <Button class="primary" icon="plus" onClick={() => setDialog("new")}>
              New dashboard
            </Button>
          </>
        )}
      </div>
      <ErrorNotice error={error} />
      {data?.warnings.map((warning) => (
        <Notice key={warning} kind="warning">
          <bdi>{warning}</bdi>
        </Notice>
      ))}
      {shown?.length === 0 && (
        <div class="card empty">
          <h2>{search ? "No matching dashboards" : "No dashboards"}</h2>
          <p class="muted">Built-in dashboards appear here when there are metrics of ASP.NET Core, the .NET runtime, node_exporter or this server.</p>
        </div>
      )}
      <div class="dashboard-list">{shown?.map(summaryCard)}</div>
      {dialog === "new" && (
        <Dialog title="New dashboard" onClose={() => setDialog(undefined)}>
          <Form action="Create" onSubmit={create}>
            <Field label="Title" name="title" required />
          </Form>
        </Dialog>
      )}
      {dialog === "import" && <ImportDialog onImported={reload} onClose={() => setDialog(undefined)} />}
    </>
  );
}

const summaryCard = (summary: DashboardSummary) => (
  <div key={summary.id} class="card padded">
    <h2>
      <Link to={viewOf(summary.id, summary)}>
        <bdi>{summary.title}</bdi>
      </Link>
    </h2>
    <p class="muted grow">{summary.description}</p>
    <div class="row muted">
      <span class="grow">{pluralize(summary.panelCount, "panel")}</span>
      {!isStored(summary) && <span class="chip">{summary.metrics ? "Built-in" : "File"}</span>}
    </div>
  </div>
);
