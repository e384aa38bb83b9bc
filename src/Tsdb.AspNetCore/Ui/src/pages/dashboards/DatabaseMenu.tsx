import { listDatabases } from "../../api/influx";
import { navigate, tenant } from "../../state/url";
import { useRequest } from "../../widgets/hooks";

/** Chooses the database of a dashboard's InfluxQL and SQL. The variables are reset, because their selection may not exist there. */
export function DatabaseMenu({ selected }: { selected: string }) {
  const { data: names = [] } = useRequest(listDatabases, [tenant.value]);
  return (
    <label class="row muted">
      Database
      <select aria-label="Database" value={selected} onChange={(event) => navigate({ db: event.currentTarget.value, variables: [] })}>
        {[...new Set([...names, selected])].map((name) => (
          <option key={name} value={name}>
            {name}
          </option>
        ))}
      </select>
    </label>
  );
}
