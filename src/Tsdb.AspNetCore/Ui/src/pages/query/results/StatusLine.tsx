import { activeQueries } from "../../../api/status";
import { maxLines } from "../../../series/lines";
import { navigate, utc, view } from "../../../state/url";
import { formatDuration, humanizeDuration, parseDuration, second } from "../../../text/duration";
import { formatCompact, formatCount, formatSeconds, pluralize } from "../../../text/numbers";
import { zoneName } from "../../../text/time";
import { Field, Form } from "../../../widgets/Form";
import { useNow, useRequest } from "../../../widgets/hooks";
import { Menu } from "../../../widgets/Menu";
import type { Request, Result } from "../model/evaluate";
import { distribution } from "../model/presentation";
import { running, wasStopped } from "../model/runner";

export function StatusLine({ shown }: { shown: Result | undefined }) {
  return (
    <div class="status row wrapping muted">
      <div class="grow">{shown && <Summary shown={shown} />}</div>
      {running.value && <Progress key={running.value.since} {...running.value} />}
      {wasStopped.value && <strong role="status">Stopped</strong>}
      {shown?.display === "chart" && <span>{[...new Set([shown.grid.start, shown.grid.end].map((time) => zoneName(time, utc.value)))].join(" to ")}</span>}
    </div>
  );
}

function Summary({ shown: { responses, lines, grid, isInstant, elapsedMs } }: { shown: Result }) {
  const thinning =
    lines.some((line) => line.isThinned) &&
    !distribution.value &&
    (view.value.stack ? ` · a stack shows the mean of each ${humanizeDuration(grid.step)}, without extremes` : " · thinned, with extremes");
  if (responses.length && responses.every((response) => response.isStatement)) {
    const rows = responses.reduce((sum, response) => sum + response.rowCount, 0);
    return (
      <>
        {pluralize(rows, "row")}
        {lines.length === maxLines && `, ${maxLines} lines shown`} · {formatSeconds(Math.ceil(elapsedMs) / second)}
        {thinning}
      </>
    );
  }
  const series = responses.flatMap((response) => response.series);
  const samples = responses.reduce((sum, response) => sum + response.rowCount, 0);
  const drawn = lines.length && lines.length < series.length ? `, ${lines.length} shown` : "";
  return (
    <>
      {responses.length > 0 && `${responses.some((response) => response.isTruncated) ? "more than " : ""}${formatCount(series.length)} series${drawn} · `}
      {!isInstant && (
        <>
          <StepMenu step={Math.max(grid.step, ...responses.map(({ step }) => step))} /> ·{" "}
        </>
      )}
      {formatSeconds(Math.ceil(elapsedMs) / second)}
      {responses.length > 0 && (
        <span class="hide-on-phone">
          {" "}
          · {formatCompact(samples)} {samples === 1 ? "sample" : "samples"} read
        </span>
      )}
      {lines.length > 0 && !distribution.value && series.some((one) => one.histograms.size) && " · histograms are graphed as their count"}
      {thinning}
    </>
  );
}

function StepMenu({ step }: { step: number }) {
  const setStep = (text: string, close: () => void) => {
    if (text && !parseDuration(text)) throw new Error("Enter a duration, such as 15s or 5m.");
    navigate({ step: parseDuration(text) });
    close();
  };
  return (
    <Menu class="bare dotted" label={`step ${humanizeDuration(step)}${view.value.step === step ? ", fixed" : ""}`}>
      {(close) => (
        <Form action="Apply" onSubmit={(fields) => setStep(fields.step, close)}>
          <Field label="Step (leave empty for automatic)" name="step" defaultValue={formatDuration(step)} />
        </Form>
      )}
    </Menu>
  );
}

function Progress({ since, targets }: Request & { since: number }) {
  const seconds = Math.floor((useNow() - since) / second);
  const { data } = useRequest(activeQueries, [], { after: 5 * second, every: second });

  const own = data?.find((active) => targets.some(({ query }) => active.query === query));
  return seconds < 1 ? null : (
    <strong>
      {own?.state ?? "running"} for {seconds} s{own && `: ${formatCompact(own.seriesRead)} series and ${formatCompact(own.samplesRead)} samples read`}
    </strong>
  );
}
