import { useEffect, useState } from "preact/hooks";
import type { Panel, PanelQuery, PanelType, UnitName } from "../../../api/dashboards";
import { columns, heightOf, maxHeight, minHeight, widthOf } from "../../../dashboards/layout";
import type { Scope } from "../../../dashboards/loading";
import { units } from "../../../dashboards/units";
import { isInfluxQL } from "../../../influxql/statements";
import { queryLetter } from "../../../series/response";
import { Button } from "../../../widgets/Button";
import { Dialog } from "../../../widgets/Dialog";
import { Form } from "../../../widgets/Form";
import { PanelCard } from "../panels/PanelCard";
import { Checkbox, NumberInput, QueryInput, Select, TextInput } from "./inputs";
import { SourceFields } from "./SourceFields";

const maxQueries = 26;
const previewDelayMs = 600;
const types = Object.entries({ timeseries: "Time series", stat: "Stat", table: "Table", heatmap: "Heatmap", section: "Section heading" });
const reductions = Object.entries({ "": "At the end of the range", mean: "Mean", min: "Minimum", max: "Maximum" });
const unitOptions = [["", "From the metric name"], ...Object.entries(units).map(([name, { title }]) => [name, title])] as [UnitName, string][];

interface Props {
  panel: Panel;
  scope: Scope;
  onApply: (panel: Panel) => void;
  onClose: () => void;
}

/** Drops empty queries, and the members that a section does not have. */
function cleaned(panel: Panel): Panel {
  if (panel.type === "section") return { ...panel, queries: undefined, width: undefined, height: undefined };
  return { ...panel, collapsed: undefined, queries: panel.queries?.filter(({ query }) => query.trim()) };
}

export function PanelDialog({ panel: initial, scope, onApply, onClose }: Props) {
  const [panel, setPanel] = useState<Panel>({ ...initial, queries: initial.queries ?? [{ query: "" }] });
  const [preview, setPreview] = useState(() => cleaned(panel));
  const set = (changes: Partial<Panel>) => setPanel((before) => ({ ...before, ...changes }));
  const isSection = panel.type === "section";
  useEffect(() => {
    const timer = setTimeout(() => setPreview(cleaned(panel)), previewDelayMs);
    return () => clearTimeout(timer);
  }, [panel]);

  const apply = () => {
    const result = cleaned(panel);
    if (!isSection && !result.queries?.length) throw new Error("Enter a query.");
    if ((result.min ?? -Infinity) >= (result.max ?? Infinity)) throw new Error("Max must be greater than Min.");
    onApply(result);
    onClose();
  };
  return (
    <Dialog title="Panel" onClose={onClose}>
      <Form action="Apply" onSubmit={apply}>
        <div class="fields">
          <TextInput label="Title" value={panel.title} onChange={(title = "") => set({ title })} />
          <Select label="Type" value={panel.type} options={types as [PanelType, string][]} onChange={(type) => set({ type })} />
          {!isSection && <TextInput label="Description" value={panel.description} onChange={(description) => set({ description })} />}
        </div>
        <SourceFields panel={panel} scope={scope} set={set} />
        {isSection ? (
          <Checkbox label="Collapsed at first" value={panel.collapsed} onChange={(collapsed) => set({ collapsed })} />
        ) : (
          <>
            <Queries
              queries={panel.queries ?? []}
              database={panel.database ?? scope.database}
              onChange={(queries) => set({ queries })}
              onRun={() => setPreview(cleaned(panel))}
            />
            <Options panel={panel} set={set} />
            <div class="cell preview">
              <PanelCard panel={preview} scope={scope} tools={<span class="muted">Preview</span>} />
            </div>
          </>
        )}
      </Form>
    </Dialog>
  );
}

function Queries({
  queries,
  database,
  onChange,
  onRun,
}: {
  queries: PanelQuery[];
  database: string;
  onChange: (queries: PanelQuery[]) => void;
  onRun: () => void;
}) {
  // The inputs keep their own text, so they are recreated when the positions shift.
  const [removals, setRemovals] = useState(0);
  const remove = (position: number) => {
    onChange(queries.toSpliced(position, 1));
    setRemovals(removals + 1);
  };
  const row = (entry: PanelQuery, position: number) => {
    const letter = queryLetter(position);
    const set = (changes: Partial<PanelQuery>) => onChange(queries.with(position, { ...entry, ...changes }));
    return (
      <div key={`${removals}.${position}`} class="query-row">
        <div class="field">
          Query {letter}
          <QueryInput label={`Query ${letter}`} text={entry.query} database={database} onChange={(query) => set({ query })} onRun={onRun} />
        </div>
        <TextInput
          label={`Legend ${letter}`}
          placeholder={isInfluxQL(entry.query) ? "$tag_host $col" : "{{instance}}"}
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

const Options = ({ panel, set }: { panel: Panel; set: (changes: Partial<Panel>) => void }) => (
  <div class="fields narrow">
    <Select label="Unit" value={panel.unit} options={unitOptions} onChange={(unit) => set({ unit })} />
    <NumberInput label="Width" min={1} max={columns} value={widthOf(panel)} onChange={(width) => set({ width })} />
    <NumberInput label="Height" min={minHeight} max={maxHeight} value={heightOf(panel)} onChange={(height) => set({ height })} />
    {(panel.type === "stat" || panel.type === "table") && (
      <Select label="Value" value={panel.reduce} options={reductions as ["mean", string][]} onChange={(reduce) => set({ reduce })} />
    )}
    {panel.type === "timeseries" && (
      <>
        <NumberInput label="Min" step="any" placeholder="auto" value={panel.min} onChange={(min) => set({ min })} />
        <NumberInput label="Max" step="any" placeholder="auto" value={panel.max} onChange={(max) => set({ max })} />
        <Checkbox label="Stacked" value={panel.stack} onChange={(stack) => set({ stack })} />
        <Checkbox label="Log scale" value={panel.log} onChange={(log) => set({ log })} />
      </>
    )}
  </div>
);
