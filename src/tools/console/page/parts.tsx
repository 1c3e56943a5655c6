/** The building blocks of all pages. Preact inserts strings as text, so names of keys and messages can't become markup. */
import type { ComponentChildren } from 'preact';
import { duration } from '../../inspect/view/time.ts';
import { signOut } from './session.ts';
import type { Failure, Query } from './use-query.ts';

interface Parent {
  readonly children?: ComponentChildren;
}

type Tone = 'good' | 'busy' | 'warning' | 'bad' | 'plain';

const WORDS: readonly (readonly [Tone, readonly string[]])[] = [
  ['good', ['Ready', 'Completed', 'Archiving', 'Connected']],
  ['busy', ['Leader', 'Running', 'Starting', 'Copying', 'SwitchingOver']],
  ['warning', ['Degraded', 'Unknown', 'NonMember', 'Stale', 'Disconnected', 'Fenced']],
  ['bad', ['Unavailable', 'Failed', 'Failing', 'Not ready', 'Diverged', 'TwoPrimaries']],
];

export function Badge({ text, tone }: { readonly text: string; readonly tone?: Tone }) {
  return <span class={`badge ${tone ?? WORDS.find(([, words]) => words.includes(text))?.[0] ?? 'plain'}`}>{text}</span>;
}

export function Card({ title, hint, children }: Parent & { readonly title: string; readonly hint?: string }) {
  return (
    <section class="card" aria-label={title}>
      <header>
        <h2>{title}</h2>
        <p>{hint}</p>
      </header>
      {children}
    </section>
  );
}

/** Shows words in backticks as code. */
export function Message({ text }: { readonly text: string }) {
  return <>{text.split('`').map((part, at) => (at % 2 === 1 ? <code>{part}</code> : part))}</>;
}

export function Notes({ notes }: { readonly notes: readonly string[] }) {
  return (
    <>
      {notes.map((text) => (
        <p class="note warning">
          <Message text={text} />
        </p>
      ))}
    </>
  );
}

export function Empty({ title, text = '', children }: Parent & { readonly title: string; readonly text?: string }) {
  return (
    <div class="empty">
      <h3>{title}</h3>
      <p>
        <Message text={text} />
      </p>
      {children}
    </div>
  );
}

const FAILURE_TITLES: Readonly<Record<number, string>> = {
  401: 'Your session has ended',
  403: 'No permission',
  404: 'Not found',
};

export function Failed({ status, message }: Failure) {
  return (
    <div role="alert">
      <Empty title={FAILURE_TITLES[status] ?? 'Failed to load'} text={message}>
        {status === 401 && <button onClick={signOut}>Sign in again</button>}
      </Empty>
    </div>
  );
}

/** The value of a query, or why there is none. An old value is marked as stale. */
export function Loaded<Value>(props: { readonly query: Query<Value>; readonly children: (value: Value) => ComponentChildren }) {
  const { last, failure, isStale } = props.query;
  if (last === null)
    return failure ? (
      <Failed {...failure} />
    ) : (
      <p class="empty" aria-busy="true">
        Loading…
      </p>
    );
  const reason = failure?.message ?? 'there is no response yet';
  return (
    <>
      {isStale && <Notes notes={[`Stale: last updated ${duration(Date.now() - last.atMs)} ago; ${reason}. Retrying.`]} />}
      <div class={isStale ? 'stale' : ''}>{props.children(last.value)}</div>
    </>
  );
}

export type Column<Row> = readonly [title: string, cell: (row: Row) => ComponentChildren, kind?: 'number' | 'wide' | 'wide data'];

/** Shows its children if there are no rows. */
export function Table<Row>({
  rows,
  columns,
  children,
}: Parent & { readonly rows: readonly Row[]; readonly columns: readonly Column<Row>[] }) {
  if (rows.length === 0) return <>{children}</>;
  return (
    <div class="scroll">
      <table>
        <thead>
          <tr>
            {columns.map(([title, , kind]) => (
              <th class={kind}>{title}</th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr>
              {columns.map(([, cell, kind]) => (
                <td class={kind}>{cell(row) ?? '–'}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export function Facts({ facts }: { readonly facts: Readonly<Record<string, ComponentChildren>> }) {
  return (
    <dl class="facts">
      {Object.entries(facts).map(([name, value]) => (
        <div>
          <dt>{name}</dt>
          <dd>{value ?? '–'}</dd>
        </div>
      ))}
    </dl>
  );
}

/** @param at RFC 3339, or Unix time in milliseconds */
export function Time({ at }: { readonly at: string | number | null | undefined }) {
  const date = new Date(at ?? NaN);
  const agoMs = Date.now() - date.getTime();
  if (Number.isNaN(agoMs)) return <>–</>;
  return <time title={date.toISOString()}>{agoMs < -1000 ? `in ${duration(-agoMs)}` : `${duration(agoMs)} ago`}</time>;
}

export function Form({ onSubmit, children }: Parent & { readonly onSubmit: (field: (name: string) => string) => void }) {
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        const fields = new FormData(event.currentTarget);
        onSubmit((name) => fields.get(name) as string);
      }}
    >
      {children}
    </form>
  );
}
