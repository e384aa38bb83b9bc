import { useState } from "preact/hooks";
import { get } from "../../api/client";
import { compare, matchesSearch } from "../../text/strings";
import { Card } from "../../widgets/Card";
import { Search } from "../../widgets/Form";
import { retryUntilSuccess, useRequest } from "../../widgets/hooks";
import { ErrorNotice } from "../../widgets/Notice";
import { Table } from "../../widgets/Table";

interface Setting {
  flag: string;
  value: string;
  default: string;
  /** Markdown, with code spans and links into the manual. */
  description: string;
}

export function Settings() {
  const [search, setSearch] = useState("");
  const { data, error } = useRequest((signal) => get<Setting[]>("status/settings", signal), [], retryUntilSuccess);
  const found = (data ?? []).filter(({ flag, value, description }) => matchesSearch(`${flag} ${value} ${description}`, search));
  return (
    <Card title="Effective settings" description="Listed by command-line flag." actions={<Search label="Search settings" value={search} onInput={setSearch} />}>
      <ErrorNotice error={error} />
      {found.length ? (
        <div class="settings">
          <Table
            label="Settings"
            rows={found.sort((a, b) => compare(a.flag, b.flag))}
            keyOf={(row) => row.flag}
            columns={[
              ["Setting", nameCell, "main"],
              ["Value", (row) => <code>{row.value || "–"}</code>],
              ["Default", (row) => <span class="muted">{row.default || "–"}</span>],
            ]}
          />
        </div>
      ) : (
        data && <p class="muted">No matching settings.</p>
      )}
    </Card>
  );
}

const nameCell = ({ flag, description }: Setting) => (
  <>
    <code>{flag}</code>
    <p class="muted">
      {description
        .replace(/\[([^\]]+)\]\([^)]+\)/g, "$1")
        .split("`")
        .map((text, i) => (i % 2 ? <code key={i}>{text}</code> : text))}
    </p>
  </>
);
