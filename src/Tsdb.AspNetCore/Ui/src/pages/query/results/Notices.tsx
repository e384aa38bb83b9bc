import { findSeries } from "../../../api/catalog";
import { ApiError } from "../../../api/client";
import { needsConfirmation } from "../../../api/influx";
import { isInfluxQL } from "../../../influxql/statements";
import { aggregation, grouped, groupingLabels } from "../../../promql/grouping";
import type { Labels } from "../../../promql/labels";
import { selectorsOf } from "../../../promql/selectors";
import { maxLines } from "../../../series/lines";
import { type QueryTarget, queryLetter } from "../../../series/response";
import { view } from "../../../state/url";
import { second } from "../../../text/duration";
import { formatCount, pluralize } from "../../../text/numbers";
import { Button } from "../../../widgets/Button";
import { useNow, useRequest } from "../../../widgets/hooks";
import { Notice } from "../../../widgets/Notice";
import { submit, submitAt } from "../model/drafts";
import type { QueryFailure } from "../model/evaluate";
import { failure, result, run } from "../model/runner";
import { switchLanguage } from "../model/switchLanguage";
import { NoData } from "./NoData";

const hintPrefix = "hint: ";

const prefix = ({ position }: QueryTarget) => (view.value.queries.length > 1 ? `Query ${queryLetter(position)}: ` : "");

export function Notices() {
  if (failure.value) return <Failed {...failure.value} />;
  const responses = result.value?.responses ?? [];
  const infos = [...new Set(responses.flatMap((response) => response.infos))];
  const hasSeries = responses.some((response) => response.series.length);
  return (
    <>
      {responses
        .filter((response) => response.isTruncated)
        .map((response) => (
          <Notice key={response.position} kind="warning" title="Too many series">
            {prefix(response)}More than {formatCount(response.series.length)} series matched. Aggregate them:{" "}
            <Groupings target={response} sets={response.series.map((series) => series.labels)} />
          </Notice>
        ))}
      {responses
        .filter((response) => hasSeries && !response.series.length && !(response.isStatement && response.rowCount))
        .map((response) => (
          <Notice key={response.position} kind="warning" title={`${prefix(response)}No data`}>
            {response.isStatement ? "The query has no rows." : <NoData target={response} />}
          </Notice>
        ))}
      {[...new Set(responses.flatMap((response) => response.warnings))].map((warning) => (
        <Notice key={warning} kind="warning" title={warning.startsWith(hintPrefix) ? "Hint" : "Warning"}>
          <bdi>{warning.startsWith(hintPrefix) ? warning.slice(hintPrefix.length) : warning}</bdi>
        </Notice>
      ))}
      {infos.length > 0 && (
        <details class="muted">
          <summary>{pluralize(infos.length, "query notice")}</summary>
          {infos.map((info) => (
            <p key={info}>{info}</p>
          ))}
        </details>
      )}
    </>
  );
}

function Failed({ cause: { target, error, message }, retryAt }: { cause: QueryFailure; retryAt?: number }) {
  const now = useNow(retryAt !== undefined);
  if (retryAt) {
    return (
      <Notice kind="warning" title="Query failed">
        {message} <span aria-live="off">Retrying in {Math.max(0, Math.ceil((retryAt - now) / second))} s.</span>
      </Notice>
    );
  }
  if (needsConfirmation(error)) {
    return (
      <Notice kind="warning" title="Not run yet">
        {prefix(target)}This would change data or cancel a query:{" "}
        <code>
          <bdi>{target.query}</bdi>
        </code>{" "}
        <Button class="primary dangerous" onClick={() => run(0, target)}>
          Run statement
        </Button>
      </Notice>
    );
  }
  const isStepTooSmall = message.includes("maximum resolution");
  const isPromQL = !view.value.sql && !isInfluxQL(target.query);
  const isTooLarge = isPromQL && error instanceof ApiError && error.status > 400 && /Query:|of the tenant\)|timed out/.test(message);
  return (
    <Notice kind="error">
      {prefix(target)}
      <bdi>{message}</bdi> {isStepTooSmall && <Button onClick={() => submit({ step: undefined })}>Use automatic step</Button>}
      {message.includes("for range query") && <Button onClick={() => submit({ display: "table", steps: false })}>Show as table</Button>}
      {!view.value.sql && /^\s*(select|with|show\s+tables)\b/i.test(target.query) && <Button onClick={() => switchLanguage(true)}>Run as SQL</Button>}
      {isTooLarge && <LimitSuggestions key={target.query} target={target} />}
    </Notice>
  );
}

function LimitSuggestions({ target }: { target: QueryTarget }) {
  const match = selectorsOf(target.query).map((selector) => selector.text);
  const isGrouped = /\b(sum|avg|min|max|count)\b/.test(target.query);
  const { data } = useRequest(async (signal) => (match.length && !isGrouped ? findSeries({ match, limit: maxLines }, signal) : undefined), []);
  return (
    <>
      {data && <Groupings target={target} sets={data} />}
      <Button onClick={() => submit({ range: Math.ceil(view.value.range / 4) })}>Reduce time range to 25%</Button>
    </>
  );
}

function Groupings({ target: { query, position }, sets }: { target: QueryTarget; sets: Labels[] }) {
  const groupings = [...groupingLabels(sets).slice(0, 4), { label: undefined, groups: 1 }];
  return (
    <>
      {groupings.map(({ label, groups }) => (
        <Button key={label} onClick={() => submitAt(position, grouped(query, label))}>
          <code>{aggregation(query, label)}</code>
          <span class="muted">
            {groups}
            {label && sets.length >= maxLines && "+"} series
          </span>
        </Button>
      ))}
    </>
  );
}
