/** The secret with which this page signs in. It is never a cookie, so the browser doesn't add it to requests of other sites. */
export const isLocal = document.body.dataset['mode'] === 'local';

/** The key of a local console is worthless once its process ends, so all tabs share it. A token stays in its tab. */
const storage = isLocal ? localStorage : sessionStorage;
const ITEM = 'quorate-console';

export function bearer(): string | null {
  return storage.getItem(ITEM);
}

export function remember(secret: string): void {
  storage.setItem(ITEM, secret);
}

export function signOut(): void {
  storage.removeItem(ITEM);
  location.reload();
}

/** Removes the key from the address bar, so that the address is safe to share. */
export function takeKeyFromLink(): string | null {
  const [, key, route = '/'] = /^#key=([\w-]+)(\/.*)?$/.exec(location.hash) ?? [];
  if (key === undefined) return null;
  history.replaceState(null, '', `#${route}`);
  return isLocal ? key : null;
}
