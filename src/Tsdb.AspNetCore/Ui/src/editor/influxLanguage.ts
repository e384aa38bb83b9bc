import { StreamLanguage } from "@codemirror/language";

const keywords = [
  "all alter and as asc begin by cardinality continuous create databases? default delete desc drop duration end every exact false field for from group",
  "in into keys? kill limit measurements? offset on or order policies policy queries query replication resample retention select series show slimit",
  "soffset tag true values where with",
].flatMap((line) => line.split(" "));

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
