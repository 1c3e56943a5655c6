/**
 * Members that are permanently lost (S9). The operator removes the old member before it adds a new one, since the other order
 * would raise the quorum while one is missing, and only if the remaining caught-up voters form a quorum of the new configuration.
 * replacing.ts handles its volume. A pod that is merely not ready is no evidence; a gate reports it.
 */
import { ANNOTATIONS } from '../../../api/storage-cluster.ts';
import { losesVolume } from '../volumes/claim-deletion.ts';
import { quorumOf, takesPart, votersOf } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { evidenceOfLoss, foreignClusterOf } from './evidence.ts';
import type { Evidence } from './evidence.ts';
import { chunkCopiesOverride } from './chunk-copies.ts';
import { awaitCopies } from './intact-copies.ts';
import { maintenanceGate } from './maintenance.ts';
import { lostDataAdvice } from './lost-data.ts';
import { answerOf, memberNamed } from '../observation.ts';
import type { ConfirmedLeader, MemberObservation } from '../observation.ts';
import { peerNetworkGates } from './peer-network.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Gate, Proposal } from '../proposal.ts';
import { successorOf } from './succession.ts';
import type { NodeMember } from '../../../api/node-status.ts';
import type { Step } from '../step.ts';
import { inTurn } from '../shards/turns.ts';

/** A gate reports pods that have been not ready or terminating for longer than this for no other reason. */
export const UNREACHABLE_REPORTED_MS = 60_000;

export function planDeadMembers(facts: Facts, nowMs: number): Proposal {
  const { leader } = facts;
  if (leader === null) return planWithoutLeader(facts, nowMs);
  const steps: Step[] = [];
  const blockedBy: Gate[] = [];
  let wantsTurn: Proposal['wantsTurn'];
  for (const listed of leader.replication.committedConfiguration.members) {
    const member = memberNamed(facts.observation, listed.name);
    const evidence = evidenceOfLoss(facts, leader, listed, member);
    if (evidence === null) {
      if (member !== null) blockedBy.push(...foreignAnswer(facts, listed, member), ...unreachableGate(member, nowMs));
      continue;
    }
    if (facts.maintenance.get(listed.name) === 'hands-off') {
      blockedBy.push(maintenanceGate(listed.name, 'it would be replaced'));
      continue;
    }
    const planned = planRemoval(facts, leader, listed, evidence);
    const isHealthy = facts.replaceRequested.has(listed.id) && facts.caughtUp.has(listed.id);
    const removal = isHealthy ? inTurn(facts, planned) : planned;
    steps.push(...removal.steps);
    blockedBy.push(...removal.blockedBy);
    wantsTurn ??= removal.wantsTurn;
  }
  return replacing(proposal({ steps, blockedBy, wantsTurn }));
}

/** Keeps the first step, and announces it. */
export function replacing({ steps, blockedBy, wantsTurn }: Proposal): Proposal {
  const [first] = steps;
  if (first === undefined) return proposal({ blockedBy, wantsTurn });
  return proposal({
    steps: [first],
    blockedBy,
    wantsTurn,
    activity: { reason: 'Replacing', message: first.because },
    events:
      first.type === 'remove-member'
        ? [{ type: 'Warning', reason: 'ReplacingMember', action: 'RemoveMember', note: first.because }]
        : [],
  });
}

/** Without a leader, membership cannot change. Gates give the reason for the cluster and for each member that does not answer. */
function planWithoutLeader(facts: Facts, nowMs: number): Proposal {
  const voters = votersOf(facts.configuration ?? { index: 0, members: [] });
  const members = voters.map(({ name }) => memberNamed(facts.observation, name)).filter((member) => member !== null);
  const lacking = members.filter((member) => !takesPart(member)).map(({ name }) => name);
  const empty = members.filter((member) => answerOf(member)?.state === 'awaiting-membership');
  if (empty.length > 0) {
    const message = `No leader has a quorum: ${empty.length} of ${voters.length} volumes are new and empty (${empty.map(({ name }) => name).join(', ')}).`;
    const unblock = `Restore the old volumes. If they are permanently lost: ${lostDataAdvice(facts)}`;
    return proposal({ blockedBy: [gate('ConfirmedLeader', null, message, unblock)] });
  }
  const recovered = planAwaitRecovered(facts);
  if (recovered !== null) return recovered;
  const who = lacking.length === 0 ? '' : `. Inactive: ${lacking.join(', ')}`;
  const message = `No leader has a quorum${who}.`;
  const unblock = `Waiting for a majority of the ${voters.length} voters. Check their pods. If their volumes are permanently lost: ${lostDataAdvice(facts)}`;
  const reasons = [
    ...peerNetworkGates(
      facts,
      voters.map(({ name }) => name),
      nowMs,
    ),
    ...members.flatMap((member) => unreachableGate(member, nowMs)),
  ];
  return proposal({ blockedBy: [gate('ConfirmedLeader', null, message, unblock), ...reasons] });
}

/** Null unless a claim names a newer generation than status: only the recovered member may lead (S5). */
function planAwaitRecovered({ identity, newestGeneration, observation }: Facts): Proposal | null {
  if (identity === null || identity.generation.number >= newestGeneration) return null;
  const names = observation.members.filter(({ claim }) => claim?.generation === newestGeneration).map(({ name }) => name);
  const message = `The cluster was recovered, and only ${names.join(', ')} has its newest data (generation ${newestGeneration}). The other members do not serve.`;
  const unblock = `Waiting for ${names.join(', ')}. Check its pod. If its volume is permanently lost, restore a backup.`;
  return proposal({ blockedBy: [gate('ConfirmedLeader', null, message, unblock)] });
}

export function planRemoval(
  facts: Facts,
  leader: ConfirmedLeader,
  listed: NodeMember,
  { because, countedOnly }: Evidence,
): Proposal {
  const { committedConfiguration } = leader.replication;
  const votersLeft = votersOf(committedConfiguration).length - (listed.role === 'voter' ? 1 : 0);
  const margin = [...(countedOnly ?? facts.caughtUp)].filter((id) => id !== listed.id).length;
  if (votersLeft === 0 || (listed.role === 'voter' && margin < quorumOf(votersLeft))) {
    const message = `${because}; without this member, only ${margin} of ${votersLeft} voters are caught up, which is less than a quorum.`;
    return proposal({ blockedBy: [gate('QuorumMargin', listed.name, message, 'Waiting for more members to run and catch up.')] });
  }
  // A member with a valid copy is only removed while no other member is catching up: copies are replaced one at a time.
  const wanted = Math.min(facts.target, facts.cluster.spec.replicas);
  if (facts.caughtUp.has(listed.id) && votersOf(committedConfiguration).length < wanted) {
    const message = `${because}; its replacement starts when all ${wanted} members are voters.`;
    return proposal({ blockedBy: [gate('CaughtUp', listed.name, message, 'Waiting for the members that are joining.')] });
  }
  // Its successor needs its name, so it is removed first, and all others must be healthy meanwhile.
  if (facts.caughtUp.has(listed.id) && countedOnly === null && margin < votersLeft) {
    const message = `${because}; it is still active, and only ${margin} of the ${votersLeft} other voters are caught up.`;
    return proposal({ blockedBy: [gate('QuorumMargin', listed.name, message, 'Waiting until all of them are caught up.')] });
  }
  const copying = awaitCopies(facts, leader, listed);
  if (copying !== null) return copying;
  if (!facts.configurationRecorded) return NOTHING;
  if (listed.id === leader.member.id) return planLeadershipTransfer(facts, leader, because);
  return proposal({
    steps: [
      {
        type: 'remove-member',
        ...chunkCopiesOverride(facts, leader, listed),
        member: listed.name,
        id: listed.id,
        leader: leader.member.name,
        expectedIndex: committedConfiguration.index,
        because,
      },
    ],
  });
}

function planLeadershipTransfer(facts: Facts, leader: ConfirmedLeader, because: string): Proposal {
  const { name } = leader.member;
  const successor = successorOf(facts, leader, (member) => !isRequested(facts, leader, member) && !losesVolume(facts, member));
  if (successor === null) {
    const message = `${because}; it is the leader, and no other member is caught up and ready.`;
    return proposal({ blockedBy: [gate('LeadershipTransfer', name, message, 'Waiting for another member to catch up.')] });
  }
  return proposal({
    steps: [
      {
        type: 'transfer-leadership',
        leader: name,
        member: successor.name,
        id: successor.id,
        because: `${because}; it is the leader`,
      },
    ],
  });
}

function isRequested({ replaceRequested }: Facts, leader: ConfirmedLeader, { name }: MemberObservation): boolean {
  const listed = leader.replication.committedConfiguration.members.find((candidate) => candidate.name === name);
  return listed !== undefined && replaceRequested.has(listed.id);
}

function foreignAnswer(facts: Facts, { id }: NodeMember, member: MemberObservation): readonly Gate[] {
  const clusterId = foreignClusterOf(facts, member);
  if (clusterId === null) return [];
  const { name } = member;
  const { metadata } = facts.cluster;
  const message = `A member of cluster ${clusterId} answers at the address of ${name}.`;
  const unblock = `Wait until the pod has its own address. If this persists, its volume belongs to that cluster. To replace the member: kubectl -n ${metadata.namespace} annotate --overwrite stc ${metadata.name} ${ANNOTATIONS.replace}=${id}`;
  return [gate('ForeignVolumes', name, message, unblock)];
}

function unreachableGate(member: MemberObservation, nowMs: number): readonly Gate[] {
  const { pod, name, node } = member;
  if (pod === null || node.kind !== 'silent') return [];
  const unblock = `Restart its machine. If it is permanently lost, delete its Node or taint it with node.kubernetes.io/out-of-service.`;
  const isLong = (sinceMs: number | null): boolean => sinceMs !== null && nowMs - sinceMs >= UNREACHABLE_REPORTED_MS;
  if (pod.terminating) {
    if (!isLong(pod.notReadySinceMs)) return [];
    const message = `The pod of ${name} is terminating, but its node ${pod.nodeName ?? ''} has not confirmed that it has stopped.`;
    return [gate('DeadMemberEvidence', name, message, unblock)];
  }
  if (pod.problem !== null || !isLong(pod.notReadySinceMs)) return [];
  const message = `${name} is not ready and does not answer (${node.reason}), but this does not prove that it is lost.`;
  return [gate('DeadMemberEvidence', name, message, unblock)];
}
