import { useMemo } from "preact/hooks";
import type { Dashboard } from "../../api/dashboards";
import { loadOptions, loadSampleInterval, minSampleInterval, type Scope, sampledSelectors } from "../../dashboards/loading";
import { bind } from "../../dashboards/variables";
import { view } from "../../state/url";
import { second } from "../../text/duration";
import { useRequest } from "../../widgets/hooks";

/** Returns the same scope until its content changes. Panels do not wait for the sample interval: they reload if it is longer than assumed. */
export function useScope({ variables = [], panels }: Dashboard, round: number): { scope?: Scope; error?: Error } {
  const { range, end, variables: inUrl } = view.value;
  const live = end === undefined && view.value.live ? Math.max(second, view.value.live) : undefined;
  const { data, error } = useRequest(
    (signal) => bind(variables, inUrl, (variable, before) => loadOptions(variable, before, { range, end }, signal)),
    [JSON.stringify([variables, inUrl]), range, end, live, round],
    { every: live },
  );
  const bindings = useMemo(() => (variables.length ? data : new Map()), [JSON.stringify(variables.length ? data && [...data] : [])]);
  const selectors = useMemo(() => (bindings ? sampledSelectors(panels, bindings) : []), [panels, bindings]);
  const { data: sampleInterval = minSampleInterval } = useRequest(
    (signal) => loadSampleInterval(selectors, end, signal),
    [selectors.join(), end, live, round],
    { every: live },
  );
  const scope = useMemo(() => bindings && { bindings, range, end, live, sampleInterval, round }, [bindings, range, end, live, sampleInterval, round]);
  return { scope, error };
}
