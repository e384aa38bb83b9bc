import type { Completion, CompletionContext, CompletionResult } from "@codemirror/autocomplete";
import { defaultDatabase, listDatabases } from "../api/influx";
import { listFields, listMeasurements, listTagKeys, listTagValues } from "../api/schema";
import { type Expectation, expectationAt, functions, type Listing } from "../influxql/completion";
import { identifier, literal } from "../influxql/text";
import { maxSuggestions, moreHint } from "./suggestions";

const influxQL = { expectationAt, functions, identifier, literal };
type Grammar = typeof influxQL;

/** Completions from the grammar and from the schema of a database, or of the default one. */
export async function suggestFromSchema(context: CompletionContext, chosenDatabase: string, grammar = influxQL): Promise<CompletionResult | null> {
  const expectation = grammar.expectationAt(context.state.doc.toString(), context.pos);
  if (!expectation || (!expectation.typed && !expectation.listings.length && !context.explicit)) return null;
  const request = new AbortController();
  context.addEventListener("abort", () => request.abort(), { onDocChange: true });

  // Words are completed without the server, and running the query reports the error.
  const { from, to, typed, listings, words } = expectation;
  const database = expectation.database || chosenDatabase || defaultDatabase(listings.length ? await listDatabases(request.signal).catch(() => []) : []);
  const lists = await Promise.all(listings.map((listing) => list(grammar, listing, database, expectation, request.signal).catch(() => [])));
  const matchIndex = ({ label }: Completion) => label.toLowerCase().indexOf(typed.toLowerCase());
  const rank = (option: Completion) => (option.label === typed ? 0 : matchIndex(option) === 0 ? 1 : 2);
  const matching = [...words.map((label) => ({ label })), ...lists.flat()].filter((option) => matchIndex(option) >= 0).sort((a, b) => rank(a) - rank(b));
  return {
    from,
    to,
    options: matching.length > maxSuggestions ? [...matching.slice(0, maxSuggestions), moreHint] : matching,
    filter: false,
    getMatch: (option) => (option === moreHint ? [] : [matchIndex(option), matchIndex(option) + typed.length]),
  };
}

async function list(
  grammar: Grammar,
  listing: Listing,
  database: string,
  { measurements, tag = "", typed }: Expectation,
  signal: AbortSignal,
): Promise<Completion[]> {
  const named = (detail: string) => (label: string) => ({ label, detail, apply: grammar.identifier(label) });
  switch (listing) {
    case "functions":
      return grammar.functions.map((label) => ({ label, detail: "function" }));
    case "databases":
      return (await listDatabases(signal)).map(named("database"));
    case "measurements":
      return (await listMeasurements(database, typed, maxSuggestions + 1, signal)).map(named("table"));
    case "fields":
      return (await listFields(database, measurements, signal)).map(({ name, type }) => named(type)(name));
    case "tags":
      return (await listTagKeys(database, measurements, signal)).map(named("tag"));
    case "values":
      return (await listTagValues(database, measurements, tag, typed, maxSuggestions + 1, signal)).map((label) => ({ label, apply: grammar.literal(label) }));
  }
}
