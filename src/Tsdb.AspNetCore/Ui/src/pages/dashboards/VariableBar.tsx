import { useState } from "preact/hooks";
import type { Variable } from "../../api/dashboards";
import type { Scope } from "../../dashboards/loading";
import { loadOptions, maxOptions } from "../../dashboards/options";
import { dependenciesOf, selectionOf } from "../../dashboards/variables";
import { allValues } from "../../sql/selections";
import { toggled } from "../../state/preferences";
import { navigate, view } from "../../state/url";
import { formatCount } from "../../text/numbers";
import { matchesSearch } from "../../text/strings";
import { Button } from "../../widgets/Button";
import { Search } from "../../widgets/Form";
import { useRequest } from "../../widgets/hooks";
import { Icon } from "../../widgets/Icon";
import { Menu } from "../../widgets/Menu";
import { ErrorNotice } from "../../widgets/Notice";
import { DatabaseMenu } from "./DatabaseMenu";

interface Props {
  variable: Variable;
  scope: Scope;
}

/** Also resets the variables whose options depend on this one, because their selection may no longer exist. */
function select(variables: Variable[], { name }: Variable, values: string[]) {
  const reset = new Set([name]);
  for (const other of variables) if (dependenciesOf(other).some((used) => reset.has(used))) reset.add(other.name);
  const kept = view.value.variables.filter(([other]) => !reset.has(other));
  navigate({ variables: [...kept, ...values.map((value): [string, string] => [name, value])] });
}

/** The database can be chosen without a scope, because the variables may have failed in it. */
export function VariableBar({ variables, scope, database }: { variables: Variable[]; scope?: Scope; database?: string }) {
  const shown = variables.filter((variable) => !variable.hidden);
  const control = (variable: Variable) => {
    if (!scope) return null;
    const binding = scope.bindings.get(variable.name);
    const onSelect = (values: string[]) => select(variables, variable, values);
    if (!variable.label && !variable.values && !variable.query)
      return (
        <label key={variable.name} class="row muted">
          {variable.name}
          <input
            type="text"
            defaultValue={binding?.values.join("|")}
            key={binding?.values.join()}
            onChange={(event) => onSelect([event.currentTarget.value])}
          />
        </label>
      );
    const label = (
      <>
        <span class="muted">{variable.name}</span>
        <bdi>{binding?.isAll ? "All" : binding?.values.join(", ") || "None"}</bdi>
        <Icon name="down" />
      </>
    );
    return (
      <Menu key={variable.name} class="variable" label={label}>
        {() => <Options variable={variable} scope={scope} onSelect={onSelect} />}
      </Menu>
    );
  };
  if (!(scope && shown.length) && !database) return null;
  return (
    <div class="row wrapping">
      {database && <DatabaseMenu selected={database} />}
      {shown.map(control)}
    </div>
  );
}

function Options({ variable, scope, onSelect }: Props & { onSelect: (values: string[]) => void }) {
  const { data, error } = useRequest((signal) => loadOptions(variable, scope.bindings, scope, signal), []);
  const [search, setSearch] = useState("");
  const binding = scope.bindings.get(variable.name);

  // The URL is ahead of the binding, but only the binding tells which of the default values are offered.
  const isInUrl = view.value.variables.some(([name]) => name === variable.name);
  const selection = isInUrl ? selectionOf(variable, view.value.variables) : binding?.isAll ? [] : (binding?.values ?? []);
  const chosen = selection.filter((value) => value !== allValues);
  const options = [...new Set([...(data?.options ?? []), ...chosen])].filter((option) => matchesSearch(option, search));
  const toggle = (option: string) => onSelect(chosen.length === 1 && chosen[0] === option ? [allValues] : toggled(chosen, option));
  return (
    <div class="options">
      <Search label={`Search ${variable.name}`} value={search} onInput={setSearch} />
      <ErrorNotice error={error} />
      {variable.multiple && (
        <Button class="item" aria-pressed={!chosen.length} onClick={() => onSelect([allValues])}>
          All
        </Button>
      )}
      {options.map((option) =>
        variable.multiple ? (
          <label key={option} class="row">
            <input type="checkbox" checked={chosen.includes(option)} onChange={() => toggle(option)} />
            <bdi>{option}</bdi>
          </label>
        ) : (
          <Button key={option} class="item" aria-pressed={binding?.values[0] === option} onClick={() => onSelect([option])}>
            <bdi>{option}</bdi>
          </Button>
        ),
      )}
      {data?.isTruncated && search && !options.includes(search) && (
        <Button class="item" onClick={() => onSelect([search])}>
          Use “{search}”
        </Button>
      )}
      {data?.isTruncated && <p class="muted">These are the first {formatCount(maxOptions)} values. Type another in full to use it.</p>}
    </div>
  );
}
