import type { ClusterView } from '../../inspect/view/cluster-view.ts';
import { Backups } from './backups.tsx';
import { EtcdApi, S3Api } from './interfaces.tsx';
import { Keys, SlowCommands } from './member-data.tsx';
import { Overview } from './overview.tsx';
import { Badge, Empty, Form, Loaded, Notes, Table, Time } from './parts.tsx';
import type { Column } from './parts.tsx';
import { REFRESH_MS, useQuery } from './use-query.ts';
import type { Place } from './use-query.ts';
import { WriteGaps } from './write-gaps.tsx';

/** Without a confirmation, it is only known what the operator saw last. */
function Phase({ phase, unconfirmed }: ClusterView) {
  return <Badge text={unconfirmed ? `Was ${phase}` : phase} />;
}

const UNCONFIRMED =
  'This is what the operator last recorded. To confirm it, you need `get` on its Lease, or `list` on `pods` and `get` on `pods/proxy`.';

const COLUMNS: readonly Column<ClusterView>[] = [
  ['Name', ({ namespace, name }) => <a href={`#/clusters/${namespace}/${name}`}>{name}</a>],
  ['Namespace', ({ namespace }) => namespace],
  ['Phase', Phase],
  ['Ready', ({ ready }) => ready],
  ['Leader', ({ leader, sharding }) => (sharding ? `${sharding.shards} shards` : leader)],
  ['Protocol', ({ protocol }) => protocol],
  ['Version', ({ version }) => version],
  [
    'Observed',
    ({ observedAt, stale }) => (
      <>
        <Time at={observedAt} /> {stale && <Badge text="Stale" />}
      </>
    ),
  ],
];

export function ClusterList({ namespace }: { readonly namespace: string }) {
  const query = useQuery('clusters', namespace === '' ? {} : { namespace }, REFRESH_MS.slow);
  return (
    <>
      <h1>Clusters</h1>
      <section class="card">
        <Form onSubmit={(field) => location.assign(`#/clusters/${encodeURIComponent(field('namespace').trim())}`)}>
          <label>
            Namespace (empty for all)
            <input name="namespace" defaultValue={namespace} />
          </label>
          <button class="quiet">Show</button>
        </Form>
        <Loaded query={query}>
          {({ clusters, namespace: listed }) => (
            <>
              {namespace === '' && listed !== null && (
                <Notes notes={[`You may not list all namespaces, so this is only \`${listed}\`.`]} />
              )}
              <Table rows={clusters} columns={COLUMNS}>
                <Empty title="No clusters" text="Create one with `kubectl apply -f examples/orders.yaml`." />
              </Table>
            </>
          )}
        </Loaded>
      </section>
    </>
  );
}

const TABS = [
  { path: '', title: 'Overview', Content: Overview },
  { path: 'gaps', title: 'Write gaps', Content: WriteGaps },
  { path: 'slow', title: 'Slow commands', Content: SlowCommands },
  { path: 'keys', title: 'Keys', Content: Keys },
  { path: 's3', title: 'S3 API', Content: S3Api },
  { path: 'etcd', title: 'etcd API', Content: EtcdApi },
  { path: 'backups', title: 'Backups', Content: Backups },
] as const;

export function ClusterPage({ place, tab }: { readonly place: Place; readonly tab: string }) {
  const query = useQuery('cluster', place, REFRESH_MS.fast);
  const endpoints = query.last?.value.endpoints;
  const tabs = TABS.filter(({ path }) => (path !== 's3' && path !== 'etcd') || endpoints?.[path] !== undefined);
  const current = tabs.find(({ path }) => path === tab) ?? TABS[0];
  const list = `#/clusters/${place.namespace}`;
  return (
    <>
      <h1>
        <a href={list}>{place.namespace} /</a> {place.cluster}
        {query.last && (query.isStale ? <Badge text="Stale" /> : <Phase {...query.last.value} />)}
      </h1>
      <nav class="tabs" aria-label="Cluster">
        {tabs.map(({ path, title }) => (
          <a href={`${list}/${place.cluster}/${path}`} aria-current={path === current.path}>
            {title}
          </a>
        ))}
      </nav>
      <Loaded query={query}>
        {(cluster) => (
          <>
            <Notes notes={cluster.unconfirmed ? [UNCONFIRMED, ...cluster.notes] : cluster.notes} />
            <div class={cluster.unconfirmed ? 'unconfirmed' : ''}>
              <current.Content place={place} cluster={cluster} />
            </div>
          </>
        )}
      </Loaded>
    </>
  );
}
