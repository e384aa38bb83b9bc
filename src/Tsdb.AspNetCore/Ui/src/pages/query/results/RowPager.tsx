import { defaultDatabase, listDatabases } from "../../../api/influx";
import { listFilterTags } from "../../../api/schema";
import * as influxql from "../../../influxql/browsing";
import * as sql from "../../../sql/browsing";
import { rowPageOf } from "../../../sql/recognition";
import { view } from "../../../state/url";
import { formatCount } from "../../../text/numbers";
import { Button } from "../../../widgets/Button";
import { useRequest } from "../../../widgets/hooks";
import { TagFilters } from "../controls/TagFilters";
import { deletions } from "../model/deletions";
import { submitAt } from "../model/drafts";
import { targetsOf } from "../model/evaluate";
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

function Pager({ page, query, position }: { page: influxql.RowPage; query: string; position: number }) {
  const { table, filter, offset } = page;
  const load = async (signal: AbortSignal) => {
    const database = view.value.db || defaultDatabase(await listDatabases(signal));
    return { source: { database, measurement: table }, tags: await listFilterTags(database, table, signal) };
  };
  const { data } = useRequest(load, [deletions.value]);
  const show = (change: Partial<influxql.RowPage>) => submitAt(position, (view.value.sql ? sql : influxql).rowsQuery({ ...page, ...change }));
  const rows = result.value?.responses.find((response) => response.query === query)?.tables?.flatMap(({ rows }) => rows).length;
  return (
    <div class="row wrapping table-head row-pager">
      {data && <TagFilters {...data} filter={filter} followsTyping={false} onChange={(filter) => show({ filter, offset: 0 })} />}
      <div class="row tight grow pager">
        <span class="muted">{rows ? `Rows ${formatCount(offset + 1)}–${formatCount(offset + rows)}` : rows === 0 && offset > 0 && "No older rows"}</span>
        <Button class="quiet" icon="left" title="Newer rows" disabled={!offset} onClick={() => show({ offset: Math.max(0, offset - pageSize) })} />
        <Button class="quiet" icon="right" title="Older rows" disabled={rows !== pageSize} onClick={() => show({ offset: offset + pageSize })} />
      </div>
    </div>
  );
}
