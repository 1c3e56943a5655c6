/** A search whose results come one page at a time. Give it a new `key` to start again. */
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import type { Views } from '../views.ts';
import { Loaded, Time } from './parts.tsx';
import { useQuery } from './use-query.ts';

type Paged = 'keys' | 'objects' | 'etcd';

interface Props<Name extends Paged> {
  readonly name: Name;
  /** The parameter that continues the search. */
  readonly cursorName: string;
  readonly search: Readonly<Record<string, string>>;
  readonly children: (page: Views[Name], isFirst: boolean) => ComponentChildren;
}

export function Pages<Name extends Paged>(props: Props<Name>) {
  const [cursors, setCursors] = useState<readonly string[]>([]);
  return <Page key={cursors.length} {...props} cursors={cursors} setCursors={setCursors} />;
}

interface Position {
  /** Where each page after the first began, up to this one. */
  readonly cursors: readonly string[];
  readonly setCursors: (cursors: readonly string[]) => void;
}

function Page<Name extends Paged>({ name, cursorName, search, children, cursors, setCursors }: Props<Name> & Position) {
  const start = cursors.at(-1);
  const query = useQuery(name, start === undefined ? search : { ...search, [cursorName]: start }, null);
  return (
    <Loaded query={query}>
      {(page) => (
        <>
          {children(page, start === undefined)}
          <footer>
            <p class="grow">
              Page {cursors.length + 1}, read <Time at={query.last?.atMs} />
            </p>
            <button class="quiet" disabled={start === undefined} onClick={() => setCursors(cursors.slice(0, -1))}>
              Previous
            </button>
            <button class="quiet" disabled={page.cursor === null} onClick={() => setCursors([...cursors, page.cursor ?? ''])}>
              Next
            </button>
          </footer>
        </>
      )}
    </Loaded>
  );
}
