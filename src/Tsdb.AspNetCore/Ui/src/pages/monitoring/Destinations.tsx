import { useState } from "preact/hooks";
import { readAlertmanagers, readWebhooks, testWebhooks, type Webhook } from "../../api/monitoring";
import { canChangeRules } from "../../api/ruler";
import { formatCount } from "../../text/numbers";
import { Card } from "../../widgets/Card";
import { Form } from "../../widgets/Form";
import { usePolled } from "../../widgets/usePolled";
import { LastError } from "./cells";
import { coversNoRule, describeCoverage } from "./coverage";
import { refreshInterval } from "./listing";

const readDestinations = async (signal: AbortSignal) => ({ ...(await readAlertmanagers(signal)), webhooks: await readWebhooks(signal) });

export type DestinationList = Awaited<ReturnType<typeof readDestinations>>;

export const useDestinations = () => usePolled(readDestinations, refreshInterval(0));

export function Destinations({ data, notice }: Pick<ReturnType<typeof useDestinations>, "data" | "notice">) {
  const { webhooks = [], activeAlertmanagers = [], droppedAlertmanagers = [] } = data ?? {};
  return (
    <Card title="Notifications">
      {notice}
      {data && webhooks.length + activeAlertmanagers.length === 0 && (
        <p>
          There is no destination, so no notifications are sent. For ntfy, Slack or another webhook, restart the server with <code>--webhook-url URL</code>.
        </p>
      )}
      {activeAlertmanagers.map(({ url }) => (
        <p key={url}>
          Alertmanager <code>{url}</code>
        </p>
      ))}
      {activeAlertmanagers.length > 0 && webhooks.length === 0 && <p class="muted">To silence an alert, use the Alertmanager.</p>}
      {droppedAlertmanagers.map(({ url }) => (
        <p key={url} class="muted">
          Alertmanager <code>{url}</code> (dropped by relabeling)
        </p>
      ))}
      {webhooks.map((webhook) => (
        <WebhookState key={webhook.name} webhook={webhook} />
      ))}
      {webhooks.length > 0 && canChangeRules() && <WebhookTest />}
    </Card>
  );
}

function WebhookState({ webhook }: { webhook: Webhook }) {
  const { name, format, queued, matchers, error } = webhook;
  return (
    <div>
      <strong>{name}</strong> <span class="muted">{queued ? `${format}, ${formatCount(queued)} queued` : format}</span>{" "}
      {matchers.length > 0 && <code>{matchers.join(", ")}</code>}
      <p class={coversNoRule(webhook) ? "failure" : "muted"}>{describeCoverage(webhook)}</p>
      <LastError text={error} />
    </div>
  );
}

function describeTest(result: Webhook) {
  if (result.error) return `The test of ${result.name} failed: ${result.error}`;
  return `The test was delivered to ${result.name}${coversNoRule(result) ? ", but its matchers cover no rule" : ""}.`;
}

function WebhookTest() {
  const [results, setResults] = useState<Webhook[]>([]);
  const test = async () => {
    setResults([]);
    setResults(await testWebhooks());
  };
  return (
    <Form action="Send test" onSubmit={test}>
      {results.map((result) => (
        <p key={result.name} role="status" class={result.error && "failure"}>
          {describeTest(result)}
        </p>
      ))}
    </Form>
  );
}
