/**
 * Child objects other than pods: created if missing, updated if they differ, and left alone if another owner has an object of
 * that name.
 */
import type { Facts } from '../facts.ts';
import { stepsToWake } from '../rollout/new-pods.ts';
import type { ChildObservation } from '../observation.ts';
import { isUnmanaged, foreignVolumes, hasExistingData, olderClaims } from '../members/past.ts';
import { gate, joined, NOTHING, proposal } from '../proposal.ts';
import type { Activity, Gate, Proposal } from '../proposal.ts';
import { statefulSetName } from '../../render/names.ts';
import { mayHibernate } from '../volumes/claim-deletion.ts';
import { provenAttributesClass } from '../volumes/volume-attributes.ts';
import { newVolumeSize } from '../volumes/volume-size.ts';

/** Those of one shard. */
export function planChildren(facts: Facts): Proposal {
  const { children, statefulSet } = facts.observation;
  const isForeign = statefulSet?.state === 'taken' || statefulSet?.state === 'leaving';
  const name = statefulSetName(facts.shard);
  const own = isForeign ? planChild({ ...statefulSet, kind: 'StatefulSet', name }) : planStatefulSet(facts);
  return joined([...children.map(planChild), own]);
}

export function planChild({ kind, name, state, uid }: ChildObservation): Proposal {
  if (state === 'missing' || state === 'differs') {
    const because = `${kind} ${name} ${state === 'missing' ? 'is missing' : 'differs from its desired state'}`;
    return proposal({ steps: [{ type: 'apply-child', kind, name, because }] });
  }
  if (state === 'leaving') return proposal({ activity: awaitDeletion(`${kind} ${name}`) });
  if (state === 'taken') return proposal({ blockedBy: [nameTaken(kind, name, 'belongs to another owner')] });
  if (state !== 'unwanted' || uid === null) return NOTHING;
  return proposal({ steps: [{ type: 'delete-child', kind, name, uid, because: `${kind} ${name} is no longer needed` }] });
}

/**
 * The StatefulSet is created with, or scaled up to, the number of pods that S7 requires. A new template is applied at any time,
 * since OnDelete restarts no pods.
 */
function planStatefulSet(facts: Facts): Proposal {
  if (isUnmanaged(facts)) return NOTHING;
  const { statefulSet } = facts.observation;
  const wanted = baseReplicas(facts);
  const change = { type: 'apply-stateful-set', replicas: wanted } as const;
  if (statefulSet === null) {
    const attributesClass = provenAttributesClass(facts);
    const because = `the StatefulSet is missing; it needs ${wanted} pods`;
    return proposal({
      steps: [
        {
          ...change,
          replicasBefore: null,
          resourceVersion: null,
          claimSize: newVolumeSize(facts.observation),
          ...(attributesClass !== undefined && { attributesClass }),
          because,
        },
      ],
      activity: wanted === 0 ? null : { reason: facts.configuration === null ? 'Starting' : 'Waking', message: because },
    });
  }
  const { replicas, resourceVersion, state } = statefulSet;
  if (wanted > replicas) {
    const because = `${wanted} pods are needed, the StatefulSet has ${replicas}`;
    return proposal({
      steps: stepsToWake(facts, { ...change, replicasBefore: replicas, resourceVersion, because }),
      activity: { reason: facts.configuration === null ? 'Starting' : 'Waking', message: because },
    });
  }
  if (state === 'current') return proposal({});
  const because = 'the StatefulSet differs from its desired state';
  return proposal({ steps: [{ ...change, replicas, replicasBefore: replicas, resourceVersion, because }] });
}

export function awaitDeletion(child: string): Activity {
  return { reason: 'Starting', message: `waiting until ${child} of the previous StorageCluster is deleted` };
}

export function nameTaken(kind: string, name: string, what: string): Gate {
  return gate(
    'NameTaken',
    null,
    `${kind} ${name} ${what}; it was not changed.`,
    `Delete or rename that ${kind}, or give this StorageCluster another name.`,
  );
}

/**
 * Never fewer than exist now, because reducing them requires a membership change (scaling.ts), hibernation or foreign volumes.
 * Before a cluster is created, if there is no old data, all initial members start together.
 */
function baseReplicas(facts: Facts): number {
  const { shard, observation, podsMin, target } = facts;
  const current = observation.statefulSet?.replicas ?? podsLeftInPlace(facts);
  if (mayHibernate(facts)) return current;
  if (foreignVolumes(facts).length > 0 || olderClaims(facts).length > 0) return current;
  const isNew = facts.identity === null && !hasExistingData(facts) && shard.adoptClusterId === undefined;
  return Math.max(current, podsMin, isNew ? target : 0);
}

/** A StatefulSet that is recreated around its pods takes over all of them. */
function podsLeftInPlace({ observation }: Facts): number {
  return observation.members.reduce((pods, { pod, ordinal }) => (pod?.orphaned === true ? Math.max(pods, ordinal + 1) : pods), 0);
}
