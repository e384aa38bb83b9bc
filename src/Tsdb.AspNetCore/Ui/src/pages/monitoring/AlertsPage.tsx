import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import type { ChartAlert } from "../../alerts/stored";
import { type Rule, type RuleGroup, readAlertingRules } from "../../api/monitoring";
import { chartNamespace } from "../../api/ruler";
import { formatValue, parseValue } from "../../text/numbers";
import { Card } from "../../widgets/Card";
import { Paged } from "../../widgets/Paged";
import { Table } from "../../widgets/Table";
import { usePolled } from "../../widgets/usePolled";
import { ChartRule, chartAlertOf, useAlertEditor } from "./ChartRule";
import { Ago, Expression, LabelChips, LastError, RuleDefinition, State } from "./cells";
import { DeleteGroup } from "./DeleteGroup";
import { Destinations, useDestinations } from "./Destinations";
import { ListPage } from "./ListPage";
import { filterEntries, isWebUrl, refreshInterval } from "./listing";
import { RulesHint } from "./RulesHint";
import { type AlertEntry, listAlerts, type RuleEntry } from "./rules";
import { SilenceNote } from "./SilenceList";
import { useSilences } from "./useSilences";

const alertsPerPage = 25;

/** Returns the buttons of a group. */
type Actions = (group: RuleGroup, alert?: ChartAlert) => ComponentChildren;
type Silences = ReturnType<typeof useSilences>;

export function AlertsPage() {
  const {
    data: response,
    notice,
    reload,
  } = usePolled(readAlertingRules, ({ data }) =>
    refreshInterval(data.groups.flatMap(({ rules }) => rules).reduce((sum, { alerts }) => sum + (alerts?.length || 1), 0)),
  );
  const { active, inactive } = useMemo(() => listAlerts(response?.data.groups ?? []), [response]);
  const editor = useAlertEditor(reload);
  const destinations = useDestinations();
  const silences = useSilences(destinations.data);
  const actions = (group: RuleGroup, alert?: ChartAlert) =>
    group.file === chartNamespace && (
      <>
        {alert && editor.button(alert, group)} <DeleteGroup group={group} onDeleted={reload} />
      </>
    );
  if (!response) return notice;
  const all = [...active, ...inactive];
  const tabOf = (state: string, title: string) => ({ state, title, count: filterEntries(all, state, "").length });
  const tabs = [tabOf("", "All"), tabOf("firing", "Firing"), tabOf("pending", "Pending"), tabOf("inactive", "Inactive")];
  return (
    <>
      <ListPage name="alerts" notice={notice} warnings={response.warnings} isConfigured={all.length > 0} hint={<RulesHint />} tabs={tabs}>
        {(state, search) => {
          const [alerts, rules] = [filterEntries(active, state, search), filterEntries(inactive, state, search)];
          return (
            alerts.length + rules.length > 0 && (
              <>
                <ActiveAlerts title="Firing" entries={filterEntries(alerts, "firing", "")} actions={actions} silences={silences} />
                <ActiveAlerts title="Pending" entries={filterEntries(alerts, "pending", "")} actions={actions} silences={silences} />
                <InactiveAlerts entries={rules} actions={actions} />
              </>
            )
          );
        }}
      </ListPage>
      {silences.list}
      <Destinations data={destinations.data} notice={destinations.notice} />
      {silences.dialog}
      {editor.dialog}
    </>
  );
}

const ActiveAlerts = ({ title, entries, actions, silences }: { title: string; entries: AlertEntry[]; actions: Actions; silences: Silences }) =>
  entries.length > 0 && (
    <Card title={title}>
      <Paged name="alerts" items={entries} size={alertsPerPage}>
        {(rows) => (
          <Table
            label={`${title} alerts`}
            rows={rows}
            keyOf={(row) => row.key}
            columns={[
              ["Alert", (entry) => alertCell(entry, actions, silences), "main"],
              ["State", (entry) => stateCell(entry, silences), "number"],
              ["Active since", ({ alert }) => <Ago time={alert.activeAt} />, "number"],
              ["Value", ({ alert }) => <span title={alert.value}>{alert.value === "NaN" ? "NaN" : formatValue(parseValue(alert.value))}</span>, "number"],
            ]}
          />
        )}
      </Paged>
    </Card>
  );

const stateCell = ({ state, alert }: AlertEntry, silences: Silences) => (
  <span class="alert-state">
    <State of={state} /> {silences.of(alert) ? <State of="silenced" /> : silences.button(alert)}
  </span>
);

function alertCell({ group, rule, alert }: AlertEntry, actions: Actions, silences: Silences) {
  const silence = silences.of(alert);
  return (
    <>
      <Definition group={group} rule={rule} actions={actions} />
      <LabelChips labels={alert.labels} omit="alertname" />
      {Object.entries(alert.annotations).map(([name, text]) => (
        <Annotation key={name} name={name} text={text} />
      ))}
      {silence && <SilenceNote silence={silence} />}
      <LastError text={rule.lastError} />
    </>
  );
}

function Annotation({ name, text }: { name: string; text: string }) {
  const url = text.trim(); // a block of YAML ends with a line break
  const isLink = name === "runbook_url" && isWebUrl(url) && !/\s/.test(url);
  return (
    <p class="annotation">
      <bdi class="muted">{name}:</bdi>{" "}
      {isLink ? (
        <a href={url} target="_blank" rel="noreferrer">
          <bdi>{url}</bdi>
        </a>
      ) : (
        <bdi>{text}</bdi>
      )}
    </p>
  );
}

function Definition({ group, rule, actions }: { group: RuleGroup; rule: Rule; actions: Actions }) {
  const alert = chartAlertOf(group, rule);
  return (
    <>
      <div>
        <strong>
          <bdi>{rule.name}</bdi>
        </strong>{" "}
        {!alert && <bdi class="muted">{group.name}</bdi>} {actions(group, alert)}
      </div>
      {alert ? <ChartRule alert={alert} group={group} /> : <Expression rule={rule} />}
    </>
  );
}

const inactiveCell = ({ group, rule }: RuleEntry, actions: Actions) =>
  chartAlertOf(group, rule) ? (
    <>
      <Definition group={group} rule={rule} actions={actions} />
      <LastError text={rule.lastError} />
    </>
  ) : (
    <RuleDefinition rule={rule} />
  );

const groupCell = ({ group, rule }: RuleEntry, actions: Actions) =>
  !chartAlertOf(group, rule) && (
    <span>
      <bdi class="muted">{group.name}</bdi> {actions(group)}
    </span>
  );

const InactiveAlerts = ({ entries, actions }: { entries: RuleEntry[]; actions: Actions }) =>
  entries.length > 0 && (
    <Card title="Inactive">
      <Paged name="rules" items={entries} size={alertsPerPage}>
        {(rows) => (
          <Table
            label="Inactive alerts"
            rows={rows}
            keyOf={(row) => row.key}
            columns={[
              ["Rule", (entry) => inactiveCell(entry, actions), "main"],
              ["Group", (entry) => groupCell(entry, actions)],
            ]}
          />
        )}
      </Paged>
    </Card>
  );
