import { call, get, getEnvelope } from "./client";

export type LabelMap = Record<string, string>;

export interface DroppedTarget {
  scrapePool: string;
  discoveredLabels: LabelMap;
}

export interface ActiveTarget extends DroppedTarget {
  labels: LabelMap;
  scrapeUrl: string;
  globalUrl: string;
  health: "up" | "down" | "unknown";
  lastError: string;
  lastScrape: string;
  lastScrapeDuration: number;
}

export interface TargetList {
  activeTargets: ActiveTarget[];
  droppedTargets: DroppedTarget[];
  /** By job, including the targets beyond `keep_dropped_targets`. */
  droppedTargetCounts: Record<string, number>;
  /** By job. */
  discoveryErrors?: Record<string, string[]>;
}

export interface RelabelStep {
  rule: { action: string; source_labels?: string[]; separator: string; regex: string; modulus?: number; target_label?: string; replacement: string };
  output: LabelMap;
  keep: boolean;
}

export interface Alert {
  state: "firing" | "pending";
  labels: LabelMap;
  annotations: LabelMap;
  activeAt: string;
  value: string;
}

/** Only an alerting rule has a state, a duration and alerts. Durations are in seconds. */
export interface Rule {
  name: string;
  query: string;
  /** The database of a rule in SQL. */
  db?: string;
  /** For an alert that watches a chart, whose query it has. */
  chart?: Record<string, string>;
  labels?: LabelMap;
  health: "ok" | "err" | "unknown";
  lastError?: string;
  warning?: string;
  lastEvaluation: string;
  evaluationTime: number;
  state?: Alert["state"] | "inactive";
  duration?: number;
  keepFiringFor?: number;
  annotations?: LabelMap;
  alerts?: Alert[];
}

export interface RuleGroup {
  name: string;
  file: string;
  interval: number;
  lastEvaluation: string;
  evaluationTime: number;
  rules: Rule[];
  /** Of a group of the ruler API. */
  version?: string;
}

export const readTargets = (signal: AbortSignal) => getEnvelope<TargetList>("targets", signal);

/** Uses POST, because the labels of a Kubernetes pod can exceed the maximum length of a URL. */
export const readRelabelSteps = ({ scrapePool, discoveredLabels }: DroppedTarget, signal: AbortSignal) =>
  call<{ steps: RelabelStep[] }>("POST", "targets/relabel_steps", { scrapePool, labels: JSON.stringify(discoveredLabels) }, signal);

export const readRules = (signal?: AbortSignal) => getEnvelope<{ groups: RuleGroup[] }>("rules", signal, { exclude_alerts: "true" });

/** Unlike `/api/v1/alerts`, this includes inactive rules and the expression of each alert. */
export const readAlertingRules = (signal: AbortSignal) => getEnvelope<{ groups: RuleGroup[] }>("rules", signal, { type: "alert" });

export const readAlertmanagers = (signal: AbortSignal) =>
  get<Record<"activeAlertmanagers" | "droppedAlertmanagers", { url: string }[]>>("alertmanagers", signal);

/** Its URL is a secret, which the server never returns. */
export interface Webhook {
  name: string;
  format: string;
  queued: number;
  matchers: string[];
  /** The alerting rules whose own labels meet the matchers. */
  rules: string[];
  /** The rules that give no fixed value to one of `undecidedLabels`, so that the series of each alert decides. */
  undecidedRules: string[];
  undecidedLabels: string[];
  /** Set if the last attempt failed. */
  error?: string;
}

export const readWebhooks = async (signal: AbortSignal) => (await get<{ webhooks: Webhook[] }>("webhooks", signal)).webhooks;

export const testWebhooks = async () => (await call<{ webhooks: Webhook[] }>("POST", "webhooks/test")).webhooks;
