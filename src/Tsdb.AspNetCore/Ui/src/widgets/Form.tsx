import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { isPhone } from "../state/preferences";
import { ErrorNotice } from "./Notice";

interface Props {
  action: string;
  isDangerous?: boolean;
  isDisabled?: boolean;
  onSubmit: (fields: Record<string, string>) => unknown;
  children: ComponentChildren;
}

/** Displays errors thrown by `onSubmit`. The values of fields that share a name are joined with commas. */
export function Form({ action, isDangerous, isDisabled, onSubmit, children }: Props) {
  const [error, setError] = useState<Error>();
  const [isBusy, setBusy] = useState(false);
  const submit = async (event: Event) => {
    event.preventDefault();
    const data = new FormData(event.target as HTMLFormElement);
    setError(undefined);
    setBusy(true);
    try {
      await onSubmit(Object.fromEntries([...data.keys()].map((name) => [name, data.getAll(name).join(",").trim()])));
    } catch (thrown) {
      setError(thrown as Error);
    }
    setBusy(false);
  };
  return (
    <form class="stack" autocomplete="off" onSubmit={submit}>
      {children}
      <ErrorNotice error={error} />
      <button type="submit" class={isDangerous ? "primary dangerous" : "primary"} disabled={isBusy || isDisabled}>
        {action}
      </button>
    </form>
  );
}

export function Field({ label, ...input }: { label: string; name: string; defaultValue?: string; placeholder?: string; required?: boolean }) {
  return (
    <label class="field">
      {label}
      <input type="text" spellcheck={false} {...input} />
    </label>
  );
}

export function Search({ label, value, onInput }: { label: string; value: string; onInput: (text: string) => void }) {
  return (
    <input
      type="search"
      data-first
      aria-label={label}
      placeholder={isPhone.value ? "Search" : label}
      spellcheck={false}
      value={value}
      onInput={(event) => onInput(event.currentTarget.value)}
    />
  );
}
