/**
 * Forms a new cluster (S6), or restores one whose status was lost or whose volumes were kept (S5). The list of initial members is
 * recorded in status before any member receives it. If anything is unknown or foreign, nothing is formed, and a gate names it.
 */
import { FIRST_GENERATION, sameGeneration } from '../../../base/ids.ts';
import type { ClusterId } from '../../../base/ids.ts';
import { parseClusterId } from '../../../base/ids.ts';
import { present } from '../../../base/assert.ts';
import { EMPTY_ARCHIVE_CODE } from '../../../api/archiver-calls.ts';
import { LABELS } from '../../../api/storage-cluster.ts';
import type { NodeStatus } from '../../../api/node-status.ts';
import { memberName } from '../../render/names.ts';
import { continuesOwnArchive, restoreSourceOf } from '../../render/restore-source.ts';
import { waitReason } from './awaited.ts';
import { mayHaveData, planInitialMembers } from './initial-members.ts';
import type { Facts } from '../facts.ts';
import { initialFeatureLevel } from '../rollout/feature-level.ts';
import { retainOlderVolumes } from './generation.ts';
import { areAllVolumesEmpty, hasArchive, lostDataAdvice, rebuildAdvice } from './lost-data.ts';
import { answerOf, memberNamed } from '../observation.ts';
import { outdatedMembers } from '../rollout/outdated.ts';
import { foreignVolumes, hasExistingData, isUnmanaged } from './past.ts';
import type { ForeignVolume } from './past.ts';
import { gate, proposal } from '../proposal.ts';
import type { Activity, Proposal } from '../proposal.ts';
import { protocolInUse } from './protocol.ts';
import type { InitialMember, Step } from '../step.ts';
import { misfitIn } from '../backups/misfit-text.ts';
import { membersToGrow } from '../volumes/growth.ts';
import type { MemberObservation } from '../observation.ts';

export const FIRST_EPOCH = 1;

/** Plans all steps until a configuration is known. */
export function planBootstrap(facts: Facts, nowMs: number): Proposal {
  const foreign = foreignVolumes(facts);
  if (foreign.length > 0) return planForeign(facts, foreign);
  if (facts.identity !== null) return planInitialMembers(facts, facts.identity, nowMs);
  if (hasExistingData(facts)) return planRebuild(facts);
  const { adoptClusterId } = facts.shard;
  if (adoptClusterId !== undefined) return planNothingToAdopt(facts, adoptClusterId);
  return planNew(facts);
}

/**
 * Volumes of a cluster that the spec does not name are not opened: their pods are stopped and the volumes stay unchanged (S5).
 * Pods that already ran when the resource was created serve a cluster whose resource was deleted without them. They keep running
 * until the spec names it (past.ts).
 */
function planForeign(facts: Facts, foreign: readonly ForeignVolume[]): Proposal {
  const { statefulSet } = facts;
  const unnamed = foreign.filter(({ clusterId }) => clusterId === '');
  if (unnamed.length > 0) return planUnnamed(unnamed);
  const ids = [...new Set(foreign.map(({ clusterId }) => clusterId))].sort();
  const members = foreign.map(({ member }) => member).join(', ');
  const serves = isUnmanaged(facts);
  const isNameable = ids.length === 1 && facts.shard.number === 0;
  const afterDeletion = hasArchive(facts) ? 'restore the archive, for example if the volumes are empty' : 'create a new cluster';
  const otherwise = serves ? '.' : ` to use them, or delete their claims to ${afterDeletion}.`;
  const unblock = isNameable
    ? `Set spec.adoptClusterId to ${ids[0] ?? ''}${otherwise}`
    : 'Delete the claims that do not belong to the cluster you want to use.';
  const lower: Step[] =
    serves || statefulSet === null || statefulSet.replicas === 0
      ? []
      : [
          {
            type: 'apply-stateful-set',
            replicas: 0,
            replicasBefore: statefulSet.replicas,
            resourceVersion: statefulSet.resourceVersion,
            because: 'volumes of another cluster are not used',
          },
        ];
  return proposal({
    steps: [...labelForeign(facts), ...lower],
    blockedBy: [
      gate(
        'ForeignVolumes',
        null,
        `The volumes of ${members} belong to cluster ${ids.join(', ')}: ${serves ? 'its pods keep running, but the operator does not manage them' : 'no cluster was created'}.`,
        unblock,
      ),
    ],
  });
}

function planUnnamed(volumes: readonly ForeignVolume[]): Proposal {
  const members = volumes.map(({ member }) => member).join(', ');
  const message = `The label ${LABELS.clusterId} is empty on the claims of ${members}: no cluster was created.`;
  const unblock = 'Set the label to the ID of the cluster that wrote the volume, or remove it if the volume is empty.';
  return proposal({ blockedBy: [gate('ForeignVolumes', null, message, unblock)] });
}

/** Labels the claim with the cluster id that its member reports, so that it is known after the pod is gone. */
function labelForeign(facts: Facts): readonly Step[] {
  return facts.observation.members.flatMap((member): Step[] => {
    const { claim } = member;
    const status = answerOf(member);
    if (claim === null || claim.terminating || status === null || status.clusterId === null) return [];
    if (claim.clusterId === status.clusterId) return [];
    const { clusterId, memberId } = status;
    return [
      {
        type: 'apply-claim',
        claim: claim.name,
        uid: claim.uid,
        clusterId,
        memberId,
        generation: status.generation?.number ?? claim.generation,
        owned: false,
        because: `its volume belongs to cluster ${clusterId}`,
      },
    ];
  });
}

function planNothingToAdopt(facts: Facts, adoptClusterId: string): Proposal {
  const message = `spec.adoptClusterId is ${adoptClusterId}, but this cluster has no volumes in this namespace, so no cluster was created.`;
  const lost = hasArchive(facts) && facts.shard.number === 0 ? ` If they are permanently lost, ${rebuildAdvice(facts)}.` : '';
  const unblock = `Restore the claims of cluster ${adoptClusterId}, labelled with its id, or correct spec.adoptClusterId.${lost}`;
  return proposal({ blockedBy: [gate('ExpectedVolumes', null, message, unblock)] });
}

/** If status is empty but members or claims have data, status is rebuilt from the members and no cluster is created (S6). */
function planRebuild(facts: Facts): Proposal {
  const { observation, expectedClusterId, newestGeneration } = facts;
  const answers = observation.members.map(answerOf).filter((status) => status !== null);
  const ours = answers.filter((status) => status.clusterId === expectedClusterId);
  const newest = ours.reduce((number, status) => Math.max(number, status.generation?.number ?? 0), newestGeneration);
  const leader = observation.leader;
  const activity: Activity = {
    reason: 'Starting',
    message: `rebuilding status from the members of cluster ${expectedClusterId}`,
  };
  if (leader !== null && leader.status.clusterId === expectedClusterId && leader.status.generation?.number === newest) {
    const { clusterId, generation } = leader.status;
    const because = 'status was empty, and a confirmed leader reports its cluster';
    return proposal({
      steps: [...retainOlderVolumes(facts), { type: 'record-identity', clusterId, generation, because }],
      activity,
    });
  }
  const bootstrap = bootstrapOf(ours.filter((status) => status.generation?.number === newest));
  if (bootstrap !== null) return proposal({ steps: [bootstrap], activity });
  if (areAllVolumesEmpty(facts)) {
    const message = `The claims have the label of cluster ${expectedClusterId}, but all their volumes are empty.`;
    const unblock = `Restore the content of the volumes. If it is permanently lost: ${lostDataAdvice(facts)}`;
    return proposal({ blockedBy: [gate('ExpectedVolumes', null, message, unblock)] });
  }
  const message = `Volumes of cluster ${expectedClusterId} exist, but no leader has a quorum yet.`;
  const unblock = `Waiting for a majority of its members. Check their pods. If more than half of the volumes are permanently lost: ${lostDataAdvice(facts)}`;
  return proposal({ blockedBy: [gate('ExpectedVolumes', null, message, unblock)], activity });
}

/**
 * The initial members that all answers agree on, if none of them may have data. Otherwise only a leader knows the current state.
 */
function bootstrapOf(answers: readonly NodeStatus[]): Step | null {
  const [first] = answers;
  if (first === undefined || first.clusterId === null || first.generation === null || first.bootstrap === null) return null;
  const { clusterId, generation, bootstrap } = first;
  const text = bootstrapText(bootstrap);
  const agreed = answers.every(
    (status) =>
      status.bootstrap !== null &&
      bootstrapText(status.bootstrap) === text &&
      status.generation !== null &&
      sameGeneration(status.generation, generation) &&
      !mayHaveData(status),
  );
  if (!agreed) return null;
  const members = bootstrap.members.map(({ id, name }) => ({ id, name }));
  return {
    type: 'record-bootstrap',
    clusterId,
    generation,
    epoch: bootstrap.epoch,
    members,
    because: 'status was empty, and the members report the initial members',
  };
}

function bootstrapText(bootstrap: NonNullable<NodeStatus['bootstrap']>): string {
  return JSON.stringify([bootstrap.epoch, bootstrap.members.map(({ id, name }) => `${name}=${id}`).sort()]);
}

/** A new cluster: wait until all initial members answer, record their ids in status, then send them the list (S6). */
function planNew(facts: Facts): Proposal {
  const { cluster, shard, observation, target } = facts;
  const initialMembers: InitialMember[] = [];
  const awaited: string[] = [];
  for (let ordinal = 0; ordinal < target; ordinal += 1) {
    const name = memberName(shard, ordinal);
    const member = memberNamed(observation, name);
    const status = member === null ? null : answerOf(member);
    if (status !== null && status.state === 'awaiting-membership' && member?.pod?.terminating === false)
      initialMembers.push({ id: status.memberId, name });
    else awaited.push(member === null ? name : `${name}: ${waitReason(facts, member)}`);
  }
  if (awaited.length > 0) {
    return proposal({ activity: { reason: 'Bootstrapping', message: `waiting for ${awaited.join('; ')}` } });
  }
  if (observation.otherShards?.awaitsRestore === true)
    return (
      planEmptyRestart(facts) ??
      proposal({
        activity: { reason: 'Bootstrapping', message: 'waiting for its part of the archive, if shard 0 was restored' },
      })
    );
  // The further shards get their data from plan/shard-restores.ts.
  const source = shard.number === 0 ? restoreSourceOf(cluster) : undefined;
  if (source !== undefined && !isFirstInstall(facts)) {
    const restart = planEmptyRestart(facts);
    if (restart !== null) return restart;
    // The archiver makes this member a cluster of one. `planRebuild` then finds it, and the others join.
    const { id, name } = present(initialMembers[0], 'a cluster has a member');
    const message = `restoring the archive of ${source.cluster} into ${name}${continuesOwnArchive(cluster) ? ', unless it is empty' : ''}`;
    return proposal({ activity: { reason: 'Bootstrapping', message, restoreInto: id } });
  }
  const clusterId = clusterIdOf(facts);
  const record = { clusterId, generation: FIRST_GENERATION, epoch: FIRST_EPOCH, members: initialMembers };
  return proposal({
    steps: [
      {
        type: 'record-bootstrap',
        ...record,
        because: 'all initial members respond, and must be recorded before the cluster is created',
      },
      ...initialMembers.map(({ name }): Step => ({
        type: 'bootstrap-node',
        member: name,
        ...record,
        protocol: protocolInUse(facts),
        featureLevel: initialFeatureLevel(facts),
        because: 'the initial members are recorded',
      })),
    ],
    activity: { reason: 'Bootstrapping', message: `creating cluster ${clusterId} with ${target} members` },
    events: [
      {
        type: 'Normal',
        reason: 'Bootstrapping',
        action: 'Found',
        note: `Creating cluster ${clusterId} with ${initialMembers.map(({ name }) => name).join(', ')}.${source ? ' Its archive is empty, so there is nothing to restore.' : ''}`,
      },
    ],
  });
}

/** The spec may have changed to fix a failed restore, and no rollout runs before the shard exists. */
function planEmptyRestart(facts: Facts): Proposal | null {
  const { observation, statefulSet } = facts;
  const problem = observation.archiver?.ok === true ? (observation.archiver.value.problem ?? '') : '';
  const isTooLarge = (misfitIn(problem) ?? 'objects') !== 'objects';
  // An empty member measures its volume when it starts. Each new size recreates the StatefulSet.
  if (isTooLarge && membersToGrow(facts).some(({ claim }) => claim?.growable !== false)) return null;
  const isOlder = ({ pod }: MemberObservation): boolean => (pod?.createdAtMs ?? Infinity) < (statefulSet?.createdAtMs ?? 0);
  const outdated = outdatedMembers(facts)?.[0] ?? (isTooLarge ? observation.members.findLast(isOlder) : undefined);
  if (!outdated?.pod) return null;
  const because = `${outdated.name} started with an earlier spec, and has no data yet`;
  return proposal({
    steps: [{ type: 'delete-broken-pod', member: outdated.name, uid: outdated.pod.uid, because }],
    activity: { reason: 'Bootstrapping', message: `restarting ${outdated.name} with the current spec` },
  });
}

/** Only the archiver can tell. Its silence, or storage that it cannot read, proves nothing. */
function isFirstInstall({ cluster, observation: { archiver } }: Facts): boolean {
  return continuesOwnArchive(cluster) && archiver?.ok === true && archiver.value.problemCode === EMPTY_ARCHIVE_CODE;
}

function clusterIdOf(facts: Facts): ClusterId {
  return present(parseClusterId(facts.expectedClusterId), 'the UID of a resource is a cluster id');
}
