import { useState } from "preact/hooks";
import { unreadMetrics } from "../../api/status";
import { metricText } from "../../promql/selectors";
import { utc } from "../../state/url";
import { day, hour, second, timeSince } from "../../text/duration";
import { formatCount, pluralize } from "../../text/numbers";
import { formatTime } from "../../text/time";
import { Link } from "../../widgets/Button";
import { Card } from "../../widgets/Card";
import { retryUntilSuccess, useRequest } from "../../widgets/hooks";
import { ErrorNotice, Notice } from "../../widgets/Notice";
import { Table } from "../../widgets/Table";
import { maxEntries } from "./Ranking";

const periods: [title: string, duration: number][] = [
  ["No known read", 0],
  ["Not read in the last hour", hour],
  ["Not read in the last day", day],
  ["Not read in the last 7 days", 7 * day],
  ["Not read in the last 30 days", 30 * day],
];

const timeText = (seconds: number) => formatTime(Math.ceil(seconds) * second, utc.value);

/** Lists the metrics that nothing has read, which are candidates for dropping. */
export function Unread() {
  const [period, setPeriod] = useState(0);
  const load = (signal: AbortSignal) => unreadMetrics(maxEntries, period ? (Date.now() - period) / second : undefined, signal);
  const { data: response, error } = useRequest(load, [period], retryUntilSuccess);
  const report = error ? undefined : response?.data;
  return (
    <Card
      title="Unread metrics"
      description="Metrics that no query, rule, federation, remote read or export has selected. Outgoing remote write does not count."
      actions={
        <select aria-label="Period" value={period} onChange={(event) => setPeriod(Number(event.currentTarget.value))}>
          {periods.map(([title, duration]) => (
            <option key={title} value={duration}>
              {title}
            </option>
          ))}
        </select>
      }
    >
      <ErrorNotice error={error} />
      {report && (
        <>
          {Date.now() - report.observedSince * second < (period || day) && (
            <Notice kind="warning">Reads have been observed for only {timeSince(report.observedSince * second)}. Earlier ones may be missing.</Notice>
          )}
          {response?.warnings?.map((warning) => (
            <Notice key={warning} kind="warning">
              {warning}
            </Notice>
          ))}
          <p>
            {pluralize(report.numMetrics, "metric")} with {formatCount(report.numSeries)} head series. Observed since {timeText(report.observedSince)}.
            {report.numMetrics > maxEntries && ` Showing the ${maxEntries} with the most series.`}
          </p>
          {report.numMetrics > 0 && (
            <Table
              label="Unread metrics"
              rows={report.metrics}
              keyOf={({ name }) => name}
              columns={[
                [
                  "Metric",
                  ({ name }) => (
                    <Link to={{ match: metricText(name) }}>
                      <bdi>{name}</bdi>
                    </Link>
                  ),
                  "main",
                ],
                ["Series", ({ series }) => formatCount(series), "number"],
                ["Unread since", ({ unreadSince }) => timeText(unreadSince)],
                ["Last known read", ({ lastRead }) => (lastRead === undefined ? "None" : timeText(lastRead))],
              ]}
            />
          )}
        </>
      )}
    </Card>
  );
}
