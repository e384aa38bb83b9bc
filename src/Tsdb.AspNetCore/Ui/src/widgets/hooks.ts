import { useEffect, useState } from "preact/hooks";

interface Timing<T> {
  /** The debounce delay before the first request. */
  after?: number;
  /** The polling interval. Polling stops if the function returns undefined. */
  every?: number | ((data: T) => number | undefined);
}

const retryDelays = [1000, 2000, 5000, 10_000];

export const retryDelay = (failures: number) => retryDelays[Math.min(failures, retryDelays.length - 1)];

/** Reloads when an input changes, aborting the previous request and keeping the last data. Polling survives failures and pauses in a hidden tab. */
export function useRequest<T>(load: (signal: AbortSignal) => Promise<T>, inputs: unknown[], { after = 0, every }: Timing<T> = {}) {
  const [state, setState] = useState<{ data?: T; error?: Error }>({});
  const [round, setRound] = useState(0);
  useEffect(() => {
    const request = new AbortController();
    let failures = 0;
    let timer = setTimeout(attempt, after);
    function repeat(delay: number | undefined) {
      if (delay) timer = setTimeout(() => (document.hidden ? repeat(1000) : attempt()), delay);
    }
    async function attempt() {
      try {
        const data = await load(request.signal);
        if (request.signal.aborted) return;
        failures = 0;
        setState({ data });
        repeat(typeof every === "function" ? every(data) : every);
      } catch (error) {
        if (request.signal.aborted) return;
        setState(({ data }) => ({ data, error: error as Error }));
        if (every) repeat(retryDelay(failures++));
      }
    }
    return () => {
      request.abort();
      clearTimeout(timer);
    };
  }, [...inputs, round]);
  return { ...state, reload: () => setRound((before) => before + 1) };
}

/** Retries until the first success. */
export const retryUntilSuccess = { every: () => undefined };

/** The current time, for elapsed-time displays. */
export function useNow(isCounting = true, every = 250): number {
  const [, setNow] = useState(0);
  useEffect(() => {
    if (!isCounting) return;
    const timer = setInterval(() => setNow(Date.now()), every);
    return () => clearInterval(timer);
  }, [isCounting]);
  return Date.now();
}
