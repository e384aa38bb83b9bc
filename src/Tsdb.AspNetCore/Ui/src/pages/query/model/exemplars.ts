import { computed, effect, signal } from "@preact/signals";
import { queryExemplars } from "../../../api/exemplars";
import { nextPaint } from "../../../api/pacing";
import type { Exemplar } from "../../../series/exemplars";
import { view } from "../../../state/url";
import type { Result } from "./evaluate";
import { result } from "./runner";

const none: (Exemplar & { position: number })[] = [];
const loaded = signal({ key: "", found: none });
const areWanted = computed(() => !view.value.noexemplars);
const keyOf = ({ tenant, targets }: Result) => JSON.stringify([tenant, targets]);

/** Those of the previous result stay during a refresh or a zoom, to avoid flicker. */
export const exemplars = computed(() => (areWanted.value && result.value && loaded.value.key === keyOf(result.value) ? loaded.value.found : none));

/** Loads the exemplars of each graph after it is drawn. The graph is complete without them, so a failure is not reported. */
export function followResults() {
  effect(() => {
    const shown = result.value;
    if (!shown?.lines.length || !areWanted.value) return;
    const request = new AbortController();
    load(shown, request.signal).catch(() => {});
    return () => request.abort();
  });
}

async function load(shown: Result, signal: AbortSignal) {
  await nextPaint();
  const ofQueries = shown.responses
    .filter(({ isStatement, series }) => !isStatement && series.length)
    .map(async ({ query, position }) => (await queryExemplars(query, shown.grid, signal)).map((exemplar) => ({ ...exemplar, position })));
  const found = (await Promise.all(ofQueries)).flat();
  if (!signal.aborted) loaded.value = { key: keyOf(shown), found: found.length ? found : none };
}
