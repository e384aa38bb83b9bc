import { useRef } from "preact/hooks";
import { metricNames } from "../../../api/catalog";
import { ApiError } from "../../../api/client";
import { metricText } from "../../../promql/selectors";
import { isApplication } from "../../../state/host";
import { navigate } from "../../../state/url";
import { second } from "../../../text/duration";
import { Button, Link } from "../../../widgets/Button";
import { Snippet } from "../../../widgets/Card";
import { useRequest } from "../../../widgets/hooks";
import { ErrorNotice, Notice } from "../../../widgets/Notice";
import { curlLine } from "../../clients";
import { drafts } from "../model/drafts";
import { openMetric } from "../model/openMetric";
import { Examples } from "./Examples";

/** Shown instead of the chart before the first query. */
export function Welcome() {
  const wasEmpty = useRef(false);
  const poll = async (signal: AbortSignal) => {
    const names = await metricNames("", 1000, signal);
    if (!isApplication && wasEmpty.current && names.length && !drafts.value.some(Boolean)) await openMetric(metricText(names[0]));
    wasEmpty.current = !names.length;
    return names;
  };
  const { data: names, error } = useRequest(poll, [], { every: (found) => (found.length ? undefined : 2 * second) });
  if (error instanceof ApiError && error.status === 503)
    return (
      <Notice kind="warning" title="Server not ready">
        {error.message}
      </Notice>
    );
  if (error) return <ErrorNotice error={error} />;
  const Empty = isApplication ? FirstExport : FirstSample;
  return <div class="card welcome">{names && <div class="stack">{names.length ? <Examples names={names} /> : <Empty />}</div>}</div>;
}

const FirstExport = () => (
  <>
    <h2>No data yet</h2>
    <p class="row muted">
      <span class="indicator" />
      Waiting for the application to store its first metrics
    </p>
  </>
);

const FirstSample = () => (
  <>
    <h2>Write your first sample</h2>
    <p class="muted">There is no data yet. Start with a CSV or JSON file from a spreadsheet or a data logger.</p>
    <div>
      <Button class="primary" onClick={() => navigate({ page: "upload" })}>
        Upload a file
      </Button>
    </div>
    <p class="muted">Or run this command, and the graph opens automatically.</p>
    <Snippet title="Shell" text={curlLine()} />
    <p class="row muted">
      <span class="indicator" />
      Waiting for a sample
    </p>
    <Link to={{ page: "connect" }}>Connect Telegraf, Prometheus, OpenTelemetry or Home Assistant</Link>
  </>
);
