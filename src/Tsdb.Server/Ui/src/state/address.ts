import { computed, signal } from "@preact/signals";
import { formatView, parseView, type View } from "./view";

const current = signal(parseView(location.search));
addEventListener("popstate", () => {
  current.value = parseView(location.search);
});

/** The address is the page's state: whatever is seen can be linked to, reloaded and returned to. */
export const view = computed(() => current.value);
export const utc = computed(() => view.value.utc);
export const tenant = computed(() => view.value.tenant);

function changed(change: Partial<View>): View {
  const before = current.peek();
  const keepsQueries = !change.queries || change.queries.join("\0") === before.queries.join("\0");
  return { ...before, colors: keepsQueries ? before.colors : [], ...change };
}

export const addressOf = (change: Partial<View>) => location.origin + location.pathname + formatView(changed(change));

/** Goes to another view; Back returns. */
export function go(change: Partial<View>) {
  if (addressOf(change) !== addressOf({})) history.pushState({ hasViewBefore: true }, "", addressOf(change));
  current.value = changed(change);
}

/** Changes this view, without an entry in the browser's history. */
export function amend(change: Partial<View>) {
  history.replaceState(history.state, "", addressOf(change));
  current.value = changed(change);
}

export const hasViewBefore = () => history.state?.hasViewBefore === true;
