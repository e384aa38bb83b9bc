import { signal } from "@preact/signals";

// Several servers can share an origin under different path prefixes.
const key = `tsdb.token${location.pathname.replace(/[^/]*$/, "")}`;

/** Browsers throw if storage is blocked or full. The token then lasts until the page is unloaded. */
function tryStorage<T>(use: () => T): T | undefined {
  try {
    return use();
  } catch {
    return undefined;
  }
}

/** The access token that this page sends with every request. */
export const token = signal(tryStorage(() => sessionStorage.getItem(key) ?? localStorage.getItem(key)) ?? undefined);

/** Defined while the sign-in form replaces the page. `reason` says why the previous token stopped working. */
export const signInRequest = signal<{ reason?: string } | undefined>(undefined);

/** Keeps a token for this tab, or for this browser if `isLasting`. Without a secret, removes it from both. */
export function setToken(secret: string | undefined, isLasting = false) {
  token.value = secret;
  tryStorage(() => {
    for (const storage of [sessionStorage, localStorage]) storage.removeItem(key);
    if (secret) (isLasting ? localStorage : sessionStorage).setItem(key, secret);
  });
}

// Signing out of a lasting session ends it in the other tabs too.
addEventListener("storage", (event) => {
  if (event.key === key && !event.newValue && event.oldValue === token.value) location.reload();
});
