import { useState } from "preact/hooks";
import { get } from "../../api/client";
import { matchesSearch } from "../../text/strings";
import { Card, DescriptionList } from "../../widgets/Card";
import { Search } from "../../widgets/Form";
import { retryUntilSuccess, useRequest } from "../../widgets/hooks";
import { ErrorNotice } from "../../widgets/Notice";

export const readSettings = (signal: AbortSignal) => get<Record<string, string>>("status/flags", signal);

export function Settings() {
  const [search, setSearch] = useState("");
  const { data, error } = useRequest(readSettings, [], retryUntilSuccess);
  const found = Object.entries(data ?? {})
    .map(([name, value]) => [`--${name}`, value || "–"])
    .filter((setting) => matchesSearch(setting.join(" "), search));
  return (
    <Card
      title="Effective settings"
      description="Listed by command-line flag. Run the server with --help for descriptions."
      actions={<Search label="Search settings" value={search} onInput={setSearch} />}
    >
      <ErrorNotice error={error} />
      {found.length ? (
        <div class="settings">
          <DescriptionList of={Object.fromEntries(found.sort())} />
        </div>
      ) : (
        data && <p class="muted">No matching settings.</p>
      )}
    </Card>
  );
}
