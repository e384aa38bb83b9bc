import { useRef, useState } from "preact/hooks";
import { call } from "../../api/client";
import { type ActiveQuery, activeQueries, mayAdminister } from "../../api/status";
import { afresh } from "../../state/view";
import { second } from "../../text/duration";
import { formatBytes, formatRoughly, formatSeconds } from "../../text/numbers";
import { Button, Link } from "../../widgets/Button";
import { Card } from "../../widgets/Card";
import { useLoaded } from "../../widgets/hooks";
import { Problem } from "../../widgets/Notice";
import { Table } from "../../widgets/Table";

const mostShown = 200;
const mostEnded = 10;
const ended = "finished";

export function RunningQueries() {
  const seen = useRef<ActiveQuery[]>([]);
  const [refusal, setRefusal] = useState<Error>();

  // Finished queries stay in the list for a while, so that a row does not vanish while the user reads it.
  const look = async (signal: AbortSignal) => {
    const active = await activeQueries(signal);
    const gone = seen.current.filter((before) => !active.some(({ id }) => id === before.id)).slice(0, mostEnded);
    seen.current = [...active.slice(0, mostShown), ...gone.map((query) => ({ ...query, state: ended }))];
    return active.length;
  };
  const { data: count, error, reload } = useLoaded(look, [], { every: second });
  const end = (id: number) => {
    setRefusal(undefined);
    call("DELETE", "admin/queries", { id }).then(reload, setRefusal);
  };
  return (
    <Card title="Active queries" about="Refreshed every second. Recently finished queries show their last observed values.">
      <Problem error={error ?? refusal} />
      {count === 0 && <p class={seen.current.length ? "muted" : "empty muted"}>No active queries.</p>}
      {count !== undefined && count > mostShown && (
        <p class="muted">
          Showing the oldest {mostShown} of {count}.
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
                  <span class={state === ended ? "light" : "light on"} />
                  {state}
                </span>
              ),
            ],
            ["Duration", (row) => formatSeconds(row.elapsedSeconds), "number"],
            ["Series read", (row) => formatRoughly(row.seriesRead), "number"],
            ["Samples read", (row) => formatRoughly(row.samplesRead), "number"],
            ["Memory", (row) => formatBytes(row.bytesHeld), "number"],
            ["Actions", (row) => mayAdminister() && row.state !== ended && <Button onClick={() => end(row.id)}>Cancel</Button>, "actions"],
          ]}
        />
      )}
    </Card>
  );
}

const queryCell = ({ query, path, client, tenant }: ActiveQuery) => (
  <>
    {query && /(query|query_range|explain|stream)$/.test(path) ? (
      <Link to={{ ...afresh, queries: [query], tenant }}>
        <code>{query}</code>
      </Link>
    ) : (
      <code>{query}</code>
    )}
    <p class="muted">{[tenant !== "default" && tenant, client, path].filter(Boolean).join(" · ")}</p>
  </>
);
