import { useRef } from "preact/hooks";
import { labelValues } from "../../../api/catalog";
import { ApiError } from "../../../api/client";
import { ruleState } from "../../../api/schema";
import { canIngest } from "../../../api/status";
import { nameLabel } from "../../../promql/labels";
import { metricText } from "../../../promql/selectors";
import { isApplication } from "../../../state/host";
import { navigate } from "../../../state/url";
import { second } from "../../../text/duration";
import { Button, Link } from "../../../widgets/Button";
import { Snippet } from "../../../widgets/Card";
import { useRequest } from "../../../widgets/hooks";
import { ErrorNotice, Notice } from "../../../widgets/Notice";
import { curlLine } from "../../clients";
import { deletions } from "../model/deletions";
import { drafts } from "../model/drafts";
import { openRows, type Source } from "../model/openMeasurement";
import { openMetric } from "../model/openMetric";
import { Examples } from "./Examples";
import { findOwnTables, OwnTables } from "./OwnTables";

/** Shown instead of the chart before the first query. */
export function Welcome() {
  const wasEmpty = useRef(false);
  const poll = async (signal: AbortSignal) => {
    const tables = await findOwnTables(signal);

    // The fields of those tables are metrics too, and are not offered twice.
    const metrics = await labelValues(nameLabel, { match: tables.length ? `{${nameLabel}!="", db=""}` : undefined, limit: 1000 }, signal);
    const names = metrics.filter((name) => !ruleState.includes(name));
    const isFirst = !isApplication && wasEmpty.current && !drafts.value.some(Boolean);
    if (isFirst && names.length) await openMetric(metricText(names[0]));
    else if (isFirst && tables.length) await openRows(tables[0]);
    wasEmpty.current = !names.length && !tables.length;
    return { tables, names, isEmpty: wasEmpty.current };
  };
  const { data, error } = useRequest(poll, [deletions.value], { every: ({ isEmpty }) => (isEmpty ? 2 * second : undefined) });
  if (error instanceof ApiError && error.status === 503)
    return (
      <Notice kind="warning" title="Server not ready">
        {error.message}
      </Notice>
    );
  if (error) return <ErrorNotice error={error} />;
  const Empty = isApplication ? FirstExport : FirstSample;
  return <div class="card welcome">{data && <div class="stack">{data.isEmpty ? <Empty /> : <Overview {...data} />}</div>}</div>;
}

const Overview = ({ tables, names }: { tables: Source[]; names: string[] }) => (
  <>
    {tables.length > 0 && <OwnTables tables={tables} />}
    {tables.length > 0 && <Upload />}
    {names.length > 0 && <Examples names={names} />}
    {!tables.length && <Upload />}
  </>
);

const Upload = () =>
  isApplication || !canIngest() ? null : (
    <div>
      <Button class="primary" onClick={() => navigate({ page: "upload" })}>
        Upload a file
      </Button>
    </div>
  );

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
    <Upload />
    <p class="muted">Or run this command, and the graph opens automatically.</p>
    <Snippet title="Shell" text={curlLine()} />
    <p class="row muted">
      <span class="indicator" />
      Waiting for a sample
    </p>
    <Link to={{ page: "connect" }}>Connect Telegraf, Prometheus, OpenTelemetry or Home Assistant</Link>
  </>
);
