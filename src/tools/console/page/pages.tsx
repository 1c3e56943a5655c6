/** A search whose results come one page at a time. The address has the cursor of each page after the first, up to the current one. */
import type { ComponentChildren } from 'preact';
import type { Views } from '../views.ts';
import { Loaded, Time } from './parts.tsx';
import { goTo, repeats, route } from './route.ts';
import { useQuery } from './use-query.ts';

type Paged = 'keys' | 'objects' | 'etcd';

interface Props<Name extends Paged> {
  readonly name: Name;
  /** The parameter that continues the search. */
  readonly cursorName: string;
  readonly search: Readonly<Record<string, string>>;
  readonly children: (page: Views[Name], about: { readonly isFirst: boolean; readonly readAtMs: number }) => ComponentChildren;
}

export function Pages<Name extends Paged>(props: Props<Name>) {
  return <Page key={`${repeats} ${location.hash}`} {...props} />;
}

function goToPage(cursors: readonly string[]): void {
  const { search } = route();
  search.delete('page');
  for (const cursor of cursors) search.append('page', cursor);
  goTo(search);
}

function Page<Name extends Paged>({ name, cursorName, search, children }: Props<Name>) {
  const cursors = route().search.getAll('page');
  const start = cursors.at(-1);
  const query = useQuery(name, start === undefined ? search : { ...search, [cursorName]: start }, null);
  const readAtMs = query.last?.atMs ?? 0;
  return (
    <Loaded query={query}>
      {(page) => (
        <>
          {children(page, { isFirst: start === undefined, readAtMs })}
          <footer>
            <p class="grow">
              Page {cursors.length + 1}, read <Time at={readAtMs} />
            </p>
            <button class="quiet" disabled={start === undefined} onClick={() => goToPage(cursors.slice(0, -1))}>
              Previous
            </button>
            <button class="quiet" disabled={page.cursor === null} onClick={() => goToPage([...cursors, page.cursor ?? ''])}>
              Next
            </button>
          </footer>
        </>
      )}
    </Loaded>
  );
}
