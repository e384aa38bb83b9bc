import type { NamedCount } from "../../api/status";
import { formatCount } from "../../text/numbers";
import { Link } from "../../widgets/Button";
import { Card } from "../../widgets/Card";

export const maxEntries = 50;

interface Props {
  title: string;
  description: string;
  /** In descending order. */
  counts: NamedCount[];
  total: number;
  /** Returns the selector that an entry links to. */
  matchOf: (name: string) => string;
  format?: (value: number) => string;
  /** Returns the change of an entry from the day before. */
  changeOf?: (count: NamedCount) => string;
}

export const Ranking = ({ title, description, counts, total, matchOf, format = formatCount, changeOf }: Props) => (
  <Card title={title} description={description}>
    <ol class="ranking">
      {counts.slice(0, maxEntries).map(({ name, value }) => (
        <li key={name} style={{ "--share": `${(100 * value) / total}%` }}>
          <Link to={{ match: matchOf(name) }}>
            <span class="grow">
              <bdi>{name}</bdi>
            </span>
            <span>{format(value)}</span>
            {changeOf && (
              <span class="change" title="Change from the day before">
                {changeOf({ name, value })}
              </span>
            )}
            <span class="muted">{((100 * value) / total).toFixed(1)} %</span>
          </Link>
        </li>
      ))}
    </ol>
  </Card>
);
