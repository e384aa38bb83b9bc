// A loaded page serves one user and one tenant. Any other gets a new page load, so no module has to clear what it holds in memory.
import { batch, computed, signal } from "@preact/signals";
import { hash } from "../text/strings";

/** Several servers can share an origin under different path prefixes. */
export const basePath = location.pathname.replace(/[^/]*$/, "");
const tokenKey = `tsdb.token${basePath}`;
const accountKey = `tsdb.account${basePath}`;

/** Browsers throw if storage is blocked or full. A value then lasts until the page is unloaded. */
export function tryStorage<T>(use: () => T): T | undefined {
  try {
    return use();
  } catch {
    return undefined;
  }
}

export function removeStored(isRemoved: (key: string) => boolean) {
  tryStorage(() => {
    for (const storage of [sessionStorage, localStorage]) for (const key of Object.keys(storage).filter(isRemoved)) storage.removeItem(key);
  });
}

const storedToken = () => tryStorage(() => sessionStorage.getItem(tokenKey) ?? localStorage.getItem(tokenKey)) ?? undefined;

/** The access token that this page sends with every request. */
export const token = signal(storedToken());

/** A hash of the name that the server last gave for this browser's cookie, which the page cannot read. */
const account = signal(tryStorage(() => localStorage.getItem(accountKey)) ?? "");

/** Tells users apart without naming them. Empty for an anonymous one. */
export const user = computed(() => (token.value ? hash(token.value) : account.value));

/** A user's data lasts as long as the sign-in. */
export const userStorage = () => (sessionStorage.getItem(tokenKey) ? sessionStorage : localStorage);

/** The user of a page whose session has ended. */
export const formerUser = signal("");

/** True once the page's user is gone. From then on it shows nothing but a way to sign in. */
export const hasEnded = signal(false);

/** Defined while the sign-in form replaces the page. `reason` says why the previous token stopped working. */
export const signInRequest = signal<{ reason?: string } | undefined>(undefined);

/** Keeps a token for this tab, or for this browser if `isLasting`. Returns false if storage is blocked. */
export function setToken(secret: string, isLasting = false) {
  tryStorage(() => sessionStorage.removeItem(tokenKey)); // the browser's token may be that of a user in another tab
  tryStorage(() => (isLasting ? localStorage : sessionStorage).setItem(tokenKey, secret));
  token.value = secret;
  return storedToken() === secret;
}

/** Takes the name that the server knows the user by. A cookie can expire, or become another user's, without the page's knowledge. */
export function confirmUser(name: string | null) {
  const actual = name ? hash(name) : "";
  if (token.value || actual === account.value) return;
  if (account.value) {
    endSession();
    return reload();
  }

  tryStorage(() => localStorage.setItem(accountKey, actual));
  account.value = actual;
}

/** Another tab may have another user, whose token the browser keeps. */
export function endSession() {
  const own = token.peek();
  tryStorage(() => {
    for (const storage of [sessionStorage, localStorage]) if (storage.getItem(tokenKey) === own) storage.removeItem(tokenKey);
    if (!own) localStorage.removeItem(accountKey);
  });
  forgetUser();
}

function forgetUser() {
  batch(() => {
    formerUser.value = user.value;
    token.value = undefined;
    account.value = "";
    hasEnded.value = true;
  });
}

let isReloading = false;

/** Loads the page again, without asking about unsaved work. */
export function reload() {
  isReloading = true;
  location.reload();
}

/** Asks before a change of the user, if a page has unsaved work. Such a page cancels `beforeunload`. */
export const mayChangeUser = () =>
  dispatchEvent(new Event("beforeunload", { cancelable: true })) || confirm("This discards your unsaved changes, and stops a running upload. Continue?");

// The next user must not be offered to stay with the work of the former.
addEventListener("beforeunload", (event) => (isReloading || hasEnded.value) && event.stopImmediatePropagation(), { capture: true });

// A session that the tabs share ends in all of them.
addEventListener("storage", ({ key, oldValue }) => {
  if (key === tokenKey && oldValue === token.value) {
    forgetUser();
    signInRequest.value = {};
  } else if (key === accountKey && oldValue === user.value) forgetUser();
});

// Back can revive a page that was frozen before its user signed out.
addEventListener("pageshow", ({ persisted }) => {
  if (!persisted) return;
  document.body.replaceChildren();
  reload();
});
