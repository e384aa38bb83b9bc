import { useMemo } from "preact/hooks";
import { readRules } from "../../api/monitoring";
import { groupBy } from "../../series/groupBy";
import { formatDuration, second } from "../../text/duration";
import { Card } from "../../widgets/Card";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice } from "../../widgets/Notice";
import { Paged } from "../../widgets/Paged";
import { Table } from "../../widgets/Table";
import { Ago, durationOf, RuleDefinition, State } from "./cells";
import { ListPage } from "./ListPage";
import { filterEntries, parseEventTime, refreshInterval } from "./listing";
import { groupKey, listRules, type RuleEntry } from "./rules";

const groupsPerPage = 20;
const rulesPerPage = 20;

export function RulesPage() {
  const { data: response, error } = useRequest(readRules, [], { every: ({ data }) => refreshInterval(data.groups.flatMap(({ rules }) => rules).length) });
  const rules = useMemo(() => listRules(response?.data.groups ?? []), [response]);
  if (!response) return <ErrorNotice error={error} />;
  const tabOf = (state: string, title: string) => ({ state, title, count: filterEntries(rules, state, "").length });
  const tabs = [tabOf("", "All"), tabOf("ok", "OK"), tabOf("err", "Error"), tabOf("unknown", "Unknown")];
  return (
    <ListPage name="rules" error={error} warnings={response.warnings} isConfigured={rules.length > 0} tabs={tabs}>
      {(state, search) => {
        const found = [...groupBy(filterEntries(rules, state, search), ({ group }) => groupKey(group))];
        return (
          found.length > 0 && (
            <Paged name="groups" items={found} size={groupsPerPage}>
              {(page) => page.map(([key, entries]) => <GroupCard key={key} entries={entries} />)}
            </Paged>
          )
        );
      }}
    </ListPage>
  );
}

function GroupCard({ entries }: { entries: RuleEntry[] }) {
  const { name, file, interval, lastEvaluation, evaluationTime } = entries[0].group;
  const timing = (
    <span class="muted">
      Every {formatDuration(interval * second)}
      {parseEventTime(lastEvaluation) && (
        <>
          {" · "}evaluated <Ago time={lastEvaluation} /> in {durationOf(lastEvaluation, evaluationTime)}
        </>
      )}
    </span>
  );
  return (
    <Card title={name} description={file} actions={timing}>
      <Paged name="rules" items={entries} size={rulesPerPage}>
        {(rows) => (
          <Table
            label="Rules"
            rows={rows}
            keyOf={(row) => row.key}
            columns={[
              ["Rule", ({ rule }) => <RuleDefinition rule={rule} />, "main"],
              ["Health", ({ state }) => <State of={state} />, "number"],
              ["Last evaluation", ({ rule }) => <Ago time={rule.lastEvaluation} />, "number"],
              ["Duration", ({ rule }) => durationOf(rule.lastEvaluation, rule.evaluationTime), "number"],
            ]}
          />
        )}
      </Paged>
    </Card>
  );
}
