import { access, canIngest } from "../../api/status";
import { metricText } from "../../promql/selectors";
import { view } from "../../state/url";
import { second } from "../../text/duration";
import { Button, Link } from "../../widgets/Button";
import { Card, Snippet } from "../../widgets/Card";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice } from "../../widgets/Notice";
import { type Client, clients } from "../clients";
import { openMetric } from "../query/model/openMetric";
import { findSamples } from "./findSamples";

export function ConnectPage() {
  const all = Object.entries(clients());
  const [selected, shown] = all.find(([tab]) => tab === view.value.tab) ?? all[0];
  const { name, description, snippets, selectors } = shown;
  return (
    <div class="connect">
      <nav aria-label="Clients">
        {canIngest() && <Link to={{ page: "upload", tab: "" }}>Upload a file</Link>}
        {all.map(([tab, client]) => (
          <Link key={tab} to={{ tab }} isCurrent={tab === selected}>
            {client.name}
          </Link>
        ))}
      </nav>
      <Card title={name} description={description}>
        {Object.entries(snippets).map(([title, text]) => (
          <Snippet key={title} title={title} text={text} />
        ))}
        {access.value?.name && (
          <p class="muted">
            Replace <code>TOKEN</code> with the secret of an access token. Administrators can create tokens under Server › Tokens.
          </p>
        )}
        {selectors && <IngestStatus key={selected} client={shown} />}
        {/^(localhost|127\.|\[::1)/.test(location.hostname) && (
          <p class="muted">
            This address is reachable only from this machine. For remote clients, create a token and start the server with{" "}
            <code>--listen http://0.0.0.0:9201</code>.
          </p>
        )}
      </Card>
    </div>
  );
}

function IngestStatus({ client }: { client: Client }) {
  const poll = (signal: AbortSignal) => findSamples(client, signal);
  const { data: names = [], error } = useRequest(poll, [], { every: (found) => (found.length ? 30 : 2) * second });
  if (error) return <ErrorNotice error={error} />;
  return (
    <div class="row wrapping ingest-status" role="status">
      <span class={names.length ? "indicator on" : "indicator"} />
      <strong>{names.length ? "Receiving samples" : "Waiting for the first sample"}</strong>
      {!names.length && (
        <span class="muted">
          of <code>{client.selectors?.[0]}</code>
        </span>
      )}
      {names.map((name) => (
        <Button key={name} onClick={() => openMetric(metricText(name))}>
          Graph <code>{name}</code>
        </Button>
      ))}
    </div>
  );
}
