import { useRef } from "preact/hooks";
import { metricNames } from "../../../api/catalog";
import { ApiError } from "../../../api/client";
import { metricText } from "../../../promql/selectors";
import { view } from "../../../state/address";
import { second, timeSince } from "../../../text/duration";
import { Button, Link } from "../../../widgets/Button";
import { Snippet } from "../../../widgets/Card";
import { useLoaded } from "../../../widgets/hooks";
import { Notice, Problem } from "../../../widgets/Notice";
import { curlLine } from "../../clients";
import { drafts, submit } from "../model/drafts";
import { firstLook, newestSample } from "../model/exploring";
import { openMetric } from "../model/openMetric";

/** What stands in the chart's place before there is a query. */
export function Welcome() {
  const wasEmpty = useRef(false);
  const look = async (signal: AbortSignal) => {
    const names = await metricNames("", 1000, signal);
    if (wasEmpty.current && names.length && !drafts.value.some(Boolean)) await openMetric(metricText(names[0]));
    wasEmpty.current = !names.length;
    return names;
  };
  const { data: names, error } = useLoaded(look, [], { every: (found) => (found.length ? undefined : 2 * second) });
  if (error instanceof ApiError && error.status === 503)
    return (
      <Notice kind="warning" word="Not ready yet">
        {error.message}
      </Notice>
    );
  if (error) return <Problem error={error} />;
  return <div class="card welcome">{names && <div class="stack">{names.length ? <Examples names={names} /> : <FirstSample />}</div>}</div>;
}

const FirstSample = () => (
  <>
    <h2>Write your first sample</h2>
    <p class="muted">Nothing is stored here yet. Run this line, and its chart opens by itself.</p>
    <Snippet title="In a terminal" text={curlLine()} />
    <p class="row muted">
      <span class="light" />
      Waiting for a sample
    </p>
    <Link to={{ page: "connect" }}>Connect Telegraf, Prometheus, OpenTelemetry or Home Assistant</Link>
  </>
);

/** One metric of each kind, and of these one that most people know. */
function examplesOf(names: string[]): string[] {
  const kinds = [
    [/cpu_seconds_total$/, /_total$/],
    [/temperature$|MemAvailable|cpu_usage_user/, /(?<!_(total|sum|count|bucket|info))$/],
    [/request.*seconds_bucket$/, /_bucket$/],
  ];
  const chosen = kinds.flatMap((patterns) => patterns.flatMap((pattern) => names.filter((name) => pattern.test(name))).slice(0, 1));
  return [...new Set([...chosen, ...names])].slice(0, 3).map(metricText);
}

function Examples({ names }: { names: string[] }) {
  const { data } = useLoaded(
    (signal) =>
      Promise.all(
        examplesOf(names).map(async (selector) => ({ ...(await firstLook(selector, view.value, signal)), newest: await newestSample(selector, signal) })),
      ),
    [],
  );
  return (
    <>
      <h2>What would you like to see?</h2>
      <p class="muted">Write a query above, choose a metric from the list, or begin with one of these.</p>
      {data?.map(({ query, range, end, newest }) => (
        <Button key={query} class="example" onClick={() => submit({ queries: [query], off: [], range, end })}>
          <code>{query}</code>
          {newest !== undefined && <span class="muted">newest sample {timeSince(newest)} ago</span>}
        </Button>
      ))}
      <p class="muted roomy">
        <kbd>/</kbd> goes to the query, <kbd>Enter</kbd> runs it, <kbd>?</kbd> shows all keys.
      </p>
    </>
  );
}
