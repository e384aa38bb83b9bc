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
      title="Settings in effect"
      about="By their names on the command line, where --help explains each."
      actions={<Search label="Search settings" value={search} onInput={setSearch} />}
    >
      <Problem error={error} />
      {found.length ? (
        <div class="settings">
          <Facts of={Object.fromEntries(found.sort())} />
        </div>
      ) : (
        data && <p class="muted">No setting holds that.</p>
      )}
    </Card>
  );
}
