import { useEffect, useRef } from "preact/hooks";
import type { Editor } from "../../../editor/Editor";

interface Props<T> {
  label: string;
  value: T | undefined;
  /** Receives undefined for an empty or unchecked input, so that the member is not saved. */
  onChange: (value: T | undefined) => void;
}

export const TextInput = ({ label, value, onChange, ...input }: Props<string> & { placeholder?: string; required?: boolean; pattern?: string }) => (
  <label class="field">
    {label}
    <input type="text" spellcheck={false} {...input} defaultValue={value} onInput={(event) => onChange(event.currentTarget.value || undefined)} />
  </label>
);

export const NumberInput = ({ label, value, onChange, ...input }: Props<number> & { min?: number; max?: number; step?: "any"; placeholder?: string }) => (
  <label class="field">
    {label}
    <input
      type="number"
      {...input}
      defaultValue={value}
      onInput={({ currentTarget }) => onChange(currentTarget.value ? currentTarget.valueAsNumber : undefined)}
    />
  </label>
);

export const Checkbox = ({ label, value, onChange }: Props<boolean>) => (
  <label class="row checkbox">
    <input type="checkbox" checked={Boolean(value)} onChange={(event) => onChange(event.currentTarget.checked || undefined)} />
    {label}
  </label>
);

export function Select<T extends string>({ label, value, onChange, options }: Props<T> & { options: [value: T | "", title: string][] }) {
  return (
    <label class="field">
      {label}
      <select aria-label={label} value={value ?? ""} onChange={(event) => onChange((event.currentTarget.value as T) || undefined)}>
        {options.map(([option, title]) => (
          <option key={option} value={option}>
            {title}
          </option>
        ))}
      </select>
    </label>
  );
}

export const LanguageSelect = ({ unset, ...props }: Omit<Props<"sql">, "label"> & { unset: string }) => (
  <Select<"sql">
    label="Language"
    options={[
      ["", unset],
      ["sql", "SQL"],
    ]}
    {...props}
  />
);

/** The query editor, which loads lazily. */
export function QueryInput(props: { label: string; text: string; isSql: boolean; database: string; onChange: (text: string) => void; onRun: () => void }) {
  const host = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  latest.current = props;
  useEffect(() => {
    let editor: Editor | undefined;
    import("../../../editor/Editor").then(async ({ Editor, loadDialect }) => {
      const dialect = await loadDialect(props.isSql);
      if (host.current)
        editor = new Editor(host.current, dialect, {
          ...props,
          database: () => latest.current.database,
          onChange: (text) => latest.current.onChange(text),
          onRun: () => latest.current.onRun(),
        });
    });
    return () => editor?.dispose();
  }, []);
  return <div class="query-field" ref={host} />;
}
