import { call, get, getEnvelope, send } from "./client";

export type PanelType = "timeseries" | "stat" | "table" | "heatmap" | "section";
export type UnitName = "number" | "per-second" | "bytes" | "bytes-per-second" | "bits-per-second" | "seconds" | "milliseconds" | "ratio" | "percent";

export interface PanelQuery {
  query: string;
  legend?: string;
}

export interface Panel {
  type: PanelType;
  title: string;
  description?: string;
  interval?: string;
  repeat?: string;
  database?: string;
  width?: number;
  height?: number;
  queries?: PanelQuery[];
  unit?: UnitName;
  reduce?: "mean" | "min" | "max";
  stack?: boolean;
  log?: boolean;
  min?: number;
  max?: number;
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
  regex?: string;
}

/** docs/dashboards.md explains each member. */
export interface Dashboard {
  formatVersion: 1;
  title: string;
  description?: string;
  range?: string;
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

export interface DashboardSummary extends Pick<Dashboard, "title" | "description" | "range" | "refresh"> {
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
