import { isoTime } from "../text/time";
import { send } from "./client";
import type { LabelMap } from "./monitoring";
import { access } from "./status";

export interface SilenceMatcher {
  name: string;
  value: string;
  isRegex: boolean;
  isEqual: boolean;
}

export interface Silence {
  id: string;
  status: { state: "active" | "pending" | "expired" };
  matchers: SilenceMatcher[];
  startsAt: string;
  endsAt: string;
  createdBy: string;
  comment: string;
}

/** A firing alert as the webhooks get it: with the external labels, and after alert relabeling. Silences match these labels. */
export interface SentAlert {
  labels: LabelMap;
  /** The labels that its rule gave it, if they differ. */
  ruleLabels?: LabelMap;
  /** The webhooks that it is meant for. */
  receivers: { name: string }[];
  status: { silencedBy: string[] };
}

export const readSentAlerts = async (signal: AbortSignal, onlySilenced = false): Promise<SentAlert[]> =>
  (await send("GET", "api/v2/alerts", { active: String(!onlySilenced) }, signal)).json();

/** Returns the silences that have not expired, and the alerts that they match. */
export async function readSilences(signal: AbortSignal) {
  const all: Silence[] = await (await send("GET", "api/v2/silences", {}, signal)).json();
  const silences = all.filter(({ status }) => status.state !== "expired");
  return { silences, silenced: silences.length > 0 ? await readSentAlerts(signal, true) : [] };
}

/** Has no start, so that it holds at once, also if the browser's clock is ahead of the server's. */
export function createSilence(labels: LabelMap, duration: number, comment: string) {
  const matchers = Object.entries(labels).map(([name, value]) => ({ name, value, isRegex: false, isEqual: true }));
  const silence = { matchers, endsAt: isoTime(Date.now() + duration), createdBy: access.value?.name ?? "anonymous", comment };
  return send("POST", "api/v2/silences", new Blob([JSON.stringify(silence)], { type: "application/json" }));
}

export const endSilence = (id: string) => send("DELETE", `api/v2/silence/${encodeURIComponent(id)}`);
