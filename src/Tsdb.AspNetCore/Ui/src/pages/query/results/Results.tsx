import { useMemo } from "preact/hooks";
import { Chart } from "../../../chart/Chart";
import { isPaged } from "../../../influxql/browsing";
import { view } from "../../../state/url";
import { lazy } from "../../../widgets/lazy";
import { useZoneOf } from "../../../widgets/useZoneOf";
import type { Result } from "../model/evaluate";
import { scene } from "../model/presentation";
import { failure, result, running, wasStopped } from "../model/runner";
import { zoomBack, zoomTo } from "../model/zoom";
import { Explain } from "./Explain";
import { HeatLegend } from "./HeatLegend";
import { InfluxTables } from "./InfluxTables";
import { Legend } from "./Legend";
import { NoData } from "./NoData";
import { SampleTable } from "./SampleTable";
import { StatusLine } from "./StatusLine";
import { Toolbar } from "./Toolbar";

const RowPager = lazy(async () => (await import("./RowPager")).RowPager);

const isEmpty = ({ plans, responses }: Result) => !plans.length && responses.every((response) => !response.series.length && !response.tables?.length);

const planText = ({ responses }: Result) =>
  responses.map(({ tables = [] }) => tables.flatMap(({ rows }) => rows.map((row) => row.at(-1))).join("\n")).join("\n\n");

export function Results() {
  // After a failure, an earlier graph or table is still of use. The hints of an earlier empty result would mislead.
  const hasFailed = failure.value || wasStopped.value;
  const shown = result.value?.display === view.value.display && !(hasFailed && isEmpty(result.value)) ? result.value : undefined;
  const isStale = shown && hasFailed;
  useZoneOf(result.value);
  const heatmap = scene.value?.heatmap;
  return (
    <section class={isStale ? "card results stale" : "card results"} aria-label="Query results" aria-busy={running.value !== undefined}>
      <Toolbar />
      <div class="results-overlay">
        {running.value && <div class="progress" />}
        {isStale && <span class="badge">Showing previous results</span>}
      </div>
      {view.value.display !== "explain" && view.value.queries.some(isPaged) && <RowPager />}
      {shown ? <Body shown={shown} /> : <div class="chart" />}
      <StatusLine shown={shown} />
      {shown?.lines.length ? (
        heatmap ? (
          <HeatLegend heatmap={heatmap} all={shown.distributions} />
        ) : (
          <Legend key={JSON.stringify(shown.targets)} shown={shown} />
        )
      ) : null}
    </section>
  );
}

function Tables({ responses }: Pick<Result, "responses">) {
  const samples = useMemo(() => responses.filter((response) => !response.isStatement), [responses]);
  return (
    <>
      {samples.length > 0 && <SampleTable responses={samples} />}
      {responses.map(
        ({ position, query, tables, lacksRows = false }) => tables && <InfluxTables key={position} tables={tables} isPart={lacksRows || isPaged(query)} />,
      )}
    </>
  );
}

function Body({ shown }: { shown: Result }) {
  if (shown.display === "explain") return shown.sql ? <pre class="sql-plan">{planText(shown)}</pre> : <Explain plans={shown.plans} />;
  if (shown.isConfirmed && shown.responses.every((response) => !response.tables?.length)) {
    return (
      <div class="chart empty" role="status">
        <h2>Done</h2>
      </div>
    );
  }
  if (isEmpty(shown)) {
    return (
      <div class="chart empty" role="status">
        <h2>No data</h2>
        {shown.responses.map((response) =>
          response.isStatement ? (
            <p key={response.position}>No rows. Check the database, the {shown.sql ? "conditions" : "table"} and the time range.</p>
          ) : (
            <NoData key={response.position} target={response} />
          ),
        )}
      </div>
    );
  }
  // Strings, single rows and the results of SHOW are not drawn.
  if (!shown.lines.length || !scene.value) return <Tables key={JSON.stringify(shown.targets)} responses={shown.responses} />;

  // A zoom is previewed with the loaded data until the finer result arrives. A refresh waits for its result, to avoid flicker.
  const isZoom = JSON.stringify(running.value?.targets) === JSON.stringify(shown.targets) && (view.value.range !== shown.range || view.value.end !== shown.end);
  return <Chart scene={scene.value} interval={(isZoom && running.value?.grid) || shown.grid} onZoom={zoomTo} onBack={zoomBack} />;
}
