import { useMemo } from "preact/hooks";
import { Chart } from "../../../chart/Chart";
import { shades } from "../../../chart/paintHeatmap";
import { heatScene } from "../../../chart/scene";
import { factorOf, unitOf } from "../../../dashboards/units";
import { labelsText } from "../../../promql/labels";
import { countedHeatmap, distributionsOf, hasObservations, heatmapOf } from "../../../series/heatmap";
import { humanizeDuration } from "../../../text/duration";
import { formatValue } from "../../../text/numbers";
import { zoomBack, zoomTo } from "../../query/model/zoom";
import type { BodyProps } from "./useLines";

export function HeatmapPanel({ panel, data }: BodyProps) {
  const all = useMemo(() => distributionsOf(data.responses), [data]);
  const shown = all.find(hasObservations) ?? all.at(0);
  const scene = useMemo(() => {
    const series = data.responses.flatMap((response) => response.series);
    const heatmap = shown ? heatmapOf(shown, data.grid) : countedHeatmap(series, data.grid);
    const unit = unitOf(panel);
    const converted = heatmap && unit && { ...heatmap, boundUnit: unit, bounds: heatmap.bounds.map((bound) => bound * factorOf(panel)) };
    return heatmap && heatScene(converted ?? heatmap, data.grid);
  }, [data, panel.unit, panel.scale]);
  if (!scene?.heatmap) return <p class="panel-message muted">A heatmap needs numbers or histograms.</p>;
  return (
    <>
      <Chart scene={scene} interval={data.grid} areDates={data.areDates} onZoom={zoomTo} onBack={zoomBack} />
      <div class="panel-legend muted">
        0
        <span class="shades">
          {shades.map((shade) => (
            <span key={shade} style={{ background: `var(${shade})` }} />
          ))}
        </span>
        {formatValue(scene.heatmap.maxCount, scene.heatmap.countUnit, 3)}
        {!shown && ` values per ${humanizeDuration(scene.heatmap.grid.step)}`}
        {shown && all.length > 1 && <span title={labelsText(shown.labels)}>1 of {all.length} histograms; sum by (le) combines them</span>}
      </div>
    </>
  );
}
