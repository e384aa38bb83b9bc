import { listTagValues } from "../../../api/schema";
import type { TagFilter } from "../../../influxql/browsing";
import { useRequest } from "../../../widgets/hooks";
import { deletions } from "../model/deletions";
import type { Source } from "../model/openMeasurement";

const maxChoices = 200;

interface Props {
  source: Source;
  tags: string[];
  filter: TagFilter;
  /** False to apply a typed value only when it is complete. */
  followsTyping: boolean;
  onChange: (filter: TagFilter) => void;
}

/** Chooses a value for each tag. A tag with too many values for a list gets a text field. */
export const TagFilters = (props: Props) => (
  <>
    {props.tags.map((tag) => (
      <TagChoice key={tag} tag={tag} {...props} />
    ))}
  </>
);

function TagChoice({ source: { database, measurement }, tag, filter, followsTyping, onChange }: Props & { tag: string }) {
  const { data: values, error } = useRequest((signal) => listTagValues(database, [measurement], tag, "", maxChoices + 1, signal), [deletions.value]);
  const chosen = new Map(filter).get(tag) ?? "";
  const choose = ({ currentTarget: { value } }: { currentTarget: { value: string } }) => {
    const others = filter.filter(([other]) => other !== tag);
    onChange(value ? [...others, [tag, value]] : others);
  };
  const shared = { "aria-label": tag, onChange: choose };
  return (
    // biome-ignore lint/a11y/noLabelWithoutControl: both branches are controls
    <label class="row tag-filter">
      <bdi class="muted">{tag}</bdi>
      {error || (values && values.length > maxChoices) ? (
        <input key={followsTyping || chosen} type="text" placeholder="All" defaultValue={chosen} onInput={followsTyping ? choose : undefined} {...shared} />
      ) : (
        <select value={chosen} {...shared}>
          {[...new Set(["", ...(values ?? []), chosen])].map((value) => (
            <option key={value} value={value}>
              {value || "All"}
            </option>
          ))}
        </select>
      )}
    </label>
  );
}
