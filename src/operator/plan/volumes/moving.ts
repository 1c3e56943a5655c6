/** Removes the next member whose volume a volume change replaces. replacing.ts then gives it a new claim. */
import type { NodeMember } from '../../../api/node-status.ts';
import { planRemoval, replacing } from '../members/dead-members.ts';
import type { Facts } from '../facts.ts';
import { isHandsOff, maintenanceGate } from '../members/maintenance.ts';
import type { ConfirmedLeader, MemberObservation } from '../observation.ts';
import { isFullyScaled, isSteady } from '../rollout/outdated.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import { gateOf } from '../rollout/rolling.ts';

/** Voters go one at a time, the leader last, and only while all others are healthy. Null if none has to. */
export function planMove(facts: Facts): Proposal | null {
  const { volumeChange, leader, cluster, observation } = facts;
  if (volumeChange?.mayReplace !== true || volumeChange.remaining.length === 0 || leader === null) return null;
  const { remaining, movesWithoutExtra } = volumeChange;
  if (cluster.spec.update.strategy === 'Paused') {
    const message = `${remaining.join(', ')} still have to move to new volumes.`;
    return proposal({ blockedBy: [gate('UpdatePaused', null, message, 'Set spec.update.strategy to Rolling.')] });
  }
  if (!isFullyScaled(facts) || facts.target < cluster.spec.replicas + (movesWithoutExtra ? 0 : 1)) return NOTHING;
  const free = observation.members.filter(({ name }) => remaining.includes(name) && !isHandsOff(facts, name));
  const next = free.find((member) => !isSteady(facts, member)) ?? free.find(({ name }) => name !== leader.member.name) ?? free[0];
  const listed = leader.replication.committedConfiguration.members.find(({ name }) => name === next?.name);
  if (listed === undefined)
    return proposal({ blockedBy: remaining.map((name) => maintenanceGate(name, 'it would be replaced')) });
  const awaited = observation.members.find((member) => member !== next && !isSteady(facts, member));
  return awaited === undefined ? removal(facts, leader, listed) : proposal({ blockedBy: [gateOf(facts, awaited)] });
}

/** Of two voters, neither can restart without an outage. So one that isn't ready leaves first, and joins again afterwards. */
export function planLeaveForRestart(facts: Facts, failed: readonly MemberObservation[]): Proposal | null {
  const { leader } = facts;
  const voters = leader?.replication.committedConfiguration.members.filter(({ role }) => role === 'voter') ?? [];
  const listed = voters.find(({ name }) => name === failed[0]?.name);
  if (leader === null || voters.length !== 2 || facts.target !== 2 || failed.length > 1 || listed === undefined) return null;
  const because = `${listed.name} has to restart, which would cost the quorum of two voters`;
  return replacing(planRemoval(facts, leader, listed, { because, countedOnly: null }));
}

/** The spec has changed again, so this copy would be wasted. */
export function planUnfitLearner(facts: Facts): Proposal | null {
  const { volumeChange, leader } = facts;
  if (volumeChange?.mayReplace !== true || leader === null) return null;
  const learner = leader.replication.committedConfiguration.members.find(
    ({ name, role }) => role !== 'voter' && volumeChange.unfit.has(name) && !isHandsOff(facts, name),
  );
  return learner === undefined ? null : removal(facts, leader, learner);
}

function removal(facts: Facts, leader: ConfirmedLeader, listed: NodeMember): Proposal {
  const because = facts.volumeChange?.unfit.get(listed.name) ?? '';
  return replacing(planRemoval(facts, leader, listed, { because, countedOnly: null }));
}
