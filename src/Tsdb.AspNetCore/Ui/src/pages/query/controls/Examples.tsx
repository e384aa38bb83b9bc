import { queryChart } from "../../../api/charts";
import { Thumbnail } from "../../../chart/Thumbnail";
import { metricText } from "../../../promql/selectors";
import { gridFor, stepFor } from "../../../series/grid";
import { linesOf } from "../../../series/lines";
import { colorCount } from "../../../series/styles";
import { view } from "../../../state/url";
import { timeSince } from "../../../text/duration";
import { Button } from "../../../widgets/Button";
import { useRequest } from "../../../widgets/hooks";
import { submit } from "../model/drafts";
import { defaultQueryFor, newestSample } from "../model/explore";

/** Name patterns for a counter, a gauge and a histogram, with well-known metrics first. */
const kinds = [
  [/cpu_seconds_total$/, /_total$/],
  [/temperature$|MemAvailable|cpu_usage_user/, /(?<!_(total|sum|count|bucket|info))$/],
  [/request.*seconds_bucket$/, /_bucket$/],
];

export function Examples({ names }: { names: string[] }) {
  const chosen = kinds.flatMap((patterns) => patterns.flatMap((pattern) => names.filter((name) => pattern.test(name))).slice(0, 1));
  return (
    <>
      <h2>Explore your metrics</h2>
      <p class="muted">Enter a query above, browse the sidebar, or start with an example.</p>
      {[...new Set([...chosen, ...names])].slice(0, 3).map((name) => (
        <Example key={name} selector={metricText(name)} />
      ))}
      <p class="muted hide-on-phone">
        <kbd>/</kbd> focuses the editor, <kbd>Enter</kbd> runs the query, <kbd>?</kbd> shows keyboard shortcuts.
      </p>
    </>
  );
}

async function loadExample(selector: string, signal: AbortSignal) {
  const preset = await defaultQueryFor(selector, view.value, signal);
  const grid = gridFor(preset, stepFor(preset.range, 0));
  const response = await queryChart({ query: preset.query, limit: colorCount, timeout: "2s" }, grid, signal).catch(() => undefined);
  return {
    ...preset,
    grid,
    newest: await newestSample(selector, signal),
    lines: response ? linesOf([{ ...response, query: preset.query, position: 0 }]).lines : [],
  };
}

function Example({ selector }: { selector: string }) {
  const { data } = useRequest((signal) => loadExample(selector, signal), []);
  if (!data) return <div class="example" />;
  const { query, range, end, newest, lines, grid } = data;
  return (
    <Button class="example" onClick={() => submit({ queries: [query], sql: false, off: [], range, end })}>
      <span class="grow heading">
        <code>{query}</code>
        {newest !== undefined && <span class="muted">latest sample {timeSince(newest)} ago</span>}
      </span>
      <Thumbnail lines={lines} interval={grid} />
    </Button>
  );
}
