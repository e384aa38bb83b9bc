import { useMemo, useRef, useState } from "preact/hooks";
import { Chart } from "../../../chart/Chart";
import { highlightedLineId } from "../../../chart/cursor";
import { Swatch } from "../../../chart/Swatch";
import { lineScene } from "../../../chart/scene";
import { factorOf } from "../../../dashboards/units";
import { nameLabel } from "../../../promql/labels";
import { assignStyles, colorCount, gray } from "../../../series/styles";
import { formatCount } from "../../../text/numbers";
import { zoomBack, zoomTo } from "../../query/model/zoom";
import { type BodyProps, useLines } from "./useLines";

function highlight(id?: string) {
  highlightedLineId.value = id;
}

export function TimeSeriesPanel(props: BodyProps) {
  const { panel, data } = props;
  const lines = useLines(props);
  const assignments = useRef<string[]>([]);
  const [only, setOnly] = useState<string>();
  const styled = useMemo(() => {
    assignments.current = assignStyles(lines, assignments.current);
    return lines.map((line) => ({ line, style: assignments.current.indexOf(line.id), title: new Map([[nameLabel, line.name]]) }));
  }, [lines]);
  const isolated = styled.find(({ line }) => line.id === only);
  const scene = useMemo(() => {
    const [min, max] = [panel.min, panel.max].map((limit) => (limit ?? NaN) * factorOf(panel.unit));
    return lineScene(isolated ? [isolated] : styled, data.grid, { zero: false, log: Boolean(panel.log), stack: Boolean(panel.stack), min, max });
  }, [styled, isolated, panel.min, panel.max, panel.log, panel.stack]);

  // Only the first entries of a long legend are visible, so the most prominent come first.
  const entries = styled.filter(({ style }) => style !== gray);
  if (entries.length > colorCount) entries.sort((a, b) => b.line.prominence - a.line.prominence);
  return (
    <>
      <Chart scene={scene} interval={data.grid} onZoom={zoomTo} onBack={zoomBack} />
      <div class="panel-legend">
        {entries.map(({ line, style }) => (
          <button
            key={line.id}
            type="button"
            class="bare"
            title={line.name}
            aria-pressed={line === isolated?.line}
            onClick={() => setOnly(line.id === only ? undefined : line.id)}
            onPointerEnter={(event) => event.pointerType === "mouse" && highlight(line.id)}
            onPointerLeave={() => highlight()}
          >
            <Swatch style={style} />
            <bdi>{line.name}</bdi>
          </button>
        ))}
        {lines.length > entries.length && <span class="muted">and {formatCount(lines.length - entries.length)} more</span>}
      </div>
    </>
  );
}
