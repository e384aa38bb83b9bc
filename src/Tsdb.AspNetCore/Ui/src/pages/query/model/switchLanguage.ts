import { translated } from "../../../sql/recognition";
import { addToHistory } from "../../../state/preferences";
import { view } from "../../../state/url";
import { drafts, submit } from "./drafts";

const statement = /^\s*(?:--|\/\*|\(*\s*(?:select|with|show|explain|values)\b)/i;

/** Turns SQL on or off, and translates the queries. PromQL has no translation, so it remains only in the history. */
export function switchLanguage() {
  const sql = !view.value.sql;
  const typed = drafts.value.filter((draft) => draft.trim());
  const queries = drafts.value.map((draft) => (sql && !statement.test(draft) ? "" : translated(draft, sql)));
  addToHistory(typed, !sql);
  submit({ sql, queries, variables: [] });
}
