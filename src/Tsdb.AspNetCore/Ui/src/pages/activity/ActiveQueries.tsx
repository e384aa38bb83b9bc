import { useRef, useState } from "preact/hooks";
import { call } from "../../api/client";
import { type ActiveQuery, activeQueries, isAdmin } from "../../api/status";
import { newQueryView } from "../../state/view";
import { second } from "../../text/duration";
import { formatBytes, formatCompact, formatSeconds } from "../../text/numbers";
import { Button, Link } from "../../widgets/Button";
import { Card } from "../../widgets/Card";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice } from "../../widgets/Notice";
import { Table } from "../../widgets/Table";

const maxShown = 200;
const maxFinished = 10;
const finished = "finished";

export function ActiveQueries() {
  const seen = useRef<ActiveQuery[]>([]);
  const [cancelError, setCancelError] = useState<Error>();

  // Finished queries stay in the list for a while, so that a row does not vanish while the user reads it.
  const poll = async (signal: AbortSignal) => {
    const active = await activeQueries(signal);
    const recentlyFinished = seen.current.filter((before) => !active.some(({ id }) => id === before.id)).slice(0, maxFinished);
    seen.current = [...active.slice(0, maxShown), ...recentlyFinished.map((query) => ({ ...query, state: finished }))];
    return active.length;
  };
  const { data: count, error, reload } = useRequest(poll, [], { every: second });
  const cancel = (id: number) => {
    setCancelError(undefined);
    call("DELETE", "admin/queries", { id }).then(reload, setCancelError);
  };
  return (
    <Card title="Active queries" description="Refreshed every second. Recently finished queries show their last observed values.">
      <ErrorNotice error={error ?? cancelError} />
      {count === 0 && <p class={seen.current.length ? "muted" : "empty muted"}>No active queries.</p>}
      {count !== undefined && count > maxShown && (
        <p class="muted">
          Showing the oldest {maxShown} of {count}.
        </p>
      )}
      {seen.current.length > 0 && (
        <Table
          label="Queries"
          rows={seen.current}
          keyOf={(row) => row.id}
          columns={[
            ["Query", queryCell, "main"],
            [
              "State",
              ({ state }) => (
                <span class="row">
                  <span class={state === finished ? "indicator" : "indicator on"} />
                  {state}
                </span>
              ),
            ],
            ["Duration", (row) => formatSeconds(row.elapsedSeconds), "number"],
            ["Series read", (row) => formatCompact(row.seriesRead), "number"],
            ["Samples read", (row) => formatCompact(row.samplesRead), "number"],
            ["Memory", (row) => formatBytes(row.bytesHeld), "number"],
            ["Actions", (row) => isAdmin() && row.state !== finished && <Button onClick={() => cancel(row.id)}>Cancel</Button>, "actions"],
          ]}
        />
      )}
    </Card>
  );
}

const queryCell = ({ query, path, client, tenant }: ActiveQuery) => (
  <>
    {query && /(query|query_range|query_sql|explain|stream)$/.test(path) ? (
      <Link to={{ ...newQueryView, queries: [query], sql: path.endsWith("query_sql"), tenant }}>
        <code>{query}</code>
      </Link>
    ) : (
      <code>{query}</code>
    )}
    <p class="muted">{[tenant !== "default" && tenant, client, path].filter(Boolean).join(" · ")}</p>
  </>
);
