import { useRef } from "preact/hooks";
import { serverMetrics } from "../../api/status";
import { second } from "../../text/duration";
import { formatCompact } from "../../text/numbers";
import { Tile } from "../../widgets/Card";
import { useRequest } from "../../widgets/hooks";

const maxReadings = 60;
const perSecond = (rate: number) => `${formatCompact(Number(rate.toFixed(1)))}/s`;
const counters = [
  { name: "Samples written", metric: "ingest_samples_written_total", format: perSecond },
  { name: "Queries", metric: "query_ended_total", format: perSecond },
  { name: "Samples read", metric: "query_samples_read_total", format: perSecond },
  { name: "CPU usage (cores)", metric: "dotnet_process_cpu_time_seconds_total", format: (rate: number) => rate.toFixed(2) },
];

/** Server-wide rates, sampled every second while the page is open. */
export function Load() {
  const readings = useRef<{ at: number; metrics: (name: string) => number }[]>([]);
  useRequest(
    async (signal) => {
      readings.current = [...readings.current.slice(-maxReadings), { metrics: await serverMetrics(signal), at: performance.now() / second }];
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
        const maxRate = Math.max(1, ...rates);
        const points = rates.toReversed().map((rate, age) => `${maxReadings - 1 - age},${1 - rate / maxRate}`);
        return (
          <Tile key={name} name={name} value={rates.length ? format(rates[rates.length - 1]) : "–"}>
            <svg class="spark" viewBox={`0 0 ${maxReadings - 1} 1`} preserveAspectRatio="none" aria-hidden="true">
              <polyline points={points.join(" ")} />
            </svg>
          </Tile>
        );
      })}
    </div>
  );
}
