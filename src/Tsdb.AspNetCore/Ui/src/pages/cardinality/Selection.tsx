import { type DayCardinality, dayCardinality } from "../../api/status";
import { labelTitle, nameLabel } from "../../promql/labels";
import { withMatcher } from "../../promql/selectors";
import { replaceView } from "../../state/url";
import { day } from "../../text/duration";
import { formatCount, pluralize } from "../../text/numbers";
import { Button, Link } from "../../widgets/Button";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice, Notice } from "../../widgets/Notice";
import { openMetric } from "../query/model/openMetric";
import { changeFrom, comparedEntries, dayBefore, formatChange } from "./days";
import { maxEntries, Ranking } from "./Ranking";

/** Shows the labels of the series that match a selector on a day, with the changes from the day before. Either may be empty. */
export function Selection({ match, date }: { match: string; date: string }) {
  const current = useRequest((signal) => dayCardinality(match, date, maxEntries, signal), []);
  const previous = useRequest(async (signal) => (date ? dayCardinality(match, dayBefore(date), comparedEntries, signal) : undefined), []);
  const [counts, before] = [current.data?.data, previous.data?.data];
  const warnings = new Set([current, previous].flatMap(({ data }) => data?.warnings ?? []));
  const [metric, another] = counts?.seriesCountByMetricName ?? [];
  const narrowed = (name: string, value: string) => withMatcher(match || "{}", name, "=", value);
  const graph = () => {
    if (date) replaceView({ range: day, end: Date.parse(date) + day });
    openMetric(narrowed(nameLabel, metric.name));
  };
  return (
    <>
      <div class="card padded row wrapping">
        <div class="grow heading">
          <h2>
            <Link to={{ match: "", tab: "" }}>Cardinality</Link> › {match ? <code>{match}</code> : "All series"}
          </h2>
          {counts && (
            <p class="muted">
              {formatCount(counts.totalSeries)} series {date ? `on ${date}` : "(all time)"}
              {before && `, and ${formatCount(before.totalSeries)} on the day before (${formatChange(counts.totalSeries - before.totalSeries)})`}.{" "}
              {metric && (another ? "Select a metric to graph it." : "Click a label value to filter.")}
            </p>
          )}
        </div>
        {metric && !another && (
          <Button class="primary" onClick={graph}>
            Graph these series
          </Button>
        )}
      </div>
      <ErrorNotice error={current.error ?? previous.error} />
      {[...warnings].map((warning) => (
        <Notice key={warning} kind="warning">
          <bdi>{warning}</bdi>
        </Notice>
      ))}
      {counts && <Labels counts={counts} before={before} narrowed={narrowed} />}
    </>
  );
}

/** The metrics come first if there are several, and then the labels with the most values. */
function Labels({ counts, before, narrowed }: { counts: DayCardinality; before?: DayCardinality; narrowed: (name: string, value: string) => string }) {
  const isFirst = (name: string) => Number(name === nameLabel && counts.seriesCountByMetricName.length > 1);
  const labels = [...counts.labels].sort((a, b) => isFirst(b.name) - isFirst(a.name));
  const changeOfLabel = before && changeFrom(before.labelValueCountByLabelName);
  return (
    <div class="cards">
      {labels.map(({ name, numValues, seriesCountByValue }) => {
        const change = changeOfLabel?.({ name, value: numValues });
        const valuesBefore = before?.labels.find((label) => label.name === name)?.seriesCountByValue;
        const isComparable = before && (valuesBefore || before.labels.length < comparedEntries);
        return (
          <Ranking
            key={name}
            title={labelTitle(name)}
            description={pluralize(numValues, "value") + (change ? ` (${change})` : "")}
            total={counts.totalSeries}
            matchOf={(value) => narrowed(name, value)}
            counts={seriesCountByValue}
            changeOf={isComparable ? changeFrom(valuesBefore ?? []) : undefined}
          />
        );
      })}
    </div>
  );
}
