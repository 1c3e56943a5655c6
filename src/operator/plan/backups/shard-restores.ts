/**
 * Shards that get their data from an archive: the further shards of a restored cluster, and shards that have lost all their volumes. A
 * lost shard starts a new generation, like one that was recovered, so its old volumes never serve again (S5, S25).
 */
import { ACTIVE_LEVEL_MIN } from '../../../base/build.ts';
import type { EmptyShardRequest } from '../../../api/admin-calls.ts';
import type { ShardRestoreStatus } from '../../../api/sharding-fields.ts';
import { claimsText, restorePointIn } from '../../../api/shards.ts';
import type { RestorePoint } from '../../../api/shards.ts';
import { ANNOTATIONS } from '../../../api/storage-cluster.ts';
import type { StorageCluster } from '../../../api/storage-cluster.ts';
import type { MemberId } from '../../../base/ids.ts';
import { highestEpoch, LOST_EPOCHS, otherSlots, withLostSlots } from '../../../base/slots.ts';
import type { SlotClaim } from '../../../base/slots.ts';
import { memberName } from '../../render/names.ts';
import { restoreSourceOf } from '../../render/restore-source.ts';
import { reportOf } from '../facts.ts';
import { confirmationFor, shardSubjectOf, unusedName } from '../confirmations.ts';
import type { Facts, Identity } from '../facts.ts';
import { answerOf, memberNamed } from '../observation.ts';
import { gate } from '../proposal.ts';
import type { Gate } from '../proposal.ts';
import { protocolInUse } from '../members/protocol.ts';
import { recordedVolumeOf } from '../volumes/retained-volumes.ts';
import { withNeededSize } from './restore-size.ts';

export interface EmptyShardCall {
  readonly type: 'empty-shard';
  readonly shard: number;
  readonly member: string;
  readonly request: EmptyShardRequest;
}

export interface RestoresPlan {
  /** Set while shards of a restored cluster lack their data. Then no directory is sent, because it would replace this record. */
  readonly point: RestorePoint | null;
  readonly restores: readonly ShardRestoreStatus[];
  /** The shards whose members are all empty. */
  readonly lost: readonly number[];
  readonly calls: readonly EmptyShardCall[];
  readonly blockedBy: readonly Gate[];
  /** Why a restore is failing. */
  readonly problem: string | null;
}

interface LostShard {
  readonly facts: Facts;
  readonly number: number;
  readonly identity: Identity;
  readonly memberId: MemberId;
  /** Generations are never reused, so a request applies to one loss only. */
  readonly name: string;
  readonly request: string | undefined;
}

/** Whether a further shard that doesn't exist yet must not start empty. @param first shard 0 */
export function awaitsRestore(first: Facts, shard: number): boolean {
  const report = reportOf(first);
  if (shard === 0) return false;
  return report === null ? restoreSourceOf(first.cluster) !== undefined : shard < (restorePointIn(report.directory)?.shards ?? 0);
}

/** @param shards starting with shard 0 @param isListComplete no shard has volumes but no StorageShard */
export function planShardRestores(cluster: StorageCluster, shards: readonly Facts[], isListComplete: boolean): RestoresPlan {
  const named = restorePointIn(shards[0] && reportOf(shards[0])?.directory);
  const restored = shards.filter((facts) => facts.shard.number < (named?.shards ?? 0) && reportOf(facts) !== null);
  const point = restored.length === named?.shards ? null : named;
  const lost = shards.flatMap((facts) => lostShard(facts) ?? []);
  const replacing = planReplacement(cluster, shards, lost, isListComplete);
  const restores = [...furtherRestores(cluster, shards, point), ...replacing.restores];
  const problems = restores.flatMap(({ shard }) => {
    const report = shards.find((facts) => facts.shard.number === shard)?.observation.archiver;
    if (report?.ok !== true)
      return { isFailing: false, text: `shard ${shard}: ${report?.reason ?? 'its archiver has not started'}` };
    return report.value.task === 'restore' && report.value.problem !== null
      ? { isFailing: true, text: `shard ${shard}: ${withNeededSize(cluster.spec, report.value.problem)}` }
      : [];
  });
  const failing = problems.find(({ isFailing }) => isFailing);
  const numbers = restores.map(({ shard }) => shard).slice(0, 8);
  const restoring = gate(
    'ShardRestore',
    null,
    `Restoring ${restores.length === 1 ? 'shard' : 'shards'} ${numbers.join(', ')}${restores.length > numbers.length ? ', …' : ''} from the archive.`,
    `Waiting for ${(failing ?? problems[0])?.text ?? 'the archivers'}.`,
  );
  const blockedBy = restores.length > 0 ? [restoring] : lost.slice(0, 1).map((shard) => lostGate(cluster, shard));
  return {
    point,
    restores,
    lost: lost.map(({ number }) => number),
    calls: replacing.calls,
    blockedBy,
    problem: failing?.text ?? null,
  };
}

/** The ID of the member, if it answers and belongs to no cluster. */
function emptyMember({ observation }: Facts, name: string): MemberId | null {
  const member = memberNamed(observation, name);
  const status = member && answerOf(member);
  return status?.state === 'awaiting-membership' && status.clusterId === null && member?.pod?.terminating === false
    ? status.memberId
    : null;
}

function furtherRestores(
  cluster: StorageCluster,
  shards: readonly Facts[],
  point: RestorePoint | null,
): readonly ShardRestoreStatus[] {
  return shards.slice(1).flatMap((facts) => {
    const shard = facts.shard.number;
    if (facts.identity !== null || facts.observation.otherShards?.awaitsRestore !== true) return [];
    // Neither a member that is busy with the data nor an election in shard 0 may interrupt a restore.
    const before = cluster.status?.sharding?.restores?.find((each) => each.shard === shard);
    const memberId = emptyMember(facts, memberName(facts.shard, 0));
    if (memberId === null || point === null) return before ?? [];
    const { shards: count, timeMs, clusterId } = point;
    return {
      shard,
      memberId,
      newClusterId: facts.expectedClusterId,
      clusterId,
      shards: count,
      time: new Date(timeMs).toISOString(),
    };
  });
}

/** Silence proves nothing: every member must answer that it is empty. */
function lostShard(facts: Facts): LostShard | null {
  const { identity, configuration } = facts;
  const memberId = emptyMember(facts, memberName(facts.shard, 0));
  if (identity === null || configuration === null || memberId === null || facts.observation.leader !== null) return null;
  // The operator first tries to bring back the volumes that it has kept (restoring.ts).
  if (
    configuration.members.some((listed) => emptyMember(facts, listed.name) === null || recordedVolumeOf(facts, listed) !== null)
  )
    return null;
  const subject = shardSubjectOf(facts);
  const request = confirmationFor(facts.shard, ANNOTATIONS.lostShards, subject)?.split('=')[1];
  const name = unusedName(facts.shard, ANNOTATIONS.lostShards, subject);
  return { facts, number: facts.shard.number, identity, memberId, name, request };
}

/** One at a time, so that each gets only slots that no other shard has. Restores come first, because an empty shard takes all that are left. */
function planReplacement(
  cluster: StorageCluster,
  shards: readonly Facts[],
  lost: readonly LostShard[],
  isListComplete: boolean,
): Pick<RestoresPlan, 'restores' | 'calls'> {
  const owners = isListComplete ? ownersOf(cluster, shards, lost) : null;
  const running = (cluster.status?.sharding?.restores ?? []).filter(({ generation }) => generation !== undefined);
  const isRunning = ({ shard, memberId }: ShardRestoreStatus): boolean => {
    const facts = shards.find((each) => each.shard.number === shard);
    const member = facts && memberNamed(facts.observation, memberName(facts.shard, 0));
    const status = member && answerOf(member);
    // A member that is busy with the data may not answer.
    return status ? lost.some((each) => each.memberId === memberId && each.request === 'restore') : facts?.leader === null;
  };
  if (running.some(isRunning)) return { restores: running, calls: [] };
  // The shard that was restored last may not have reported its slots yet.
  if (owners === null) return { restores: [], calls: [] };
  const restored = lost.find(({ request }) => request === 'restore' && cluster.spec.backup !== undefined);
  if (restored) {
    const { number, memberId, identity, facts } = restored;
    const alsoLost = lost.filter((other) => other !== restored).map((other) => other.number);
    const ids = {
      newClusterId: identity.clusterId,
      clusterId: cluster.status?.clusterId ?? '',
      generation: facts.newestGeneration + 1,
    };
    return { restores: [{ shard: number, memberId, ...ids, owners: claimsText(owners), alsoLost }], calls: [] };
  }
  const [emptied] = lost;
  if (!emptied || lost.some(({ request }) => request !== 'give-up')) return { restores: [], calls: [] };
  const { number, memberId, identity, facts } = emptied;
  // Only the archive knows the epochs of its earlier replacements. A later restore must not prefer their keys.
  const knownEpoch = highestEpoch(owners) + (facts.newestGeneration - 1) * LOST_EPOCHS;
  const request = {
    memberId,
    clusterId: identity.clusterId,
    generation: { number: facts.newestGeneration + 1, id: memberId },
    protocol: protocolInUse(facts),
    featureLevel: cluster.status?.featureLevel ?? ACTIVE_LEVEL_MIN,
    slots: withLostSlots(owners, number, otherSlots(owners), knownEpoch),
  };
  return { restores: [], calls: [{ type: 'empty-shard', shard: number, member: memberName(facts.shard, 0), request }] };
}

/**
 * Null unless all other shards report. They are asked at different times, so no slots may be moving between them either. Neither
 * report shows a move that ended in between, but the status still does.
 */
function ownersOf({ status }: StorageCluster, shards: readonly Facts[], lost: readonly LostShard[]): readonly SlotClaim[] | null {
  const others = shards.filter((facts) => !lost.some((each) => each.facts === facts));
  const reports = others.flatMap((facts) => reportOf(facts) ?? []);
  const moves = reports.flatMap(({ number, outgoing }) => (outgoing ? { source: number, target: outgoing.target } : []));
  const isMoving = [...moves, ...(status?.sharding?.moves ?? [])].some(
    ({ source, target }) => !lost.some(({ number }) => number === source || number === target),
  );
  if (isMoving || reports.length < others.length) return null;
  return reports.flatMap(({ number, owned }) => owned.map((range) => ({ ...range, shard: number })));
}

function lostGate({ metadata, spec }: StorageCluster, { number, name, request }: LostShard): Gate {
  const message = `All volumes of shard ${number} are new and empty.`;
  const command = `kubectl -n ${metadata.namespace} annotate --overwrite stc ${metadata.name} ${ANNOTATIONS.lostShards}=${name}`;
  const giveUp = `To continue without its data: ${command}=give-up`;
  const choice = spec.backup === undefined ? giveUp : `To restore it from the archive: ${command}=restore. ${giveUp}`;
  if (request === 'give-up' || (request === 'restore' && spec.backup !== undefined))
    return gate(
      'ShardRestore',
      null,
      message,
      'Waiting until every other shard has a leader and moves no slots, or is listed as lost, too.',
    );
  const mistake =
    request === 'restore'
      ? 'A restore needs spec.backup. '
      : `${ANNOTATIONS.lostShards} must end in =restore or =give-up (got "${request?.slice(0, 32)}"). `;
  return gate(
    'ShardRestore',
    null,
    message,
    `${request === undefined ? '' : mistake}Bring back the old volumes if you can. ${choice}`,
  );
}
