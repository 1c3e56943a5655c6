/**
 * Child objects other than pods: created if missing, updated if they differ, and left alone if another owner has an object of
 * that name.
 */
import type { Facts } from './facts.ts';
import { isUnmanaged, foreignVolumes, hasExistingData, olderClaims } from './past.ts';
import { gate, NOTHING, proposal } from './proposal.ts';
import type { Activity, Gate, Proposal } from './proposal.ts';
import type { Step } from './step.ts';
import { statefulSetName } from '../render/names.ts';
import { copiesPassword } from '../render/users.ts';
import { mayHibernate } from './claim-deletion.ts';

/** Deleting the StorageCluster deletes what it owns, so this is updated even while the cluster is paused. */
export function planSecretOwners({ observation }: Facts): Proposal {
  const steps = observation.secrets.flatMap(({ purpose, name, state, uid }): readonly Step[] => {
    if (state !== 'misowned' || uid === null) return [];
    return [{ type: 'own-secret', purpose, uid, because: `Secret ${name} is kept or deleted together with the volumes` }];
  });
  return proposal({ steps });
}

export function planChildren(facts: Facts): Proposal {
  const { children, secrets } = facts.observation;
  const steps: Step[] = [];
  const blockedBy: Gate[] = [];
  let leaving: string | null = null;
  for (const secret of secrets) {
    if (secret.state === 'missing' && !(secret.purpose === 'client' && copiesPassword(facts.cluster)))
      steps.push({
        type: 'create-secret',
        purpose: secret.purpose,
        because: `Secret ${secret.name} is missing: a new value is generated`,
      });
    if (secret.state === 'leaving') leaving = `Secret ${secret.name}`;
    if (secret.state === 'unusable') blockedBy.push(nameTaken('Secret', secret.name, 'lacks the key that the pods need'));
  }
  for (const { kind, name, state, uid } of children) {
    if (state === 'missing' || state === 'differs')
      steps.push({
        type: 'apply-child',
        kind,
        name,
        because: `${kind} ${name} ${state === 'missing' ? 'is missing' : 'differs from its desired state'}`,
      });
    if (state === 'leaving') leaving = `${kind} ${name}`;
    if (state === 'taken') blockedBy.push(nameTaken(kind, name, 'belongs to another owner'));
    if (state === 'unwanted' && uid !== null)
      steps.push({ type: 'delete-child', kind, name, uid, because: `${kind} ${name} is no longer needed` });
  }
  const statefulSet = planStatefulSet(facts);
  if (facts.observation.statefulSet?.state === 'taken')
    blockedBy.push(nameTaken('StatefulSet', statefulSetName(facts.shard), 'belongs to another owner'));
  if (facts.observation.statefulSet?.state === 'leaving') leaving = `StatefulSet ${statefulSetName(facts.shard)}`;
  const activity = leaving === null ? statefulSet.activity : awaitDeletion(leaving);
  return proposal({ steps: [...steps, ...statefulSet.steps], blockedBy, activity });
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
    const because = `the StatefulSet is missing; it needs ${wanted} pods`;
    return proposal({
      steps: [{ ...change, replicasBefore: null, resourceVersion: null, because }],
      activity: wanted === 0 ? null : { reason: facts.configuration === null ? 'Starting' : 'Waking', message: because },
    });
  }
  const { replicas, resourceVersion, state } = statefulSet;
  if (state === 'taken' || state === 'leaving') return proposal({});
  if (wanted > replicas) {
    const because = `${wanted} pods are needed, the StatefulSet has ${replicas}`;
    return proposal({
      steps: [{ ...change, replicasBefore: replicas, resourceVersion, because }],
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
