import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { chartZone, expandQuery } from "../../../api/charts";
import type { Panel } from "../../../api/dashboards";
import { columns, heightOf, widthOf } from "../../../dashboards/layout";
import { isOutage, loadPanel, requestOf, type Scope } from "../../../dashboards/loading";
import { invalidPatterns } from "../../../dashboards/overrides";
import { panelStep } from "../../../dashboards/steps";
import { interpolateText, variablesFor } from "../../../dashboards/variables";
import { hasRows } from "../../../influxql/rows";
import { maxLines } from "../../../series/lines";
import { selectionsOf } from "../../../sql/selections";
import { isWide } from "../../../state/preferences";
import { navigate, utc } from "../../../state/url";
import { maxQueries, newQueryView } from "../../../state/view";
import { second } from "../../../text/duration";
import { formatTime } from "../../../text/time";
import { Button } from "../../../widgets/Button";
import { useRequest } from "../../../widgets/hooks";
import { Menu } from "../../../widgets/Menu";
import { useZoneOf } from "../../../widgets/useZoneOf";
import { CreateAlert } from "../../alerting/CreateAlert";
import { BarGaugePanel, GaugePanel } from "./GaugePanel";
import { HeatmapPanel } from "./HeatmapPanel";
import { RowsPanel } from "./RowsPanel";
import { StatPanel } from "./StatPanel";
import { TablePanel } from "./TablePanel";
import { TextPanel } from "./TextPanel";
import { TimeSeriesPanel } from "./TimeSeriesPanel";

const bodies = {
  timeseries: TimeSeriesPanel,
  stat: StatPanel,
  gauge: GaugePanel,
  bargauge: BarGaugePanel,
  table: TablePanel,
  heatmap: HeatmapPanel,
  text: TextPanel,
  section: () => null,
};

/** A lower panel shows its notes only in the menu of warnings. */
const minHeightForNotes = 4;

/** Each panel refreshes by itself, one interval after its last response, so a slow one neither delays the others nor piles up requests. */
export function PanelCard({ panel, scope, tools }: { panel: Panel; scope: Scope; tools?: ComponentChildren }) {
  const { bindings, live, round } = scope;
  const step = panelStep(panel, scope.range, isWide.value ? (innerWidth * widthOf(panel)) / columns : innerWidth);
  const request = useMemo(() => requestOf(panel, scope, step), [panel, scope, step, chartZone()]);
  const key = JSON.stringify(request);
  const load = async (signal: AbortSignal) => ({ ...(await loadPanel(request, signal)), key, round, loadedAt: Date.now() });
  const { data: last, error } = useRequest(load, [key, live, round], { every: live });
  useZoneOf(last);
  const isLoading = !error && (last?.key !== key || last.round !== round);

  // The last values are still of use during an outage, but only under the title that they belong to.
  const isStale = last?.key === key && error && isOutage(error);

  // After a change of the panel's type, figures cannot be graphed while the points load.
  const data = request.isGraph && !last?.isGraph ? undefined : last;
  const listsRows = panel.type === "table" && !panel.reduce && data?.responses.every(({ tables }) => tables) && hasRows(data.responses);
  const Body = listsRows ? RowsPanel : bodies[panel.type];
  const hasContent = panel.type === "text" || listsRows || data?.responses.some((response) => response.series.length);
  const body = useMemo(() => data && hasContent && <Body panel={panel} bindings={bindings} data={data} />, [panel, bindings, data]);

  const hasQueries = Boolean(panel.queries?.length);
  const title = interpolateText(panel.title, bindings);
  const notes = [...(panel.notes ?? []), ...invalidPatterns(panel).map((pattern) => `An override is ignored: ${pattern} is not a regular expression.`)];
  const warnings = new Set([...notes, ...(data?.responses.flatMap((response) => response.warnings) ?? [])]);
  const count = data?.responses.reduce((sum, { series, isTruncated }) => sum + series.length + Number(isTruncated ?? 0), 0) ?? 0;
  if (count > maxLines && !listsRows) warnings.add(`Only ${maxLines} series are shown. Aggregate the query, or narrow it.`);
  const hasRoomForAlert = panel.type === "timeseries" || (isWide.value && widthOf(panel) >= 4); // the button would displace a small panel's title
  const explore = async () => {
    const [charts, sql] = [request.charts.slice(0, maxQueries), panel.language === "sql"];
    const queries = await Promise.all(charts.map((chart) => (chart.variables && !sql ? expandQuery(chart).catch(() => chart.query) : chart.query)));
    navigate({
      ...newQueryView,
      queries,
      sql,
      variables: sql ? selectionsOf(variablesFor(queries, bindings)) : [],
      db: panel.database ?? scope.database,
      display: request.isGraph || (panel.reduce && panel.reduce !== "last") ? "chart" : "table",
      stack: Boolean(panel.stack),
      log: Boolean(panel.log),
    });
  };
  return (
    <div class="card panel" aria-busy={isLoading}>
      <div class={widthOf(panel) < 4 ? "row tight panel-head narrow" : "row tight panel-head"}>
        {title ? (
          <h3 title={title}>
            <bdi>{title}</bdi>
          </h3>
        ) : null}
        {panel.description && panel.type !== "text" && <Note icon="info" title={`About ${title}`} texts={[interpolateText(panel.description, bindings)]} />}
        {warnings.size > 0 && <Note icon="warning" title={`Warnings of ${title}`} texts={[...warnings]} />}
        <span class="grow" />
        {isLoading && data && <span class="muted panel-loading">Loading…</span>}
        {!tools && hasQueries && hasRoomForAlert && (
          <CreateAlert class="quiet explore" title={`Create alert from ${title}`} chart={{ ...request, context: { panel, bindings } }} />
        )}
        {tools ?? (hasQueries && <Button class="quiet explore" icon="open" title={`Open ${title} on the query page`} onClick={explore} />)}
      </div>
      {notes.length > 0 && hasQueries && heightOf(panel) >= minHeightForNotes && (
        <p class="panel-notes" title={notes.join("\n")}>
          <bdi>{notes.join(" ")}</bdi>
        </p>
      )}
      {isStale && (
        <p class="panel-notes" title={`Loaded at ${formatTime(last.loadedAt - (last.loadedAt % second), utc.value)}`}>
          Stale: server unreachable
        </p>
      )}
      <div class={isLoading || isStale ? "panel-body outdated" : "panel-body"}>
        {error && !isStale ? (
          // biome-ignore lint/a11y/noNoninteractiveTabindex: a long message scrolls
          <p class="panel-message failed" tabIndex={0}>
            <bdi>Error: {error.message}</bdi>
          </p>
        ) : (
          body || (data && <p class="panel-message muted">{hasQueries || !notes.length ? (panel.noValue ?? "No data") : notes.join(" ")}</p>)
        )}
      </div>
    </div>
  );
}

const Note = ({ icon, title, texts }: { icon: "info" | "warning"; title: string; texts: string[] }) => (
  <Menu class={`quiet ${icon}-note`} icon={icon} title={title}>
    {() => texts.map((text) => <p key={text}>{text}</p>)}
  </Menu>
);
