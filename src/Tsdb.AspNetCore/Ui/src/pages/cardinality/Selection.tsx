import { labelCounts } from "../../api/status";
import { labelTitle, nameLabel } from "../../promql/labels";
import { withMatcher } from "../../promql/selectors";
import { formatCount, pluralize } from "../../text/numbers";
import { Button, Link } from "../../widgets/Button";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice } from "../../widgets/Notice";
import { openMetric } from "../query/model/openMetric";
import { maxEntries, Ranking } from "./Ranking";

/** Shows the labels of the series that match a selector, highest cardinality first. */
export function Selection({ match }: { match: string }) {
  const { data, error } = useRequest((signal) => labelCounts(match, maxEntries, signal), []);
  const [metric, another] = data?.labels.find(({ name }) => name === nameLabel)?.seriesCountByValue ?? [];
  return (
    <>
      <div class="card padded row wrapping">
        <div class="grow heading">
          <h2>
            <Link to={{ match: "" }}>Cardinality</Link> › <code>{match}</code>
          </h2>
          {data && (
            <p class="muted">
              {formatCount(data.numSeries)} series (all time). {another ? "Select a metric to graph it." : "Click a label value to filter."}
            </p>
          )}
        </div>
        {metric && !another && (
          <Button class="primary" onClick={() => openMetric(withMatcher(match, nameLabel, "=", metric.name))}>
            Graph these series
          </Button>
        )}
      </div>
      <ErrorNotice error={error} />
      <div class="cards">
        {data?.labels.slice(0, maxEntries).map(({ name, numValues, seriesCountByValue }) => (
          <Ranking
            key={name}
            title={labelTitle(name)}
            description={pluralize(numValues, "value")}
            total={data.numSeries}
            matchOf={(value) => withMatcher(match, name, "=", value)}
            counts={seriesCountByValue}
          />
        ))}
      </div>
    </>
  );
}
