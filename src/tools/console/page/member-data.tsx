import { DATABASES_MAX } from '../../../base/databases.ts';
import { bytesText } from '../../inspect/view/bytes.ts';
import { latencyText } from '../../inspect/view/charts.ts';
import { duration } from '../../inspect/view/time.ts';
import type { KeyRow, SlowRow } from '../views.ts';
import { Pages } from './pages.tsx';
import { Badge, Card, Empty, Form, Loaded, Notes, Table, Time } from './parts.tsx';
import type { Column } from './parts.tsx';
import { goTo, route } from './route.ts';
import { REFRESH_MS, useQuery } from './use-query.ts';
import type { Place } from './use-query.ts';

const SLOW_COLUMNS: readonly Column<SlowRow>[] = [
  ['Duration', ({ durationMs }) => <b>{latencyText(durationMs)}</b>, 'number'],
  [
    'Command',
    ({ command }) => (
      <div class="clamped" tabIndex={0}>
        {command}
      </div>
    ),
    'wide data',
  ],
  ['Member', ({ member }) => member],
  ['Client', ({ client }) => client],
  ['When', ({ atMs }) => <Time at={atMs} />, 'number'],
];

export function SlowCommands({ place }: { readonly place: Place }) {
  const query = useQuery('slow', place, REFRESH_MS.slow);
  return (
    <Card title="Slow commands" hint="The slow logs of all members, slowest first. Click a long command to expand it.">
      <Loaded query={query}>
        {({ commands, problems }) => (
          <>
            <Notes notes={problems} />
            <Table rows={commands} columns={SLOW_COLUMNS}>
              <Empty
                title="No slow commands reported"
                text="Members log commands that exceed `slowlog-log-slower-than`, 10 ms by default."
              />
            </Table>
          </>
        )}
      </Loaded>
    </Card>
  );
}

const keyColumns = (readAtMs: number): readonly Column<KeyRow>[] => [
  ['Key', ({ name }) => name, 'wide data'],
  ['Type', ({ type }) => <Badge text={type} />],
  ['Size', ({ bytes }) => bytesText(bytes), 'number'],
  ['Expires in', ({ ttlMs }) => (ttlMs === null ? 'never' : <Left ms={readAtMs + ttlMs - Date.now()} />), 'number'],
];

function Left({ ms }: { readonly ms: number }) {
  return ms > 0 ? <>{duration(ms)}</> : <Badge text="Expired" />;
}

export function Keys({ place }: { readonly place: Place }) {
  const given = route().search;
  const search = { pattern: given.get('pattern') ?? '*', database: given.get('database') ?? '0' };
  return (
    <Card title="Keys" hint="Search with a pattern such as user:[0-9] or order:*">
      <Form
        key={JSON.stringify(search)}
        onSubmit={(field) => goTo({ pattern: field('pattern') || '*', database: field('database') })}
      >
        <label class="grow">
          Pattern
          <input name="pattern" defaultValue={search.pattern} maxLength={1024} spellcheck={false} />
        </label>
        <label>
          Database
          <input name="database" type="number" defaultValue={search.database} min={0} max={DATABASES_MAX - 1} required />
        </label>
        <button>Search</button>
      </Form>
      <Pages name="keys" cursorName="cursor" search={{ ...place, ...search }}>
        {({ keys, cursor }, { isFirst, readAtMs }) => (
          <Table rows={keys} columns={keyColumns(readAtMs)}>
            {cursor === null ? (
              <Empty title={isFirst ? 'No keys match' : 'No more keys match'} />
            ) : (
              <Empty title="No match on this page" text="The search is not finished. Continue with Next." />
            )}
          </Table>
        )}
      </Pages>
    </Card>
  );
}
