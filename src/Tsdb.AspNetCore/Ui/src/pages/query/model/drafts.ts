import { computed, signal } from "@preact/signals";
import { formatQuery } from "../../../api/queries";
import { isInfluxQL } from "../../../influxql/statements";
import { keepingMacros } from "../../../promql/macros";
import { addToHistory } from "../../../state/preferences";
import { beforeTraversal, navigate, view } from "../../../state/url";
import { parseView, type View } from "../../../state/view";
import { QueryFailure } from "./evaluate";
import { failure, requestKey, run } from "./runner";

/** The text of the query fields. The URL is updated only when the queries are run. */
export const drafts = signal<string[]>([]);
computed(() => JSON.stringify(view.value.queries)).subscribe(() => {
  drafts.value = view.value.queries;
});

const hasUnrunText = () => drafts.value.some((draft) => draft.trim() && !view.value.queries.includes(draft));

addEventListener("beforeunload", (event) => hasUnrunText() && event.preventDefault());
addEventListener(beforeTraversal, (event) => {
  const keepsDrafts = JSON.stringify(parseView(location.search).queries) === JSON.stringify(view.value.queries); // as when a zoom is undone
  if (!keepsDrafts && hasUnrunText() && !confirm("This discards the query that you have typed and not run. Continue?")) event.preventDefault();
});

/** The index of the query field that was focused last, and of the field to focus next. */
export const currentField = signal(0);
export const fieldToFocus = signal<number | undefined>(undefined);

export function setDraft(position: number, text: string) {
  // An error of Format concerns a text that was never run, so no later run would clear it.
  const target = failure.value?.cause.target;
  if (target?.position === position && target.query !== text && target.query !== view.value.queries[position]) failure.value = undefined;
  drafts.value = drafts.value.map((draft, i) => (i === position ? text : draft));
}

/** Runs the drafts. */
export function submit(change: Partial<View> = {}) {
  const before = requestKey.value;
  drafts.value = change.queries ?? drafts.value;
  addToHistory(
    drafts.value.filter((draft) => draft.trim()),
    change.sql ?? view.value.sql,
  );
  navigate({ ...change, queries: drafts.value });
  if (requestKey.value === before) run();
}

/** Sets the text of a query field and runs the queries. A change of the language removes the other fields. */
export function submitAt(position: number, query: string, change: Partial<View> = {}) {
  setDraft(Math.min(position, drafts.value.length - 1), query);
  submit(change.sql === !view.value.sql ? { ...change, queries: [query] } : change);
}

export function addField() {
  drafts.value = [...drafts.value, ""];
  fieldToFocus.value = drafts.value.length - 1;
}

export function removeField(position: number) {
  const queries = drafts.value.toSpliced(position, 1);
  const off = view.value.off.map(Number).filter((other) => other !== position && queries.length > 1);
  // The ID of a line depends on the position of its query.
  submit({ queries, hide: [], only: "", off: off.map((other) => String(other > position ? other - 1 : other)) });
}

export async function formatDrafts() {
  for (const [position, query] of drafts.value.entries()) {
    if (view.value.sql || isInfluxQL(query)) continue;
    try {
      const formatted = query.trim() && (await keepingMacros(query, formatQuery));
      if (drafts.value[position] === query) setDraft(position, formatted);
    } catch (error) {
      failure.value = { cause: new QueryFailure({ query, position }, error as Error) };
    }
  }
}
