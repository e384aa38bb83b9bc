import type { Episode } from "../../alerts/episodes";
import { utc } from "../../state/url";
import { humanizeDuration } from "../../text/duration";
import { wallClock } from "../../text/time";

export const minuteOf = (time: number) => wallClock(time, utc.value).slice(0, 16);

interface EpisodesProps {
  /** Newest first. */
  episodes: Episode[];
  /** The labels that tell the series apart. */
  names: string[];
  limit: number;
  /** Describes an episode without an end. */
  open: string;
}

export const Episodes = ({ episodes, names, limit, open }: EpisodesProps) => (
  <ul>
    {episodes.slice(0, limit).map(({ labels, start, end }) => (
      <li key={`${start} ${[...labels]}`}>
        {minuteOf(start)} {end === undefined ? open : `for ${humanizeDuration(end - start)}`}{" "}
        <bdi class="muted">{names.flatMap((name) => labels.get(name) ?? []).join(", ")}</bdi>
      </li>
    ))}
    {episodes.length > limit && <li class="muted">and {episodes.length - limit} earlier</li>}
  </ul>
);
