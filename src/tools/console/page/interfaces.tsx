/** The pages of the S3 API and the etcd API. The lists and their totals come from members, and the other numbers from the status. */
import { bytesText } from '../../inspect/view/bytes.ts';
import type { ClusterView } from '../../inspect/view/cluster-view.ts';
import { countText } from '../../inspect/view/time.ts';
import type { EtcdKeyRow, LiveMember, ObjectRow } from '../views.ts';
import { Pages } from './pages.tsx';
import { Badge, Card, Empty, Facts, Form, Notes, Table, Time } from './parts.tsx';
import type { Column } from './parts.tsx';
import { goTo, route } from './route.ts';
import { REFRESH_MS, useQuery } from './use-query.ts';
import type { Place } from './use-query.ts';

interface Props {
  readonly place: Place;
  readonly cluster: ClusterView;
}

const UNOBSERVED = ['The operator has no current numbers for this API. The overview shows why.'];

/** The leader of shard 0, as it reports itself. Null if the user may not ask it. */
function useLeader(place: Place): { readonly leader: LiveMember; readonly atMs: number } | null {
  const { last, isStale } = useQuery('members', place, REFRESH_MS.fast);
  const leader = last?.value.find(({ role, shard }) => role === 'Leader' && shard === 0);
  return last && leader && !isStale ? { leader, atMs: last.atMs } : null;
}

export function S3Api({ place, cluster }: Props) {
  const s3 = cluster.interfaces?.s3;
  const live = useLeader(place);
  const [bucket, prefix] = [route().search.get('bucket'), route().search.get('prefix') ?? ''];
  const search: { readonly bucket?: string; readonly prefix: string } = bucket === null ? { prefix } : { bucket, prefix };
  const { buckets, objects, chunkBytes } = live?.leader.objects ?? {};
  const counts = { buckets, objects, contentBytes: cluster.sharding ? undefined : chunkBytes };
  const columns: readonly Column<ObjectRow>[] = [
    [
      search.bucket === undefined ? 'Bucket' : 'Key',
      ({ name, opens }) =>
        opens ? (
          <button class="link" onClick={() => goTo(opens)}>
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
      {s3 ? <S3Facts s3={s3} counts={counts} observedAt={live?.atMs ?? cluster.observedAt} /> : <Notes notes={UNOBSERVED} />}
      <Card title={search.bucket === undefined ? 'Buckets' : `Objects in ${search.bucket}`} hint={cluster.endpoints?.s3 ?? ''}>
        <Form key={JSON.stringify(search)} onSubmit={(field) => goTo({ ...search, prefix: field('prefix') })}>
          <Prefix value={search.prefix} />
          {search.bucket !== undefined && (
            <button type="button" class="quiet" onClick={() => goTo({})}>
              All buckets
            </button>
          )}
        </Form>
        <Pages name="objects" cursorName="after" search={{ ...place, ...search }}>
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

interface S3FactsProps {
  readonly s3: S3Status;
  readonly counts: Readonly<Record<'buckets' | 'objects' | 'contentBytes', number | undefined>>;
  readonly observedAt: string | number | null;
}

function S3Facts({ s3, counts, observedAt }: S3FactsProps) {
  const { buckets = s3.buckets, objects = s3.objects, contentBytes = s3.contentBytes } = counts;
  const { chunksLost, chunksLackingCopies, freeBytes } = s3;
  const copies = () => {
    if (chunksLost > 0) return <Badge text={`${countText(chunksLost)} lost`} tone="bad" />;
    if (chunksLackingCopies > 0) return <Badge text={`${countText(chunksLackingCopies)} with too few copies`} tone="warning" />;
    return <Badge text="Healthy" tone="good" />;
  };
  const facts = {
    Buckets: countText(buckets),
    Objects: countText(objects),
    'On disk': bytesText(contentBytes),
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
  const [recorded, live] = [cluster.interfaces?.etcd, useLeader(place)];
  const etcd = recorded && { ...recorded, ...live?.leader.etcd, watches: recorded.watches };
  const prefix = route().search.get('prefix') ?? '';
  const facts = etcd && {
    Keys: countText(etcd.keys),
    Revision: etcd.revision,
    'Compacted at': etcd.compactedRevision === 0 ? 'never' : etcd.compactedRevision,
    Leases: countText(etcd.leases),
    Watches: countText(etcd.watches),
    'In memory': bytesText(etcd.memoryBytes),
    Observed: <Time at={live?.atMs ?? cluster.observedAt} />,
  };
  return (
    <>
      {facts ? <Facts facts={facts} /> : <Notes notes={UNOBSERVED} />}
      <Card title="Keys" hint={cluster.endpoints?.etcd ?? ''}>
        <Form key={prefix} onSubmit={(field) => goTo({ prefix: field('prefix') })}>
          <Prefix value={prefix} />
        </Form>
        <Pages name="etcd" cursorName="after" search={{ ...place, prefix }}>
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
