import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import type { Override, Panel, Threshold, UnitName, ValueMapping, ValueOptions } from "../../../api/dashboards";
import { colorNames } from "../../../dashboards/colors";
import { commonSymbols, suffixUnit, units } from "../../../dashboards/units";
import { queryLetter } from "../../../series/response";
import { Button } from "../../../widgets/Button";
import { Checkbox, NumberInput, Select, TextInput } from "./inputs";

export type Setter<T> = (changes: Partial<T>) => void;

interface ListProps<T> {
  noun: string;
  items: T[] | undefined;
  added: T;
  onChange: (items: T[] | undefined) => void;
  children: (item: T, set: Setter<T>) => ComponentChildren;
}

function List<T>({ noun, items = [], added, onChange, children }: ListProps<T>) {
  return (
    <>
      {items.map((item, i) => (
        // The inputs keep their own text, so they are recreated when the positions shift.
        <fieldset key={`${items.length}.${i}`} class="list-item" aria-label={`${noun} ${i + 1}`}>
          <div class="fields narrow">{children(item, (changes) => onChange(items.with(i, { ...item, ...changes })))}</div>
          <Button class="quiet" icon="close" title={`Remove ${noun} ${i + 1}`} onClick={() => onChange(items.length > 1 ? items.toSpliced(i, 1) : undefined)} />
        </fieldset>
      ))}
      <div class="list-end">
        <Button class="quiet" icon="plus" onClick={() => onChange([...items, added])}>
          Add {noun}
        </Button>
      </div>
    </>
  );
}

function ColorSelect({ value, onChange, isRequired }: { value: string | undefined; onChange: (color?: string) => void; isRequired?: boolean }) {
  const [initial] = useState(value);
  const names = [...new Set([...(isRequired ? [] : [""]), ...colorNames, ...(initial ? [initial] : [])])];
  return <Select label="Color" value={value} options={names.map((name) => [name, name || "Default"])} onChange={onChange} />;
}

export function UnitInputs({ options: { unit, scale }, unset, set }: { options: ValueOptions; unset: string; set: Setter<ValueOptions> }) {
  const symbols = commonSymbols.map((symbol) => [`${suffixUnit}${symbol}`, symbol]);
  const choices = [["", unset], ...Object.entries(units).map(([name, { title }]) => [name, title]), ...symbols, [suffixUnit, "Other"]] as [UnitName, string][];

  // A symbol that is being typed may begin like an offered one.
  const [hasSuffix, setHasSuffix] = useState(Boolean(unit) && !choices.slice(0, -1).some(([name]) => name === unit));
  const choose = (unit?: UnitName) => {
    setHasSuffix(unit === suffixUnit);
    set({ unit });
  };
  return (
    <>
      <Select label="Unit" value={hasSuffix ? suffixUnit : unit} options={choices} onChange={choose} />
      {hasSuffix && (
        <TextInput label="Symbol" required value={unit?.slice(suffixUnit.length)} onChange={(text = "") => set({ unit: `${suffixUnit}${text}` })} />
      )}
      <NumberInput label="Multiply by" min={Number.MIN_VALUE} step="any" placeholder="1" value={scale} onChange={(scale) => set({ scale })} />
    </>
  );
}

export const LimitInputs = ({ options, set }: { options: ValueOptions; set: Setter<ValueOptions> }) => (
  <>
    <NumberInput label="Min" step="any" placeholder="auto" value={options.min} onChange={(min) => set({ min })} />
    <NumberInput label="Max" step="any" placeholder="auto" value={options.max} onChange={(max) => set({ max })} />
  </>
);

export const ValueLists = ({ options, set }: { options: ValueOptions; set: Setter<ValueOptions> }) => (
  <>
    <List<Threshold> noun="threshold" items={options.thresholds} added={{ color: "red" }} onChange={(thresholds) => set({ thresholds })}>
      {({ from, color }, set) => (
        <>
          <NumberInput label="From" step="any" placeholder="lowest" value={from} onChange={(from) => set({ from })} />
          <ColorSelect isRequired value={color} onChange={(color) => set({ color })} />
        </>
      )}
    </List>
    <List<ValueMapping> noun="mapping" items={options.mappings} added={{}} onChange={(mappings) => set({ mappings })}>
      {({ value, from, to, text, color }, set) => (
        <>
          <TextInput label="Equal to" value={value} onChange={(value) => set({ value })} />
          <NumberInput label="Or from" step="any" value={from} onChange={(from) => set({ from })} />
          <NumberInput label="To" step="any" value={to} onChange={(to) => set({ to })} />
          <TextInput label="Text" value={text} onChange={(text) => set({ text })} />
          <ColorSelect value={color} onChange={(color) => set({ color })} />
        </>
      )}
    </List>
  </>
);

const stackings = Object.entries({ "": "As the panel", true: "Stacked", false: "Not stacked" });
const drawings = Object.entries({ "": "As the panel", false: "Lines", true: "Bars" });
const axes = Object.entries({ "": "By unit", left: "Left", right: "Right" }) as ["left", string][];

export function Overrides({ panel, set }: { panel: Panel; set: Setter<Panel> }) {
  const letters = (panel.queries ?? []).map((_, position): [string, string] => [queryLetter(position), queryLetter(position)]);
  return (
    <List<Override> noun="override" items={panel.overrides} added={{}} onChange={(overrides) => set({ overrides })}>
      {(override, set) => (
        <>
          <TextInput label="If named" value={override.name} onChange={(name) => set({ name })} />
          <TextInput label="If matching" placeholder="regex" value={override.pattern} onChange={(pattern) => set({ pattern })} />
          <Select label="If of query" value={override.query} options={[["", "Any"], ...letters]} onChange={(query) => set({ query })} />
          <TextInput label="Rename to" value={override.rename} onChange={(rename) => set({ rename })} />
          <ColorSelect value={override.color} onChange={(color) => set({ color })} />
          <UnitInputs options={override} unset="As the panel" set={set} />
          {panel.type !== "stat" && panel.type !== "table" && <LimitInputs options={override} set={set} />}
          {panel.type === "timeseries" && (
            <>
              <Select label="Axis" value={override.axis} options={axes} onChange={(axis) => set({ axis })} />
              <Select
                label="Stacking"
                value={override.stack?.toString()}
                options={stackings}
                onChange={(stack) => set({ stack: stack ? stack === "true" : undefined })}
              />
              <Select
                label="Draw as"
                value={override.bars?.toString()}
                options={drawings}
                onChange={(bars) => set({ bars: bars ? bars === "true" : undefined })}
              />
              <Checkbox label="Negative" value={override.negative} onChange={(negative) => set({ negative })} />
            </>
          )}
          <Checkbox label="Hidden" value={override.hidden} onChange={(hidden) => set({ hidden })} />
          <ValueLists options={override} set={set} />
        </>
      )}
    </List>
  );
}
