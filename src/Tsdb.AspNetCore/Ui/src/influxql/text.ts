/** The words that must be quoted to serve as a name. */
export const keywords = [
  "all alter analyze and any as asc begin by cardinality continuous create database databases default delete desc destinations diagnostics distinct drop",
  "duration end every exact explain false field for from grant grants group groups in inf insert into key keys kill limit measurement measurements name offset",
  "on or order password policies policy privileges queries query read replication resample retention revoke select series set shard shards show slimit",
  "soffset stats subscription subscriptions tag to true user users values where with write",
].flatMap((line) => line.split(" "));

/** Escapes a text for use between two `quote` characters. */
export const escaped = (text: string, quote: string) =>
  text.replace(/[\\\n'"]/g, (char) => (char === "\n" ? "\\n" : char === "\\" || char === quote ? `\\${char}` : char));

export const identifier = (name: string) => (/^[a-z_]\w*$/i.test(name) && !keywords.includes(name.toLowerCase()) ? name : `"${escaped(name, '"')}"`);
export const literal = (text: string) => `'${escaped(text, "'")}'`;

/** Returns the pattern that matches a text, for use between slashes. */
export const regexOf = (text: string) => text.replace(/[\\^$.*+?()[\]{}|/]/g, "\\$&").replaceAll("\n", "\\n");

export interface Token {
  kind: "comment" | "string" | "name" | "regex" | "word" | "space" | "other";
  text: string;
  from: number;
}

// A slash starts a regular expression only where a division cannot be. Quotes may be open, because the text is being typed.
const patterns: Record<Token["kind"], RegExp> = {
  comment: /--.*|\/\*[\s\S]*?(?:\*\/|$)/,
  string: /'(?:[^'\\]|\\.)*'?/,
  name: /"(?:[^"\\]|\\.)*"?/,
  regex: /\/(?<=(?:[~(,]|\D\.|\b(?:from|select|by))\s*\/)(?:[^/\\\n]|\\.)*\/?/,
  word: /\$\{[^{}]*\}|\[\[[\w:]+\]\]|\$?\w+/,
  space: /\s+/,
  other: /[=!]~|[<>!]=|<>|::|[\s\S]/,
};
const kinds = Object.keys(patterns) as Token["kind"][];
const anyToken = new RegExp(kinds.map((kind) => `(${patterns[kind].source})`).join("|"), "gi");

/** Splits any text into tokens that add up to it. */
export const tokensOf = (query: string): Token[] =>
  Array.from(query.matchAll(anyToken), (match) => ({ kind: kinds[match.slice(1).findIndex(Boolean)], text: match[0], from: match.index }));

export const isSignificant = ({ kind }: Token) => kind !== "space" && kind !== "comment";

/** The content of a name or a string. */
export const unquoted = ({ kind, text }: Token) =>
  kind === "word" ? text : text.slice(1).replace(/\\(.)|./gs, (char, inner?: string) => (inner === "n" ? "\n" : (inner ?? (char === text[0] ? "" : char))));

/** The measurements that the FROM clauses name, without their database and retention policy. */
export function measurementsOf(query: string): string[] {
  const tokens = tokensOf(query).filter(isSignificant);
  let isInList = false;
  return tokens.flatMap((token, i) => {
    const word = token.text.toLowerCase();
    if (word === "from" || word === "(" || word === ")" || word === ";" || keywords.includes(word)) isInList = word === "from";
    else if (isInList && (token.kind === "name" || token.kind === "word") && tokens[i + 1]?.text !== ".") return [unquoted(token)];
    return [];
  });
}

/** Overwrites quoted texts and comments, so that a search finds only syntax, at its original position. */
export function masked(query: string): string {
  const fillers: Record<string, string> = { comment: " ", name: "_", string: "'", regex: "/" };
  return tokensOf(query)
    .map(({ kind, text }) => fillers[kind]?.repeat(text.length) ?? text)
    .join("");
}

/** Splits a part of a statement at the commas outside parentheses. */
export function itemsOf(query: string, syntax: string, span: [number, number] | undefined): string[] {
  if (!span) return [];
  const items = [" "];
  let depth = 0;
  for (let i = span[0]; i < span[1]; i++) {
    depth += Number(syntax[i] === "(") - Number(syntax[i] === ")");
    if (syntax[i] === "," && !depth) items.push(" ");
    else items[items.length - 1] += query[i];
  }
  return items;
}
