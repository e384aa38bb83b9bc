import { computed, signal } from "@preact/signals";
import { user } from "./session";
import { formatView, parseView, type View } from "./view";

/** A page cannot remove entries from the browser's history. So each names its user, and is emptied when another reaches it. */
function dropForeignEntry() {
  const isForeign = Boolean(history.state?.user) && history.state.user !== user.peek();
  if (isForeign) history.replaceState(null, "", location.pathname);
  return isForeign;
}

/** Until this is called, the entry is a link that someone has opened, and it outlasts a sign-in. */
export const claimEntry = () => history.replaceState({ ...history.state, user: user.peek() }, "");

dropForeignEntry();
const current = signal(parseView(location.search));
user.subscribe(() => {
  if (dropForeignEntry()) current.value = parseView("");
});

/** The tenant that the server uses if the URL names none. */
export const defaultTenant = signal("default");

/** The URL holds the page's state, so every view can be linked, reloaded and revisited. */
export const view = computed(() => current.value);
export const tenant = computed(() => view.value.tenant);

/** For each result on the page that has times, whether they are all dates. */
export const shownTimes = signal<{ areDates: boolean }[]>([]);
export const showsOnlyDates = computed(() => shownTimes.value.length > 0 && shownTimes.value.every(({ areDates }) => areDates));

/** Whether times are shown and entered in UTC: by the user's choice, or because dates are midnight UTC. */
export const utc = computed(() => view.value.utc || showsOnlyDates.value);

const leavesTenant = ({ tenant: next = tenant.peek() }: Partial<View>) => (next || defaultTenant.peek()) !== (tenant.peek() || defaultTenant.peek());

const pushEntry = (url: string) => history.pushState({ hasPreviousView: true, user: user.peek() }, "", url);

/** Precedes Back and Forward within the page, as `beforeunload` does for other pages. A listener cancels it to keep unsaved work. */
export const beforeTraversal = "beforetraversal";

addEventListener("popstate", () => {
  dropForeignEntry();
  claimEntry();

  // The browser has already moved, so the view gets a new entry.
  if (!dispatchEvent(new Event(beforeTraversal, { cancelable: true }))) return pushEntry(urlOf({}));
  const [previous, next] = [current.value, parseView(location.search)];
  if (leavesTenant(next)) return location.reload();
  const isZoom = hasSameQueries(previous, next) && (previous.range !== next.range || previous.end !== next.end);

  // Hidden lines stay hidden when a zoom is undone.
  replaceView(isZoom ? { ...next, hide: previous.hide, only: previous.only } : next);
});

const hasSameQueries = (before: View, { queries = before.queries }: Partial<View>) => queries.join("\0") === before.queries.join("\0");

function changed(change: Partial<View>): View {
  const before = current.peek();
  const { page, range, end, utc } = before;
  if (leavesTenant(change)) return { ...parseView(""), page, range, end, utc, ...change };
  return { ...before, colors: hasSameQueries(before, change) ? before.colors : [], ...change };
}

export const urlOf = (change: Partial<View>) => location.origin + location.pathname + formatView(changed(change));

/** Navigates to another view and adds a browser history entry. Another tenant gets a new page load, and keeps only the page and the time range. */
export function navigate(change: Partial<View>) {
  if (leavesTenant(change)) return location.assign(urlOf(change));
  if (urlOf(change) !== urlOf({})) pushEntry(urlOf(change));
  current.value = changed(change);
}

/** Updates the current view without adding a browser history entry. */
export function replaceView(change: Partial<View>) {
  history.replaceState(history.state, "", urlOf(change));
  current.value = changed(change);
}

export const hasPreviousView = () => history.state?.hasPreviousView === true;
