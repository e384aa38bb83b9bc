import { isInfluxQL } from "../../../influxql/statements";
import { queryLetter } from "../../../series/response";
import { usedBy } from "../../../sql/selections";
import { isWide, sidebarCollapsed, toggled } from "../../../state/preferences";
import { view } from "../../../state/url";
import { maxQueries } from "../../../state/view";
import { Button } from "../../../widgets/Button";
import { useNow } from "../../../widgets/hooks";
import { Menu } from "../../../widgets/Menu";
import { addField, drafts, formatDrafts, removeField, submit } from "../model/drafts";
import { running, stop } from "../model/runner";
import { switchLanguage } from "../model/switchLanguage";
import { DatabasePicker } from "./DatabasePicker";
import { History } from "./History";
import { QueryField } from "./QueryField";
import { sidebarIsOpen } from "./Sidebar";
import { LiveMenu, TimeControls } from "./TimeControls";

export function QueryBar() {
  const count = drafts.value.length;
  const { off, sql } = view.value;
  const toggleSidebar = () => {
    if (isWide.value) sidebarCollapsed.set(!sidebarCollapsed.value);
    else sidebarIsOpen.value = true;
  };
  return (
    <>
      {[...drafts.value.keys()].map((position) => (
        <div class="row" key={position}>
          {count > 1 && (
            <Button
              class="letter"
              title="Enable or disable this query"
              aria-pressed={!off.includes(String(position))}
              onClick={() => submit({ off: toggled(off, String(position)) })}
            >
              {queryLetter(position)}
            </Button>
          )}
          <QueryField key={sql} position={position} />
          {count > 1 && <Button class="quiet" icon="close" title={`Remove query ${queryLetter(position)}`} onClick={() => removeField(position)} />}
        </div>
      ))}
      {sql && <Variables />}
      <div class="row wrapping controls">
        <div class="row tight tools">
          <Button class="quiet" icon="side" title="Browse" aria-expanded={isWide.value && !sidebarCollapsed.value} onClick={toggleSidebar} />
          <Button class="quiet" icon="plus" title="Add query" disabled={count >= maxQueries} onClick={addField}>
            <span class="button-text">Add query</span>
          </Button>
          <Menu class="quiet" icon="clock" title="History" label={<span class="button-text">History</span>}>
            {() => <History />}
          </Menu>
          <Button class="quiet" aria-pressed={sql} onClick={() => switchLanguage()}>
            SQL
          </Button>
          {!sql && (
            <Button class="quiet" icon="format" title="Format" onClick={formatDrafts}>
              <span class="button-text">Format</span>
            </Button>
          )}
          {(sql || drafts.value.some(isInfluxQL)) && <DatabasePicker />}
          <span class="grow" />
          <LiveMenu />
        </div>
        <div class="row time-controls">
          <TimeControls />
          <RunButton />
        </div>
      </div>
    </>
  );
}

/** The values that SQL has brought along from a dashboard. */
function Variables() {
  const used = Map.groupBy(usedBy(drafts.value, view.value.variables), ([name]) => name);
  const text = [...used].map(([name, pairs]) => `$${name} = ${pairs.map(([, value]) => value).join(", ")}`).join(" · ");
  return text ? (
    <p class="muted query-variables" title={text}>
      <bdi>{text}</bdi>
    </p>
  ) : null;
}

/** The button changes to Stop only after 150 ms, so that fast queries cause no flicker. */
function RunButton() {
  const now = useNow(running.value !== undefined);
  const isSlow = running.value && now - running.value.since >= 150;
  return (
    <Button class="primary run" onClick={() => (isSlow ? stop() : submit())}>
      {isSlow ? "Stop" : "Run"}
    </Button>
  );
}
