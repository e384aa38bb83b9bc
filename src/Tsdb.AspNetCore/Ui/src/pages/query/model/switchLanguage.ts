import { defaultDatabase, listDatabases } from "../../../api/influx";
import { listFields } from "../../../api/schema";
import { isInfluxQL } from "../../../influxql/statements";
import { measurementsOf } from "../../../influxql/text";
import { translated } from "../../../sql/recognition";
import { addToHistory } from "../../../state/preferences";
import { view } from "../../../state/url";
import { drafts, submit } from "./drafts";

const statement = /^\s*(?:--|\/\*|\(*\s*(?:select|with|show|explain|values)\b)/i;

/** Turns SQL on or off, and translates the queries. One that has no translation, as PromQL, remains only in the history. */
export async function switchLanguage() {
  const sql = !view.value.sql;
  const before = drafts.value;
  const translate = async (draft: string) => {
    if (sql && !statement.test(draft)) return "";
    const fields = sql && isInfluxQL(draft) ? await fieldsOf(draft).catch(() => []) : []; // running the query reports the error
    return translated(draft, sql, new Map(fields.map(({ name, type }) => [name, type])));
  };
  const queries = await Promise.all(before.map(translate));
  if (drafts.value !== before || view.value.page !== "query") return;
  const typed = before.filter((draft) => draft.trim());
  addToHistory(typed, !sql);
  submit({ sql, queries, variables: [] });
}

const fieldsOf = async (query: string) => listFields(view.value.db || defaultDatabase(await listDatabases()), measurementsOf(query));
