import { findSeries } from "../../../api/catalog";
import { ApiError } from "../../../api/client";
import { aggregation, grouped, groupingLabels } from "../../../promql/grouping";
import type { Labels } from "../../../promql/labels";
import { selectorsOf } from "../../../promql/selectors";
import { type Asked, queryLetter } from "../../../series/answer";
import { mostLines } from "../../../series/lines";
import { view } from "../../../state/address";
import { second } from "../../../text/duration";
import { counted, formatCount } from "../../../text/numbers";
import { Button } from "../../../widgets/Button";
import { useLoaded, useNow } from "../../../widgets/hooks";
import { Notice } from "../../../widgets/Notice";
import { submit, submitAt } from "../model/drafts";
import type { QueryFailure } from "../model/evaluate";
import { failure, result } from "../model/runner";
import { NoData } from "./NoData";

const prefix = ({ position }: Asked) => (view.value.queries.length > 1 ? `Query ${queryLetter(position)}: ` : "");

export function Notices() {
  if (failure.value) return <Failed {...failure.value} />;
  const answers = result.value?.answers ?? [];
  const infos = [...new Set(answers.flatMap((answer) => answer.infos))];
  const hasSeries = answers.some((answer) => answer.series.length);
  return (
    <>
      {answers
        .filter((answer) => answer.isCut)
        .map((answer) => (
          <Notice key={answer.position} kind="warning" word="Too many series">
            {prefix(answer)}More than {formatCount(answer.series.length)} series matched. Aggregate them:{" "}
            <Groupings asked={answer} sets={answer.series.map((series) => series.labels)} />
          </Notice>
        ))}
      {answers
        .filter((answer) => hasSeries && !answer.series.length)
        .map((answer) => (
          <Notice key={answer.position} kind="warning" word={`${prefix(answer)}No data`}>
            <NoData asked={answer} />
          </Notice>
        ))}
      {[...new Set(answers.flatMap((answer) => answer.warnings))].map((warning) => (
        <Notice key={warning} kind="warning">
          <bdi>{warning}</bdi>
        </Notice>
      ))}
      {infos.length > 0 && (
        <details class="muted">
          <summary>{counted(infos.length, "query notice")}</summary>
          {infos.map((info) => (
            <p key={info}>{info}</p>
          ))}
        </details>
      )}
    </>
  );
}

function Failed({ cause: { asked, error, message }, retryAt }: { cause: QueryFailure; retryAt?: number }) {
  const now = useNow(retryAt !== undefined);
  if (retryAt) {
    return (
      <Notice kind="warning" word="Query failed">
        {message} <span aria-live="off">Retrying in {Math.max(0, Math.ceil((retryAt - now) / second))} s.</span>
      </Notice>
    );
  }
  const isTooFine = message.includes("maximum resolution");
  const isTooLarge = error instanceof ApiError && error.status > 400 && /Query:|tenant.*limit|timed out/.test(message);
  return (
    <Notice kind="wrong">
      {prefix(asked)}
      <bdi>{message}</bdi> {isTooFine && <Button onClick={() => submit({ step: undefined })}>Use automatic step</Button>}
      {message.includes("for range query") && <Button onClick={() => submit({ display: "table", steps: false })}>Show as table</Button>}
      {isTooLarge && <WaysOut key={asked.query} asked={asked} />}
    </Notice>
  );
}

function WaysOut({ asked }: { asked: Asked }) {
  const match = selectorsOf(asked.query).map((selector) => selector.text);
  const isGrouped = /\b(sum|avg|min|max|count)\b/.test(asked.query);
  const { data } = useLoaded(async (signal) => (match.length && !isGrouped ? findSeries({ match, limit: mostLines }, signal) : undefined), []);
  return (
    <>
      {data && <Groupings asked={asked} sets={data} />}
      <Button onClick={() => submit({ range: Math.ceil(view.value.range / 4) })}>Reduce time range to 25%</Button>
    </>
  );
}

function Groupings({ asked: { query, position }, sets }: { asked: Asked; sets: Labels[] }) {
  const ways = [...groupingLabels(sets).slice(0, 4), { label: undefined, groups: 1 }];
  return (
    <>
      {ways.map(({ label, groups }) => (
        <Button key={label} onClick={() => submitAt(position, grouped(query, label))}>
          <code>{aggregation(query, label)}</code>
          <span class="muted">
            {groups}
            {label && sets.length >= mostLines && "+"} series
          </span>
        </Button>
      ))}
    </>
  );
}
