import { computed, signal } from "@preact/signals";
import { formatView, parseView, type View } from "./view";

const current = signal(parseView(location.search));
addEventListener("popstate", () => {
  const [previous, next] = [current.value, parseView(location.search)];
  const isZoom = hasSameQueries(previous, next) && (previous.range !== next.range || previous.end !== next.end);

  // Hidden lines stay hidden when a zoom is undone.
  replaceView(isZoom ? { ...next, hide: previous.hide, only: previous.only } : next);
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

export const urlOf = (change: Partial<View>) => location.origin + location.pathname + formatView(changed(change));

/** Navigates to another view and adds a browser history entry. */
export function navigate(change: Partial<View>) {
  if (urlOf(change) !== urlOf({})) history.pushState({ hasPreviousView: true }, "", urlOf(change));
  current.value = changed(change);
}

/** Updates the current view without adding a browser history entry. */
export function replaceView(change: Partial<View>) {
  history.replaceState(history.state, "", urlOf(change));
  current.value = changed(change);
}

export const hasPreviousView = () => history.state?.hasPreviousView === true;
