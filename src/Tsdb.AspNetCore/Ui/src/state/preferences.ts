import { computed, signal } from "@preact/signals";

const maxHistoryEntries = 100;

/** A value kept in local storage, if available, and shared by all tabs. */
function persisted<T>(name: string, read: (stored: unknown) => T) {
  const key = `tsdb.${name}`;
  const load = () => {
    try {
      return read(JSON.parse(localStorage.getItem(key) ?? "null"));
    } catch {
      return read(null);
    }
  };
  const current = signal(load());
  addEventListener("storage", (event) => {
    if (event.key === key) current.value = load();
  });
  return {
    get value() {
      return current.value;
    },
    set(value: T) {
      current.value = value;
      try {
        localStorage.setItem(key, JSON.stringify(value));
      } catch {
        // Local storage is blocked or full: the value lasts until the page is unloaded.
      }
    },
  };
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
const detectedHistory = { recent: persisted("history", strings), starred: persisted("starred", strings) };
const sqlHistory = { recent: persisted("sqlHistory", strings), starred: persisted("sqlStarred", strings) };

/** SQL has its own history, because its text could be taken for InfluxQL. */
export const historyOf = (isSql: boolean) => (isSql ? sqlHistory : detectedHistory);

/** Switching to the theme that the system uses clears the override. */
export const switchTheme = () => darkOverride.set(isDark.value === systemIsDark.value ? !isDark.value : null);

export function addToHistory(queries: string[], isSql: boolean) {
  const { recent } = historyOf(isSql);
  recent.set([...new Set([...queries, ...recent.value])].slice(0, maxHistoryEntries));
}

export const toggled = <T>(list: T[], item: T) => (list.includes(item) ? list.filter((other) => other !== item) : [...list, item]);
