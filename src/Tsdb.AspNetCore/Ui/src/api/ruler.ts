import { ApiError, get, send } from "./client";
import { type LabelMap, type RuleGroup, readRules } from "./monitoring";
import { access } from "./status";

export interface NewAlert {
  alert: string;
  expr: string;
  chart: Record<string, string | undefined>;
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

/** A name must be unique among all alerts, because the rule finds its own by it. */
async function checkName(name: string) {
  if (/^\.\.?$|%2f/i.test(name)) throw new Error("This name cannot be part of a URL. Choose another.");
  const { groups } = (await readRules()).data;
  if (groups.some(({ rules }) => rules.some((other) => other.name === name))) throw new Error(`A rule named “${name}” exists. Choose another name.`);
}

const post = (parameter: string, rule: NewAlert, keys: Record<string, string | undefined>) =>
  send("POST", `${root}/${chartNamespace}?${parameter}`, new Blob([JSON.stringify({ name: rule.alert, ...keys, rules: [rule] })]));

/** Never replaces a rule. @param isCheap False to keep the server's interval, because each evaluation reads a long range. */
export async function createAlert(rule: NewAlert, isCheap: boolean) {
  await checkName(rule.alert);
  const create = (interval?: string) => post("create_only=true", rule, { interval });
  await create(isCheap ? "10s" : undefined).catch((error) =>
    error instanceof ApiError && error.message.includes("(limit rule_interval)") ? create() : Promise.reject(error),
  );
}

function explainConflict(error: unknown): never {
  const isOutdated = error instanceof ApiError && error.status === 409 && error.message.includes("that version");
  throw isOutdated ? new Error("Someone else has changed or deleted this meanwhile. Close the dialog to see its present state.") : error;
}

/** Replaces the only rule of a group, unless that has changed since it was read. With its name, a rule keeps its firing alerts. */
export async function replaceAlert({ name, interval, version }: RuleGroup, rule: NewAlert) {
  if (rule.alert !== name) await checkName(rule.alert);
  await post(`version=${version}`, rule, { interval: `${Math.round(interval * 1000)}ms` }).catch(explainConflict);
}

/** Fails if the group has changed since it was read. */
export const deleteGroup = ({ file, name, version }: RuleGroup) =>
  send("DELETE", `${root}/${encodeURIComponent(file)}/${encodeURIComponent(name)}`, { version }).catch(explainConflict);
