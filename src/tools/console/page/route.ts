/** The fragment of the address is the whole place, with a search and its page. So a reload, the back button and a link all return to it. */
export function route(): { readonly parts: readonly string[]; readonly search: URLSearchParams } {
  const [path = '', query = ''] = location.hash.split('?');
  return { parts: path.split('/'), search: new URLSearchParams(query) };
}

/** Grows when the user repeats the current search. */
export let repeats = 0;

/** Stays on the same tab. */
export function goTo(search: Readonly<Record<string, string>> | URLSearchParams): void {
  const hash = `${route().parts.join('/')}?${new URLSearchParams(search).toString()}`;
  if (hash === location.hash) repeats += 1;
  else history.pushState(null, '', hash);
  dispatchEvent(new HashChangeEvent('hashchange'));
}
