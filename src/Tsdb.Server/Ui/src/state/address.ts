import { computed, signal } from "@preact/signals";
import { formatView, parseView, type View } from "./view";

const current = signal(parseView(location.search));
addEventListener("popstate", () => {
  const [left, reached] = [current.value, parseView(location.search)];
  const isZoom = hasSameQueries(left, reached) && (left.range !== reached.range || left.end !== reached.end);

  // Hidden lines stay hidden when a zoom is undone.
  amend(isZoom ? { ...reached, hide: left.hide, only: left.only } : reached);
});

/** The URL holds the page's state, so every view can be linked, reloaded and revisited. */
export const view = computed(() => current.value);
export const utc = computed(() => view.value.utc);
export const tenant = computed(() => view.value.tenant);

const hasSameQueries = (before: View, { queries = before.queries }: Partial<View>) => queries.join("\0") === before.queries.join("\0");

function changed(change: Partial<View>): View {
  const before = current.peek();
  return { ...before, colors: hasSameQueries(before, change) ? before.colors : [], ...change };
}

export const addressOf = (change: Partial<View>) => location.origin + location.pathname + formatView(changed(change));

/** Navigates to another view and adds a browser history entry. */
export function go(change: Partial<View>) {
  if (addressOf(change) !== addressOf({})) history.pushState({ hasViewBefore: true }, "", addressOf(change));
  current.value = changed(change);
}

/** Updates the current view without adding a browser history entry. */
export function amend(change: Partial<View>) {
  history.replaceState(history.state, "", addressOf(change));
  current.value = changed(change);
}

export const hasViewBefore = () => history.state?.hasViewBefore === true;
