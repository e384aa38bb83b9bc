import { StreamLanguage } from "@codemirror/language";
import { errorRange } from "../promql/selectors";
import { expectationAt, functions } from "../sql/completion";
import { identifier, keywords, literal } from "../sql/text";
import { historyOf } from "../state/preferences";
import type { Dialect } from "./dialect";
import { suggestFromSchema } from "./schemaSuggestions";

const enclosed = [
  { start: "/*", end: "*/", style: "comment" },
  { start: "'", end: "'", style: "string" },
  { start: '"', end: '"', style: null },
];
const tokens: [RegExp, string | null][] = [
  [/^--.*/, "comment"],
  [new RegExp(`^(${keywords.join("|")})\\b`, "i"), "keyword"],
  [/^(\$\w+|\w+(?=\())/, "keyword"],
  [/^\d[\w.]*/, "number"],
  [/^[()]/, "bracket"],
  [/^(\w+|.)/s, null],
];

/** The state is the comment, string or name that continues from the previous line. */
const language = StreamLanguage.define<{ open?: (typeof enclosed)[number] }>({
  startState: () => ({}),
  token(stream, state) {
    const open = state.open ?? enclosed.find(({ start }) => stream.match(start));
    if (!open) return tokens.find(([pattern]) => stream.match(pattern))?.[1] ?? null;
    state.open = stream.skipTo(open.end) && stream.match(open.end) ? undefined : open;
    if (state.open) stream.skipToEnd();
    return open.style;
  },
});

export const sqlDialect: Dialect = {
  hint: "Enter SQL, such as SHOW TABLES",
  history: historyOf(true).recent,
  languageOf: () => language,
  suggest: (context, database) => suggestFromSchema(context, database, { expectationAt, functions, identifier, literal }),
  errorRange,
};
