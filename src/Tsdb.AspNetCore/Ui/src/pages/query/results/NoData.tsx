import { nameLabel } from "../../../promql/labels";
import { selectorsOf } from "../../../promql/selectors";
import type { QueryTarget } from "../../../series/response";
import { navigate, view } from "../../../state/url";

import { formatTime } from "../../../text/time";
import { Button } from "../../../widgets/Button";
import { useRequest } from "../../../widgets/hooks";
import { type Diagnosis, diagnose } from "../model/diagnose";
import { submitAt } from "../model/drafts";
import { periodUpTo } from "../model/explore";
import { result } from "../model/runner";

const maxSelectors = 5;
const maxSuggestions = 8;

/** Explains an empty result and suggests how to find data. */
export function NoData({ target: { query, position } }: { target: QueryTarget }) {
  const { data } = useRequest(
    async (signal) => ({
      query,
      found: await Promise.all(
        selectorsOf(query)
          .slice(0, maxSelectors)
          .map((selector) => diagnose(query, selector, signal)),
      ),
    }),
    [query],
  );
  return <>{data?.query === query && data.found.map((found) => <Reason key={found.selector.from} position={position} {...found} />)}</>;
}

function Reason({ selector, newest, failingMatcher, suggestions = [], position }: Diagnosis & { position: number }) {
  const { range, end = Date.now(), utc } = view.value;
  if (failingMatcher) {
    return (
      <p>
        {failingMatcher.name === nameLabel && failingMatcher.operator === "=" ? (
          <>
            No metric named <code>{failingMatcher.value}</code>
          </>
        ) : (
          <>
            No series match <code>{failingMatcher.text}</code>
          </>
        )}
        {suggestions.length ? (
          <>
            . Did you mean{" "}
            {suggestions.slice(0, maxSuggestions).map(({ text, query }) => (
              <Button key={text} onClick={() => submitAt(position, query)}>
                <code>{text}</code>
              </Button>
            ))}
            {suggestions.length > maxSuggestions && ` or one of ${suggestions.length - maxSuggestions} more`}?
          </>
        ) : (
          "."
        )}
      </p>
    );
  }
  if (newest === undefined)
    return (
      <p>
        <code>{selector.text}</code> matches existing series. Try a different time range.
      </p>
    );
  if (newest <= end && newest > end - range) {
    if (result.value?.isInstant)
      return (
        <p>
          The table shows values at the end of the time range, but <code>{selector.text}</code> has only earlier samples.{" "}
          <Button onClick={() => navigate({ steps: true })}>Show all steps</Button>
        </p>
      );
    return (
      <p>
        <code>{selector.text}</code> has samples in this time range, but the query returns none. rate() needs at least 2 samples in its window, and binary
        operators need matching labels.
      </p>
    );
  }
  const show = async () => navigate({ ...(await periodUpTo(selector.text, newest, range)), step: undefined });
  return (
    <p>
      <code>{selector.text}</code>: latest sample at {formatTime(Math.floor(newest / 1000) * 1000, utc)} <Button onClick={show}>Go to latest sample</Button>
    </p>
  );
}
