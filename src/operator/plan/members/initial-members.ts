/**
 * The initial members are recorded: each of them receives the list, even if the others have already formed the cluster. A majority
 * of the listed ids forms the cluster. If fewer are left, the cluster is only formed if a new attempt is requested (S6).
 */
import { ANNOTATIONS } from '../../../api/storage-cluster.ts';
import { memberName } from '../../render/names.ts';
import type { NodeStatus } from '../../../api/node-status.ts';
import { waitReason } from './awaited.ts';
import { belongsTo, quorumOf } from '../facts.ts';
import { confirmationFor, unusedName } from '../confirmations.ts';
import type { Facts, Identity } from '../facts.ts';
import { initialFeatureLevel } from '../rollout/feature-level.ts';
import { lostDataAdvice } from './lost-data.ts';
import { answerOf, memberNamed } from '../observation.ts';
import { peerNetworkGates } from './peer-network.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import { protocolInUse } from './protocol.ts';
import type { InitialMember, Step } from '../step.ts';

export function planInitialMembers(facts: Facts, identity: Identity, nowMs: number): Proposal {
  const bootstrap = facts.shard.status.bootstrap;
  if (bootstrap === undefined) return awaitLeader(identity);
  const lost = bootstrap.members.filter((initialMember) => isLost(facts, identity, initialMember));
  const left = bootstrap.members.length - lost.length;
  if (left < quorumOf(bootstrap.members.length)) {
    const withData = membersWithData(facts, identity);
    return withData.length > 0 ? awaitQuorum(facts, withData, lost) : planInitialMembersLost(facts, lost);
  }
  const { epoch, members } = bootstrap;
  const told = { ...identity, epoch, members, protocol: protocolInUse(facts), featureLevel: initialFeatureLevel(facts) };
  const steps = members
    .filter((initialMember) => isToBeTold(facts, initialMember))
    .map(({ name }): Step => ({
      type: 'bootstrap-node',
      member: name,
      ...told,
      because: `the initial members are recorded (epoch ${epoch}), but ${name} has not received the list`,
    }));
  const names = members.map(({ name }) => name);
  const blockedBy = peerNetworkGates(facts, names, nowMs);
  const message = blockedBy[0]?.message ?? `waiting for a majority of ${names.join(', ')} to create the cluster`;
  return proposal({ steps, blockedBy, activity: { reason: 'Bootstrapping', message } });
}

/**
 * The others formed the cluster before these initial members received the list, since the operator was down or could not reach
 * them. They belong to the cluster, and only the operator can tell them.
 */
export function planLateInitialMembers(facts: Facts): Proposal {
  const { leader, identity, shard } = facts;
  if (leader === null || identity === null) return NOTHING;
  const written = shard.status.bootstrap ?? null;
  // With an erased status, use the initial members that the leader reports for this generation.
  const bootstrap = written ?? leader.status.bootstrap;
  if (bootstrap === null) return NOTHING;
  const late = leader.replication.committedConfiguration.members.filter(
    (member) => bootstrap.members.some(({ id }) => id === member.id) && isToBeTold(facts, member),
  );
  if (late.length === 0) return NOTHING;
  const told = { ...identity, epoch: bootstrap.epoch, members: bootstrap.members.map(({ id, name }) => ({ id, name })) };
  const names = late.map(({ name }) => name).join(', ');
  return proposal({
    steps: [
      ...(written === null
        ? [
            {
              type: 'record-bootstrap',
              ...told,
              because: 'status was empty, and the leader reports the initial members',
            } as const,
          ]
        : []),
      ...late.map(({ name }): Step => ({
        type: 'bootstrap-node',
        member: name,
        ...told,
        protocol: protocolInUse(facts),
        featureLevel: initialFeatureLevel(facts),
        because: `the others formed the cluster, but ${name} has not received the list of initial members (epoch ${bootstrap.epoch})`,
      })),
    ],
    activity: { reason: 'Bootstrapping', message: `adding ${names} to the cluster that the other members have created` },
  });
}

function awaitLeader({ clusterId }: Identity): Proposal {
  const message = `No leader of cluster ${clusterId} has a quorum.`;
  return proposal({
    blockedBy: [gate('ConfirmedLeader', null, message, 'Waiting for a majority of its members. Check their pods.')],
    activity: { reason: 'Starting', message: `waiting for a leader of cluster ${clusterId}` },
  });
}

/**
 * False only for a member that received the list of initial members and has an empty log. The first entry is written by a leader,
 * and a leader needs a majority of the initial members. While a member opens its log, or after it has halted, its log is unknown.
 */
export function mayHaveData({ clusterId, replication }: NodeStatus): boolean {
  return clusterId !== null && (replication === null || replication.lastIndex > 0);
}

function membersWithData({ observation }: Facts, { clusterId }: Identity): readonly string[] {
  return observation.members
    .filter((member) => {
      const status = answerOf(member);
      return status?.clusterId === clusterId && mayHaveData(status);
    })
    .map(({ name }) => name);
}

/** The initial members formed the cluster before this was recorded in status, and most of them are lost: their data is never set aside (S5). */
function awaitQuorum(facts: Facts, withData: readonly string[], lost: readonly InitialMember[]): Proposal {
  const message = `No leader has a quorum. ${withData.join(', ')} may have data of the cluster. Missing: ${namesAndIds(lost)}.`;
  const unblock = `Restore the missing volumes. If they are permanently lost: ${lostDataAdvice(facts)}`;
  return proposal({ blockedBy: [gate('ConfirmedLeader', null, message, unblock)] });
}

function namesAndIds(initialMembers: readonly InitialMember[]): string {
  return initialMembers.map(({ name, id }) => `${name} (${id})`).join(', ');
}

/**
 * A member with the name of an initial member but a different id or cluster proves that the initial member is lost. No answer
 * proves nothing.
 */
function isLost(facts: Facts, identity: Identity, initialMember: InitialMember): boolean {
  const member = memberNamed(facts.observation, initialMember.name);
  const status = member === null ? null : answerOf(member);
  if (status === null) return false;
  return status.memberId !== initialMember.id || (status.clusterId !== null && !belongsTo(identity, status));
}

function isToBeTold(facts: Facts, initialMember: InitialMember): boolean {
  const member = memberNamed(facts.observation, initialMember.name);
  const status = member === null ? null : answerOf(member);
  return status?.memberId === initialMember.id && status.clusterId === null && status.state === 'awaiting-membership';
}

function planInitialMembersLost(facts: Facts, lost: readonly InitialMember[]): Proposal {
  const { cluster, shard } = facts;
  const epoch = shard.status.bootstrap?.epoch ?? 0;
  if (confirmationFor(shard, ANNOTATIONS.retryBootstrap, String(epoch)) !== undefined) return planBootstrapRetry(facts, epoch);
  const { name, namespace } = cluster.metadata;
  const resource = shard.number === 0 ? `stc ${name}` : `storageshard ${shard.holder.name}`;
  return proposal({
    blockedBy: [
      gate(
        'InitialMembers',
        null,
        `Fewer than half of the initial members are left, so the cluster cannot be created. Missing: ${namesAndIds(lost)}.`,
        `If their volumes are permanently lost, run: kubectl -n ${namespace} annotate ${resource} --overwrite ${ANNOTATIONS.retryBootstrap}=${unusedName(shard, ANNOTATIONS.retryBootstrap, String(epoch))}`,
      ),
    ],
  });
}

/**
 * After an explicit request, claims with data of the old attempt are replaced (their volumes are kept). Then an attempt of the
 * next epoch and generation starts with empty members (S5).
 */
function planBootstrapRetry(facts: Facts, epoch: number): Proposal {
  const { shard, observation, target, podsMin, identity } = facts;
  const initialMembers: InitialMember[] = [];
  const awaited: string[] = [];
  // Initial members that are no longer wanted are awaited, too: one that does not answer may have data.
  for (let ordinal = 0; ordinal < Math.max(target, podsMin); ordinal += 1) {
    const name = memberName(shard, ordinal);
    const member = memberNamed(observation, name);
    const status = member === null ? null : answerOf(member);
    if (member === null || status === null || member.pod === null || member.pod.terminating)
      awaited.push(member === null ? name : `${name}: ${waitReason(facts, member)}`);
    else if (status.clusterId !== null) return planSetApart(name, member.pod.uid, member.claim);
    else if (ordinal < target) initialMembers.push({ id: status.memberId, name });
  }
  const activity = { reason: 'Bootstrapping' as const, message: `creating the cluster again (epoch ${epoch + 1})` };
  if (awaited.length > 0 || identity === null)
    return proposal({ activity: { ...activity, message: `${activity.message}: waiting for ${awaited.join('; ')}` } });
  const because = `a new attempt to create the cluster was requested (after epoch ${epoch})`;
  const { clusterId, generation } = identity;
  return proposal({
    steps: [
      {
        type: 'record-new-bootstrap',
        clusterId,
        generationNumber: generation.number + 1,
        epoch: epoch + 1,
        members: initialMembers,
        because,
      },
    ],
    activity,
    events: [{ type: 'Warning', reason: 'BootstrapRetried', action: 'RetryBootstrap', note: because }],
  });
}

function planSetApart(
  name: string,
  podUid: string,
  claim: { name: string; uid: string; volumeName: string | null; terminating: boolean } | null,
): Proposal {
  const because = `${name} has data of an earlier attempt to create the cluster, so its volume is kept and its claim is recreated`;
  const steps: Step[] = [];
  if (claim !== null && !claim.terminating)
    steps.push({
      type: 'delete-claim',
      claim: claim.name,
      uid: claim.uid,
      volumeName: claim.volumeName,
      retainVolume: true,
      because,
    });
  steps.push({ type: 'delete-broken-pod', member: name, uid: podUid, because });
  return proposal({ steps, activity: { reason: 'Bootstrapping', message: because } });
}
