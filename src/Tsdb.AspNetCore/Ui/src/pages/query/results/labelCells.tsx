import { isInfluxQL } from "../../../influxql/statements";
import { type Labels, labelTitle, matcherText, nameLabel } from "../../../promql/labels";
import { withMatcher } from "../../../promql/selectors";
import { seriesName } from "../../../series/lines";
import { type QueryTarget, queryAt, queryLetter } from "../../../series/response";
import { isPhone } from "../../../state/preferences";
import { view } from "../../../state/url";
import { clamp } from "../../../text/numbers";
import { Button, copy } from "../../../widgets/Button";
import { Menu } from "../../../widgets/Menu";
import type { Column } from "../../../widgets/VirtualTable";
import { drafts, submitAt } from "../model/drafts";

const maxColumns = 40;

interface Labeled {
  labels: Labels;
  position: number;
}

export const CommonLabels = ({ labels }: { labels: Labels }) => (
  <div class="common grow">
    {[...labels].map(([name, value]) => (
      <span key={name} class="chip">
        {name !== nameLabel && (
          <span class="muted">
            <bdi>{name}</bdi>=
          </span>
        )}
        <bdi>{value}</bdi>
      </span>
    ))}
  </div>
);

/** A column for the query, if there are several or no label differs, and one for each label that differs. The last fills the remaining width. */
export function labelColumns<Row>(all: Labeled[], differing: string[], targets: QueryTarget[], seriesOf: (row: Row) => Labeled): Column<Row>[] {
  const columns = differing.slice(0, maxColumns).map((name): Column<Row> => {
    const valueIn = (row: Row) => seriesOf(row).labels.get(name) ?? "";
    const length = all.reduce((longest, { labels }) => Math.max(longest, labels.get(name)?.length ?? 0), name.length + 1);
    return {
      key: `label ${name}`,
      title: labelTitle(name),
      widthPx: clamp(24 + 7.5 * length, 60, isPhone.value ? 160 : 360),
      sortBy: valueIn,
      cell: (row) => valueIn(row) && <LabelMenu name={name} value={valueIn(row)} position={seriesOf(row).position} />,
    };
  });
  const hasSeveralQueries = all.some(({ position }) => position !== all[0].position);
  if (!columns.length || hasSeveralQueries) {
    const needsNames = all.some(({ labels }) => !differing.some((name) => labels.has(name)));
    const textOf = (row: Row) => {
      const series = seriesOf(row);
      const name = needsNames && seriesName(series.labels, queryAt(targets, series.position));
      return [hasSeveralQueries && queryLetter(series.position), name].filter(Boolean).join(": ");
    };
    columns.unshift({
      key: "query",
      title: hasSeveralQueries ? "Query" : "Series",
      widthPx: !needsNames ? 68 : isPhone.value ? 120 : 170,
      cell: (row) => <bdi title={textOf(row)}>{textOf(row)}</bdi>,
      sortBy: textOf,
    });
  }
  columns[columns.length - 1].fills = true;
  return columns;
}

function LabelMenu({ name, value, position }: { name: string; value: string; position: number }) {
  if (view.value.sql || isInfluxQL(drafts.value[position] ?? "")) return <bdi>{value}</bdi>;
  const add = (operator: string) => submitAt(position, withMatcher(drafts.value[position], name, operator, value));
  return (
    <Menu class="bare" title={value} label={<bdi>{value}</bdi>}>
      {() => (
        <>
          <Button class="item" onClick={() => add("=")}>
            Filter for <code>{matcherText(name, "=", value)}</code>
          </Button>
          <Button class="item" onClick={() => add("!=")}>
            Filter out this value
          </Button>
          <Button class="item" onClick={() => copy(matcherText(name, "=", value))}>
            Copy
          </Button>
        </>
      )}
    </Menu>
  );
}
