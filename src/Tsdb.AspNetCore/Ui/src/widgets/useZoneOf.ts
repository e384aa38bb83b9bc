import { useLayoutEffect, useRef } from "preact/hooks";
import { shownTimes } from "../state/url";

/** Lets a result take part in choosing the page's zone. One without times keeps the choice, so that the next range is entered in the same zone. */
export function useZoneOf(result: { areDates?: boolean } | undefined) {
  const known = useRef<boolean>(undefined);
  const areDates = result && (result.areDates ?? known.current);
  known.current = areDates;
  useLayoutEffect(() => {
    if (areDates === undefined) return;
    const entry = { areDates };
    shownTimes.value = [...shownTimes.peek(), entry];
    return () => {
      shownTimes.value = shownTimes.peek().filter((other) => other !== entry);
    };
  }, [areDates]);
}
