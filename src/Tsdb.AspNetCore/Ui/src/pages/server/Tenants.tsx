import { useState } from "preact/hooks";
import { call, get } from "../../api/client";
import { readAccess, type Tenant } from "../../api/status";
import { navigate, view } from "../../state/url";
import { newQueryView } from "../../state/view";
import { second } from "../../text/duration";
import { formatBytes, formatCompact, formatSeconds } from "../../text/numbers";
import { Button, Link } from "../../widgets/Button";
import { Bar, Card } from "../../widgets/Card";
import { Dialog } from "../../widgets/Dialog";
import { Field, Form } from "../../widgets/Form";
import { Table } from "../../widgets/Table";
import { usePolled } from "../../widgets/usePolled";

const path = "admin/tenants";
const limitFields = [
  ["samplesPerSecond", "samples_per_second", "Samples per second"],
  ["series", "series", "Series"],
  ["bytes", "bytes", "Disk usage (e.g. 10GiB)"],
  ["retention", "retention", "Retention (e.g. 30d)"],
  ["queries", "queries", "Concurrent queries"],
  ["queryBytes", "query_bytes", "Query memory"],
  ["ruleGroups", "rule_groups", "Rule groups"],
  ["rulesPerGroup", "rules_per_group", "Rules per group"],
  ["ruleInterval", "rule_interval", "Shortest rule interval (e.g. 10s)"],
] as const;

const used = (usage: number, limit: number | undefined, format: (value: number) => string) => (
  <>
    {format(usage)}
    {limit !== undefined && (
      <>
        <span class="muted"> of {format(limit)}</span>
        <Bar share={usage / limit} />
      </>
    )}
  </>
);

export function Tenants() {
  const { data: tenants, notice, reload } = usePolled((signal) => get<Tenant[]>(path, signal), 30 * second);
  const [dialog, setDialog] = useState<{ title: string; tenant?: Tenant; deletes?: boolean }>();
  const done = () => {
    setDialog(undefined);
    reload();
    return readAccess();
  };
  const actions = (tenant: Tenant) => (
    <span class="row">
      <Button onClick={() => setDialog({ title: `Limits for ${tenant.name}`, tenant })}>Limits</Button>
      {tenant.name !== "default" && <Button onClick={() => setDialog({ title: `Delete ${tenant.name}`, tenant, deletes: true })}>Delete</Button>}
    </span>
  );
  return (
    <Card
      title="Tenants"
      description="Each tenant has its own series and limits, and is isolated from other tenants."
      actions={
        <Button icon="plus" onClick={() => setDialog({ title: "New tenant" })}>
          New tenant
        </Button>
      }
    >
      {notice}
      {tenants && (
        <Table
          label="Tenants"
          rows={tenants}
          keyOf={(tenant) => tenant.name}
          columns={[
            [
              "Name",
              ({ name, isBeingDeleted }) => (isBeingDeleted ? `${name} (deleting)` : <Link to={{ ...newQueryView, queries: [""], tenant: name }}>{name}</Link>),
              "main",
            ],
            ["Series", ({ usage, limits }) => used(usage.series, limits.series, formatCompact), "number"],
            ["Disk usage", ({ usage, limits }) => used(usage.bytes, limits.bytes, formatBytes), "number"],
            ["Samples written", ({ usage }) => formatCompact(usage.samples), "number"],
            ["Queries", ({ usage }) => formatCompact(usage.queries), "number"],
            ["Query time", ({ usage }) => formatSeconds(usage.querySeconds), "number"],
            ["Retention", ({ limits }) => limits.retention ?? "Server default"],
            ["Actions", actions, "actions"],
          ]}
        />
      )}
      {dialog && (
        <Dialog title={dialog.title} onClose={() => setDialog(undefined)}>
          {dialog.deletes && dialog.tenant ? <Deletion name={dialog.tenant.name} onDone={done} /> : <Limits tenant={dialog.tenant} onDone={done} />}
        </Dialog>
      )}
    </Card>
  );
}

function Limits({ tenant, onDone }: { tenant?: Tenant; onDone: () => Promise<void> }) {
  const before = (limit: keyof Tenant["limits"]) => String(tenant?.limits[limit] ?? "");
  const save = async (fields: Record<string, string>) => {
    // Only changed limits are sent, so that the others keep following the server's defaults.
    const changed = limitFields.filter(([limit, name]) => fields[name] !== before(limit)).map(([, name]) => [name, fields[name] || "default"]);
    await call(tenant ? "PUT" : "POST", path, { name: tenant?.name ?? fields.name, ...Object.fromEntries(changed) });
    await onDone();
  };
  return (
    <Form action={tenant ? "Save" : "Create tenant"} onSubmit={save}>
      {!tenant && <Field label="Name" name="name" required />}
      <div class="pairs">
        {limitFields.map(([limit, name, label]) => (
          <Field key={name} label={label} name={name} defaultValue={before(limit)} />
        ))}
      </div>
      <p class="muted">
        Enter a value, <code>none</code> for no limit, or <code>default</code> for the server default. Shortening the retention deletes older data.
      </p>
    </Form>
  );
}

function Deletion({ name, onDone }: { name: string; onDone: () => Promise<void> }) {
  const remove = async (fields: Record<string, string>) => {
    if (fields.name !== name) throw new Error(`The name does not match "${name}".`);
    await call("DELETE", path, { name });
    if (view.value.tenant === name) navigate({ tenant: "", tab: "tenants" });
    else await onDone();
  };
  return (
    <Form action="Delete tenant" isDangerous onSubmit={remove}>
      <p>This deletes all of the tenant's samples, and all tokens scoped only to this tenant. This cannot be undone.</p>
      <Field label="Type the tenant name to confirm" name="name" required />
    </Form>
  );
}
