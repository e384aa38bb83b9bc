import { translateQuery } from "../../../api/translateQuery";
import { addToHistory } from "../../../state/preferences";
import { view } from "../../../state/url";
import { drafts, submit } from "./drafts";

const statement = /^\s*(?:--|\/\*|\(*\s*(?:select|with|show|explain|values)\b)/i;

/**
 * Turns SQL on or off, and translates the queries. One that has no translation, as PromQL, remains only in the history.
 * @param hasFailed True if a statement has failed as InfluxQL. Without a translation, it may then already be SQL.
 */
export async function switchLanguage(hasFailed = false) {
  const sql = !view.value.sql;
  const before = drafts.value;
  const translate = async (draft: string) => {
    if (sql && !statement.test(draft)) return "";
    return (await translateQuery(draft, sql, view.value.db)) || (hasFailed ? draft : "");
  };
  const queries = await Promise.all(before.map(translate));
  if (drafts.value !== before || view.value.page !== "query") return;
  const typed = before.filter((draft) => draft.trim());
  addToHistory(typed, !sql);
  submit({ sql, queries, variables: [] });
}
