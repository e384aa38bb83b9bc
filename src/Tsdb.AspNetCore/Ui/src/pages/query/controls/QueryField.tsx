import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Editor } from "../../../editor/Editor";
import { queryLetter } from "../../../series/response";
import { view } from "../../../state/url";
import { currentField, drafts, fieldToFocus, setDraft, submit } from "../model/drafts";
import { failure, isInitialLoad } from "../model/runner";

/** The editor is most of the bundle and loads lazily. A plain field is used until then. */
export function QueryField({ position }: { position: number }) {
  const host = useRef<HTMLDivElement>(null);
  const plain = useRef<HTMLTextAreaElement>(null);
  const [editor, setEditor] = useState<Editor>();
  const label = `Query ${queryLetter(position)}`;
  const text = drafts.value[position] ?? "";
  const cause = failure.value?.cause;
  const shouldFocus = fieldToFocus.value === position;
  const onChange = (changed: string) => setDraft(position, changed);

  const canLoad = !isInitialLoad.value;
  useEffect(() => {
    if (!canLoad) return;
    let created: Editor | undefined;
    import("../../../editor/Editor").then(async ({ Editor, loadDialect }) => {
      const dialect = await loadDialect(view.peek().sql);
      if (!host.current) return;
      created = new Editor(host.current, dialect, { text: drafts.value[position], label, onChange, onRun: submit, database: () => view.peek().db });
      if (document.activeElement === plain.current) created.focus();
      setEditor(created);
    });
    return () => created?.dispose();
  }, [canLoad]);
  useLayoutEffect(() => {
    if (!editor) return;
    editor.text = text;
    editor.underline(cause?.target.query === editor.text ? cause.message : "");
  }, [editor, text, cause]);
  useLayoutEffect(() => {
    if (!shouldFocus) return;
    (editor ?? plain.current)?.focus();
    fieldToFocus.value = undefined;
  }, [shouldFocus]);

  const handleKeyDown = (event: KeyboardEvent) => {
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
          onKeyDown={handleKeyDown}
          onInput={(event) => onChange(event.currentTarget.value)}
        />
      )}
    </div>
  );
}
