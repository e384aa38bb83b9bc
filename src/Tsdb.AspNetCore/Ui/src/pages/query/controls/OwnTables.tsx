import { builtInDatabase, listDatabases } from "../../../api/influx";
import { listMeasurements } from "../../../api/schema";
import { Button } from "../../../widgets/Button";
import { openRows, type Source } from "../model/openMeasurement";

const maxTables = 12;

/** Returns the first tables of the named databases, and one more than is shown. What was written without a database is offered as metrics. */
export async function findOwnTables(signal: AbortSignal): Promise<Source[]> {
  const databases = (await listDatabases(signal)).filter((name) => name !== builtInDatabase).slice(0, maxTables);
  const tablesOf = async (database: string) => (await listMeasurements(database, "", maxTables + 1, signal)).map((measurement) => ({ database, measurement }));
  return (await Promise.all(databases.map(tablesOf))).flat().slice(0, maxTables + 1);
}

export const OwnTables = ({ tables }: { tables: Source[] }) => (
  <>
    <h2>Your tables</h2>
    <div class="row wrapping">
      {tables.slice(0, maxTables).map((table) => (
        <Button key={JSON.stringify(table)} onClick={() => openRows(table)}>
          <bdi>{table.measurement}</bdi>{" "}
          <span class="muted">
            in <bdi>{table.database}</bdi>
          </span>
        </Button>
      ))}
    </div>
    {tables.length > maxTables && <p class="muted">The others are under Databases in the sidebar.</p>}
  </>
);
