import { useEffect, useRef, useState } from "preact/hooks";
import { loadPreview } from "../../alerts/preview";
import { type Condition, ruleOf, summaryOf, toleranceOf } from "../../alerts/rules";
import type { ChartAlert } from "../../alerts/stored";
import { type Choice, choicesOf, loadSubject, type MeasuredSubject } from "../../alerts/subjects";
import { defaultDatabase, listDatabases } from "../../api/influx";
import type { RuleGroup } from "../../api/monitoring";
import { canChangeRules, createAlert, hasRulerApi, type NewAlert, replaceAlert } from "../../api/ruler";
import { expandQuery } from "../../api/sampling";
import { isInfluxQL } from "../../influxql/statements";
import type { Interval } from "../../series/grid";
import { navigate } from "../../state/url";
import { day, formatDuration, humanizeDuration, minute, parseDuration, second } from "../../text/duration";
import { Field, Form } from "../../widgets/Form";
import { useRequest } from "../../widgets/hooks";
import { ErrorNotice, Notice } from "../../widgets/Notice";
import { Checkbox, NumberInput, Select, TextInput } from "../dashboards/editing/inputs";
import { AlertPreview } from "./AlertPreview";
import type { ChartSource } from "./CreateAlert";
import { RulerOff } from "./RulerOff";

const maxDefaultName = 200;
const kinds: [Condition["kind"], string][] = [
  ["above", "Above"],
  ["below", "Below"],
  ["silent", "Silent"],
];

async function load({ queries, database, range, end = Date.now(), interval }: ChartSource, signal: AbortSignal) {
  const until = Math.min(end, Date.now()); // every series is silent in the future
  const grid = { start: until - range, end: until, step: interval };
  const db = database || defaultDatabase(await listDatabases(signal));
  const choices = await Promise.all(queries.map(async (query) => choicesOf(isInfluxQL(query) ? query : await expandQuery(query, grid, signal), db, signal)));
  return { grid, choices: choices.flat(), isEnabled: await hasRulerApi(signal) };
}

export function AlertEditor({ chart }: { chart: ChartSource }) {
  const { data, error } = useRequest((signal) => load(chart, signal), []);
  const [index = "0", setIndex] = useState<string>();
  if (!data) return <Loading error={error} />;
  if (!data.isEnabled) return <RulerOff />;
  if (!canChangeRules())
    return (
      <p>
        Creating an alert needs the permission <code>rules</code>. Sign in with a token that has it.
      </p>
    );
  const { choices, grid } = data;
  return (
    <>
      {choices.length > 1 && <Select label="Series" value={index} options={choices.map(({ title }, i) => [String(i), title])} onChange={setIndex} />}
      <ChoiceEditor key={index} choice={choices[Number(index)]} interval={grid} onSave={create} />
    </>
  );
}

export function StoredAlertEditor({ alert, group, onSaved }: { alert: ChartAlert; group: RuleGroup; onSaved: () => void }) {
  const [end] = useState(Date.now);
  const choice = { title: alert.title, isField: false, resolve: async () => alert.query };
  const save = async (rule: NewAlert) => {
    await replaceAlert(group, rule);
    onSaved();
  };
  return <ChoiceEditor choice={choice} interval={{ start: end - day, end }} stored={alert} onSave={save} />;
}

async function create(rule: NewAlert) {
  await createAlert(rule);
  navigate({ page: "alerts", tab: "", match: "" });
}

interface FormProps {
  interval: Interval;
  /** The alert that is edited. */
  stored?: ChartAlert;
  onSave: (rule: NewAlert) => Promise<void>;
}

const Loading = ({ error }: { error?: Error }) => (error ? <ErrorNotice error={error} /> : <p class="muted">Loading…</p>);

function ChoiceEditor({ choice, ...form }: { choice: Choice } & FormProps) {
  const { data: subject, error } = useRequest((signal) => loadSubject(choice, form.interval.end, signal), []);
  if (!subject) return <Loading error={error} />;
  const { title, cadence, isCadenceKnown } = subject;
  const unit = cadence >= 5 * minute ? minute : second;
  const every = humanizeDuration(Math.round(cadence / unit) * unit || cadence);
  return (
    <>
      <p class="muted alert-subject">
        <bdi>{title}</bdi> {isCadenceKnown ? `has a sample every ${every}.` : `has few samples; one every ${every} is assumed.`}
        {choice.isField && " The alert checks the latest value of each series, not an average."}
      </p>
      <AlertForm subject={subject} {...form} />
    </>
  );
}

function AlertForm({ subject, interval, stored, onSave }: { subject: MeasuredSubject } & FormProps) {
  const before = stored?.condition;
  const beforeDuration = before?.duration ? formatDuration(before.duration) : undefined;
  const tolerance = formatDuration(toleranceOf(subject.cadence));
  const [kind = "above", setKind] = useState(before?.kind);
  const [threshold, setThreshold] = useState(before?.threshold);
  const [wait, setWait] = useState(beforeDuration);
  const [silence, setSilence] = useState<string | undefined>(beforeDuration ?? tolerance);
  const [survivesSilence = false, setSurvivesSilence] = useState<boolean | undefined>(before?.survivesSilence ?? !subject.isScraped); // scraped series come and go
  const inputs = useRef<HTMLDivElement>(null);
  useEffect(() => inputs.current?.querySelector("input")?.focus(), []);

  const isSilence = kind === "silent";
  const waitDuration = /^(0[smh]?)?$/.test(wait ?? "") ? 0 : parseDuration(wait ?? "");
  const duration = isSilence ? parseDuration(silence ?? "") : waitDuration;
  const condition = duration === undefined ? undefined : { kind, threshold: threshold ?? NaN, duration, survivesSilence };
  const isComplete = condition && (isSilence || threshold !== undefined);
  const defaultName = isComplete ? summaryOf({ ...subject, title: subject.title.slice(0, maxDefaultName) }, condition) : "";
  const preview = useRequest(async (signal) => condition && loadPreview(subject, condition, interval, signal), [JSON.stringify(condition)], { after: 200 });

  // A stored rule has its range in its query, and that of a silence has kept only the selector of its chart.
  const choices = kinds.filter(([other]) => !before || (other === "silent") === (before.kind === "silent"));
  const save = async ({ name }: Record<string, string>) => {
    if (!isComplete) throw new Error(condition ? "Enter a threshold." : "Enter a duration such as 30m or 2h.");
    await onSave(ruleOf(stored?.name ?? (name || defaultName), subject, condition));
  };
  return (
    <Form action="Save alert" onSubmit={save}>
      <div class="alert-condition" ref={inputs}>
        <Select label="Condition" value={kind} options={choices} onChange={setKind} />
        {isSilence && <TextInput label="Silent for" value={silence} onChange={setSilence} />}
        {!isSilence && <NumberInput label="Threshold" step="any" value={threshold} onChange={setThreshold} />}
        {!isSilence && <TextInput label="For" placeholder="0m" value={wait} onChange={setWait} />}
      </div>
      {!isSilence && !stored && <Checkbox label="Keep the last value of a silent series" value={survivesSilence} onChange={setSurvivesSilence} />}
      {isSilence && duration !== undefined && duration < 2.5 * subject.cadence && (
        <Notice kind="warning">One late or missed sample can fire this alert. {tolerance} allows for that.</Notice>
      )}
      {preview.error ? <ErrorNotice error={preview.error} /> : preview.data && <AlertPreview preview={preview.data} cadence={subject.cadence} />}
      {!stored && <Field label="Name" name="name" placeholder={defaultName} />}
    </Form>
  );
}
