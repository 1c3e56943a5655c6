/** Members in maintenance, by annotation (annotations.ts): pods to leave alone, and members that must not lead. */
import type { Facts } from '../facts.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Gate, Proposal } from '../proposal.ts';
import { successorOf } from './succession.ts';

export function isHandsOff({ maintenance }: Facts, name: string): boolean {
  return maintenance.get(name) === 'hands-off';
}

/** @param what what the operator would do otherwise, such as `it would be updated` */
export function maintenanceGate(name: string, what: string): Gate {
  const message = `${name} is in maintenance (hands-off). Otherwise, ${what}.`;
  return gate(
    'Maintenance',
    name,
    message,
    `Remove the annotation quorate.io/maintenance from ${name} or from the StorageCluster.`,
  );
}

/** Transfers leadership away from a member that must not lead; this does not affect the quorum. */
export function planMaintenance(facts: Facts): Proposal {
  const { leader, maintenance, configurationRecorded } = facts;
  if (leader === null || maintenance.get(leader.member.name) !== 'no-leadership') return NOTHING;
  const { name } = leader.member;
  const successor = configurationRecorded ? successorOf(facts, leader, () => true) : null;
  if (successor === null) {
    const message = `${name} is in maintenance (no-leadership) but still leads, because no other member is caught up and ready.`;
    return proposal({ blockedBy: [gate('LeadershipTransfer', name, message, 'Waiting for another member to catch up.')] });
  }
  const because = `${name} is in maintenance (no-leadership)`;
  return proposal({
    steps: [{ type: 'transfer-leadership', leader: name, member: successor.name, id: successor.id, because }],
  });
}
