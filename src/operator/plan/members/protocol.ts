/**
 * Switches a running cluster to the protocol in `spec.replication.protocol` (rule S23). All members must be up to date, because a member
 * that misses the switch has to copy all data.
 */
import { isAsynchronous, PROTOCOL_NAMES } from '../../../base/protocol-name.ts';
import type { ProtocolName } from '../../../base/protocol-name.ts';
import { isBecomingSynchronous } from '../../render/pod-template.ts';
import { votersOf } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { answerOf } from '../observation.ts';
import { isFullyScaled, outdatedMembers } from '../rollout/outdated.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';

/**
 * The protocol of the running cluster, with which new members start. Without a leader, it is the last protocol that was reported, or the
 * one used by members that already belong to a cluster.
 */
export function protocolInUse({ leader, cluster, shard, observation }: Facts): ProtocolName {
  const founders = observation.members.flatMap((member) => answerOf(member) ?? []).filter(({ clusterId }) => clusterId !== null);
  const reported = leader?.status.guarantees.protocol ?? shard.status.protocol ?? founders[0]?.guarantees.protocol;
  return PROTOCOL_NAMES.find((name) => name === reported) ?? cluster.spec.replication.protocol;
}

/**
 * Primary-replica replication can have settings that the next protocol doesn't need, such as minReplicasToAck. Members must not lose them
 * while they still use it, so they are updated after the switch. The pod template is final once status has the new protocol.
 */
export function isSwitchedBeforeUpdates(facts: Facts): boolean {
  if (isBecomingSynchronous(facts.shard)) return true;
  return isAsynchronous(protocolInUse(facts)) && !isAsynchronous(facts.cluster.spec.replication.protocol);
}

export function planProtocol(facts: Facts): Proposal {
  const { leader, configurationRecorded, cluster, shard, caughtUp } = facts;
  const { protocol } = cluster.spec.replication;
  const current = protocolInUse(facts);
  if (leader === null) return NOTHING;
  if (protocol === current) {
    if (!isBecomingSynchronous(shard)) return NOTHING;
    return proposal({ activity: { reason: 'SwitchingProtocol', message: `completing the switch to ${protocol}` } });
  }
  const message = `The cluster uses ${current}, and spec.replication.protocol is ${protocol}.`;
  const activity = { reason: 'SwitchingProtocol', message: `switching from ${current} to ${protocol}` } as const;
  const { committedConfiguration } = leader.replication;
  const isUpdated = isSwitchedBeforeUpdates(facts) || outdatedMembers(facts)?.length === 0;
  const isReady = configurationRecorded && isFullyScaled(facts) && isUpdated;
  if (!isReady || caughtUp.size < votersOf(committedConfiguration).length) {
    const unblock = 'Waiting until every member is updated, running and caught up.';
    return proposal({ blockedBy: [gate('CaughtUp', null, message, unblock)], activity });
  }
  return proposal({
    steps: [
      {
        type: 'switch-protocol',
        leader: leader.member.name,
        protocol,
        expectedIndex: committedConfiguration.index,
        because: `spec.replication.protocol is ${protocol}`,
      },
    ],
    activity,
    events: [
      {
        type: 'Normal',
        reason: 'ProtocolSwitched',
        action: 'SwitchProtocol',
        note: `Switching from ${current} to ${protocol}. Commands wait for a moment, and none is lost.`,
      },
    ],
  });
}
