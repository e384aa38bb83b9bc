import { StreamLanguage } from "@codemirror/language";
import { keywords } from "../influxql/text";

const tokens: [RegExp, string | null][] = [
  [/^(--.*|\/\*.*?\*\/)/, "comment"],
  [/^'([^'\\]|\\.)*'?/, "string"],
  [/^"([^"\\]|\\.)*"?/, null],
  [new RegExp(`^(${keywords.join("|")})\\b`, "i"), "keyword"],
  [/^(\$\w+|\w+(?=\())/, "keyword"],
  [/^\d[\w.]*/, "number"],
  [/^[()]/, "bracket"],
  [/^(\w+|.)/s, null],
];

/** Highlights InfluxQL. */
export const influxLanguage = StreamLanguage.define({ token: (stream) => tokens.find(([pattern]) => stream.match(pattern))?.[1] ?? null });
