import { useRef } from "preact/hooks";
import { queryChart } from "../../../api/charts";
import { defaultDatabase, listDatabases } from "../../../api/influx";
import { listFilterTags } from "../../../api/schema";
import * as influxql from "../../../influxql/browsing";
import * as sql from "../../../sql/browsing";
import { rowPageOf } from "../../../sql/recognition";
import { literal } from "../../../sql/text";
import { view } from "../../../state/url";
import { formatCount } from "../../../text/numbers";
import { Button } from "../../../widgets/Button";
import { useRequest } from "../../../widgets/hooks";
import { TagFilters } from "../controls/TagFilters";
import { deletions } from "../model/deletions";
import { submitAt } from "../model/drafts";
import { type Result, targetsOf } from "../model/evaluate";
import { result } from "../model/runner";

const { pageSize } = influxql;

/** Pages through the rows of a table and filters them, by rewriting the query that lists them. */
export function RowPager() {
  const { db, sql } = view.value;
  return (
    <>
      {targetsOf(view.value).map(({ query, position }) => {
        const page = rowPageOf(query, sql);
        return page && <Pager key={JSON.stringify([position, db, page.table])} page={page} query={query} position={position} />;
      })}
    </>
  );
}

/** Counts the rows of all pages, and those that are newer than a page. */
async function countRows(page: influxql.RowPage, { db, requested }: Result, signal: AbortSignal) {
  const all = influxql.withoutPaging(sql.rowsQuery(page)).replace(/ ORDER BY time DESC$/, "");
  const query = `SELECT count(*), ${page.upTo ? `count(*) FILTER (WHERE time > ${literal(page.upTo)})` : 0} FROM (${all})`;
  const { tables } = await queryChart({ query, language: "sql", db, form: "table" }, requested, signal);
  const [total, newer] = (tables?.[0].rows[0] ?? []).map(Number);
  return { page: JSON.stringify(page), total, before: newer + page.offset };
}

/** A page starts at the time of the last row of the one before, in a fixed range, so that new rows do not move it. */
function Pager({ page, query, position }: { page: influxql.RowPage; query: string; position: number }) {
  const { table, filter, upTo, offset } = page;
  const load = async (signal: AbortSignal) => {
    const database = view.value.db || defaultDatabase(await listDatabases(signal));
    return { source: { database, measurement: table }, tags: await listFilterTags(database, table, signal) };
  };
  const { data } = useRequest(load, [deletions.value]);
  const shown = result.value;
  const tables = shown?.responses.find((response) => response.query === query)?.tables;
  const { data: counted } = useRequest(
    async (signal) => (shown && tables?.some(({ rows }) => rows.length) ? countRows(page, shown, signal) : undefined),
    [tables],
  );
  const count = counted?.page === JSON.stringify(page) ? counted : undefined;
  const times = tables?.flatMap(({ columns, rows }) => rows.map((row) => String(row[columns.indexOf("time")]))) ?? [];
  const first = { upTo: undefined, offset: 0 };
  const newerPages = useRef(new Map<string, Partial<influxql.RowPage>>());
  const textOf = (change: Partial<influxql.RowPage>) => (view.value.sql ? sql : influxql).rowsQuery({ ...page, ...change });
  const showOlder = () => {
    const last = times.at(-1);
    const text = textOf({ upTo: last, offset: times.filter((time) => time === last).length + (last === upTo ? offset : 0) });
    newerPages.current.set(text, { upTo, offset });
    submitAt(position, text, { end: shown?.requested.end, live: undefined });
  };
  const isLast = times.length < pageSize || count?.total === (count?.before ?? 0) + times.length;
  return (
    <div class="row wrapping table-head row-pager">
      {data && <TagFilters {...data} filter={filter} followsTyping={false} onChange={(filter) => submitAt(position, textOf({ filter, ...first }))} />}
      <div class="row tight grow pager">
        <span class="muted">
          {count && times.length > 0 && `Rows ${formatCount(count.before + 1)}–${formatCount(count.before + times.length)} of ${formatCount(count.total)}`}
        </span>
        <Button
          class="quiet"
          icon="left"
          title="Newer rows"
          disabled={!upTo && !offset}
          onClick={() => submitAt(position, textOf(newerPages.current.get(query) ?? first))}
        />
        <Button class="quiet" icon="right" title="Older rows" disabled={isLast} onClick={showOlder} />
      </div>
    </div>
  );
}
