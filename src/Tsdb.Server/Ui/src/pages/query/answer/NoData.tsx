import { nameLabel } from "../../../promql/labels";
import { selectorsOf } from "../../../promql/selectors";
import type { Asked } from "../../../series/answer";
import { go, view } from "../../../state/address";

import { formatTime } from "../../../text/time";
import { Button } from "../../../widgets/Button";
import { useLoaded } from "../../../widgets/hooks";
import { type Diagnosis, diagnose } from "../model/diagnose";
import { submitAt } from "../model/drafts";
import { periodUpTo } from "../model/exploring";
import { result } from "../model/runner";

const mostSelectors = 5;

/** Explains an empty result and suggests how to find data. */
export function NoData({ asked: { query, position } }: { asked: Asked }) {
  const { data } = useLoaded(
    async (signal) => ({
      query,
      found: await Promise.all(
        selectorsOf(query)
          .slice(0, mostSelectors)
          .map((selector) => diagnose(query, selector, signal)),
      ),
    }),
    [query],
  );
  return <>{data?.query === query && data.found.map((found) => <Reason key={found.selector.from} position={position} {...found} />)}</>;
}

function Reason({ selector, newest, culprit, remedy, position }: Diagnosis & { position: number }) {
  const { range, end = Date.now(), utc } = view.value;
  if (culprit) {
    return (
      <p>
        {culprit.name === nameLabel && culprit.operator === "=" ? (
          <>
            No metric is called <code>{culprit.value}</code>
          </>
        ) : (
          <>
            No series match <code>{culprit.text}</code>
          </>
        )}
        {remedy ? (
          <>
            ; there is{" "}
            <Button onClick={() => submitAt(position, remedy.query)}>
              <code>{remedy.text}</code>
            </Button>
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
        <code>{selector.text}</code> matches series: try another time range.
      </p>
    );
  if (newest <= end && newest > end - range) {
    if (result.value?.instant !== undefined)
      return (
        <p>
          The table shows the end of the range, and <code>{selector.text}</code> has samples before it.{" "}
          <Button onClick={() => go({ steps: true })}>Show every step</Button>
        </p>
      );
    return (
      <p>
        <code>{selector.text}</code> has samples here, and the rest of the query leaves none: a rate needs two in its window, an operator labels that match.
      </p>
    );
  }
  const show = async () => go({ ...(await periodUpTo(selector.text, newest, range)), step: undefined });
  return (
    <p>
      <code>{selector.text}</code>: newest sample {formatTime(Math.floor(newest / 1000) * 1000, utc)} <Button onClick={show}>Show it</Button>
    </p>
  );
}
