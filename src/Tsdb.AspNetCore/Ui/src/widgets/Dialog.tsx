import type { ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { Button } from "./Button";

interface Props {
  title: string;
  /** True to ask before the dialog is closed or the page is left. */
  hasChanges?: boolean;
  onClose: () => void;
  children: ComponentChildren;
}

export function Dialog({ title, hasChanges, onClose, children }: Props) {
  const dialog = useRef<HTMLDialogElement>(null);
  const [isAsking, setAsking] = useState(false);
  useLayoutEffect(() => {
    dialog.current?.showModal();
    dialog.current?.querySelector("input")?.focus();
  }, []);
  useEffect(() => {
    const ask = (event: Event) => event.preventDefault();
    if (hasChanges) addEventListener("beforeunload", ask);
    return () => removeEventListener("beforeunload", ask);
  }, [hasChanges]);

  // A browser lets a page cancel only the first Escape, so the dialog is opened again.
  const closed = () => {
    if (!hasChanges) return onClose();
    dialog.current?.showModal();
    setAsking(true);
  };
  return (
    <dialog ref={dialog} aria-label={title} onClose={closed}>
      <div class="stack">
        <div class="row">
          <h2 class="grow">{title}</h2>
          <Button class="quiet" icon="close" title="Close" onClick={() => dialog.current?.close()} />
        </div>
        {isAsking && (
          <div class="notice warning row wrapping" role="alert">
            <span>Close without applying your changes?</span>
            <Button onClick={() => setAsking(false)}>Keep editing</Button>
            <Button onClick={onClose}>Discard changes</Button>
          </div>
        )}
        {children}
      </div>
    </dialog>
  );
}
