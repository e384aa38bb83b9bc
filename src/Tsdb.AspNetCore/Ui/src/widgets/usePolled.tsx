import { useRef, useState } from "preact/hooks";
import { utc } from "../state/url";
import { second } from "../text/duration";
import { formatTime } from "../text/time";
import { useRequest } from "./hooks";
import { ErrorNotice, Notice } from "./Notice";

/** A server that hangs, or a network that drops packets, fails no request for minutes. */
const maxWait = 20 * second;

/** Polls the state that a page shows. While it cannot be refreshed, `notice` tells why and since when, and grays out the elements after it. */
export function usePolled<T>(load: (signal: AbortSignal) => Promise<T>, every: number | ((data: T) => number | undefined)) {
  const [isLate, setLate] = useState(false);
  const loadedAt = useRef(0);
  const poll = async (signal: AbortSignal) => {
    const timer = setTimeout(() => setLate(true), maxWait);
    try {
      const loaded = await load(signal);
      loadedAt.current = Date.now();
      return loaded;
    } finally {
      clearTimeout(timer);
      setLate(false);
    }
  };
  const { data, error: failure, reload } = useRequest(poll, [], { every });
  const error = failure ?? (isLate ? new Error("The server does not respond.") : undefined);
  const notice = error && data !== undefined ? <Outdated error={error} loadedAt={loadedAt.current} /> : <ErrorNotice error={error} />;
  return { data, isOutdated: error !== undefined, notice, reload };
}

function Outdated({ error, loadedAt }: { error: Error; loadedAt: number }) {
  return (
    <div class="poll-failure">
      <Notice kind="error" title="Out of date">
        <bdi>{error.message}</bdi> This is the state of {formatTime(loadedAt - (loadedAt % second), utc.value)}.
      </Notice>
    </div>
  );
}
