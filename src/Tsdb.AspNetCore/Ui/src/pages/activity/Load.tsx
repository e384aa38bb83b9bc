import { serverMetrics } from "../../api/status";
import { second } from "../../text/duration";
import { formatCompact } from "../../text/numbers";
import { Tile } from "../../widgets/Card";
import { usePolled } from "../../widgets/usePolled";
import { type Reading, ratesOf, rateWindow, withReading } from "./rates";

const perSecond = (rate: number) => `${formatCompact(Number(rate < 1 ? rate.toPrecision(1) : rate.toFixed(1)))}/s`;
const counters = [
  { name: "Samples written", metric: "ingest_samples_written_total", format: perSecond },
  { name: "Queries", metric: "query_ended_total", format: perSecond },
  { name: "Samples read", metric: "query_samples_read_total", format: perSecond },
  { name: "CPU usage (cores)", metric: "dotnet_process_cpu_time_seconds_total", format: (rate: number) => rate.toFixed(2) },
];

/** Outlives the page, so that a return to it does not start the window again. */
let readings: Reading[] = [];

async function poll(signal: AbortSignal) {
  const metrics = await serverMetrics(signal);
  readings = withReading(readings, { metrics, at: performance.now() });
  return readings;
}

/** Server-wide rates over the last minute, sampled every second while the page is open. */
export function Load() {
  const { data: polled = [], isOutdated } = usePolled(poll, second);
  const data = isOutdated ? [] : polled;
  const status = isOutdated ? "Unknown" : "Measuring";
  const width = rateWindow / second;
  return (
    <div class="tiles">
      {counters.map(({ name, metric, format }) => {
        const { mean, seconds, each } = ratesOf(data, metric);
        const maxRate = Math.max(1, ...each);
        const points = each.toReversed().map((rate, age) => `${width - age},${1 - rate / maxRate}`);

        // Until the window is full, the next batch may just not have arrived yet.
        const isKnown = mean > 0 || seconds >= width;
        return (
          <Tile key={name} name={name} value={isKnown ? format(mean) : "–"}>
            {seconds ? `${isKnown ? "Mean of" : "None in"} the last ${Math.round(seconds)} s` : status}
            <svg class="spark" viewBox={`0 0 ${width} 1`} preserveAspectRatio="none" aria-hidden="true">
              <polyline points={points.join(" ")} />
            </svg>
          </Tile>
        );
      })}
    </div>
  );
}
