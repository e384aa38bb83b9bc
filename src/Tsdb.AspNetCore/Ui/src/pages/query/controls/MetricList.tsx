import { computed } from "@preact/signals";
import { useState } from "preact/hooks";
import { describeMetric, metricNames } from "../../../api/catalog";
import { isInfluxQL } from "../../../influxql/statements";
import { metricText, selectorsOf } from "../../../promql/selectors";
import { view } from "../../../state/url";
import { second } from "../../../text/duration";
import { Link } from "../../../widgets/Button";
import { Search } from "../../../widgets/Form";
import { useRequest } from "../../../widgets/hooks";
import { openMetric } from "../model/openMetric";

const maxNames = 200;
const currentName = computed(() => view.value.queries.flatMap((query) => (view.value.sql || isInfluxQL(query) ? [] : selectorsOf(query))).at(0)?.name);

export function MetricList({ onOpen }: { onOpen: () => void }) {
  const [search, setSearch] = useState("");
  const every = (names: string[]) => (names.length || search ? 60 : 2) * second;
  const { data: names, error } = useRequest((signal) => metricNames(search, maxNames + 1, signal), [search], { after: search ? 150 : 0, every });
  const open = (name: string) => {
    onOpen();
    openMetric(metricText(name));
  };
  return (
    <>
      <Search label="Search metrics" value={search} onInput={setSearch} />
      <div class="names">
        {names?.slice(0, maxNames).map((name, i) => (
          <button type="button" key={name} class="item" tabIndex={i ? -1 : 0} aria-current={name === currentName.value} onClick={() => open(name)}>
            <bdi>{name.split(/(?<=_)/).flatMap((word) => [word, <wbr key={undefined} />])}</bdi>
          </button>
        ))}
        {names && names.length > maxNames && <p class="muted">Showing the first {maxNames} metrics. Search to find others.</p>}
        {names?.length === 0 && <p class="muted">{search ? "No matching metrics." : "No metrics yet."}</p>}
        {error && <p class="muted">{error.message}</p>}
      </div>
      {currentName.value && <MetricDetails key={currentName.value} name={currentName.value} />}
    </>
  );
}

function MetricDetails({ name }: { name: string }) {
  const { data: metadata } = useRequest((signal) => describeMetric(name, signal), []);
  return (
    <div class="metric-details">
      <strong>
        <bdi>{name}</bdi>
      </strong>
      {metadata && (
        <p class="muted">
          {metadata.type}
          {metadata.help && " · "}
          <bdi>{metadata.help}</bdi>
        </p>
      )}
      <Link to={{ page: "cardinality", match: metricText(name) }}>Explore labels</Link>
    </div>
  );
}
