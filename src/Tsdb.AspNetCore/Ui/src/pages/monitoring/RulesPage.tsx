import { useMemo } from "preact/hooks";
import { readRules } from "../../api/monitoring";
import { listNamespaces } from "../../api/ruler";
import { formatDuration, second } from "../../text/duration";
import { Card } from "../../widgets/Card";
import { useRequest } from "../../widgets/hooks";
import { Paged } from "../../widgets/Paged";
import { Table } from "../../widgets/Table";
import { usePolled } from "../../widgets/usePolled";
import { Ago, durationOf, RuleDefinition, State } from "./cells";
import { DeleteGroup } from "./DeleteGroup";
import { ListPage } from "./ListPage";
import { filterEntries, parseEventTime, refreshInterval } from "./listing";
import { RulesHint } from "./RulesHint";
import { groupKey, listRules, type RuleEntry } from "./rules";

const groupsPerPage = 20;
const rulesPerPage = 20;

export function RulesPage() {
  const { data: response, notice, reload } = usePolled(readRules, ({ data }) => refreshInterval(data.groups.flatMap(({ rules }) => rules).length));
  const { data: namespaces } = useRequest(listNamespaces, [response?.data.groups.length]);
  const rules = useMemo(() => listRules(response?.data.groups ?? []), [response]);
  if (!response) return notice;
  const tabOf = (state: string, title: string) => ({ state, title, count: filterEntries(rules, state, "").length });
  const tabs = [tabOf("", "All"), tabOf("ok", "OK"), tabOf("err", "Error"), tabOf("unknown", "Unknown")];
  return (
    <ListPage name="rules" notice={notice} warnings={response.warnings} isConfigured={rules.length > 0} hint={<RulesHint />} tabs={tabs}>
      {(state, search) => {
        const found = [...Map.groupBy(filterEntries(rules, state, search), ({ group }) => groupKey(group))];
        return (
          found.length > 0 && (
            <Paged name="groups" items={found} size={groupsPerPage}>
              {(page) =>
                page.map(([key, entries]) => (
                  <GroupCard key={key} entries={entries} isStored={namespaces?.includes(entries[0].group.file)} onDeleted={reload} />
                ))
              }
            </Paged>
          )
        );
      }}
    </ListPage>
  );
}

function GroupCard({ entries, isStored, onDeleted }: { entries: RuleEntry[]; isStored?: boolean; onDeleted: () => void }) {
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
  const actions = (
    <>
      {timing}
      {isStored && <DeleteGroup group={entries[0].group} onDeleted={onDeleted} />}
    </>
  );
  return (
    <Card title={name} description={file} actions={actions}>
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
