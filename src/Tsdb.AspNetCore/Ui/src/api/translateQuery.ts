import { isInfluxQL } from "../influxql/statements";
import { measurementsOf } from "../influxql/text";
import { translated } from "../sql/recognition";
import { defaultDatabase, listDatabases } from "./influx";
import { listFields } from "./schema";

/** Translates InfluxQL to SQL, or back. The result is empty if there is no translation. */
export async function translateQuery(query: string, toSql: boolean, database?: string) {
  const fieldsOf = async () => listFields(database || defaultDatabase(await listDatabases()), measurementsOf(query));
  const fields = toSql && isInfluxQL(query) ? await fieldsOf().catch(() => []) : []; // running the query reports the error
  return translated(query, toSql, new Map(fields.map(({ name, type }) => [name, type])));
}
