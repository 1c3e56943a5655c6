/** Frozen members reject writes, so that the archive can get all of them: before a restore in place (S29), and before a hibernation. */
import type { StorageCluster } from '../../../api/storage-cluster.ts';
import { refuse, succeed } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import type { Facts } from '../facts.ts';
import { answerOf } from '../observation.ts';
import type { Observation } from '../observation.ts';
import type { Step } from '../step.ts';

/** A freeze is on the member's volume. So it is also removed after a hibernation, if the volume was adopted, or if status was erased. */
export function freezeSteps({ cluster, observation }: Facts): readonly Step[] {
  const isFrozen = wantsFreeze(cluster);
  const because = isFrozen ? 'the archive must get all writes' : 'nothing is waiting for the archive';
  return observation.members.flatMap((member): readonly Step[] => {
    const status = answerOf(member);
    const isToBeTold = status?.state === 'member' && (status.isFrozen === true) !== isFrozen;
    return isToBeTold ? [{ type: 'freeze-node', member: member.name, isFrozen, because }] : [];
  });
}

function wantsFreeze({ status }: StorageCluster): boolean {
  const state = status?.restoreInPlace?.state;
  return state === 'Frozen' || state === 'Deleting' || status?.hibernation?.state === 'Archiving';
}

/**
 * The terms of the leaders of all shards if these are frozen, or what is missing.
 * @param unobserved shards that have volumes, but no StorageShard yet
 */
export function frozenTermsOf(shards: readonly Observation[], unobserved: readonly number[]): Result<string, string> {
  const leaderless = unobserved[0] ?? shards.find(({ leader }) => leader === null)?.shard.number;
  if (leaderless !== undefined) return refuse(`waiting for a leader of shard ${leaderless}`);
  const answers = shards.flatMap(({ members }) => members.map(answerOf));
  const isOpen = answers.some((status) => status?.state === 'member' && status.isFrozen !== true);
  if (isOpen || shards.some(({ leader }) => leader?.status.isFrozen !== true)) return refuse('freezing the members');
  return succeed(JSON.stringify(shards.map(({ shard, leader }) => `${shard.number}:${leader?.replication.term}`).sort()));
}
