import { defaultDatabase, listDatabases } from "../../../api/influx";
import { isPhone } from "../../../state/preferences";
import { view } from "../../../state/url";
import { useRequest } from "../../../widgets/hooks";
import { submit } from "../model/drafts";
import { result } from "../model/runner";

/** Chooses the database of InfluxQL and SQL. The list is reloaded after each result, because statements can create and drop databases. */
export function DatabasePicker() {
  const { db, tenant } = view.value;
  const { data: names = [] } = useRequest(listDatabases, [tenant, result.value]);
  const selected = db || defaultDatabase(names);
  return (
    <label class="row database">
      {isPhone.value && <span class="muted">Database</span>}
      <select aria-label="Database" title="Database" value={selected} onChange={(event) => submit({ db: event.currentTarget.value })}>
        {[...new Set([...names, selected])].map((name) => (
          <option key={name} value={name}>
            {name}
          </option>
        ))}
      </select>
    </label>
  );
}
