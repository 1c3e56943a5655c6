/** What status says about `spec.interfaces`. */
import { interfacesOf } from '../../api/interfaces.ts';
import type { InterfaceName } from '../../api/interfaces.ts';
import type { NodeObjects, NodeStatus } from '../../api/node-status.ts';
import { objectFreeBytes } from '../../api/sizing.ts';
import type { StorageClusterStatus } from '../../api/storage-cluster.ts';
import { answerOf } from '../plan/observation.ts';
import type { Observation } from '../plan/observation.ts';
import { endpointOf } from '../render/interfaces.ts';

type Interfaces = NonNullable<StorageClusterStatus['interfaces']>;

/** Client writes change the numbers all the time, so they alone cause a status write at most this often (S20). */
export const INTERFACES_REFRESH_MS = 60_000;

/** An endpoint appears once a ready member serves it, and stays during outages, because its address doesn't change. */
export function endpointsOf({ shard, members }: Observation): Pick<StorageClusterStatus, 'endpoints'> {
  const { cluster } = shard;
  const isServed = (name: InterfaceName): boolean =>
    shard.status.endpoints?.[name] !== undefined ||
    members.map(answerOf).some((answer) => answer?.ready === true && answer.interfaces?.includes(name) === true);
  const served = interfacesOf(cluster.spec).filter(isServed);
  return served.length === 0 ? {} : { endpoints: Object.fromEntries(served.map((name) => [name, endpointOf(cluster, name)])) };
}

/** Only a confirmed leader is known to be up to date. */
export function interfacesStatusOf({
  shard: { cluster },
  members,
  leader,
}: Observation): Pick<StorageClusterStatus, 'interfaces'> {
  const { objects, etcd } = leader?.status ?? {};
  const enabled = interfacesOf(cluster.spec);
  const answers = members.flatMap((member) => answerOf(member) ?? []);
  const watches = whole(answers.reduce((sum, answer) => sum + (answer.etcd?.watches ?? 0), 0));
  const interfaces = {
    ...(objects && enabled.includes('s3') && { s3: s3StatusOf(objects, answers) }),
    ...(etcd && (enabled.includes('etcd') || etcd.keys > 0) && { etcd: { ...etcd, watches } }),
  };
  return Object.keys(interfaces).length === 0 ? {} : { interfaces };
}

function s3StatusOf(objects: NodeObjects, answers: readonly NodeStatus[]): Interfaces['s3'] {
  const volumes = answers.flatMap(({ diskFreeBytes: free, diskTotalBytes: total, ...member }) =>
    free === null || total === null
      ? []
      : {
          freeBytes: whole(objectFreeBytes(free, member)),
          volumeUsedBytes: whole(total - free),
          volumeBytes: whole(total),
        },
  );
  return {
    buckets: whole(objects.buckets),
    objects: whole(objects.objects),
    uploads: whole(objects.uploads),
    contentBytes: whole(objects.chunkBytes),
    memoryBytes: whole(objects.memoryBytes ?? 0),
    chunksLackingCopies: whole(objects.chunksLackingCopies),
    chunksLost: whole(objects.chunksWithoutCopies),
    ...volumes.sort((left, right) => left.freeBytes - right.freeBytes)[0],
  };
}

/** The API server would reject the whole status if a member reported a number that isn't a valid count. */
function whole(number: number): number {
  return Math.min(Math.max(0, Math.round(number)), Number.MAX_SAFE_INTEGER);
}

/** Whether the difference can wait for the next refresh. False if an API, or a problem with copies, has appeared or disappeared. */
export function differsOnlyInNumbers(previous: Interfaces = {}, next: Interfaces = {}): boolean {
  const stateOf = ({ s3, etcd }: Interfaces): string => [s3, etcd, s3?.chunksLackingCopies, s3?.chunksLost].map(Boolean).join();
  return stateOf(previous) === stateOf(next);
}

/** The warnings about chunks that the previous status didn't have. */
export function chunkWarnings(previous: Interfaces = {}, { s3 }: Interfaces = {}) {
  const isNew = (name: 'chunksLost' | 'chunksLackingCopies'): boolean => Boolean(s3?.[name]) && !previous.s3?.[name];
  if (s3 && isNew('chunksLost'))
    return [{ type: 'Warning', reason: 'ChunksLost', action: 'Reconcile', note: lostText(s3.chunksLost) } as const];
  if (!s3 || !isNew('chunksLackingCopies')) return [];
  return [
    { type: 'Warning', reason: 'ChunksLackCopies', action: 'Reconcile', note: lackingText(s3.chunksLackingCopies) } as const,
  ];
}

export function lostText(chunks: number): string {
  return `No member has an intact copy of ${chunks === 1 ? '1 chunk' : `${chunks} chunks`}, so some objects cannot be read.`;
}

export function lackingText(chunks: number): string {
  return `${chunks === 1 ? '1 chunk of an object is' : `${chunks} chunks of objects are`} not on a majority of the voters.`;
}
