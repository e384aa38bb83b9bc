import type { Dashboard, Panel } from "../api/dashboards";
import { isInfluxQL } from "../influxql/statements";

/** The queries of a panel that need a database. */
export const panelStatements = ({ language, queries = [] }: Panel) => queries.map(({ query }) => query).filter((query) => language || isInfluxQL(query));

/** The InfluxQL and SQL that use the dashboard's database. */
export const statementsOf = ({ panels, variables = [] }: Pick<Dashboard, "panels" | "variables">) => [
  ...variables.flatMap(({ language, query = "" }) => (language || isInfluxQL(query) ? query : [])),
  ...panels.filter((panel) => !panel.database).flatMap(panelStatements),
];
