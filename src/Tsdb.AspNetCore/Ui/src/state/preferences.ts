import { computed, effect, signal } from "@preact/signals";
import { basePath, formerUser, hasEnded, removeStored, tryStorage, user, userStorage } from "./session";
import { defaultTenant, tenant } from "./url";

const maxHistoryEntries = 100;

/** A value kept in the browser's storage, if available. Local storage is shared by all tabs. */
function persisted<T>(name: string, read: (stored: unknown) => T, suffix = () => "", storage = () => localStorage) {
  const key = computed(() => `tsdb.${name}${suffix()}`);
  const current = signal(read(null));
  const load = (from: string) => {
    current.value = read(tryStorage(() => JSON.parse(storage().getItem(from) ?? "null")));
  };
  key.subscribe(load);
  addEventListener("storage", (event) => event.key === key.value && load(key.value));
  return {
    get value() {
      return current.value;
    },
    set(value: T) {
      current.value = value;
      tryStorage(() => storage().setItem(key.value, JSON.stringify(value)));
    },
  };
}

/** A value that belongs to the user and the tenant. The end of a session removes it for all tenants, and also the anonymous one, which may be the user's. */
function owned<T>(name: string, read: (stored: unknown) => T) {
  effect(() => {
    if (hasEnded.value)
      removeStored((key) => key === `tsdb.${name}` || [formerUser.value, ""].some((owner) => key.startsWith(`tsdb.${name}${basePath}:${owner}:`)));
  });
  const suffix = () => {
    const selected = tenant.value || defaultTenant.value;
    return user.value || selected !== "default" ? `${basePath}:${user.value}:${selected}` : "";
  };
  return persisted(name, read, suffix, userStorage);
}

function media(query: string) {
  const list = matchMedia(query);
  const matches = signal(list.matches);
  list.addEventListener("change", () => {
    matches.value = list.matches;
  });
  return matches;
}

const strings = (stored: unknown) => (Array.isArray(stored) ? stored.map(String) : []);
const systemIsDark = media("(prefers-color-scheme: dark)");
const darkOverride = persisted("dark", (stored) => (typeof stored === "boolean" ? stored : null));

export const fitsFullHeader = media("(min-width: 1150px)");
export const isWide = media("(min-width: 900px)");
export const isPhone = media("(max-width: 600px)");
export const isTouch = media("(pointer: coarse)");
export const isDark = computed(() => darkOverride.value ?? systemIsDark.value);
export const sidebarCollapsed = persisted("metricsFolded", (stored) => stored === true);
const detectedHistory = { recent: owned("history", strings), starred: owned("starred", strings) };
const sqlHistory = { recent: owned("sqlHistory", strings), starred: owned("sqlStarred", strings) };

/** SQL has its own history, because its text could be taken for InfluxQL. */
export const historyOf = (isSql: boolean) => (isSql ? sqlHistory : detectedHistory);

/** Switching to the theme that the system uses clears the override. */
export const switchTheme = () => darkOverride.set(isDark.value === systemIsDark.value ? !isDark.value : null);

export function addToHistory(queries: string[], isSql: boolean) {
  const { recent } = historyOf(isSql);
  recent.set([...new Set([...queries, ...recent.value])].slice(0, maxHistoryEntries));
}

export const toggled = <T>(list: T[], item: T) => (list.includes(item) ? list.filter((other) => other !== item) : [...list, item]);
