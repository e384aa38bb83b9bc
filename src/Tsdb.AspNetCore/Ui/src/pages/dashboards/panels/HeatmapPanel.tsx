import { useMemo } from "preact/hooks";
import { Chart } from "../../../chart/Chart";
import { shades } from "../../../chart/paintHeatmap";
import { heatScene } from "../../../chart/scene";
import { factorOf, unitOf } from "../../../dashboards/units";
import { labelsText } from "../../../promql/labels";
import { distributionsOf, hasObservations, heatmapOf } from "../../../series/heatmap";
import { formatValue } from "../../../text/numbers";
import { zoomBack, zoomTo } from "../../query/model/zoom";
import type { BodyProps } from "./useLines";

export function HeatmapPanel({ panel, data }: BodyProps) {
  const all = useMemo(() => distributionsOf(data.responses), [data]);
  const shown = all.find(hasObservations) ?? all.at(0);
  const scene = useMemo(() => {
    const heatmap = shown && heatmapOf(shown, data.grid);
    const unit = unitOf(panel);
    const converted = heatmap && unit && { ...heatmap, boundUnit: unit, bounds: heatmap.bounds.map((bound) => bound * factorOf(panel)) };
    return heatmap && heatScene(converted ?? heatmap, data.grid);
  }, [shown, panel.unit, panel.scale]);
  if (!shown || !scene?.heatmap) return <p class="panel-message muted">A heatmap needs a native histogram, or series with the label le.</p>;
  return (
    <>
      <Chart scene={scene} interval={data.grid} onZoom={zoomTo} onBack={zoomBack} />
      <div class="panel-legend muted">
        0
        <span class="shades">
          {shades.map((shade) => (
            <span key={shade} style={{ background: `var(${shade})` }} />
          ))}
        </span>
        {formatValue(scene.heatmap.maxCount, scene.heatmap.countUnit, 3)}
        {all.length > 1 && <span title={labelsText(shown.labels)}>1 of {all.length} histograms; sum by (le) combines them</span>}
      </div>
    </>
  );
}
