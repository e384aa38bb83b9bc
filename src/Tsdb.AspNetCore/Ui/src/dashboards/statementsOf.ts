import type { Dashboard } from "../api/dashboards";
import { isInfluxQL } from "../influxql/statements";

/** The InfluxQL that uses the dashboard's database. */
export const statementsOf = ({ panels, variables = [] }: Pick<Dashboard, "panels" | "variables">) =>
  [...variables, ...panels.flatMap((panel) => (panel.database ? [] : (panel.queries ?? [])))].map(({ query = "" }) => query).filter(isInfluxQL);
