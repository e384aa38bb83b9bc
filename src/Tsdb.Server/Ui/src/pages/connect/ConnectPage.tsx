import { labelValues } from "../../api/catalog";
import { access } from "../../api/status";
import { nameLabel } from "../../promql/labels";
import { metricText } from "../../promql/selectors";
import { view } from "../../state/address";
import { minute, second } from "../../text/duration";
import { Button, Link } from "../../widgets/Button";
import { Card, Snippet } from "../../widgets/Card";
import { useLoaded } from "../../widgets/hooks";
import { Problem } from "../../widgets/Notice";
import { clients } from "../clients";
import { openMetric } from "../query/model/openMetric";

export function ConnectPage() {
  const all = Object.entries(clients());
  const [chosen, { name, about, snippets, signs }] = all.find(([tab]) => tab === view.value.tab) ?? all[0];
  return (
    <div class="connect">
      <nav aria-label="Clients">
        {all.map(([tab, client]) => (
          <Link key={tab} to={{ tab }} isCurrent={tab === chosen}>
            {client.name}
          </Link>
        ))}
      </nav>
      <Card title={name} about={about}>
        {Object.entries(snippets).map(([title, text]) => (
          <Snippet key={title} title={title} text={text} />
        ))}
        {access.value?.name && (
          <p class="muted">
            Replace <code>TOKEN</code> with the secret of an access token. Administrators can create tokens under Server › Tokens.
          </p>
        )}
        {signs && <Arrival key={chosen} signs={signs} />}
        {/^(localhost|127\.|\[::1)/.test(location.hostname) && (
          <p class="muted">
            This address is reachable only from this machine. For remote clients, create a token and start the server with <code>--listen http://0.0.0.0:9201</code>.
          </p>
        )}
      </Card>
    </div>
  );
}

function Arrival({ signs }: { signs: string[] }) {
  const look = (signal: AbortSignal) => labelValues(nameLabel, { match: signs, start: Date.now() - 5 * minute, limit: 4 }, signal);
  const { data: names = [], error } = useLoaded(look, [], { every: (found) => (found.length ? 30 : 2) * second });
  if (error) return <Problem error={error} />;
  return (
    <div class="row wrapping arrival" role="status">
      <span class={names.length ? "light on" : "light"} />
      <strong>{names.length ? "Receiving samples" : "Waiting for the first sample"}</strong>
      {!names.length && (
        <span class="muted">
          of <code>{signs[0]}</code>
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
