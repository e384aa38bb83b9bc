import { findSeries } from "../../api/catalog";
import { countValues, labelTitle, nameLabel } from "../../promql/labels";
import { withMatcher } from "../../promql/selectors";
import { formatCount, pluralize } from "../../text/numbers";
import { Button, Link } from "../../widgets/Button";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice } from "../../widgets/Notice";
import { openMetric } from "../query/model/openMetric";
import { maxEntries, Ranking } from "./Ranking";

const maxSeries = 10_000;

/** Shows the labels of the series that match a selector, highest cardinality first. */
export function Selection({ match }: { match: string }) {
  const { data, error } = useRequest((signal) => findSeries({ match, limit: maxSeries + 1 }, signal), []);
  const series = data?.slice(0, maxSeries) ?? [];
  const labels = countValues(series);
  const [metric, another] = labels.get(nameLabel)?.keys() ?? [];
  const size = series.length === data?.length ? `${formatCount(series.length)} series (all time)` : `Showing the first ${formatCount(maxSeries)} series`;
  return (
    <>
      <div class="card padded row wrapping">
        <div class="grow heading">
          <h2>
            <Link to={{ match: "" }}>Storage</Link> › <code>{match}</code>
          </h2>
          {data && (
            <p class="muted">
              {size}. {another ? "Select a metric to graph it." : "Click a label value to filter."}
            </p>
          )}
        </div>
        {metric && !another && (
          <Button class="primary" onClick={() => openMetric(withMatcher(match, nameLabel, "=", metric))}>
            Graph these series
          </Button>
        )}
      </div>
      <ErrorNotice error={error} />
      <div class="cards">
        {[...labels]
          .sort(([, a], [, b]) => b.size - a.size)
          .slice(0, maxEntries)
          .map(([label, values]) => (
            <Ranking
              key={label}
              title={labelTitle(label)}
              description={pluralize(values.size, "value")}
              total={series.length}
              matchOf={(value) => withMatcher(match, label, "=", value)}
              counts={[...values].map(([name, value]) => ({ name, value })).sort((a, b) => b.value - a.value)}
            />
          ))}
      </div>
    </>
  );
}
