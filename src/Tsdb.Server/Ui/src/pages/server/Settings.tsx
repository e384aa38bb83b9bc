import { useState } from "preact/hooks";
import { get } from "../../api/client";
import { matchesSearch } from "../../text/words";
import { Card, Facts } from "../../widgets/Card";
import { Search } from "../../widgets/Form";
import { untilAnswered, useLoaded } from "../../widgets/hooks";
import { Problem } from "../../widgets/Notice";

export const readSettings = (signal: AbortSignal) => get<Record<string, string>>("status/flags", signal);

export function Settings() {
  const [search, setSearch] = useState("");
  const { data, error } = useLoaded(readSettings, [], untilAnswered);
  const found = Object.entries(data ?? {})
    .map(([name, value]) => [`--${name}`, value || "–"])
    .filter((setting) => matchesSearch(setting.join(" "), search));
  return (
    <Card
      title="Effective settings"
      about="Listed by command-line flag. Run the server with --help for descriptions."
      actions={<Search label="Search settings" value={search} onInput={setSearch} />}
    >
      <Problem error={error} />
      {found.length ? (
        <div class="settings">
          <Facts of={Object.fromEntries(found.sort())} />
        </div>
      ) : (
        data && <p class="muted">No matching settings.</p>
      )}
    </Card>
  );
}
