import { activeQueries } from "../../../api/status";
import { go, utc, view } from "../../../state/address";
import { formatDuration, parseDuration, second, spokenDuration } from "../../../text/duration";
import { formatCount, formatRoughly, formatSeconds } from "../../../text/numbers";
import { zoneName } from "../../../text/time";
import { Field, Form } from "../../../widgets/Form";
import { useLoaded, useNow } from "../../../widgets/hooks";
import { Menu } from "../../../widgets/Menu";
import type { Request, Result } from "../model/evaluate";
import { running, wasStopped } from "../model/runner";
import { distribution } from "../model/shown";

export function StatusLine({ shown }: { shown: Result | undefined }) {
  return (
    <div class="status row wrapping muted">
      <div class="grow">{shown && <Summary shown={shown} />}</div>
      {running.value && <Waiting key={running.value.since} {...running.value} />}
      {wasStopped.value && <strong role="status">Stopped</strong>}
      {shown?.display === "chart" && <span>{[...new Set([shown.grid.start, shown.grid.end].map((time) => zoneName(time, utc.value)))].join(" to ")}</span>}
    </div>
  );
}

function Summary({ shown: { answers, lines, grid, instant, took } }: { shown: Result }) {
  const series = answers.flatMap((answer) => answer.series);
  const samples = answers.reduce((sum, answer) => sum + answer.samplesRead, 0);
  const drawn = lines.length && lines.length < series.length ? `, ${lines.length} shown` : "";
  return (
    <>
      {answers.length > 0 && `${answers.some((answer) => answer.isCut) ? "more than " : ""}${formatCount(series.length)} series${drawn} · `}
      {instant === undefined && (
        <>
          <StepMenu step={grid.step} /> ·{" "}
        </>
      )}
      {formatSeconds(Math.ceil(took) / second)}
      {answers.length > 0 && (
        <span class="roomy">
          {" "}
          · {formatRoughly(samples)} {samples === 1 ? "sample" : "samples"} read
        </span>
      )}
      {lines.length > 0 && !distribution.value && series.some((one) => one.histograms.length) && " · histograms are graphed as their count"}
    </>
  );
}

function StepMenu({ step }: { step: number }) {
  const fix = (text: string, close: () => void) => {
    if (text && !parseDuration(text)) throw new Error("Enter a duration, such as 15s or 5m.");
    go({ step: parseDuration(text) });
    close();
  };
  return (
    <Menu class="bare dotted" label={`step ${spokenDuration(step)}${view.value.step === step ? ", fixed" : ""}`}>
      {(close) => (
        <Form action="Apply" onSubmit={(fields) => fix(fields.step, close)}>
          <Field label="Step (leave empty for automatic)" name="step" defaultValue={formatDuration(step)} />
        </Form>
      )}
    </Menu>
  );
}

function Waiting({ since, asked }: Request & { since: number }) {
  const seconds = Math.floor((useNow() - since) / second);
  const { data } = useLoaded(activeQueries, [], { after: 5 * second, every: second });
  const own = data?.find((active) => asked.some(({ query }) => query === active.query));
  return seconds < 1 ? null : (
    <strong>
      {own?.state ?? "running"} for {seconds} s{own && `: ${formatRoughly(own.seriesRead)} series and ${formatRoughly(own.samplesRead)} samples read`}
    </strong>
  );
}
