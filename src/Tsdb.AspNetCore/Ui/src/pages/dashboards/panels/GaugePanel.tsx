import { Age } from "./Age";
import { useReadings } from "./readings";
import { Name } from "./StatPanel";
import type { BodyProps } from "./useLines";

/** A part of an arc of 240°, which is open at the bottom. */
function arc(radius: number, from: number, to: number): string {
  const point = (fraction: number) => {
    const angle = ((fraction - 0.5) * 4 * Math.PI) / 3;
    return `${radius * Math.sin(angle)} ${-radius * Math.cos(angle)}`;
  };
  return `M${point(from)}A${radius} ${radius} 0 ${Number(to - from > 0.75)} 1 ${point(to)}`;
}

export function GaugePanel(props: BodyProps) {
  const readings = useReadings(props);
  return (
    <div class="gauges" tabIndex={readings.length > 1 ? 0 : undefined}>
      {readings.map(({ id, name, isNamed, text, latest, style, fraction, range, zones }) => (
        <div key={id} title={range}>
          <svg viewBox="-50 -50 100 78" role="img" aria-label={`${text}, on a scale of ${range}`}>
            {zones.map((zone, i) => (
              <path key={i} class="zone" d={arc(48, zone.from, zone.to)} style={zone.style} />
            ))}
            <path class="track" d={arc(40, 0, 1)} />
            <path class="level" d={arc(40, 0, fraction)} style={style} />
            <text y="7" font-size={Math.min(18, 90 / text.length)} style={style}>
              {text}
            </text>
          </svg>
          {isNamed && <Name name={name} />}
          <Age latest={latest} end={props.data.end} />
        </div>
      ))}
    </div>
  );
}

export function BarGaugePanel(props: BodyProps) {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a long list scrolls
    <div class="bar-gauges" tabIndex={0}>
      {useReadings(props).map(({ id, name, isNamed, text, latest, style, fraction, range }) => (
        <div key={id}>
          <Name name={isNamed ? name : ""} />
          <span class="track" title={range}>
            <span class="level" style={{ ...style, width: `${100 * fraction}%` }} />
          </span>
          <strong style={style}>{text}</strong>
          <Age latest={latest} end={props.data.end} />
        </div>
      ))}
    </div>
  );
}
