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
  const shownOf = ({ name, text }: (typeof readings)[number]) => (props.panel.nameOnly ? name : text);
  const length = Math.max(1, ...readings.map((reading) => shownOf(reading).length));
  return (
    <div class={hasSeveral ? "stats several" : "stats"} style={{ "--length": length }} tabIndex={hasSeveral ? 0 : undefined}>
      {readings.map((reading) => {
        const { id, name, isNamed, latest, style } = reading;
        const shown = shownOf(reading);
        return (
          <div key={id}>
            <strong style={style} title={shown}>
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
