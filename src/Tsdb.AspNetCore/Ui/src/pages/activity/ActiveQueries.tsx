import { useRef, useState } from "preact/hooks";
import { call } from "../../api/client";
import { type ActiveQuery, activeQueries, isAdmin } from "../../api/status";
import { newQueryView } from "../../state/view";
import { second } from "../../text/duration";
import { formatBytes, formatCompact, formatSeconds } from "../../text/numbers";
import { Button, Link } from "../../widgets/Button";
import { Card } from "../../widgets/Card";
import { ErrorNotice } from "../../widgets/Notice";
import { Table } from "../../widgets/Table";
import { usePolled } from "../../widgets/usePolled";

const maxShown = 200;
const maxEnded = 10;

/** The server does not tell how a query has ended, so only those that were canceled on this page are known to be. */
const endStates = ["ended", "canceled"];
const isOver = ({ state }: ActiveQuery) => endStates.includes(state);

/** IDs start over when the server restarts. */
const keyOf = ({ id, start }: ActiveQuery) => `${id} ${start}`;

export function ActiveQueries() {
  const seen = useRef<ActiveQuery[]>([]);
  const canceled = useRef(new Set<string>());
  const [cancelError, setCancelError] = useState<Error>();

  // Ended queries stay in the list for a while, so that a row does not vanish while the user reads it.
  const poll = async (signal: AbortSignal) => {
    const active = await activeQueries(signal);
    const keys = new Set(active.map(keyOf));
    const ended = seen.current.filter((before) => !keys.has(keyOf(before))).slice(0, maxEnded);
    seen.current = [...active.slice(0, maxShown), ...ended.map((query) => ({ ...query, state: canceled.current.has(keyOf(query)) ? "canceled" : "ended" }))];
    return active.length;
  };
  const { data: count, isOutdated, notice, reload } = usePolled(poll, second);
  const cancel = (query: ActiveQuery) => {
    setCancelError(undefined);
    call("DELETE", "admin/queries", { id: query.id }).then(() => {
      canceled.current.add(keyOf(query));
      reload();
    }, setCancelError);
  };
  const isActive = (query: ActiveQuery) => !isOutdated && !isOver(query);
  return (
    <Card title="Active queries" description="Refreshed every second. Queries that have just ended show their last observed values.">
      {notice}
      <ErrorNotice error={cancelError} />
      {count === 0 && !isOutdated && <p class={seen.current.length ? "muted" : "empty muted"}>No active queries.</p>}
      {count !== undefined && count > maxShown && (
        <p class="muted">
          Showing the oldest {maxShown} of {count}.
        </p>
      )}
      {seen.current.length > 0 && (
        <Table
          label="Queries"
          rows={seen.current}
          keyOf={keyOf}
          columns={[
            ["Query", queryCell, "main"],
            [
              "State",
              (row) => (
                <span class="row">
                  <span class={isActive(row) ? "indicator on" : "indicator"} />
                  {isOutdated && !isOver(row) ? "unknown" : row.state}
                </span>
              ),
            ],
            ["Duration", (row) => formatSeconds(row.elapsedSeconds), "number"],
            ["Series read", (row) => formatCompact(row.seriesRead), "number"],
            ["Samples read", (row) => formatCompact(row.samplesRead), "number"],
            ["Memory", (row) => formatBytes(row.bytesHeld), "number"],
            ["Actions", (row) => isAdmin() && isActive(row) && <Button onClick={() => cancel(row)}>Cancel</Button>, "actions"],
          ]}
        />
      )}
    </Card>
  );
}

const queryCell = ({ query, path, client, caller, tenant, database, isSql }: ActiveQuery) => (
  <>
    {query && /(query|query_range|query_sql|query_influxql|explain|stream|chart)$/.test(path) ? (
      <Link to={{ ...newQueryView, queries: [query], sql: isSql === true, db: database, tenant }}>
        <code>{query}</code>
      </Link>
    ) : (
      <code>{query}</code>
    )}
    <p class="muted">{[tenant !== "default" && tenant, database, caller, client, path].filter(Boolean).join(" · ")}</p>
  </>
);
