import { signal } from "@preact/signals";
import { confirmUser, endSession, hasEnded, reload, setToken, token } from "../state/session";
import { claimEntry, defaultTenant, replaceView, tenant } from "../state/url";
import { get, getEnvelope, send } from "./client";

export interface Access {
  name: string | null;
  allow: string;
  tenant: string;
  tenants: string[];
  wholeServer: boolean;
  signedIn: boolean;
  canSignIn: boolean;
  acceptsTokens: boolean;
  bootstrapSecretFile?: string;
  /** The databases and labels that the token is limited to, as text. */
  scope?: string;
  /** The databases that it is limited to. */
  databases?: string[];
}

/** The database that the token may use, if it is limited to some. */
export const ownDatabase = () => access.value?.databases?.at(0);

export interface Tenant {
  name: string;
  isBeingDeleted: boolean;
  limits: {
    samplesPerSecond?: number;
    series?: number;
    bytes?: number;
    queries?: number;
    queryBytes?: number;
    retention?: string;
    ruleGroups?: number;
    rulesPerGroup?: number;
    ruleInterval?: string;
  };
  usage: { samples: number; series: number; bytes: number; queries: number; querySeconds: number };
}

export interface ActiveQuery {
  id: number;
  query: string;
  state: string;
  client: string;
  /** The name of the token or user. */
  caller?: string;
  /** Of InfluxQL and SQL. */
  database: string;
  isSql?: boolean;
  tenant: string;
  path: string;
  start: number;
  elapsedSeconds: number;
  seriesRead: number;
  samplesRead: number;
  bytesHeld: number;
}

export interface NamedCount {
  name: string;
  value: number;
}

export interface Cardinality {
  headStats: { numSeries: number; numLabelPairs: number; minTime: number; maxTime: number };
  seriesCountByMetricName: NamedCount[];
  labelValueCountByLabelName: NamedCount[];
  memoryInBytesByLabelName: NamedCount[];
  seriesCountByLabelValuePair: NamedCount[];
}

export interface DayCardinality extends Cardinality {
  totalSeries: number;
  labels: { name: string; numValues: number; seriesCountByValue: NamedCount[] }[];
}

/** Times are Unix seconds. */
export interface UnreadMetrics {
  observedSince: number;
  numMetrics: number;
  numSeries: number;
  metrics: { name: string; series: number; unreadSince: number; lastRead?: number }[];
}

/** The current user, once loaded. The page offers only permitted actions. */
export const access = signal<Access | undefined>(undefined);

export const isAdmin = () => access.value?.allow.includes("admin") === true;

/** A token with a scope may read series, but nothing that describes all data. */
export const isScoped = () => access.value?.scope !== undefined;

export const canIngest = () => /write|ingest/.test(access.value?.allow ?? "");

export async function readAccess(signal?: AbortSignal) {
  const read = await get<Access>("status/access", signal);
  if (!hasEnded.value) confirmUser(read.name);
  if (hasEnded.value) return;
  claimEntry();
  access.value = read;
  if (tenant.value) return;
  defaultTenant.value = read.tenant;

  // A user with several tenants must select one.
  if (read.tenant !== "default" && read.tenants.length > 1) replaceView({ tenant: read.tenant });
}

/** Keeps the token if the server accepts it for reading. Returns false if it would not outlast a page load. */
export async function signIn(secret: string, isLasting: boolean) {
  if (!/^[!-~]+$/.test(secret)) throw new Error("A token consists of ASCII characters, without spaces.");
  await send("GET", "api/v1/status/access", {}, undefined, secret);
  return setToken(secret, isLasting);
}

export async function signOut() {
  if (token.value) {
    endSession();
    return reload();
  }

  // Clears the page instead of reloading it, which would make the identity provider sign the same user in again.
  await send("POST", "logout");
  endSession();
}

export const activeQueries = async (signal: AbortSignal) => (isScoped() ? [] : get<ActiveQuery[]>("status/active_queries", signal));

export const cardinality = (limit: number, signal: AbortSignal) => get<Cardinality>("status/tsdb", signal, { limit });

/** An empty selector counts all series, and an empty date all time. */
export const dayCardinality = (match: string, date: string, topN: number, signal: AbortSignal) =>
  getEnvelope<DayCardinality>("status/tsdb", signal, { "match[]": match || undefined, date: date || "0", topN });

export const unreadMetrics = (limit: number, start: number | undefined, signal: AbortSignal) =>
  getEnvelope<UnreadMetrics>("status/unread_metrics", signal, { limit, start });

/** Returns a lookup of the server's own metrics by name, each summed over its labels. A missing metric is 0. */
export async function serverMetrics(signal: AbortSignal): Promise<(name: string) => number> {
  const text = await (await send("GET", "metrics", {}, signal)).text();
  const sums = new Map<string, number>();
  for (const [, name, value] of text.matchAll(/^(\w+)(?:{.*})? (\S+)/gm)) sums.set(name, (sums.get(name) ?? 0) + Number(value));
  return (name) => sums.get(name) ?? 0;
}
