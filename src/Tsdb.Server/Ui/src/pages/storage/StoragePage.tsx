import { cardinality, type NamedCount } from "../../api/status";
import { matcherText, nameLabel } from "../../promql/labels";
import { metricText } from "../../promql/selectors";
import { view } from "../../state/address";
import { formatBytes, formatCount } from "../../text/numbers";
import { Link } from "../../widgets/Button";
import { Tile } from "../../widgets/Card";
import { untilAnswered, useLoaded } from "../../widgets/hooks";
import { Problem } from "../../widgets/Notice";
import { mostEntries, Ranking } from "./Ranking";
import { Selection } from "./Selection";

const sum = (counts: NamedCount[]) => counts.reduce((total, count) => total + count.value, 0);
const withLabel = (name: string) => `{${matcherText(name, "!=", "")}}`;
const withPair = (pair: string) => `{${matcherText(pair.slice(0, pair.indexOf("=")), "=", pair.slice(pair.indexOf("=") + 1))}}`;

export function StoragePage() {
  const { match } = view.value;
  return match ? <Selection key={match} match={match} /> : <Overview />;
}

function Overview() {
  const { data, error } = useLoaded((signal) => cardinality(mostEntries, signal), [], untilAnswered);
  if (!data) return <Problem error={error} />;
  const { numSeries, numLabelPairs } = data.headStats;
  const [metric, label] = [data.seriesCountByMetricName.at(0), data.labelValueCountByLabelName.at(0)];
  if (!metric || !label) {
    return (
      <div class="card empty">
        <h2>No series in memory</h2>
        <p class="muted">This page counts the series that were written lately.</p>
        <Link to={{ match: withLabel(nameLabel) }}>See older series</Link>
        <Link to={{ page: "connect" }}>Connect a client</Link>
      </div>
    );
  }
  return (
    <>
      <div class="tiles">
        <Tile name="Series in memory" value={formatCount(numSeries)}>
          written lately · <Link to={{ match: withLabel(nameLabel) }}>see older ones, too</Link>
        </Tile>
        <Tile name="Label pairs" value={formatCount(numLabelPairs)}>
          different ones
        </Tile>
        <Tile name="Most series" value={formatCount(metric.value)}>
          <bdi>{metric.name}</bdi>
        </Tile>
        <Tile name="Most values" value={formatCount(label.value)}>
          <bdi>{label.name}</bdi>
        </Tile>
      </div>
      <div class="cards">
        <Ranking
          title="Series by metric"
          about="A click shows the labels that make them."
          counts={data.seriesCountByMetricName}
          total={numSeries}
          matchOf={metricText}
        />
        <Ranking
          title="Values by label"
          about="Each new value makes new series."
          counts={data.labelValueCountByLabelName}
          total={numLabelPairs}
          matchOf={withLabel}
        />
        <Ranking
          title="Series by label pair"
          about="Where the series come from."
          counts={data.seriesCountByLabelValuePair}
          total={numSeries}
          matchOf={withPair}
        />
        <Ranking
          title="Bytes by label"
          about="Its text in all series; shares are of those listed."
          counts={data.memoryInBytesByLabelName}
          total={sum(data.memoryInBytesByLabelName)}
          matchOf={withLabel}
          format={formatBytes}
        />
      </div>
    </>
  );
}
