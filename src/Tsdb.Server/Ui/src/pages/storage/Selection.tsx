import { findSeries } from "../../api/catalog";
import { countValues, labelTitle, nameLabel } from "../../promql/labels";
import { withMatcher } from "../../promql/selectors";
import { counted, formatCount } from "../../text/numbers";
import { Button, Link } from "../../widgets/Button";
import { useLoaded } from "../../widgets/hooks";
import { Problem } from "../../widgets/Notice";
import { openMetric } from "../query/model/openMetric";
import { mostEntries, Ranking } from "./Ranking";

const mostSeries = 10_000;

/** Shows the labels of the series that match a selector, highest cardinality first. */
export function Selection({ match }: { match: string }) {
  const { data, error } = useLoaded((signal) => findSeries({ match, limit: mostSeries + 1 }, signal), []);
  const series = data?.slice(0, mostSeries) ?? [];
  const labels = countValues(series);
  const [metric, another] = labels.get(nameLabel)?.keys() ?? [];
  const size = series.length === data?.length ? `${formatCount(series.length)} series (all time)` : `Showing the first ${formatCount(mostSeries)} series`;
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
      <Problem error={error} />
      <div class="cards">
        {[...labels]
          .sort(([, a], [, b]) => b.size - a.size)
          .slice(0, mostEntries)
          .map(([label, values]) => (
            <Ranking
              key={label}
              title={labelTitle(label)}
              about={counted(values.size, "value")}
              total={series.length}
              matchOf={(value) => withMatcher(match, label, "=", value)}
              counts={[...values].map(([name, value]) => ({ name, value })).sort((a, b) => b.value - a.value)}
            />
          ))}
      </div>
    </>
  );
}
