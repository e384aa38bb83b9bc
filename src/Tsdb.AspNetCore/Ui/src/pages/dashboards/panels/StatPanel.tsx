import { formatValue } from "../../../text/numbers";
import { type BodyProps, useLines } from "./useLines";

export function StatPanel(props: BodyProps) {
  const lines = useLines(props);
  const hasSeveral = lines.length > 1;
  return (
    <div class={hasSeveral ? "stats several" : "stats"} tabIndex={hasSeveral ? 0 : undefined}>
      {lines.map((line) => (
        <div key={line.id}>
          <strong>{formatValue(line[props.panel.reduce ?? "last"], line.unit, 4)}</strong>
          {(hasSeveral || props.panel.queries?.[line.position]?.legend) && (
            <bdi class="muted" title={line.name}>
              {line.name}
            </bdi>
          )}
        </div>
      ))}
    </div>
  );
}
