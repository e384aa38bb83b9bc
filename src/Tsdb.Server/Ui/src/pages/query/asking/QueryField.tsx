import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Editor } from "../../../editor/Editor";
import { placeOfError } from "../../../promql/selectors";
import { queryLetter } from "../../../series/answer";
import { currentField, drafts, setDraft, submit, wantedField } from "../model/drafts";
import { failure, isOpening } from "../model/runner";

/** The editor is most of the bundle and loads lazily. A plain field is used until then. */
export function QueryField({ position }: { position: number }) {
  const host = useRef<HTMLDivElement>(null);
  const plain = useRef<HTMLTextAreaElement>(null);
  const [editor, setEditor] = useState<Editor>();
  const label = `Query ${queryLetter(position)}`;
  const text = drafts.value[position] ?? "";
  const cause = failure.value?.cause;
  const isWanted = wantedField.value === position;
  const onChange = (changed: string) => setDraft(position, changed);

  const mayLoad = !isOpening.value;
  useEffect(() => {
    if (!mayLoad) return;
    let made: Editor | undefined;
    import("../../../editor/Editor").then(({ Editor }) => {
      if (!host.current) return;
      made = new Editor(host.current, { text: drafts.value[position], label, onChange, onRun: submit });
      if (document.activeElement === plain.current) made.focus();
      setEditor(made);
    });
    return () => made?.dispose();
  }, [mayLoad]);
  useLayoutEffect(() => {
    if (!editor) return;
    editor.text = text;
    editor.underline(cause?.asked.query === editor.text ? placeOfError(editor.text, cause.message) : undefined);
  }, [editor, text, cause]);
  useLayoutEffect(() => {
    if (!isWanted) return;
    (editor ?? plain.current)?.focus();
    wantedField.value = undefined;
  }, [isWanted]);

  const press = (event: KeyboardEvent) => {
    if (event.key !== "Enter" || event.shiftKey) return;
    event.preventDefault();
    submit();
  };
  return (
    <div
      class="query-field grow"
      onFocusIn={() => {
        currentField.value = position;
      }}
    >
      <div ref={host} />
      {!editor && (
        <textarea
          ref={plain}
          rows={1}
          spellcheck={false}
          aria-label={label}
          value={text}
          onKeyDown={press}
          onInput={(event) => onChange(event.currentTarget.value)}
        />
      )}
    </div>
  );
}
