/**
 * `spec.hibernate`: stops all pods at once and keeps volumes and Services. The members to restart later are recorded first (S7),
 * and the archive gets the last writes (last-writes.ts).
 */
import type { Facts } from '../facts.ts';
import { freezeSteps } from '../backups/freeze.ts';
import { awaitsLastWrites } from '../backups/last-writes.ts';
import { NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';

export function planHibernation(facts: Facts): Proposal {
  const { statefulSet, leader, configurationRecorded } = facts;
  if (statefulSet === null) return NOTHING;
  if (awaitsLastWrites(facts.observation)) {
    const message = `archiving the last writes: ${facts.cluster.status?.hibernation?.message ?? 'waiting until all shards can stop'}`;
    return proposal({ steps: freezeSteps(facts), activity: { reason: 'Hibernating', message } });
  }
  const { replicas, resourceVersion } = statefulSet;
  const activity = { reason: 'Hibernating' as const, message: 'stopping all pods; the volumes are kept' };
  if (replicas === 0) return facts.observation.members.some(({ pod }) => pod !== null) ? proposal({ activity }) : NOTHING;
  // If there is a leader, record its committed configuration first: resuming restores exactly that.
  if (leader !== null && !configurationRecorded) return proposal({ activity });
  const because = 'spec.hibernate is set';
  return proposal({
    steps: [{ type: 'apply-stateful-set', replicas: 0, replicasBefore: replicas, resourceVersion, because }],
    activity,
  });
}
