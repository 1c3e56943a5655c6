import type { VNode } from 'preact';
import { bytesText } from '../../inspect/view/bytes.ts';
import type { ClusterView, ConditionView, MemberView } from '../../inspect/view/cluster-view.ts';
import { countText } from '../../inspect/view/time.ts';
import type { LiveMember, Views } from '../views.ts';
import { Badge, Card, Empty, Facts, Loaded, Message, Notes, Table, Time } from './parts.tsx';
import type { Column } from './parts.tsx';
import { Sites } from './sites.tsx';
import { REFRESH_MS, useQuery } from './use-query.ts';
import type { Place, Query } from './use-query.ts';
import { MEMORY_PARTS } from '../../../base/memory/budget.ts';

interface Props {
  readonly place: Place;
  readonly cluster: ClusterView;
}

export function Overview({ place, cluster }: Props) {
  const plan = useQuery('plan', place, REFRESH_MS.slow);
  const members = useQuery('members', place, REFRESH_MS.fast);
  const { ready, quorum, leader, term, protocol, observedAt, sharding, tls, storage } = cluster;
  return (
    <>
      <Facts
        facts={{
          Ready: ready,
          Quorum: quorum,
          ...(sharding ? { Shards: sharding.shards } : { Leader: leader, Term: term }),
          Protocol: protocol,
          ...(tls?.clientCertificates && { 'Client certificates': tls.clientCertificates }),
          Observed: <Time at={observedAt} />,
        }}
      />
      {storage && (
        <Facts
          facts={{
            'Fullest volume': fullestOf(members.last?.value ?? []) ?? `${storage.volumeUsedPercent}%`,
            'Data limit used': `${storage.dataUsedPercent}%`,
            'Cache hits': `${storage.cacheHitPercent}%`,
            'Waiting for pages': `${storage.pageWaitPercent}% of the time`,
          }}
        />
      )}
      <Members query={members} cluster={cluster} />
      {cluster.sites && <Sites sites={cluster.sites} />}
      <Card title="Plan" hint="What the operator will do next, and why">
        <Loaded query={plan}>
          {(view) => <Plan {...view} notes={view.notes.filter((note) => !cluster.notes.includes(note))} />}
        </Loaded>
      </Card>
      <Card title="Conditions">
        <Table rows={cluster.conditions} columns={CONDITION_COLUMNS} />
      </Card>
    </>
  );
}

function fullestOf(members: readonly LiveMember[]): VNode | null {
  const volumes = members.flatMap(({ name, volume }) =>
    volume ? { name, ...volume, share: volume.usedBytes / volume.bytes } : [],
  );
  const [fullest] = volumes.toSorted((left, right) => right.share - left.share);
  return fullest ? (
    <>
      {Math.round(100 * fullest.share)}% of {bytesText(fullest.bytes)}
      <small>{fullest.name}</small>
    </>
  ) : null;
}

const count = (value: number | null): string | null => (value === null ? null : countText(value));

const MEMBER_COLUMNS: readonly Column<Omit<MemberView, 'node'>>[] = [
  [
    'Name',
    ({ name, message }) => (
      <>
        <b>{name}</b>
        <small>{message}</small>
      </>
    ),
  ],
  ['Role', ({ role }) => <Badge text={role} />],
  ['State', ({ ready }) => (ready === null ? null : <Badge text={ready ? 'Ready' : 'Not ready'} />)],
  ['Version', ({ version }) => version],
  ['Lag', ({ lag }) => count(lag), 'number'],
];

const LIVE_COLUMNS: readonly Column<LiveMember>[] = [
  ...MEMBER_COLUMNS,
  ['Applied', ({ appliedIndex }) => count(appliedIndex), 'number'],
  ['Keys', ({ keys }) => count(keys), 'number'],
  ['Clients', ({ clients }) => count(clients), 'number'],
  [
    'Data',
    ({ dataBytes: used, dataBytesMax: max, volume }) =>
      used === null || max === null ? null : (
        <>
          {bytesText(used)} of {bytesText(max)} <progress aria-label="Data" value={used} max={max} />
          {volume && (
            <small class="line">
              volume {bytesText(volume.usedBytes)} of {bytesText(volume.bytes)}{' '}
              <progress aria-label="Volume" value={volume.usedBytes} max={volume.bytes} />
            </small>
          )}
        </>
      ),
    'number',
  ],
  [
    'Other memory',
    ({ memory }) =>
      memory && (
        <>
          {bytesText(memory.free)} free
          <small>
            {MEMORY_PARTS.filter((part) => memory[part] > 0)
              .map((part) => `${part} ${bytesText(memory[part])}`)
              .join(', ')}
          </small>
        </>
      ),
    'number',
  ],
];

function Members({ query, cluster }: Pick<Props, 'cluster'> & { readonly query: Query<Views['members']> }) {
  const none = <Empty title="No members" text="The plan shows what the operator is waiting for." />;
  if (query.last === null && query.failure !== null) {
    return (
      <Card title={cluster.sharding ? 'Members of shard 0' : 'Members'} hint="As the operator last recorded them">
        <Notes notes={[`No live numbers; ${query.failure.message}`]} />
        <Table rows={cluster.members} columns={MEMBER_COLUMNS}>
          {none}
        </Table>
      </Card>
    );
  }
  return (
    <Card title="Members" hint="As each member reports itself">
      <Loaded query={query}>
        {(members) => (
          <Table rows={members} columns={LIVE_COLUMNS}>
            {none}
          </Table>
        )}
      </Loaded>
    </Card>
  );
}

function Plan({ summary, operatorRunning, notes, unseen, steps, later, blockedBy }: Views['plan']) {
  return (
    <>
      {!operatorRunning && <Notes notes={['No operator is running, so nothing will be done until you start it.']} />}
      <Notes notes={[...notes, ...unseen.map((what) => `The plan may be incomplete; ${what}`)]} />
      <div class="plan">
        <p>{summary}</p>
        <Steps steps={steps} />
        {later.length > 0 && <p>Later, these objects are deleted:</p>}
        <Steps steps={later} />
        {blockedBy.map(({ gate, member, since, message, unblock }) => (
          <div class="gate">
            <b>
              Blocked by {gate}
              {member !== null && ` on ${member}`}
            </b>{' '}
            {since !== null && <Time at={since} />}
            <p>
              <Message text={message} />
            </p>
            <small>
              To unblock: <Message text={unblock} />
            </small>
          </div>
        ))}
      </div>
    </>
  );
}

function Steps({ steps }: Pick<Views['plan'], 'steps'>) {
  return (
    <ol>
      {steps.map(({ does, because, disruptive }) => (
        <li>
          <b>{does}</b> {disruptive && <Badge text="Disruptive" tone="warning" />}
          <small>because {because}</small>
        </li>
      ))}
    </ol>
  );
}

function ConditionBadge({ type, status }: ConditionView) {
  if (status === 'Unknown') return <Badge text={status} />;
  const isTrue = status === 'True';
  if (['Ready', 'QuorumAvailable', 'Updated'].includes(type)) return <Badge text={status} tone={isTrue ? 'good' : 'warning'} />;
  return <Badge text={status} tone={!isTrue ? 'plain' : ['Degraded', 'Stalled'].includes(type) ? 'bad' : 'busy'} />;
}

const CONDITION_COLUMNS: readonly Column<ConditionView>[] = [
  ['Type', ({ type }) => <b>{type}</b>],
  ['Status', ConditionBadge],
  ['Reason', ({ reason }) => reason],
  ['Message', ({ message }) => <Message text={message} />, 'wide'],
  ['Changed', ({ since }) => <Time at={since} />, 'number'],
];
