import type { CompletionContext, CompletionResult } from "@codemirror/autocomplete";
import type { Extension } from "@codemirror/state";

export type TextRange = { from: number; to: number } | undefined;

export interface Dialect {
  hint: string;
  history: { value: string[] };
  languageOf: (text: string) => Extension;
  suggest: (context: CompletionContext, database: string) => Promise<CompletionResult | null>;
  errorRange: (text: string, message: string) => TextRange;
}
