import { shades } from "../../../chart/paintHeatmap";
import { labelsText, splitLabels } from "../../../promql/labels";
import type { Distribution, Heatmap } from "../../../series/heatmap";
import { replaceView } from "../../../state/url";
import { formatValue } from "../../../text/numbers";
import { distribution } from "../model/presentation";
import { CommonLabels } from "./labelCells";

export function HeatLegend({ heatmap, all }: { heatmap: Heatmap; all: Distribution[] }) {
  const { common } = splitLabels(all.map(({ labels }) => labels));
  const hasSeveralQueries = all.some(({ query }) => query !== all[0].query);
  const title = ({ labels, query }: Distribution) =>
    (hasSeveralQueries ? `${query} ` : "") + labelsText(new Map([...labels].filter(([name]) => !common.has(name))));
  return (
    <div class="row wrapping table-head heat-legend">
      {all.length > 1 && (
        <label class="row muted">
          Histogram ({all.length} total)
          <select value={distribution.value?.id} onChange={(event) => replaceView({ heat: event.currentTarget.value })}>
            {all.map((one) => (
              <option key={one.id} value={one.id}>
                {title(one)}
              </option>
            ))}
          </select>
        </label>
      )}
      <CommonLabels labels={common} />
      <div class="row muted">
        {heatmap.maxCount > 0 ? (
          <>
            0
            <span class="shades">
              {shades.map((shade) => (
                <span key={shade} style={{ background: `var(${shade})` }} />
              ))}
            </span>
            {formatValue(heatmap.maxCount, heatmap.countUnit, 3)}
          </>
        ) : (
          "No observations in this time range."
        )}
      </div>
    </div>
  );
}
