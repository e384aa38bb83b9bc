import { useState } from "preact/hooks";
import { historyOf, toggled } from "../../../state/preferences";
import { view } from "../../../state/url";
import { matchesSearch } from "../../../text/strings";
import { Button } from "../../../widgets/Button";
import { Search } from "../../../widgets/Form";
import { currentField, submitAt } from "../model/drafts";

export function History() {
  const [search, setSearch] = useState("");
  const history = historyOf(view.value.sql);
  const starred = history.starred.value;
  const queries = [...new Set([...starred, ...history.recent.value])].filter((query) => matchesSearch(query, search));
  return (
    <div class="history">
      <Search label="Search query history" value={search} onInput={setSearch} />
      {queries.map((query) => (
        <div class="row tight" key={query}>
          <Button class="item grow" onClick={() => submitAt(currentField.value, query)}>
            <code>{query}</code>
          </Button>
          <Button
            class="quiet star"
            icon="star"
            title="Star query"
            aria-pressed={starred.includes(query)}
            onClick={() => history.starred.set(toggled(starred, query))}
          />
        </div>
      ))}
      {!queries.length && <p class="muted">{search ? "No matching queries." : "No query history yet. Queries you run are saved in this browser."}</p>}
    </div>
  );
}
