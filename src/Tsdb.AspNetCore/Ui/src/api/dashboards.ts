import { call, get, getEnvelope, send } from "./client";

export type PanelType = "timeseries" | "stat" | "gauge" | "bargauge" | "table" | "heatmap" | "text" | "section";
export type NamedUnit = "number" | "per-second" | `${"bytes" | "bits"}${"" | "-per-second"}` | "seconds" | "milliseconds" | "ratio" | "percent" | "time";
export type UnitName = NamedUnit | `suffix:${string}`;
export type Reduction = "last" | "mean" | "min" | "max" | "sum" | "first" | "difference" | "range";

export interface Threshold {
  color: string;
  from?: number;
}

export interface ValueMapping {
  value?: string;
  from?: number;
  to?: number;
  text?: string;
  color?: string;
}

/** The options that both a panel and an override have. */
export interface ValueOptions {
  unit?: UnitName;
  scale?: number;
  min?: number;
  max?: number;
  color?: string;
  thresholds?: Threshold[];
  mappings?: ValueMapping[];
  noValue?: string;
  stack?: boolean;
  log?: boolean;
  bars?: boolean;
}

export interface SeriesOptions extends ValueOptions {
  hidden?: boolean;
  group?: string;
  axis?: "left" | "right";
  negative?: boolean;
}

export interface Override extends SeriesOptions {
  name?: string;
  pattern?: string;
  query?: string;
  rename?: string;
}

export interface PanelQuery {
  query: string;
  legend?: string;
}

export interface Panel extends ValueOptions {
  type: PanelType;
  title: string;
  description?: string;
  interval?: string;
  steps?: number;
  repeat?: string;
  database?: string;
  width?: number;
  height?: number;
  language?: "sql";
  queries?: PanelQuery[];
  reduce?: Reduction;
  normalize?: boolean;
  nameOnly?: boolean;
  overrides?: Override[];
  join?: string[];
  order?: string[];
  sortBy?: string;
  descending?: boolean;
  notes?: string[];
  collapsed?: boolean;
}

export interface Variable {
  name: string;
  label?: string;
  match?: string;
  values?: string[];
  default?: string[];
  multiple?: boolean;
  all?: string;
  hidden?: boolean;
  query?: string;
  language?: "sql";
  regex?: string;
}

/** docs/using/dashboards.md explains each member. */
export interface Dashboard {
  /** The server sets it to the lowest version that has all members in use. */
  formatVersion: 1 | 2 | 3 | 4;
  title: string;
  description?: string;
  range?: string;
  end?: string;
  refresh?: string;
  variables?: Variable[];
  database?: string;
  panels: Panel[];
}

export interface SavedDashboard {
  id: string;
  /** Undefined if it is read-only. */
  version?: string;
  dashboard: Dashboard;
  skipped: string[];
}

export interface DashboardSummary extends Pick<Dashboard, "title" | "description" | "range" | "end" | "refresh"> {
  id: string;
  panelCount: number;
  /** Defined for a built-in dashboard, which applies if one of them exists. */
  metrics?: string[];
}

const pathOf = ({ id, version }: Pick<SavedDashboard, "id" | "version">) => `dashboards/${encodeURIComponent(id)}${version ? `?version=${version}` : ""}`;

async function upload(method: string, path: string, content: Dashboard | Blob): Promise<SavedDashboard> {
  const body = content instanceof Blob ? content : new Blob([JSON.stringify(content)], { type: "application/json" });
  return (await (await send(method, `api/v1/${path}`, body)).json()).data;
}

export const isStored = ({ id }: DashboardSummary) => !id.includes(":");
export const listDashboards = (signal: AbortSignal) => getEnvelope<DashboardSummary[]>("dashboards", signal);
export const readDashboard = (id: string, signal?: AbortSignal) => get<SavedDashboard>(pathOf({ id }), signal);

/** @param content A file may also be in Grafana's format. */
export const createDashboard = (content: Dashboard | Blob) => upload("POST", "dashboards", content);

/** Fails if the stored version is no longer that of `saved`. */
export const replaceDashboard = (saved: SavedDashboard, dashboard: Dashboard) => upload("PUT", pathOf(saved), dashboard);
export const deleteDashboard = (saved: SavedDashboard) => call<void>("DELETE", pathOf(saved));
