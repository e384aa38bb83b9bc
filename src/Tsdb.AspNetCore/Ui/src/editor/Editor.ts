import {
  acceptCompletion,
  autocompletion,
  closeBrackets,
  closeBracketsKeymap,
  closeCompletion,
  moveCompletionSelection,
  selectedCompletion,
} from "@codemirror/autocomplete";
import { history, historyKeymap, insertNewlineAndIndent, standardKeymap } from "@codemirror/commands";
import { bracketMatching, syntaxHighlighting } from "@codemirror/language";
import { Compartment, EditorState, StateEffect, StateField } from "@codemirror/state";
import { Decoration, EditorView, highlightSpecialChars, type KeyBinding, keymap, placeholder } from "@codemirror/view";
import { tagHighlighter, tags } from "@lezer/highlight";
import { PromQLExtension } from "@prometheus-io/codemirror-promql";
import { isInfluxQL } from "../influxql/statements";
import { errorRange } from "../promql/selectors";
import { historyOf } from "../state/preferences";
import type { Dialect, TextRange } from "./dialect";
import { influxLanguage } from "./influxLanguage";
import { suggest } from "./suggestions";

interface Options {
  text: string;
  label: string;
  onChange: (text: string) => void;
  onRun: () => void;
  /** The database whose schema completes InfluxQL and SQL; empty for the default. */
  database: () => string;
}

const setErrorRange = StateEffect.define<TextRange>();
const errorMarks = StateField.define({
  create: () => Decoration.none,
  update(marks, { effects, docChanged }) {
    const effect = effects.find((effect) => effect.is(setErrorRange));
    if (effect?.value) return Decoration.set(Decoration.mark({ class: "query-error" }).range(effect.value.from, effect.value.to));
    return effect || docChanged ? Decoration.none : marks;
  },
  provide: (field) => EditorView.decorations.from(field),
});

const highlighter = tagHighlighter([
  { tag: [tags.function(tags.variableName), tags.keyword, tags.logicOperator], class: "token-word" },
  { tag: tags.string, class: "token-string" },
  { tag: tags.number, class: "token-number" },
  { tag: [tags.comment, tags.bracket], class: "muted" },
]);

// Only the server marks errors. The linter knows neither macros nor the server's extensions, and its marks outlive the text that they were made for.
const promQL = new PromQLExtension().activateCompletion(false).activateLinter(false).asExtension();
const startsStatement = (text: string) => isInfluxQL(text) || /^\s*(select|show)\s+$/i.test(text);

/** PromQL or InfluxQL, as the text tells. */
const detectedDialect: Dialect = {
  hint: "Enter a metric name, PromQL or InfluxQL",
  history: historyOf(false).recent,
  languageOf: (text) => (isInfluxQL(text) ? influxLanguage : promQL),
  suggest: async (context, database) =>
    startsStatement(context.state.doc.toString()) ? (await import("./schemaSuggestions")).suggestFromSchema(context, database) : suggest(context),
  errorRange: (text, message) => (isInfluxQL(text) ? undefined : errorRange(text, message)),
};

export const loadDialect = async (isSql: boolean) => (isSql ? (await import("./sqlDialect")).sqlDialect : detectedDialect);

const language = new Compartment();
const languageSwitch = ({ languageOf }: Dialect) =>
  EditorState.transactionExtender.of(({ startState, newDoc }) => {
    const wanted = languageOf(newDoc.toString());
    return wanted === language.get(startState) ? null : { effects: language.reconfigure(wanted) };
  });

// A strict content security policy blocks style elements, but not constructed style sheets. CodeMirror uses one if its first root has no head.
if ("adoptedStyleSheets" in document) {
  Object.defineProperty(document, "head", { value: null, configurable: true });
  new EditorView().destroy();
  Reflect.deleteProperty(document, "head");
}

/** The query editor. */
export class Editor {
  private readonly view: EditorView;
  /** During history navigation: the original text, then the past queries. */
  private historyEntries: string[] = [];

  constructor(
    parent: HTMLElement,
    private readonly dialect: Dialect,
    { text, label, onChange, onRun, database }: Options,
  ) {
    this.view = new EditorView({
      parent,
      doc: text,
      selection: { anchor: text.length },
      extensions: [
        EditorView.contentAttributes.of({ "aria-label": label, enterkeyhint: "go", tabindex: "0" }),
        EditorView.lineWrapping,
        EditorView.updateListener.of((update) => update.docChanged && onChange(this.text)),
        language.of(dialect.languageOf(text)),
        languageSwitch(dialect),
        autocompletion({
          override: [(context) => dialect.suggest(context, database())],
          selectOnOpen: false,
          activateOnTypingDelay: 150,
          interactionDelay: 0,
          icons: false,
          optionClass: ({ type }) => (type === "more" ? "muted" : ""),
        }),
        keymap.of([...this.keys(onRun), ...closeBracketsKeymap, ...standardKeymap, ...historyKeymap]),
        placeholder(dialect.hint),
        syntaxHighlighting(highlighter),
        highlightSpecialChars(),
        bracketMatching(),
        closeBrackets(),
        history(),
        errorMarks,
      ],
    });
  }

  get text() {
    return this.view.state.doc.toString();
  }

  set text(text: string) {
    const insert = this.view.state.toText(text);
    if (text !== this.text) this.view.dispatch({ changes: { from: 0, to: this.view.state.doc.length, insert }, selection: { anchor: insert.length } });
  }

  /** Marks the position that an error names, if any. */
  underline(message: string) {
    this.view.dispatch({ effects: setErrorRange.of(this.dialect.errorRange(this.text, message)) });
  }

  focus() {
    this.view.focus();
  }

  dispose() {
    this.view.destroy();
  }

  private keys(onRun: () => void): KeyBinding[] {
    const run = () => {
      closeCompletion(this.view);
      this.historyEntries = [];
      onRun();
      return true;
    };
    return [
      { key: "Enter", run, shift: insertNewlineAndIndent },
      { key: "Mod-Enter", run },
      { key: "Tab", run: (view) => (selectedCompletion(view.state) !== null || moveCompletionSelection(true)(view)) && acceptCompletion(view) },
      { key: "Mod-ArrowUp", run: () => this.navigateHistory(1) },
      { key: "Mod-ArrowDown", run: () => this.navigateHistory(-1) },
    ];
  }

  private navigateHistory(direction: number) {
    if (!this.historyEntries.includes(this.text)) this.historyEntries = [...new Set([this.text, ...this.dialect.history.value])];
    this.text = this.historyEntries[this.historyEntries.indexOf(this.text) + direction] ?? this.text;
    return true;
  }
}
