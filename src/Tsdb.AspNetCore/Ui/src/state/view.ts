import { formatDuration, hour, parseDuration } from "../text/duration";
import { isoTime, type Period, parseTime } from "../text/time";
import { isApplication } from "./host";

export const pages = ["query", "dashboards", "alerts", "rules", "targets", "cardinality", "activity", "connect", "upload", "server"] as const;
const applicationPages: readonly string[] = ["query", "dashboards", "cardinality", "activity"];
export const offeredPages = pages.filter((page) => !isApplication || applicationPages.includes(page));
export const displays = ["chart", "table", "explain"] as const;
export const maxQueries = 10;

const switches = ["stack", "zero", "log", "utc", "steps", "noexemplars", "sql"] as const;
const lists = ["off", "hide", "colors"] as const;
const texts = ["tenant", "db", "tab", "match", "only", "heat", "min", "max"] as const;

/** The state in the URL; docs/using/web-page.md explains each parameter. */
export interface View
  extends Period,
    Record<(typeof switches)[number], boolean>,
    Record<(typeof lists)[number], string[]>,
    Record<(typeof texts)[number], string> {
  page: (typeof pages)[number];
  display: (typeof displays)[number];
  queries: string[];
  step: number | undefined;
  live: number | undefined;
  /** The selected values of a dashboard's variables, which SQL keeps on the query page. */
  variables: [name: string, value: string][];
}

const each = <Name extends string, T>(names: readonly Name[], read: (name: Name) => T) =>
  Object.fromEntries(names.map((name) => [name, read(name)])) as Record<Name, T>;

/** Invalid parameters keep their defaults. */
export function parseView(search: string): View {
  const parameters = new URLSearchParams(search);
  const text = (name: string) => parameters.get(name) ?? "";
  return {
    page: offeredPages.find((page) => page === text("page")) ?? "query",
    display: displays.find((display) => display === text("view")) ?? "chart",
    queries: parameters.has("query")
      ? parameters
          .getAll("query")
          .slice(0, maxQueries)
          .map((query) => query.replace(/\r\n?/g, "\n"))
      : [""],
    range: parseDuration(text("range")) ?? hour,
    end: parseTime(text("end"), false), // links from the minimal page use local time without a zone
    step: parseDuration(text("step")),
    live: parseDuration(text("live")),
    variables: [...parameters].filter(([name]) => name.startsWith("var-")).map(([name, value]) => [name.slice("var-".length), value]),
    ...each(switches, (name) => text(name) === "1"),
    ...each(lists, (name) => (text(name) ? text(name).split(".") : [])),
    ...each(texts, text),
  };
}

/** The query string, without defaults. */
export function formatView(view: View): string {
  const isDashboard = view.page === "dashboards" && view.tab !== ""; // each has its own default range
  const settings = {
    range: (view.range !== hour || isDashboard) && formatDuration(view.range),
    end: view.end !== undefined && isoTime(view.end),
    step: view.step && formatDuration(view.step),
    live: view.live && formatDuration(view.live),
    view: view.display !== "chart" && view.display,
    ...each(switches, (name) => view[name] && "1"),
    ...each(texts, (name) => view[name]),
    ...each(lists, (name) => view[name].join(".")),
  };
  const parameters = new URLSearchParams(view.page === "query" ? {} : { page: view.page });
  if (view.queries.some(Boolean)) for (const query of view.queries) parameters.append("query", query);
  for (const [name, value] of Object.entries(settings)) if (value) parameters.set(name, value);
  if (isDashboard || view.sql) for (const [name, value] of view.variables) parameters.append(`var-${name}`, value);
  return parameters.size ? `?${parameters}`.replaceAll("%3A", ":") : "";
}

/** The state change for a new query: opens the query page and resets the language and per-series choices. */
export const newQueryView: Partial<View> = { page: "query", sql: false, tab: "", match: "", off: [], hide: [], only: "", heat: "", min: "", max: "" };
