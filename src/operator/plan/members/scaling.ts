/**
 * Scaling in (decision 2), starting with the highest ordinal: transfer leadership if it leads, remove the voter, wait for the
 * removal in the committed configuration of a confirmed leader, and only then delete its pod (S1, S7). claims.ts handles its
 * volume.
 */
import { memberName, ordinalOf } from '../../render/names.ts';
import { chunkCopiesOverride } from './chunk-copies.ts';
import { marginWithout, quorumOf, takesPart, votersOf } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { awaitCopies } from './intact-copies.ts';
import { isHandsOff, maintenanceGate } from './maintenance.ts';
import type { ConfirmedLeader, MemberObservation } from '../observation.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import { successorOf } from './succession.ts';
import type { NodeMember } from '../../../api/node-status.ts';

export function planScaleIn(facts: Facts): Proposal {
  const victim = victimOf(facts);
  if (victim === null) return NOTHING;
  const { leader, configurationRecorded, shard, cluster } = facts;
  const name = memberName(shard, victim);
  const activity = {
    reason: 'ScalingIn' as const,
    message: `removing ${name}, because spec.replicas is ${cluster.spec.replicas}`,
  };
  if (leader === null) {
    const message = `${name} must be removed, but no leader has a quorum.`;
    return proposal({ blockedBy: [gate('ConfirmedLeader', name, message, 'Waiting for a quorum of members.')], activity });
  }
  if (!configurationRecorded) return proposal({ activity });
  const listed = leader.replication.committedConfiguration.members.find((member) => member.name === name);
  const next = listed === undefined ? planShrink(facts, name, victim) : planRemoval(facts, leader, listed);
  return { ...next, activity };
}

/** The highest ordinal that is no longer wanted, by pod or by configuration. */
function victimOf(facts: Facts): number | null {
  const { shard, configuration, statefulSet, target } = facts;
  const listed = (configuration?.members ?? []).map(({ name }) => ordinalOf(shard, name) ?? -1);
  const highest = Math.max((statefulSet?.replicas ?? 0) - 1, ...listed);
  return highest >= target ? highest : null;
}

function planRemoval(facts: Facts, leader: ConfirmedLeader, listed: NodeMember): Proposal {
  const unsettled = otherRestartingMember(facts, listed.name);
  if (unsettled !== null) {
    const message = `${unsettled} is restarting. ${listed.name} will be removed afterwards.`;
    return proposal({ blockedBy: [gate('CaughtUp', unsettled, message, `Waiting until ${unsettled} is ready and caught up.`)] });
  }
  if (isHandsOff(facts, listed.name)) return proposal({ blockedBy: [maintenanceGate(listed.name, 'it would be removed')] });
  const handOver = listed.id === leader.member.id ? planHandOver(facts, leader) : null;
  if (handOver?.steps.length === 0) return handOver;
  const copying = awaitCopies(facts, leader, listed, ({ ordinal }) => ordinal < facts.target);
  if (copying !== null) return copying;
  if (handOver !== null) return handOver;
  const votersLeft = votersOf(leader.replication.committedConfiguration).length - (listed.role === 'voter' ? 1 : 0);
  const margin = marginWithout(facts, listed.id);
  if (listed.role === 'voter' && margin < quorumOf(votersLeft)) {
    const message = `Without ${listed.name}, only ${margin} of ${votersLeft} voters are caught up, which is less than a quorum.`;
    return proposal({ blockedBy: [gate('QuorumMargin', listed.name, message, 'Waiting for more members to run and catch up.')] });
  }
  return proposal({
    steps: [
      {
        type: 'remove-member',
        ...chunkCopiesOverride(facts, leader, listed),
        member: listed.name,
        id: listed.id,
        leader: leader.member.name,
        expectedIndex: leader.replication.committedConfiguration.index,
        because: `spec.replicas is ${facts.cluster.spec.replicas}, and ${listed.name} has the highest ordinal`,
      },
    ],
  });
}

function planHandOver(facts: Facts, leader: ConfirmedLeader): Proposal {
  const successor = successorOf(facts, leader, ({ ordinal }) => ordinal < facts.target);
  if (successor === null) {
    const message = `${leader.member.name} leads and must be removed, but no remaining member is caught up.`;
    return proposal({
      blockedBy: [gate('LeadershipTransfer', leader.member.name, message, 'Waiting until a remaining member has caught up.')],
    });
  }
  const because = `${leader.member.name} leads and must be removed`;
  return proposal({
    steps: [{ type: 'transfer-leadership', leader: leader.member.name, member: successor.name, id: successor.id, because }],
  });
}

/** A confirmed leader reports that the removal is committed (S1), so the pod can be deleted. */
function planShrink(facts: Facts, name: string, victim: number): Proposal {
  const { statefulSet } = facts;
  if (statefulSet === null || statefulSet.replicas !== victim + 1) return NOTHING;
  const { replicas, resourceVersion } = statefulSet;
  return proposal({
    steps: [
      {
        type: 'apply-stateful-set',
        replicas: victim,
        replicasBefore: replicas,
        resourceVersion,
        because: `the committed configuration no longer lists ${name}`,
      },
    ],
  });
}

/** Another listed member whose pod is stopping or starting: wait until it is done (S8). Broken pods do not block others. */
function otherRestartingMember(facts: Facts, name: string): string | null {
  const listed = new Set((facts.configuration?.members ?? []).map((member) => member.name));
  const isRestarting = (member: MemberObservation): boolean =>
    listed.has(member.name) &&
    member.name !== name &&
    member.pod !== null &&
    (member.pod.terminating ||
      (!takesPart(member) && member.pod.problem === null && member.node.kind === 'answered' && member.node.status.halt === null));
  return facts.observation.members.find(isRestarting)?.name ?? null;
}
