import { useRef } from "preact/hooks";
import { ownMetrics } from "../../api/status";
import { second } from "../../text/duration";
import { formatRoughly } from "../../text/numbers";
import { Tile } from "../../widgets/Card";
import { useLoaded } from "../../widgets/hooks";

const mostReadings = 60;
const perSecond = (rate: number) => `${formatRoughly(Number(rate.toFixed(1)))}/s`;
const counters = [
  { name: "Samples written", metric: "ingest_samples_written_total", format: perSecond },
  { name: "Queries", metric: "query_ended_total", format: perSecond },
  { name: "Samples read", metric: "query_samples_read_total", format: perSecond },
  { name: "CPU usage (cores)", metric: "dotnet_process_cpu_time_seconds_total", format: (rate: number) => rate.toFixed(2) },
];

/** Server-wide rates, sampled every second while the page is open. */
export function Load() {
  const readings = useRef<{ at: number; metrics: (name: string) => number }[]>([]);
  useLoaded(
    async (signal) => {
      readings.current = [...readings.current.slice(-mostReadings), { metrics: await ownMetrics(signal), at: performance.now() / second }];
    },
    [],
    { every: second },
  );
  const ratesOf = (metric: string) =>
    readings.current.slice(1).map((now, i) => {
      const before = readings.current[i];
      return Math.max(0, now.metrics(metric) - before.metrics(metric)) / (now.at - before.at);
    });
  return (
    <div class="tiles">
      {counters.map(({ name, metric, format }) => {
        const rates = ratesOf(metric);
        const most = Math.max(1, ...rates);
        const points = rates.toReversed().map((rate, age) => `${mostReadings - 1 - age},${1 - rate / most}`);
        return (
          <Tile key={name} name={name} value={rates.length ? format(rates[rates.length - 1]) : "–"}>
            <svg class="spark" viewBox={`0 0 ${mostReadings - 1} 1`} preserveAspectRatio="none" aria-hidden="true">
              <polyline points={points.join(" ")} />
            </svg>
          </Tile>
        );
      })}
    </div>
  );
}
