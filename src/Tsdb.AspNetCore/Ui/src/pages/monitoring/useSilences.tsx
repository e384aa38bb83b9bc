import { useMemo, useState } from "preact/hooks";
import type { Alert, LabelMap } from "../../api/monitoring";
import { canChangeRules } from "../../api/ruler";
import { readSilences } from "../../api/silences";
import { Button } from "../../widgets/Button";
import { usePolled } from "../../widgets/usePolled";
import type { DestinationList } from "./Destinations";
import { labelMapText, refreshInterval } from "./listing";
import { SilenceDialog } from "./SilenceDialog";
import { SilenceList } from "./SilenceList";
import { isMutable, silencesByAlert } from "./silences";

/** The silences on the Alerts page. They are polled apart from the alerts, so that a failure cannot hide those. */
export function useSilences(destinations: DestinationList | undefined) {
  const { data, isOutdated, notice, reload } = usePolled(readSilences, ({ silences, silenced }) => refreshInterval(silences.length + silenced.length));
  const [chosen, choose] = useState<LabelMap>();
  const hasAlertmanager = Boolean(destinations?.activeAlertmanagers.length);
  const canMute = destinations !== undefined && isMutable(destinations.webhooks, hasAlertmanager);
  const byAlert = useMemo(() => data && silencesByAlert(data.silences, data.silenced, hasAlertmanager), [data, hasAlertmanager]);
  const of = ({ state, labels }: Alert) => (canMute && !isOutdated && state === "firing" ? byAlert?.get(labelMapText(labels)) : undefined);
  const isOffered = (alert: Alert) => canMute && canChangeRules() && alert.state === "firing" && !of(alert);
  const scope = canMute ? "They mute the webhooks." : "They mute nothing, because there is no webhook.";
  const description = hasAlertmanager ? `${scope} The Alertmanager gets all alerts, and has its own silences.` : scope;
  return {
    of,
    button: (alert: Alert) => isOffered(alert) && <Button onClick={() => choose(alert.labels)}>Silence</Button>,
    list: destinations && (isOutdated || Boolean(data?.silences.length)) && (
      <div class="stack monitoring">
        {notice}
        <SilenceList silences={data?.silences ?? []} description={description} onEnded={reload} />
      </div>
    ),
    dialog: chosen && <SilenceDialog labels={chosen} hasAlertmanager={hasAlertmanager} onSilenced={reload} onClose={() => choose(undefined)} />,
  };
}
