import { useMemo } from "preact/hooks";
import type { Dashboard } from "../../api/dashboards";
import { findDatabase } from "../../api/schema";
import type { Scope } from "../../dashboards/loading";
import { loadOptions } from "../../dashboards/options";
import { statementsOf } from "../../dashboards/statementsOf";
import { bind } from "../../dashboards/variables";
import { view } from "../../state/url";
import { second } from "../../text/duration";
import { retryUntilSuccess, useRequest } from "../../widgets/hooks";

/** Returns the same scope until its content changes. */
export function useScope(dashboard: Dashboard, round: number): { scope?: Scope; database?: string; isLoading: boolean; error?: Error } {
  const { variables = [], panels } = dashboard;
  const { range, end, variables: inUrl, db } = view.value;
  const live = end === undefined && view.value.live ? Math.max(second, view.value.live) : undefined;

  // Grafana's dashboards do not name their database.
  const statements = useMemo(() => statementsOf(dashboard), [dashboard.variables, panels]);
  const named = db || dashboard.database || (statements.length ? undefined : "");
  const found = useRequest(async (signal) => named ?? findDatabase(statements, signal), [named, statements.join(), round], retryUntilSuccess);
  const database = named ?? (found.data || undefined);

  const repeated = panels.map(({ repeat }) => repeat).filter(Boolean);
  const selection = JSON.stringify([variables, inUrl, repeated, database]);
  const { data: bound, error = found.error } = useRequest(
    async (signal) =>
      database === undefined
        ? undefined
        : { selection, all: await bind(variables, inUrl, (variable, before) => loadOptions(variable, before, { range, end, database }, signal), repeated) },
    [selection, range, end, live, round],
    { every: live },
  );
  const data = bound?.all;
  const bindings = useMemo(() => (variables.length ? data : new Map()), [JSON.stringify(variables.length ? data && [...data] : [])]);
  const scope = useMemo(
    () => (bindings && database !== undefined ? { bindings, database, range, end, live, round } : undefined),
    [bindings, database, range, end, live, round],
  );
  return { scope, database: statements.length ? database : undefined, isLoading: variables.length > 0 && bound?.selection !== selection, error };
}
