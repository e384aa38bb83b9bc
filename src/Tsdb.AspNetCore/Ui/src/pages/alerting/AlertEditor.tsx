import { useEffect, useRef, useState } from "preact/hooks";
import { type ChartSource, loadSubject, reductions, subjectsOf } from "../../alerts/charts";
import { type Condition, type Subject, waitOf } from "../../alerts/condition";
import { type ChartAlert, ruleOf } from "../../alerts/stored";
import { defaultNameOf } from "../../alerts/wording";
import { defaultDatabase, listDatabases } from "../../api/influx";
import type { RuleGroup } from "../../api/monitoring";
import { createAlert, replaceAlert } from "../../api/ruler";
import type { Interval } from "../../series/grid";
import type { QueryResponse } from "../../series/response";
import { navigate } from "../../state/url";
import { day, formatDuration, humanizeDuration, minute, parseDuration, second } from "../../text/duration";
import { Form } from "../../widgets/Form";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice, Notice } from "../../widgets/Notice";
import { Checkbox, NumberInput, Select, TextInput } from "../dashboards/editing/inputs";
import { AlertPreview } from "./AlertPreview";
import { Loading } from "./Loading";

const kinds: [Condition["kind"], string][] = [
  ["above", "Above"],
  ["below", "Below"],
  ["silent", "Silent"],
];

const assumedCadence = 15 * minute;

/** The longest silence that is normal: it allows for one missed sample and jitter. */
const toleranceOf = (cadence: number) => Math.max(5 * minute, Math.round((3 * cadence) / minute) * minute);

const rangeOf = ({ range }: Subject) => parseDuration(range) ?? day;
const isOfLastValue = ({ reduce = "last" }: Subject) => reduce === "last";

const figureOf = ({ reduce = "last", title }: Subject) => {
  const words = `${reductions[reduce] ?? "last value"} of `;
  return title.startsWith(words) ? "the " : `the ${words}`;
};

async function load(chart: ChartSource, signal: AbortSignal) {
  const end = Math.min(chart.end ?? Infinity, Date.now()); // every series is silent in the future
  const period = { start: end - chart.range, end };
  return { period, choices: await subjectsOf(chart, defaultDatabase(await listDatabases(signal)), period, signal) };
}

export function AlertEditor({ chart }: { chart: ChartSource }) {
  const { data, error } = useRequest((signal) => load(chart, signal), []);
  const [index = "0", setIndex] = useState<string>();
  if (!data) return <Loading error={error} />;
  const { choices, period } = data;
  if (!choices.length) return <ErrorNotice error={new Error("The query has no numeric column.")} />;
  const { subject, hasMixedUnits } = choices[Number(index)];
  return (
    <>
      {choices.length > 1 && <Select label="Series" value={index} options={choices.map(({ subject }, i) => [String(i), subject.title])} onChange={setIndex} />}
      {hasMixedUnits && <Notice kind="warning">Some series of this panel have their own unit or scale. The threshold applies to unconverted values.</Notice>}
      <SubjectEditor key={index} subject={subject} period={period} onSave={create} />
    </>
  );
}

export function StoredAlertEditor({ alert, group, onSaved }: { alert: ChartAlert; group: RuleGroup; onSaved: () => void }) {
  const [end] = useState(Date.now);
  const save = async (changed: ChartAlert) => {
    await replaceAlert(group, ruleOf(changed));
    onSaved();
  };
  return <SubjectEditor subject={alert.subject} period={{ start: end - rangeOf(alert.subject), end }} stored={alert} onSave={save} />;
}

async function create(alert: ChartAlert) {
  const { subject } = alert;
  await createAlert(ruleOf(alert), rangeOf(subject) <= day || (subject.language === "promql" && !subject.form && isOfLastValue(subject)));
  navigate({ page: "alerts", tab: "", match: "" });
}

interface FormProps {
  subject: Subject;
  period: Interval;
  /** The alert that is edited. */
  stored?: ChartAlert;
  onSave: (alert: ChartAlert) => Promise<void>;
}

function SubjectEditor(props: FormProps) {
  const { subject, period } = props;
  const { data, error } = useRequest((signal) => loadSubject(subject, period, {}, signal), []);
  if (!data && !(error && props.stored)) return <Loading error={error} />;
  const cadence = Math.max(0, ...(data?.series.filter(({ isOfSamples }) => isOfSamples).map(({ cadence }) => cadence) ?? []));
  const unit = cadence >= 5 * minute ? minute : second;
  return (
    <>
      <p class="muted alert-subject">
        The alert checks {figureOf(subject)}
        <bdi>{subject.title}</bdi> for each series, over the last {humanizeDuration(rangeOf(subject))}.
        {cadence > 0 && isOfLastValue(subject) && ` There is a sample every ${humanizeDuration(Math.round(cadence / unit) * unit || cadence)}.`}
        {subject.scale && ` As in the chart, values are multiplied by ${subject.scale}.`}
      </p>
      <AlertForm {...props} figures={data} cadence={cadence || assumedCadence} />
    </>
  );
}

/** Undefined unless a series without a new row has fallen silent. With a filter or a sum, it may just be well. Scraped series come and go. */
function survivesByDefault(subject: Subject, { series, isFiltered }: QueryResponse): boolean | undefined {
  if (isFiltered || !isOfLastValue(subject) || !series.length || series.some(({ addsUp }) => addsUp)) return undefined;
  return !series.every(({ labels }) => labels.has("job") && labels.has("instance"));
}

function AlertForm({ subject, period, stored, figures, cadence, onSave }: FormProps & { figures?: QueryResponse; cadence: number }) {
  const before = stored?.condition;
  const beforeDuration = before?.duration ? formatDuration(before.duration) : undefined;
  const wasSilence = before?.kind === "silent";
  const tolerance = formatDuration(toleranceOf(cadence));
  const [kind = "above", setKind] = useState(before?.kind);
  const [threshold, setThreshold] = useState(wasSilence ? undefined : before?.threshold);
  const [wait, setWait] = useState(wasSilence ? undefined : beforeDuration);
  const [silence, setSilence] = useState<string | undefined>(wasSilence ? beforeDuration : tolerance);
  const [survivesSilence, setSurvivesSilence] = useState(before && !wasSilence ? before.survivesSilence : figures && survivesByDefault(subject, figures));
  const [ownName, setOwnName] = useState(stored && before && stored.name !== defaultNameOf(subject, before.kind) ? stored.name : undefined);
  const inputs = useRef<HTMLDivElement>(null);
  useEffect(() => inputs.current?.querySelector("input")?.focus(), []);

  const isSilence = kind === "silent";
  const duration = isSilence ? parseDuration(silence ?? "") : waitOf(wait);
  const condition = duration === undefined ? undefined : { kind, threshold: threshold ?? NaN, duration, survivesSilence };
  const name = ownName?.trim() || defaultNameOf(subject, kind);
  const save = async () => {
    if (!condition || (!isSilence && threshold === undefined)) throw new Error(condition ? "Enter a threshold." : "Enter a duration such as 30m or 2h.");
    await onSave({ name, subject, condition });
  };
  return (
    <Form action="Save alert" onSubmit={save}>
      <div class="alert-condition" ref={inputs}>
        <Select label="Condition" value={kind} options={kinds} onChange={setKind} />
        {isSilence && <TextInput label="Silent for" value={silence} onChange={setSilence} />}
        {!isSilence && <NumberInput label={subject.unit ? `Threshold (${subject.unit})` : "Threshold"} step="any" value={threshold} onChange={setThreshold} />}
        {!isSilence && <TextInput label="For" placeholder="0m" value={wait} onChange={setWait} />}
      </div>
      {!isSilence && survivesSilence !== undefined && (
        <Checkbox label="Keep the last value of a silent series" value={survivesSilence} onChange={(isOn) => setSurvivesSilence(Boolean(isOn))} />
      )}
      {isSilence && <p class="muted">Silence is the time since a series' newest stored row.</p>}
      {isSilence && figures?.series.some((one) => one.isOfSamples && one.cadence) && duration !== undefined && duration < 2.5 * cadence && (
        <Notice kind="warning">One late or missed sample can fire this alert. {tolerance} allows for that.</Notice>
      )}
      {condition && <AlertPreview subject={subject} period={period} condition={condition} cadence={cadence} />}
      <TextInput label="Name" placeholder={defaultNameOf(subject, kind)} value={ownName} onChange={setOwnName} />
      {stored && name !== stored.name && <p class="muted">With a new name, the alert ends if it is firing, and starts over.</p>}
    </Form>
  );
}
