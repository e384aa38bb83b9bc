import type { SentAlert, Silence, SilenceMatcher } from "../../api/silences";
import { matcherText } from "../../promql/labels";
import { labelMapText } from "./listing";

export const silenceMatcherText = ({ name, value, isRegex, isEqual }: SilenceMatcher) =>
  matcherText(name, isRegex ? (isEqual ? "=~" : "!~") : isEqual ? "=" : "!=", value);

/** Equals the `labelMapText` of the same alert in the list of rules. */
export const ruleKeyOf = ({ labels, ruleLabels = labels }: SentAlert) => labelMapText(ruleLabels);

/** A silence mutes only webhooks, so it does nothing to an alert that only an Alertmanager gets. */
export const isMutable = (webhooks: unknown[], hasAlertmanager: boolean) => webhooks.length > 0 || !hasAlertmanager;

/** Returns the silence that mutes each alert for longest, by its `ruleKeyOf`. */
export function silencesByAlert(silences: Silence[], silenced: SentAlert[], hasAlertmanager: boolean): Map<string, Silence> {
  const byId = new Map(silences.map((silence) => [silence.id, silence]));
  const found = new Map<string, Silence>();
  for (const alert of silenced.filter(({ receivers }) => isMutable(receivers, hasAlertmanager))) {
    const own = alert.status.silencedBy.flatMap((id) => byId.get(id) ?? []);
    const [longest] = own.sort((a, b) => Date.parse(b.endsAt) - Date.parse(a.endsAt));
    if (longest) found.set(ruleKeyOf(alert), longest);
  }
  return found;
}
