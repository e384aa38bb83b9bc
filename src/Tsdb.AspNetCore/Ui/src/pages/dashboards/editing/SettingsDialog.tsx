import { useState } from "preact/hooks";
import type { Dashboard, Variable } from "../../../api/dashboards";
import { utc, view } from "../../../state/url";
import { formatDuration, parseDuration } from "../../../text/duration";
import { formatPeriod, parsePeriod } from "../../../text/time";
import { Button } from "../../../widgets/Button";
import { Dialog } from "../../../widgets/Dialog";
import { Form } from "../../../widgets/Form";
import { periodOf, storedPeriod } from "../periods";
import { Checkbox, LanguageSelect, TextInput } from "./inputs";

const listOf = (text: string | undefined) => text?.split(",").map((item) => item.trim());

function normalizedRefresh(text: string | undefined): string | undefined {
  const duration = text ? parseDuration(text) : undefined;
  if (text && !duration) throw new Error("The refresh interval must be a duration, such as 30s or 1h.");
  return duration ? formatDuration(duration) : undefined;
}

export function SettingsDialog({ dashboard, onApply, onClose }: { dashboard: Dashboard; onApply: (changed: Dashboard) => void; onClose: () => void }) {
  const [settings, setSettings] = useState(dashboard);
  const [periodText, setPeriodText] = useState(formatPeriod(periodOf(dashboard), utc.value));

  // The inputs keep their own text, so they are recreated when the positions shift.
  const [removals, setRemovals] = useState(0);
  const set = (changes: Partial<Dashboard>) => setSettings((before) => ({ ...before, ...changes }));
  const { variables = [] } = settings;
  const apply = () => {
    if (new Set(variables.map(({ name }) => name)).size < variables.length) throw new Error("Each variable needs a name of its own.");
    // A text is parsed only if it was typed: a local time can be ambiguous when clocks change.
    const period =
      [periodOf(dashboard), view.value].find((known) => formatPeriod(known, utc.value) === periodText) ?? parsePeriod(periodText || "1h", utc.value);
    if (!period) throw new Error("Enter a time range, such as 1h or 2026-11-01 to 2026-11-08.");
    onApply({
      ...settings,
      ...storedPeriod(period),
      refresh: normalizedRefresh(settings.refresh),
      variables: variables.map((variable) => ({
        ...variable,
        ...(variable.label ? { values: undefined, query: undefined } : { match: undefined }),
        ...(variable.query ? { values: undefined } : !variable.label && { regex: undefined }),
        language: variable.query && !variable.label ? variable.language : undefined,
        default: variable.default?.slice(0, variable.multiple ? undefined : 1),
      })),
    });
    onClose();
  };
  const remove = (index: number) => {
    set({ variables: variables.toSpliced(index, 1) });
    setRemovals(removals + 1);
  };
  return (
    <Dialog title="Dashboard settings" hasChanges={settings !== dashboard || periodText !== formatPeriod(periodOf(dashboard), utc.value)} onClose={onClose}>
      <Form action="Apply" onSubmit={apply}>
        <div class="fields">
          <TextInput label="Title" required value={settings.title} onChange={(title = "") => set({ title })} />
          <TextInput label="Default refresh interval" placeholder="off" value={settings.refresh} onChange={(refresh) => set({ refresh })} />
          <TextInput label="Database of InfluxQL and SQL" placeholder="automatic" value={settings.database} onChange={(database) => set({ database })} />
        </div>
        <div class="fields">
          <label class="field">
            Default time range
            <input
              type="text"
              spellcheck={false}
              placeholder="1h, or 2026-11-01 to 2026-11-08"
              value={periodText}
              onInput={(event) => setPeriodText(event.currentTarget.value)}
            />
          </label>
          <Button icon="clock" onClick={() => setPeriodText(formatPeriod(view.value, utc.value))}>
            Use the current time range
          </Button>
        </div>
        <TextInput label="Description" value={settings.description} onChange={(description) => set({ description })} />
        <h3>Variables</h3>
        <p class="muted">
          Queries, titles and legends use a variable as $name. It offers the values of a label, the results of InfluxQL or SQL, or fixed values; otherwise it is
          free text.
        </p>
        {variables.map((variable, index) => (
          <VariableFields
            key={`${removals}.${index}`}
            variable={variable}
            set={(changes) => set({ variables: variables.with(index, { ...variable, ...changes }) })}
            onRemove={() => remove(index)}
          />
        ))}
        <div>
          <Button class="quiet" icon="plus" onClick={() => set({ variables: [...variables, { name: "" }] })}>
            Add variable
          </Button>
        </div>
      </Form>
    </Dialog>
  );
}

const VariableFields = ({ variable, set, onRemove }: { variable: Variable; set: (changes: Partial<Variable>) => void; onRemove: () => void }) => (
  <div class="fields card padded">
    <TextInput label="Name" required pattern="(?!__)[A-Za-z_]\w*" value={variable.name} onChange={(name = "") => set({ name })} />
    <TextInput label="Label" value={variable.label} onChange={(label) => set({ label })} />
    {!variable.label && <LanguageSelect unset="InfluxQL" value={variable.language} onChange={(language) => set({ language })} />}
    {variable.label ? (
      <TextInput key="match" label="Of the series" placeholder="all" value={variable.match} onChange={(match) => set({ match })} />
    ) : (
      <TextInput
        key="query"
        label={variable.language ? "SQL" : "InfluxQL"}
        placeholder={variable.language ? "SELECT DISTINCT host FROM cpu" : "SHOW TAG VALUES WITH KEY = host"}
        value={variable.query}
        onChange={(query) => set({ query })}
      />
    )}
    {variable.label || variable.query ? (
      <TextInput key="regex" label="Regular expression" placeholder="/^web-(.+)/" value={variable.regex} onChange={(regex) => set({ regex })} />
    ) : (
      <TextInput key="values" label="Fixed values" placeholder="a, b" value={variable.values?.join(", ")} onChange={(text) => set({ values: listOf(text) })} />
    )}
    <TextInput label="Default" value={variable.default?.join(", ")} onChange={(text) => set({ default: variable.multiple || !text ? listOf(text) : [text] })} />
    <div class="row">
      <Checkbox label="Multiple" value={variable.multiple} onChange={(multiple) => set({ multiple })} />
      <Checkbox label="Hidden" value={variable.hidden} onChange={(hidden) => set({ hidden })} />
    </div>
    <Button class="quiet" icon="close" onClick={onRemove}>
      Remove variable
    </Button>
  </div>
);
