import type { ComponentChildren } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { beforeTraversal } from "../state/url";
import { Button } from "./Button";

interface Props {
  title: string;
  /** True to ask before the dialog is closed or the page is left. If undefined, Escape and leaving ask once the user has typed into a form. */
  hasChanges?: boolean;
  /** Asked before Escape closes the dialog, in place of the question about changes. */
  question?: string;
  onClose: () => void;
  children: ComponentChildren;
}

const byButton = "button";

export function Dialog({ title, hasChanges, question, onClose, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [isAsking, setAsking] = useState(false);
  const [typedForm, setTypedForm] = useState<HTMLFormElement>();
  useLayoutEffect(() => {
    dialog.current?.showModal();
    dialog.current?.querySelector("input")?.focus();
  }, []);
  useLayoutEffect(() => {
    const ask = (event: Event) => {
      if (!(hasChanges ?? typedForm?.isConnected)) return;
      event.preventDefault();
      if (event.type === beforeTraversal) setAsking(true); // for another page, the browser asks
    };
    const listening = new AbortController();
    for (const type of ["beforeunload", beforeTraversal]) addEventListener(type, ask, { signal: listening.signal });
    return () => listening.abort();
  }, [hasChanges, typedForm]);

  // A browser lets a page cancel only the first Escape, so the dialog is opened again.
  const closed = () => {
    if (!(hasChanges ?? ((question || typedForm?.isConnected) && dialog.current?.returnValue !== byButton))) return onClose();
    dialog.current?.showModal();
    setAsking(true);
  };
  return (
    <dialog ref={dialog} aria-label={title} onClose={closed} onInput={({ target }) => setTypedForm((target as Element).closest("form") ?? typedForm)}>
      <div class="stack">
        <div class="row">
          <h2 class="grow">{title}</h2>
          <Button class="quiet" icon="close" title="Close" onClick={() => dialog.current?.close(byButton)} />
        </div>
        {isAsking && (
          <div class="notice warning row wrapping" role="alert">
            <span>{question ?? "Close without applying your changes?"}</span>
            <Button onClick={() => setAsking(false)}>{question ? "Keep open" : "Keep editing"}</Button>
            <Button onClick={onClose}>{question ? "Close anyway" : "Discard changes"}</Button>
          </div>
        )}
        {children}
      </div>
    </dialog>
  );
}
