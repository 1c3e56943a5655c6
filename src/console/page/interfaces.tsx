/** The pages of the S3 API and the etcd API. The numbers come from the status, and the lists from a member. */
import { useState } from 'preact/hooks';
import { bytesText } from '../../inspect/view/bytes.ts';
import type { ClusterView } from '../../inspect/view/cluster-view.ts';
import { countText } from '../../inspect/view/time.ts';
import type { EtcdKeyRow, ObjectRow } from '../views.ts';
import { Pages } from './pages.tsx';
import { Badge, Card, Empty, Facts, Form, Notes, Table, Time } from './parts.tsx';
import type { Column } from './parts.tsx';
import type { Place } from './use-query.ts';

interface Props {
  readonly place: Place;
  readonly cluster: ClusterView;
}

const UNOBSERVED = ['The operator has no current numbers for this API. The overview shows why.'];

export function S3Api({ place, cluster }: Props) {
  const s3 = cluster.interfaces?.s3;
  const [{ count, ...search }, setSearch] = useState<{ bucket?: string; prefix: string; count: number }>({
    prefix: '',
    count: 0,
  });
  const open = (next: { bucket?: string; prefix: string }): void => setSearch({ ...next, count: count + 1 });
  const columns: readonly Column<ObjectRow>[] = [
    [
      search.bucket === undefined ? 'Bucket' : 'Key',
      ({ name, opens }) =>
        opens ? (
          <button class="link" onClick={() => open(opens)}>
            {name}
          </button>
        ) : (
          name
        ),
      'wide data',
    ],
    ...(search.bucket === undefined ? [] : [SIZE_COLUMN]),
    [search.bucket === undefined ? 'Created' : 'Modified', ({ modifiedAt }) => <Time at={modifiedAt} />, 'number'],
  ];
  return (
    <>
      {s3 ? <S3Facts s3={s3} observedAt={cluster.observedAt} /> : <Notes notes={UNOBSERVED} />}
      <Card title={search.bucket === undefined ? 'Buckets' : `Objects in ${search.bucket}`} hint={cluster.endpoints?.s3 ?? ''}>
        <Form key={count} onSubmit={(field) => open({ ...search, prefix: field('prefix') })}>
          <Prefix value={search.prefix} />
          {search.bucket !== undefined && (
            <button type="button" class="quiet" onClick={() => open({ prefix: '' })}>
              All buckets
            </button>
          )}
        </Form>
        <Pages key={`page ${count}`} name="objects" cursorName="after" search={{ ...place, ...search }}>
          {({ rows }) => (
            <Table rows={rows} columns={columns}>
              <Empty title={search.bucket === undefined ? 'No buckets found' : 'No objects found'} />
            </Table>
          )}
        </Pages>
      </Card>
    </>
  );
}

const SIZE_COLUMN: Column<ObjectRow> = ['Size', ({ bytes }) => (bytes === undefined ? null : bytesText(bytes)), 'number'];

type S3Status = NonNullable<NonNullable<ClusterView['interfaces']>['s3']>;

function S3Facts({ s3, observedAt }: { readonly s3: S3Status; readonly observedAt: string | null }) {
  const { chunksLost, chunksLackingCopies, freeBytes } = s3;
  const copies = () => {
    if (chunksLost > 0) return <Badge text={`${countText(chunksLost)} lost`} tone="bad" />;
    if (chunksLackingCopies > 0) return <Badge text={`${countText(chunksLackingCopies)} with too few copies`} tone="warning" />;
    return <Badge text="Healthy" tone="good" />;
  };
  const facts = {
    Buckets: countText(s3.buckets),
    Objects: countText(s3.objects),
    'On disk': bytesText(s3.contentBytes),
    'Room left': freeBytes === undefined ? null : bytesText(freeBytes),
    'In memory': bytesText(s3.memoryBytes),
    Chunks: copies(),
    Observed: <Time at={observedAt} />,
  };
  return <Facts facts={facts} />;
}

const ETCD_COLUMNS: readonly Column<EtcdKeyRow>[] = [
  ['Key', ({ name }) => name, 'wide data'],
  ['Lease', ({ lease }) => lease],
  ['Version', ({ version }) => countText(version), 'number'],
  ['Revision', ({ revision }) => revision, 'number'],
];

export function EtcdApi({ place, cluster }: Props) {
  const etcd = cluster.interfaces?.etcd;
  const [{ count, prefix }, setSearch] = useState({ prefix: '', count: 0 });
  const facts = etcd && {
    Keys: countText(etcd.keys),
    Revision: etcd.revision,
    'Compacted at': etcd.compactedRevision === 0 ? 'never' : etcd.compactedRevision,
    Leases: countText(etcd.leases),
    Watches: countText(etcd.watches),
    'In memory': bytesText(etcd.memoryBytes),
    Observed: <Time at={cluster.observedAt} />,
  };
  return (
    <>
      {facts ? <Facts facts={facts} /> : <Notes notes={UNOBSERVED} />}
      <Card title="Keys" hint={cluster.endpoints?.etcd ?? ''}>
        <Form onSubmit={(field) => setSearch({ prefix: field('prefix'), count: count + 1 })}>
          <Prefix value="" />
        </Form>
        <Pages key={count} name="etcd" cursorName="after" search={{ ...place, prefix }}>
          {({ rows }) => (
            <Table rows={rows} columns={ETCD_COLUMNS}>
              <Empty title="No keys found" />
            </Table>
          )}
        </Pages>
      </Card>
    </>
  );
}

function Prefix({ value }: { readonly value: string }) {
  return (
    <>
      <label class="grow">
        Prefix
        <input name="prefix" defaultValue={value} maxLength={1024} spellcheck={false} />
      </label>
      <button>Search</button>
    </>
  );
}
