import { useMemo, useRef, useState } from "preact/hooks";
import { Chart } from "../../../chart/Chart";
import { highlightedLineId } from "../../../chart/cursor";
import { Swatch } from "../../../chart/Swatch";
import { lineScene } from "../../../chart/scene";
import { traceOf } from "../../../dashboards/traces";
import { factorOf } from "../../../dashboards/units";
import { nameLabel } from "../../../promql/labels";
import { assignStyles, colorCount, gray, styleCount } from "../../../series/styles";
import { utc } from "../../../state/url";
import { humanizeDuration } from "../../../text/duration";
import { formatCount } from "../../../text/numbers";
import { zoomBack, zoomTo } from "../../query/model/zoom";
import { type BodyProps, useLines } from "./useLines";

function highlight(id?: string) {
  highlightedLineId.value = id;
}

export function TimeSeriesPanel(props: BodyProps) {
  const { panel, data } = props;

  // Its limits are those of the left axis, so no series inherits them.
  const lines = useLines({ ...props, panel: useMemo(() => ({ ...panel, min: undefined, max: undefined }), [panel]) });
  const assignments = useRef<string[]>([]);
  const [only, setOnly] = useState<string>();
  const styled = useMemo(() => {
    // A line with its own color must not be among the gray ones.
    const ranked = lines.map(({ id, prominence, field }) => ({ id, prominence: prominence + (field.color ? 1 : 0) }));
    assignments.current = assignStyles(ranked, assignments.current);
    const styleOf = ({ id, field }: (typeof lines)[number], index: number) => {
      const style = assignments.current.indexOf(id);
      if (!field.color || style === gray) return style;

      // Lines of one color differ in their dashes.
      const earlier = lines.slice(0, index).filter((other) => other.field.color === field.color).length;
      return ((style % colorCount) + earlier * colorCount) % styleCount;
    };
    return lines.map((line, index) => ({
      ...traceOf(line, line.field, panel, utc.value),
      name: line.name,
      isHidden: line.field.hidden,
      style: styleOf(line, index),
      title: new Map([[nameLabel, line.name]]),
    }));
  }, [lines, utc.value]);
  const perStep = [...new Set(data.responses.filter(({ isPerStep }) => isPerStep).map(({ step }) => humanizeDuration(step)))];
  const isolated = styled.find(({ line }) => line.id === only);
  const scene = useMemo(() => {
    const [min, max] = [panel.min, panel.max].map((limit) => (limit ?? NaN) * factorOf(panel));
    const shown = isolated ? [isolated] : styled.filter(({ isHidden }) => !isHidden);
    return lineScene(shown, data.grid, { zero: false, log: Boolean(panel.log), stack: false, normalize: panel.normalize && !isolated, min, max });
  }, [styled, isolated]);
  const onRight = new Set(scene.traces.filter(({ axis }) => axis !== scene.axis).map(({ line }) => line.id));

  // Only the first entries of a long legend are visible, so the most prominent come first.
  const entries = styled.filter(({ style }) => style !== gray);
  if (entries.length > colorCount) entries.sort((a, b) => b.line.prominence - a.line.prominence);
  return (
    <>
      <Chart scene={scene} interval={data.grid} areDates={data.areDates} onZoom={zoomTo} onBack={zoomBack} />
      <div class="panel-legend">
        {perStep.length > 0 && <span class="muted">Per {perStep.join(" or ")}:</span>}
        {entries.map(({ line, name, style, color, isHidden, isNegative }) => (
          <button
            key={line.id}
            type="button"
            class="bare"
            title={name}
            aria-pressed={line === isolated?.line}
            onClick={() => setOnly(line.id === only ? undefined : line.id)}
            onPointerEnter={(event) => event.pointerType === "mouse" && highlight(line.id)}
            onPointerLeave={() => highlight()}
          >
            <Swatch style={style} color={color} />
            <bdi>{name}</bdi>
            {isNegative && <span class="muted">(negated)</span>}
            {(isHidden ? line !== isolated?.line : onRight.has(line.id)) && <span class="muted">{isHidden ? "(hidden)" : "(right)"}</span>}
          </button>
        ))}
        {lines.length > entries.length && <span class="muted">and {formatCount(lines.length - entries.length)} more</span>}
      </div>
    </>
  );
}
