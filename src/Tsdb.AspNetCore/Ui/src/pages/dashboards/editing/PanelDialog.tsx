import { useEffect, useState } from "preact/hooks";
import type { Panel, PanelQuery, PanelType, Reduction } from "../../../api/dashboards";
import { translateQuery } from "../../../api/translateQuery";
import { checkedOptions } from "../../../dashboards/checkedOptions";
import { columns, heightOf, maxHeight, minHeight, widthOf } from "../../../dashboards/layout";
import type { Scope } from "../../../dashboards/loading";
import { withoutQuery } from "../../../dashboards/overrides";
import { isInfluxQL } from "../../../influxql/statements";
import { queryLetter } from "../../../series/response";
import { Button } from "../../../widgets/Button";
import { Dialog } from "../../../widgets/Dialog";
import { Form } from "../../../widgets/Form";
import { PanelCard } from "../panels/PanelCard";
import { FieldPicker } from "./FieldPicker";
import { Checkbox, LanguageSelect, NumberInput, QueryInput, Select, TextInput } from "./inputs";
import { LimitInputs, Overrides, type Setter, UnitInputs, ValueLists } from "./lists";
import { SourceFields } from "./SourceFields";

const maxQueries = 26;
const previewDelayMs = 600;
const types = Object.entries({
  timeseries: "Time series",
  stat: "Stat",
  gauge: "Gauge",
  bargauge: "Bar gauge",
  table: "Table",
  heatmap: "Heatmap",
  text: "Text of the description",
  section: "Section heading",
});
const drawings = Object.entries({ "": "Lines", bars: "Bars" }) as ["bars", string][];
const reductions = Object.entries({
  "": "Last",
  last: "Last, also of ended series",
  mean: "Mean",
  min: "Minimum",
  max: "Maximum",
  sum: "Sum",
  first: "First",
  difference: "Last minus first",
  range: "Maximum minus minimum",
});

interface Props {
  panel: Panel;
  scope: Scope;
  onApply: (panel: Panel) => void;
  onClose: () => void;
}

/** Drops empty queries, and the members that a section or a text does not have. */
function cleaned(panel: Panel): Panel {
  if (panel.type === "section") return { ...panel, language: undefined, queries: undefined, overrides: undefined, width: undefined, height: undefined };
  if (panel.type === "text") return { ...panel, language: undefined, queries: undefined, overrides: undefined, collapsed: undefined };
  const empty = panel.queries?.findIndex(({ query }) => !query.trim()) ?? -1;
  return empty < 0 ? { ...panel, collapsed: undefined } : cleaned({ ...panel, ...withoutQuery(panel, empty) });
}

export function PanelDialog({ panel: initial, scope, onApply, onClose }: Props) {
  const [opened] = useState<Panel>({ ...initial, queries: initial.queries ?? [{ query: "" }] });
  const [panel, setPanel] = useState(opened);
  const [preview, setPreview] = useState(() => cleaned(panel));
  const set = (changes: Partial<Panel>) => setPanel((before) => ({ ...before, ...changes }));
  const isSection = panel.type === "section";
  const hasQueries = !isSection && panel.type !== "text";
  useEffect(() => {
    const timer = setTimeout(() => setPreview(cleaned(panel)), previewDelayMs);
    return () => clearTimeout(timer);
  }, [panel]);

  // The inputs keep their own text, so they are recreated when a picked field changes it.
  const isNew = !initial.queries?.some(({ query }) => query.trim());
  const [picks, setPicks] = useState({ count: 0, title: initial.title });
  const pick = ({ database, field, query }: { database: string; field: string; query: string }) => {
    const title = panel.title === picks.title ? field : panel.title;
    set({ title, queries: panel.queries?.with(0, { query }), database: database === scope.database ? undefined : database });
    setPicks({ count: picks.count + 1, title: field });
  };

  // A query without a translation stays, since it may have been typed for the new language.
  const setLanguage = async (language: Panel["language"]) => {
    set({ language });
    const translate = (query: string) => translateQuery(query, language === "sql", panel.database ?? scope.database);
    const texts = new Map(await Promise.all((panel.queries ?? []).map(async ({ query }) => [query, await translate(query)] as const)));
    setPanel((now) => ({ ...now, queries: now.queries?.map((one) => ({ ...one, query: (now.language === language && texts.get(one.query)) || one.query })) }));
    setPicks((before) => ({ ...before, count: before.count + 1 }));
  };

  const apply = () => {
    const result = cleaned(panel);
    if (hasQueries && !result.queries?.length) throw new Error("Enter a query.");
    onApply({ ...checkedOptions(result), overrides: result.overrides?.map(checkedOptions) });
    onClose();
  };
  const description = <TextInput label="Description" value={panel.description} onChange={(description) => set({ description })} />;
  const source = <SourceFields key={`source ${picks.count}`} panel={panel} scope={scope} set={set} />;
  return (
    <Dialog title="Panel" hasChanges={panel !== opened} onClose={onClose}>
      <Form action="Apply" onSubmit={apply}>
        <div class={hasQueries ? "panel-editor with-preview" : "panel-editor"} onInvalidCapture={unfold}>
          <div class="stack">
            <div key={`title ${picks.count}`} class="fields">
              <TextInput label="Title" value={panel.title} onChange={(title = "") => set({ title })} />
              <Select label="Type" value={panel.type} options={types as [PanelType, string][]} onChange={(type) => set({ type })} />
              {hasQueries && <LanguageSelect unset="PromQL or InfluxQL" value={panel.language} onChange={setLanguage} />}
            </div>
            {panel.type === "text" && description}
            {!hasQueries && source}
            {isSection && <Checkbox label="Collapsed at first" value={panel.collapsed} onChange={(collapsed) => set({ collapsed })} />}
            {hasQueries && isNew && <FieldPicker database={scope.database} isSql={panel.language === "sql"} onPick={pick} />}
            {hasQueries && (
              <Queries key={picks.count} panel={panel} database={panel.database ?? scope.database} set={set} onRun={() => setPreview(cleaned(panel))} />
            )}
          </div>
          {hasQueries && (
            <>
              <div class="stack panel-preview">
                <div class="cell preview">
                  <PanelCard panel={preview} scope={scope} tools={<span class="muted">Preview</span>} />
                </div>
                <MainOptions panel={panel} set={set} />
              </div>
              <div class="stack">
                <details>
                  <summary>More options</summary>
                  <div class="stack">
                    {description}
                    {source}
                    <Options panel={panel} set={set} />
                  </div>
                </details>
                {panel.type !== "heatmap" && (
                  <details>
                    <summary>Thresholds, mappings and overrides</summary>
                    <ValueLists options={panel} set={set} />
                    <Overrides panel={panel} set={set} />
                  </details>
                )}
                {initial.notes && (
                  <Checkbox
                    label="Keep the warnings of the import"
                    value={Boolean(panel.notes)}
                    onChange={(keep) => set({ notes: keep ? initial.notes : undefined })}
                  />
                )}
              </div>
            </>
          )}
        </div>
      </Form>
    </Dialog>
  );
}

/** The browser cannot point at an invalid input that is folded away. */
const unfold = ({ target }: Event) => (target as Element).closest("details")?.setAttribute("open", "");

function Queries({ panel, database, set: setPanel, onRun }: { panel: Panel; database: string; set: Setter<Panel>; onRun: () => void }) {
  const { queries = [] } = panel;
  const onChange = (queries: PanelQuery[]) => setPanel({ queries });

  // The inputs keep their own text, so they are recreated when the positions shift.
  const [removals, setRemovals] = useState(0);
  const remove = (position: number) => {
    setPanel(withoutQuery(panel, position));
    setRemovals(removals + 1);
  };
  const row = (entry: PanelQuery, position: number) => {
    const letter = queryLetter(position);
    const set = (changes: Partial<PanelQuery>) => onChange(queries.with(position, { ...entry, ...changes }));
    return (
      <div key={`${removals}.${position}`} class="query-row">
        <div class="field">
          Query {letter}
          <QueryInput
            key={panel.language ?? ""}
            isSql={panel.language === "sql"}
            label={`Query ${letter}`}
            text={entry.query}
            database={database}
            onChange={(query) => set({ query })}
            onRun={onRun}
          />
        </div>
        <TextInput
          label={`Legend ${letter}`}
          placeholder={panel.language || isInfluxQL(entry.query) ? "$tag_host $col" : "{{instance}}"}
          value={entry.legend}
          onChange={(legend) => set({ legend })}
        />
        <Button class="quiet" icon="close" title={`Remove query ${letter}`} disabled={queries.length === 1} onClick={() => remove(position)} />
      </div>
    );
  };
  return (
    <>
      {queries.map(row)}
      <div>
        <Button class="quiet" icon="plus" disabled={queries.length >= maxQueries} onClick={() => onChange([...queries, { query: "" }])}>
          Add query
        </Button>
      </div>
    </>
  );
}

const listOf = (text: string | undefined) => text?.split(",").flatMap((item) => item.trim() || []);

function MainOptions({ panel, set }: { panel: Panel; set: Setter<Panel> }) {
  const { type } = panel;
  return (
    <div class="fields narrow">
      {type === "timeseries" && (
        <Select label="Draw as" value={panel.bars ? "bars" : undefined} options={drawings} onChange={(bars) => set({ bars: bars && true })} />
      )}
      {type !== "timeseries" && type !== "heatmap" && (
        <Select label="Value" value={panel.reduce} options={reductions as [Reduction, string][]} onChange={(reduce) => set({ reduce })} />
      )}
      <UnitInputs options={panel} unset="From the metric name" set={set} />
    </div>
  );
}

function Options({ panel, set }: { panel: Panel; set: Setter<Panel> }) {
  const { type } = panel;
  return (
    <div class="fields narrow">
      <NumberInput label="Width" min={1} max={columns} value={widthOf(panel)} onChange={(width) => set({ width })} />
      <NumberInput label="Height" min={minHeight} max={maxHeight} value={heightOf(panel)} onChange={(height) => set({ height })} />
      {type !== "timeseries" && type !== "heatmap" && <TextInput label="If missing" value={panel.noValue} onChange={(noValue) => set({ noValue })} />}
      {(type === "timeseries" || type === "gauge" || type === "bargauge") && <LimitInputs options={panel} set={set} />}
      {type === "stat" && <Checkbox label="Name only" value={panel.nameOnly} onChange={(nameOnly) => set({ nameOnly })} />}
      {type === "timeseries" && (
        <>
          <Checkbox label="Stacked" value={panel.stack} onChange={(stack) => set({ stack })} />
          <Checkbox label="To 100 %" value={panel.normalize} onChange={(normalize) => set({ normalize })} />
          <Checkbox label="Log scale" value={panel.log} onChange={(log) => set({ log })} />
        </>
      )}
      {type === "table" && (
        <>
          <TextInput label="Join on" placeholder="shared labels" value={panel.join?.join(", ")} onChange={(text) => set({ join: listOf(text) })} />
          <TextInput label="First columns" value={panel.order?.join(", ")} onChange={(text) => set({ order: listOf(text) })} />
          <TextInput label="Sort by" value={panel.sortBy} onChange={(sortBy) => set({ sortBy })} />
          <Checkbox label="Descending" value={panel.descending} onChange={(descending) => set({ descending })} />
        </>
      )}
    </div>
  );
}
