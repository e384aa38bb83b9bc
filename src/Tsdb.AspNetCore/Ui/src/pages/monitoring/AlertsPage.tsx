import { useMemo } from "preact/hooks";
import { type RuleGroup, readAlertingRules } from "../../api/monitoring";
import { chartNamespace } from "../../api/ruler";
import { formatValue, parseValue } from "../../text/numbers";
import { Card } from "../../widgets/Card";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice } from "../../widgets/Notice";
import { Paged } from "../../widgets/Paged";
import { Table } from "../../widgets/Table";
import { Ago, Expression, LabelChips, LastError, RuleDefinition, State } from "./cells";
import { DeleteGroup } from "./DeleteGroup";
import { Destinations } from "./Destinations";
import { ListPage } from "./ListPage";
import { filterEntries, refreshInterval } from "./listing";
import { RulesHint } from "./RulesHint";
import { type AlertEntry, listAlerts, type RuleEntry } from "./rules";

const alertsPerPage = 25;

export function AlertsPage() {
  const {
    data: response,
    error,
    reload,
  } = useRequest(readAlertingRules, [], {
    every: ({ data }) => refreshInterval(data.groups.flatMap(({ rules }) => rules).reduce((sum, { alerts }) => sum + (alerts?.length || 1), 0)),
  });
  const { active, inactive } = useMemo(() => listAlerts(response?.data.groups ?? []), [response]);
  if (!response) return <ErrorNotice error={error} />;
  const all = [...active, ...inactive];
  const tabOf = (state: string, title: string) => ({ state, title, count: filterEntries(all, state, "").length });
  const tabs = [tabOf("", "All"), tabOf("firing", "Firing"), tabOf("pending", "Pending"), tabOf("inactive", "Inactive")];
  return (
    <>
      <ListPage name="alerts" error={error} warnings={response.warnings} isConfigured={all.length > 0} hint={<RulesHint />} tabs={tabs}>
        {(state, search) => {
          const [alerts, rules] = [filterEntries(active, state, search), filterEntries(inactive, state, search)];
          return (
            alerts.length + rules.length > 0 && (
              <>
                <ActiveAlerts title="Firing" entries={filterEntries(alerts, "firing", "")} onDeleted={reload} />
                <ActiveAlerts title="Pending" entries={filterEntries(alerts, "pending", "")} onDeleted={reload} />
                <InactiveAlerts entries={rules} onDeleted={reload} />
              </>
            )
          );
        }}
      </ListPage>
      <Destinations />
    </>
  );
}

const ActiveAlerts = ({ title, entries, onDeleted }: { title: string; entries: AlertEntry[]; onDeleted: () => void }) =>
  entries.length > 0 && (
    <Card title={title}>
      <Paged name="alerts" items={entries} size={alertsPerPage}>
        {(rows) => (
          <Table
            label={`${title} alerts`}
            rows={rows}
            keyOf={(row) => row.key}
            columns={[
              ["Alert", (entry) => alertCell(entry, onDeleted), "main"],
              ["State", ({ state }) => <State of={state} />, "number"],
              ["Active since", ({ alert }) => <Ago time={alert.activeAt} />, "number"],
              ["Value", ({ alert }) => <span title={alert.value}>{alert.value === "NaN" ? "NaN" : formatValue(parseValue(alert.value))}</span>, "number"],
            ]}
          />
        )}
      </Paged>
    </Card>
  );

const alertCell = ({ group, rule, alert }: AlertEntry, onDeleted: () => void) => (
  <>
    <div>
      <strong>
        <bdi>{rule.name}</bdi>
      </strong>{" "}
      <GroupName group={group} onDeleted={onDeleted} />
    </div>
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

const GroupName = ({ group, onDeleted }: { group: RuleGroup; onDeleted: () => void }) => (
  <span>
    <bdi class="muted">{group.name}</bdi> {group.file === chartNamespace && <DeleteGroup group={group} onDeleted={onDeleted} />}
  </span>
);

const InactiveAlerts = ({ entries, onDeleted }: { entries: RuleEntry[]; onDeleted: () => void }) =>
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
              ["Group", ({ group }) => <GroupName group={group} onDeleted={onDeleted} />],
            ]}
          />
        )}
      </Paged>
    </Card>
  );
