import { Age } from "./Age";
import { useReadings } from "./readings";
import type { BodyProps } from "./useLines";

export const Name = ({ name }: { name: string }) => (
  <bdi class="muted" title={name}>
    {name}
  </bdi>
);

export function StatPanel(props: BodyProps) {
  const readings = useReadings(props);
  const hasSeveral = readings.length > 1;
  return (
    <div class={hasSeveral ? "stats several" : "stats"} tabIndex={hasSeveral ? 0 : undefined}>
      {readings.map(({ id, name, isNamed, text, latest, style }) => {
        const shown = props.panel.nameOnly ? name : text;
        return (
          <div key={id}>
            <strong style={{ ...style, "--length": shown.length }} title={shown}>
              {shown}
            </strong>
            {isNamed && !props.panel.nameOnly && <Name name={name} />}
            <Age latest={latest} end={props.data.end} />
          </div>
        );
      })}
    </div>
  );
}
