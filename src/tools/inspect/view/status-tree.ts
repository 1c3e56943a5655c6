/** `kubectl quorate status`: one tree for each cluster. */
import type { ConditionStatus, MemberRole, StorageClusterPhase } from '../../../api/storage-cluster.ts';
import { assertNever } from '../../../base/assert.ts';
import type { BlockView, ClusterView, ConditionView, MemberView } from './cluster-view.ts';
import { columns, tree } from './layout.ts';
import type { Branch, Cell } from './layout.ts';
import type { Meaning, Paint } from './paint.ts';
import { drillText, restoreInPlaceText } from './restore-text.ts';
import { since, counted } from './time.ts';
import { bytesText } from './bytes.ts';

const NONE: Cell = { text: '-', meaning: 'faint' };

export function statusTree(view: ClusterView, paint: Paint, nowMs: number): string {
  const branches: Branch[] = [
    ...view.notes.map((note) => ({ text: paint('warning', `note: ${note}`) })),
    ...(view.crossSlotWarning === undefined
      ? []
      : [{ text: paint('faint', `Shards  some commands need a single shard; see \`kubectl quorate shards ${view.name}\``) }]),
    ...(view.sharding ? [shardsBranch(view.name, view.sharding)] : []),
    { text: view.sharding ? 'Members of shard 0' : 'Members', branches: leaves(view.members.map(memberRow), paint, 'none') },
    {
      text: 'Conditions',
      branches: leaves(
        view.conditions.map((condition) => conditionRow(condition, nowMs)),
        paint,
      ),
    },
    ...(view.storage ? [storageBranch(view.storage)] : []),
    ...(view.endpoints?.s3 ? [s3Branch(view.endpoints.s3, view.interfaces?.s3, paint)] : []),
    ...(view.endpoints?.etcd || view.interfaces?.etcd ? [etcdBranch(view.endpoints?.etcd, view.interfaces?.etcd, paint)] : []),
    ...(view.tls ? [tlsBranch(view.tls)] : []),
    ...(view.users?.length ? [usersBranch(view.users, paint)] : []),
    ...(view.restore?.state === 'Completed' ? [{ text: `Restored  to ${view.restore.time ?? 'an unknown time'}` }] : []),
    ...(view.restoreInPlace ? [{ text: `Restore in place  ${restoreInPlaceText(view.restoreInPlace)}` }] : []),
    ...(view.backup ? [backupBranch(view.backup, paint, nowMs)] : []),
    ...(view.restoreDrill ? [drillBranch(view.restoreDrill, paint)] : []),
    ...(view.sites ? [sitesBranch(view.sites, paint)] : []),
    ...(view.blockedBy.length === 0
      ? []
      : [{ text: paint('warning', 'Blocked'), branches: view.blockedBy.map((block) => blockBranch(block, paint, nowMs)) }]),
  ];
  return `${tree({ text: headline(view, paint, nowMs), branches }).join('\n')}\n`;
}

/** One tree below the other. */
export function statusTrees(views: readonly ClusterView[], paint: Paint, nowMs: number): string {
  return views.map((view) => statusTree(view, paint, nowMs)).join('\n');
}

function headline(view: ClusterView, paint: Paint, nowMs: number): string {
  const leader = view.leader === null ? 'no confirmed leader' : `leader ${view.leader} in term ${view.term ?? '?'}`;
  const facts = [
    view.ready === null ? null : `${view.ready} members ready`,
    view.quorum === null ? null : `quorum ${view.quorum}`,
    view.sharding ? `${view.sharding.shards} shards` : leader,
    view.version === null ? null : `version ${view.version}`,
    view.protocol === null ? null : `protocol ${view.protocol}`,
    view.reads === undefined ? null : `reads ${view.reads}`,
    view.observedAt === null ? 'never observed' : `observed ${since(view.observedAt, nowMs)} ago`,
  ];
  const name = `${view.namespace}/${view.name}`;
  return `${paint('strong', name)}  ${paint(meaningOfPhase(view.phase), view.phase)}  ${facts.filter((fact) => fact !== null).join(', ')}`;
}

function shardsBranch(name: string, { shards, slotsMin, slotsMax, moves = [] }: NonNullable<ClusterView['sharding']>): Branch {
  const slots =
    slotsMin === undefined ? '' : `, with ${slotsMin === slotsMax ? slotsMin : `${slotsMin} to ${slotsMax}`} slots each`;
  return {
    text: `Shards  ${shards}${slots}; see \`kubectl quorate shards ${name}\``,
    branches: moves.map((move) => ({
      text: `${move.slots} slots from shard ${move.source} to shard ${move.target}: ${move.phase}`,
    })),
  };
}

function storageBranch(usage: NonNullable<ClusterView['storage']>): Branch {
  const space = `volume ${usage.volumeUsedPercent}% full, data at ${usage.dataUsedPercent}% of its limit`;
  return {
    text: `Storage  ${space}, ${usage.cacheHitPercent}% cache hits, waiting for pages ${usage.pageWaitPercent}% of the time`,
  };
}

function tlsBranch({ clients, clientCertificates, members, http, expiresAt }: NonNullable<ClusterView['tls']>): Branch {
  const certificates = clientCertificates ? ` (certificates ${clientCertificates})` : '';
  return {
    text: `TLS  clients ${clients}${certificates}, members ${members}, http ${http}; certificate valid until ${expiresAt}`,
  };
}

function usersBranch(users: NonNullable<ClusterView['users']>, paint: Paint): Branch {
  const names = users.map(({ name, state }) => (state === 'Applied' ? name : paint('warning', `${name} (${state})`)));
  return { text: `Users  ${names.join(', ')}` };
}

function backupBranch(backup: NonNullable<ClusterView['backup']>, paint: Paint, nowMs: number): Branch {
  const { state, message, earliestRecoverableTime: earliest, latestRecoverableTime: latest = '?', gaps = [] } = backup;
  const lines = [
    ...[message, backup.warning].flatMap((text) => (text === undefined ? [] : paint('warning', text))),
    ...(earliest === undefined
      ? []
      : [`recoverable from ${earliest} to ${latest}, verified ${since(backup.lastVerifiedTime, nowMs)} ago`]),
    ...gaps.map(({ from = '?', to = 'the next backup' }) => paint('warning', `except between ${from} and ${to}`)),
  ];
  const meaning = ({ Archiving: 'good', Failing: 'bad', Starting: 'warning', Stopped: 'faint' } as const)[state];
  return { text: `Backups  ${paint(meaning, state)}`, branches: lines.map((text) => ({ text })) };
}

function sitesBranch(sites: NonNullable<ClusterView['sites']>, paint: Paint): Branch {
  const { role = 'Unknown', state, message, lagSeconds, lagBytes, completeThrough, lostAfter } = sites;
  const lines = [
    message !== undefined && paint('warning', message),
    lagSeconds !== undefined && `the standby is up to ${lagSeconds} s${lagBytes ? ` and ${bytesText(lagBytes)}` : ''} behind`,
    completeThrough !== undefined && `it has all writes until ${completeThrough}`,
    lostAfter !== undefined && `the promotion may have lost writes after ${lostAfter}`,
  ];
  const meaning = state === 'Connected' || state === 'ArchiveOnly' ? 'good' : 'warning';
  return { text: `Site  ${role}, ${paint(meaning, state)}`, branches: lines.flatMap((text) => (text === false ? [] : { text })) };
}

function drillBranch(drill: NonNullable<ClusterView['restoreDrill']>, paint: Paint): Branch {
  return { text: `Restore drill  ${drill.result === 'Failed' ? paint('bad', drillText(drill)) : drillText(drill)}` };
}

function leaves(rows: readonly (readonly Cell[])[], paint: Paint, empty = ''): readonly Branch[] {
  if (rows.length === 0) return empty === '' ? [] : [{ text: paint('faint', empty) }];
  return columns(rows, paint).map((text) => ({ text }));
}

function memberRow(member: MemberView): readonly Cell[] {
  return [
    { text: member.name },
    { text: member.role, meaning: meaningOfRole(member.role) },
    readinessCell(member.ready),
    member.lag === null
      ? { text: 'lag ?', meaning: 'faint' }
      : { text: `lag ${member.lag}`, meaning: member.lag === 0 ? undefined : 'warning' },
    member.version === null ? NONE : { text: member.version },
    member.node === null ? NONE : { text: `on ${member.node}` },
    { text: member.message ?? '', meaning: 'warning' },
  ];
}

function readinessCell(ready: boolean | null): Cell {
  if (ready === null) return { text: 'unknown', meaning: 'unknown' };
  return ready ? { text: 'ready', meaning: 'good' } : { text: 'not ready', meaning: 'bad' };
}

function conditionRow(condition: ConditionView, nowMs: number): readonly Cell[] {
  return [
    { text: condition.type },
    { text: condition.status, meaning: meaningOfCondition(condition) },
    { text: condition.reason },
    condition.since === null ? NONE : { text: since(condition.since, nowMs) },
    { text: condition.message, meaning: 'faint' },
  ];
}

/** Degraded and Stalled are bad when True, Progressing is neutral, and all others are good when True. */
export function meaningOfCondition({ type, status }: { readonly type: string; readonly status: ConditionStatus }): Meaning {
  if (status === 'Unknown') return 'unknown';
  if (type === 'Progressing') return status === 'True' ? 'warning' : 'faint';
  return (status === 'True') === (type !== 'Degraded' && type !== 'Stalled') ? 'good' : 'bad';
}

export function blockBranch({ gate, member, since: from, message, unblock }: BlockView, paint: Paint, nowMs: number): Branch {
  const blocked = member ?? 'the cluster';
  return {
    text: `${paint('warning', gate)} has blocked ${blocked} for ${since(from, nowMs)}`,
    branches: [{ text: `why      ${message}` }, { text: `unblock  ${paint('strong', unblock)}` }],
  };
}

export function meaningOfPhase(phase: StorageClusterPhase): Meaning {
  switch (phase) {
    case 'Ready':
      return 'good';
    case 'Degraded':
    case 'Unavailable':
      return 'bad';
    case 'Unknown':
      return 'unknown';
    case 'Pending':
    case 'Bootstrapping':
    case 'Scaling':
    case 'Updating':
    case 'Deleting':
      return 'warning';
    case 'Hibernated':
      return 'faint';
    default:
      return assertNever(phase);
  }
}

export function meaningOfRole(role: MemberRole): Meaning | undefined {
  switch (role) {
    case 'Leader':
      return 'strong';
    case 'Follower':
      return undefined;
    case 'Learner':
    case 'NonMember':
      return 'warning';
    case 'Unknown':
      return 'unknown';
    default:
      return assertNever(role);
  }
}

type Interfaces = NonNullable<ClusterView['interfaces']>;

function s3Branch(endpoint: string, s3: Interfaces['s3'], paint: Paint): Branch {
  const text = `S3 API  ${endpoint}`;
  if (s3 === undefined) return unobserved(text, paint);
  const { freeBytes, volumeUsedBytes = 0, volumeBytes = 0, chunksLost, chunksLackingCopies } = s3;
  const lines = [
    `${counted(s3.buckets, 'bucket')}, ${counted(s3.objects, 'object')}, ${counted(s3.uploads, 'multipart upload')}; ` +
      `${bytesText(s3.contentBytes)} on disk, ${bytesText(s3.memoryBytes)} in memory`,
    freeBytes !== undefined &&
      `fullest volume: ${bytesText(volumeUsedBytes)} of ${bytesText(volumeBytes)} used, ${bytesText(freeBytes)} left for objects`,
    chunksLackingCopies > 0 && paint('warning', `${counted(chunksLackingCopies, 'chunk')} with too few copies`),
    chunksLost > 0 && paint('bad', `${counted(chunksLost, 'chunk')} lost`),
  ];
  return { text, branches: lines.flatMap((line) => (line === false ? [] : { text: line })) };
}

function etcdBranch(endpoint: string | undefined, etcd: Interfaces['etcd'], paint: Paint): Branch {
  const text = `etcd API  ${endpoint ?? paint('warning', 'not served; clients need spec.interfaces.etcd.enabled to read these keys')}`;
  if (etcd === undefined) return unobserved(text, paint);
  const { keys, leases, watches, memoryBytes, revision, compactedRevision } = etcd;
  const lines = [
    `${counted(keys, 'key')}, ${counted(leases, 'lease')}, ${counted(watches, 'watch', 'watches')}; ${bytesText(memoryBytes)} in memory`,
    `revision ${revision}, ${compactedRevision === 0 ? 'never compacted' : `compacted at ${compactedRevision}`}`,
  ];
  return { text, branches: lines.map((line) => ({ text: line })) };
}

function unobserved(text: string, paint: Paint): Branch {
  return { text, branches: [{ text: paint('unknown', 'not observed') }] };
}
