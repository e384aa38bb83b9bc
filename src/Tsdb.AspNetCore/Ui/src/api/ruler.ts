import { ApiError, get, send } from "./client";
import { type LabelMap, type RuleGroup, readRules } from "./monitoring";
import { access } from "./status";

export interface NewAlert {
  alert: string;
  expr: string;
  for?: string;
  annotations: LabelMap;
}

/** Holds the alerts that were created from charts, each in a group of its name. */
export const chartNamespace = "charts";
const root = "prometheus/config/v1/rules";

export const canChangeRules = () => access.value?.allow.includes("rules") === true;

export const hasRulerApi = async (signal: AbortSignal) =>
  (await get<{ features?: { ruler_config_api: string } }>("status/buildinfo", signal)).features?.ruler_config_api === "true";

/** Returns the namespaces of the ruler API. All other groups are from files. */
export async function listNamespaces(signal: AbortSignal): Promise<string[]> {
  const yaml = (await hasRulerApi(signal)) ? await (await send("GET", root, {}, signal)).text() : "";
  return Array.from(yaml.matchAll(/^(".*"):$/gm), ([, name]) => JSON.parse(name));
}

/** Never replaces a rule. The name must be unique among all alerts, because the rule finds its own by it. */
export async function createAlert(rule: NewAlert) {
  const name = rule.alert;
  if (/^\.\.?$|%2f/i.test(name)) throw new Error("This name cannot be part of a URL. Choose another.");
  const { groups } = (await readRules()).data;
  if (groups.some(({ rules }) => rules.some((other) => other.name === name))) throw new Error(`A rule named “${name}” exists. Choose another name.`);

  const post = (interval?: string) => send("POST", `${root}/${chartNamespace}?create_only=true`, new Blob([JSON.stringify({ name, interval, rules: [rule] })]));
  await post("10s").catch((error) => (error instanceof ApiError && error.message.includes("(limit rule_interval)") ? post() : Promise.reject(error)));
}

/** Replaces the only rule of a group. It keeps its name, and so its firing alerts. */
export const replaceAlert = ({ name, interval }: RuleGroup, rule: NewAlert) =>
  send("POST", `${root}/${chartNamespace}`, new Blob([JSON.stringify({ name, interval: `${Math.round(interval * 1000)}ms`, rules: [rule] })]));

export const deleteGroup = ({ file, name }: RuleGroup) => send("DELETE", `${root}/${encodeURIComponent(file)}/${encodeURIComponent(name)}`);
