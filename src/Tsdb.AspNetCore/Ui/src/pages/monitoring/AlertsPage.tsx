import { useMemo } from "preact/hooks";
import { readAlertingRules, readAlertmanagers } from "../../api/monitoring";
import { formatValue, parseValue } from "../../text/numbers";
import { Card } from "../../widgets/Card";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice } from "../../widgets/Notice";
import { Paged } from "../../widgets/Paged";
import { Table } from "../../widgets/Table";
import { Ago, Expression, LabelChips, LastError, RuleDefinition, State } from "./cells";
import { ListPage } from "./ListPage";
import { filterEntries, refreshInterval } from "./listing";
import { type AlertEntry, listAlerts, type RuleEntry } from "./rules";

const alertsPerPage = 25;

export function AlertsPage() {
  const { data: response, error } = useRequest(readAlertingRules, [], {
    every: ({ data }) => refreshInterval(data.groups.flatMap(({ rules }) => rules).reduce((sum, { alerts }) => sum + (alerts?.length || 1), 0)),
  });
  const { active, inactive } = useMemo(() => listAlerts(response?.data.groups ?? []), [response]);
  if (!response) return <ErrorNotice error={error} />;
  const all = [...active, ...inactive];
  const tabOf = (state: string, title: string) => ({ state, title, count: filterEntries(all, state, "").length });
  const tabs = [tabOf("", "All"), tabOf("firing", "Firing"), tabOf("pending", "Pending"), tabOf("inactive", "Inactive")];
  return (
    <>
      <ListPage name="alerts" error={error} warnings={response.warnings} isConfigured={all.length > 0} tabs={tabs}>
        {(state, search) => {
          const [alerts, rules] = [filterEntries(active, state, search), filterEntries(inactive, state, search)];
          return (
            alerts.length + rules.length > 0 && (
              <>
                <ActiveAlerts title="Firing" entries={filterEntries(alerts, "firing", "")} />
                <ActiveAlerts title="Pending" entries={filterEntries(alerts, "pending", "")} />
                <InactiveAlerts entries={rules} />
              </>
            )
          );
        }}
      </ListPage>
      {all.length > 0 && <Alertmanagers />}
    </>
  );
}

const ActiveAlerts = ({ title, entries }: { title: string; entries: AlertEntry[] }) =>
  entries.length > 0 && (
    <Card title={title}>
      <Paged name="alerts" items={entries} size={alertsPerPage}>
        {(rows) => (
          <Table
            label={`${title} alerts`}
            rows={rows}
            keyOf={(row) => row.key}
            columns={[
              ["Alert", alertCell, "main"],
              ["State", ({ state }) => <State of={state} />, "number"],
              ["Active since", ({ alert }) => <Ago time={alert.activeAt} />, "number"],
              ["Value", ({ alert }) => <span title={alert.value}>{alert.value === "NaN" ? "NaN" : formatValue(parseValue(alert.value))}</span>, "number"],
            ]}
          />
        )}
      </Paged>
    </Card>
  );

const alertCell = ({ group, rule, alert }: AlertEntry) => (
  <>
    <p>
      <strong>
        <bdi>{rule.name}</bdi>
      </strong>{" "}
      <bdi class="muted">{group.name}</bdi>
    </p>
    <Expression rule={rule} />
    <LabelChips labels={alert.labels} omit="alertname" />
    {Object.entries(alert.annotations).map(([name, text]) => (
      <p key={name} class="annotation">
        <bdi class="muted">{name}:</bdi> <bdi>{text}</bdi>
      </p>
    ))}
    <LastError text={rule.lastError} />
  </>
);

const InactiveAlerts = ({ entries }: { entries: RuleEntry[] }) =>
  entries.length > 0 && (
    <Card title="Inactive">
      <Paged name="rules" items={entries} size={alertsPerPage}>
        {(rows) => (
          <Table
            label="Inactive alerts"
            rows={rows}
            keyOf={(row) => row.key}
            columns={[
              ["Rule", ({ rule }) => <RuleDefinition rule={rule} />, "main"],
              ["Group", ({ group }) => <bdi>{group.name}</bdi>],
            ]}
          />
        )}
      </Paged>
    </Card>
  );

function Alertmanagers() {
  const { data, error } = useRequest(readAlertmanagers, [], { every: refreshInterval(0) });
  return (
    <Card title="Alertmanagers">
      <ErrorNotice error={error} />
      {data?.activeAlertmanagers.length === 0 && <p class="muted">No Alertmanager is active, so no notifications are sent.</p>}
      {data?.activeAlertmanagers.map(({ url }) => (
        <code key={url}>{url}</code>
      ))}
      {data?.droppedAlertmanagers.map(({ url }) => (
        <p key={url} class="muted">
          <code>{url}</code> (dropped by relabeling)
        </p>
      ))}
    </Card>
  );
}
