import type { ComponentChildren } from "preact";
import { replaceView, view } from "../../state/url";
import { formatCount } from "../../text/numbers";
import { Link } from "../../widgets/Button";
import { Search } from "../../widgets/Form";
import { Notice } from "../../widgets/Notice";

interface StateTab {
  state: string;
  title: string;
  count: number;
}

interface Props {
  /** The plural name of the entries. */
  name: string;
  /** From `usePolled`. */
  notice: ComponentChildren;
  warnings: string[] | undefined;
  isConfigured: boolean;
  /** Another way to get entries than the configuration. */
  hint?: ComponentChildren;
  /** The first tab is the default. */
  tabs: StateTab[];
  /** Returns the cards that match the filter, or false if there are none. */
  children: (state: string, search: string) => ComponentChildren;
}

/** The frame of the Targets, Rules and Alerts pages: notices, and a filter that is kept in the URL. */
export function ListPage({ name, notice, warnings, isConfigured, hint, tabs, children }: Props) {
  const { tab, match: search } = view.value;
  const selected = (tabs.find(({ state }) => state === tab) ?? tabs[0]).state;
  return (
    <>
      {notice}
      {warnings?.map((text) => (
        <Notice key={text} kind="warning">
          <bdi>{text}</bdi>
        </Notice>
      ))}
      {isConfigured ? (
        <>
          <div class="row wrapping filters">
            <nav class="tabs" aria-label="State">
              {tabs.map(({ state, title, count }) => (
                <Link key={state} to={{ tab: state }} isCurrent={state === selected}>
                  {`${title} ${formatCount(count)}`}
                </Link>
              ))}
            </nav>
            <Search label={`Search ${name}`} value={search} onInput={(match) => replaceView({ match })} />
          </div>
          {/* A new filter starts on the first page. */}
          <div key={`${selected} ${search}`} class="stack monitoring">
            {children(selected, search) || <p class="card empty muted">No matching {name}.</p>}
          </div>
        </>
      ) : (
        <div class="card empty">
          <h2>No {name}</h2>
          {hint}
          <p class="muted">
            This page {hint && "also"} lists the {name} of the Prometheus configuration that the server loads with <code>--prometheus-config</code>.
          </p>
        </div>
      )}
    </>
  );
}
