import type { Panel } from "../../../api/dashboards";
import type { Scope } from "../../../dashboards/loading";
import { panelStatements } from "../../../dashboards/statementsOf";
import { NumberInput, Select, TextInput } from "./inputs";

/** The options of a panel that determine its requests. */
export function SourceFields({ panel, scope, set }: { panel: Panel; scope: Scope; set: (changes: Partial<Panel>) => void }) {
  const names = [...new Set([...scope.bindings.keys(), panel.repeat ?? ""])].filter(Boolean).map((name): [string, string] => [name, `$${name}`]);
  const hasQueries = panel.type !== "section" && panel.type !== "text";
  const hasDatabase = panel.database || panelStatements(panel).length > 0;
  return (
    <div class="fields">
      {names.length > 0 && (
        <Select label="Repeat for each" value={panel.repeat} options={[["", "No repeat"], ...names]} onChange={(repeat) => set({ repeat })} />
      )}
      {hasQueries && (
        <TextInput
          label="Minimum interval"
          placeholder="none"
          pattern="(\d+(ms|[smhdwy]))+|[$\[].+"
          value={panel.interval}
          onChange={(interval) => set({ interval })}
        />
      )}
      {hasQueries && <NumberInput label="Steps" placeholder="one per pixel" min={1} max={5000} value={panel.steps} onChange={(steps) => set({ steps })} />}
      {hasDatabase && <TextInput label="Database" placeholder={scope.database} value={panel.database} onChange={(database) => set({ database })} />}
    </div>
  );
}
