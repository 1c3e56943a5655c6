/**
 * In a cluster with several shards, a shard disrupts healthy members only while it has its turn (sharding.ts). Repairs never
 * wait for it.
 */
import type { Facts } from '../facts.ts';
import { gate, proposal } from '../proposal.ts';
import type { Gate, Proposal } from '../proposal.ts';
import type { ActionType } from '../step.ts';

const needsTurn: ReadonlySet<ActionType> = new Set(['evict-pod', 'remove-member', 'transfer-leadership', 'switch-protocol']);

/** The text is constant, or each turn would change every shard's status. */
const TURN_GATE = gate(
  'ShardTurn',
  null,
  'This shard has to restart or remove a member, but other shards are being changed, or slots are moving.',
  'Waiting for what status.sharding shows. To change more shards at once, raise spec.disruptionsMax.',
);

export function inTurn({ observation }: Facts, planned: Proposal): Proposal {
  if (observation.otherShards?.hasTurn !== false) return planned;
  const held = heldBack(planned, TURN_GATE);
  return held === planned ? planned : { ...held, wantsTurn: true };
}

/** An update has no steps while its template is withheld, but needs the turn to get it released (new-pods.ts). */
export function askForTurn({ observation }: Facts): Proposal {
  return proposal(observation.otherShards?.hasTurn === false ? { blockedBy: [TURN_GATE], wantsTurn: true } : {});
}

/** A template that failed in one shard is not tried in the next. */
export function unlessFailedElsewhere({ observation, cluster, statefulSet }: Facts, update: Proposal): Proposal {
  const shard = observation.otherShards?.rolledBack ?? null;
  if (shard === null || (observation.statefulSet?.rolledBack ?? null) !== null) return update;
  const revision = observation.shard.status.lastHealthyTemplate?.revision;
  // It has finished that update, and may still have to move to new volumes.
  if (
    revision !== undefined &&
    revision === statefulSet?.updateRevision &&
    observation.members.every(({ pod }) => pod === null || pod.revision === revision)
  )
    return update;
  // Otherwise, a pod that is deleted for any reason would come back with the failed template.
  if (
    statefulSet?.updateRevision &&
    revision !== undefined &&
    revision !== statefulSet.updateRevision &&
    observation.members.every(({ pod }) => pod === null || pod.revision === revision)
  ) {
    const { replicas, resourceVersion } = statefulSet;
    const rolledBack = {
      generation: cluster.metadata.generation,
      member: `a member of shard ${shard}`,
      reason: 'see the status of that shard',
    };
    const because = `the update was rolled back in shard ${shard}`;
    return proposal({ steps: [{ type: 'roll-back', revision, replicas, resourceVersion, rolledBack, because }] });
  }
  const message = `The update is on hold, because it was rolled back in shard ${shard}.`;
  const held = heldBack(update, gate('RolledBack', null, message, 'Correct the version, image or podTemplate.'));
  return held === update ? update : { ...held, activity: null };
}

function heldBack(planned: Proposal, closed: Gate): Proposal {
  if (!planned.steps.some(({ type }) => needsTurn.has(type))) return planned;
  return { ...planned, steps: [], events: [], blockedBy: [...planned.blockedBy, closed] };
}
