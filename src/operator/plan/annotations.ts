/** Requests that users make with annotations: replace a member (S9), leave it alone, or don't let it lead. */
import { ANNOTATIONS } from '../../api/storage-cluster.ts';
import type { ConfigurationStatus, ReplaceRequest } from '../../api/storage-cluster.ts';
import { isMemberId } from '../../base/ids.ts';
import type { MemberId } from '../../base/ids.ts';
import type { Observation } from './observation.ts';
import type { Shard } from '../shard.ts';
import { shardOfMember } from '../render/names.ts';

/**
 * `hands-off`: the operator does not evict or delete its pod, remove or promote the member, or transfer leadership to or from it.
 * `no-leadership`: it serves as a follower. If it leads, it transfers leadership to another member.
 */
export const MAINTENANCE_MODES = ['hands-off', 'no-leadership'] as const;
export type MaintenanceMode = (typeof MAINTENANCE_MODES)[number];

/** The orders in `quorate.io/replace` that may concern this shard, as written. An ID doesn't tell in which shard its member is. */
export function replaceRequestsOf({ cluster, number, answersBesides }: Shard): readonly string[] {
  const { name, annotations } = cluster.metadata;
  return [...new Set(wordsOf(annotations?.[ANNOTATIONS.replace]))].filter((request) => {
    const member = memberInRequest(request);
    const named = shardOfMember(name, member);
    return answersBesides === null ? named === number || isMemberId(member) : !answersBesides.has(named ?? number);
  });
}

/** The name or id in a request: `orders-shard-0-1@2` requests a second replacement of `orders-shard-0-1`. */
export function memberInRequest(request: string): string {
  return request.split('@')[0] ?? '';
}

/**
 * Accepted requests that the annotation still contains, and those that were carried out: they must not be repeated. A request that was
 * withdrawn while its member was still in the cluster is dropped, so it can be given again.
 */
export function withWithdrawals(
  accepted: readonly ReplaceRequest[],
  shard: Shard,
  configuration: ConfigurationStatus | null,
): ReplaceRequest[] {
  const requests = replaceRequestsOf(shard);
  return accepted.flatMap((known) => {
    if (requests.includes(known.request)) return [known];
    return configuration?.members.some(({ id }) => id === known.memberId) === true ? [] : [{ ...known, withdrawn: true }];
  });
}

/**
 * Ids of the members to replace (S9), as long as the annotation is there. On the StorageCluster, a name stands for the member that had
 * it first. On a pod, it stands for the member in that pod; the next pod has no annotation.
 */
export function requestedReplacements(
  { shard, members }: Pick<Observation, 'shard' | 'members'>,
  configuration: ConfigurationStatus | null,
): ReadonlySet<MemberId> {
  const requests = replaceRequestsOf(shard);
  const accepted = (shard.status.replaceRequests ?? []).filter(({ request }) => requests.includes(request));
  const marked = members
    .filter(({ pod, ordinal }) => pod?.replace === true && ordinal < shard.cluster.spec.replicas)
    .flatMap(({ name, claim }) => [configuration?.members.find((listed) => listed.name === name)?.id, claim?.memberId]);
  return new Set([...requests.map(memberInRequest), ...accepted.map(({ memberId }) => memberId), ...marked].filter(isId));
}

function isId(text: string | null | undefined): text is MemberId {
  return typeof text === 'string' && isMemberId(text);
}

/** The resource's annotation names members; an annotation on a pod takes precedence. */
export function maintenanceOf(observation: Observation): ReadonlyMap<string, MaintenanceMode> {
  const modes = new Map<string, MaintenanceMode>();
  for (const word of wordsOf(observation.shard.cluster.metadata.annotations?.[ANNOTATIONS.maintenance])) {
    const [name = '', mode = ''] = word.split('=');
    modes.set(name, modeOf(mode));
  }
  for (const { name, pod } of observation.members) {
    if (pod?.maintenance === 'false') modes.delete(name);
    else if (typeof pod?.maintenance === 'string') modes.set(name, modeOf(pod.maintenance));
  }
  return modes;
}

/** An unknown value counts as `hands-off`, the safer choice. */
function modeOf(word: string): MaintenanceMode {
  return word.trim() === 'no-leadership' ? 'no-leadership' : 'hands-off';
}

export function wordsOf(text: string | undefined): readonly string[] {
  return (text ?? '')
    .split(',')
    .map((word) => word.trim())
    .filter((word) => word !== '');
}
