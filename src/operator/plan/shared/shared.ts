/** Plans the objects that all shards of a cluster share: Secrets, users, certificates, Services and the NetworkPolicy. No step is disruptive. */
import type { StorageCluster } from '../../../api/storage-cluster.ts';
import { copiesPassword } from '../../render/users.ts';
import { awaitDeletion, nameTaken, planChild } from './children.ts';
import type { Observation } from '../observation.ts';
import type { Plan } from '../plan.ts';
import { joined, NOTHING, proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';
import type { SecretObservation, SharedObjects, SharedObservation } from './shared-observation.ts';
import type { Step } from '../step.ts';
import { planTls } from './tls.ts';
import { planPasswordOwners, planUsers } from './users.ts';
import { planWindows } from '../rollout/windows.ts';

export interface PlannedShared {
  readonly observation: SharedObservation;
  readonly plan: Proposal;
}

/** @param nowMs wall time */
export function planShared(
  cluster: StorageCluster,
  objects: SharedObjects,
  shards: readonly Observation[],
  nowMs: number,
): PlannedShared {
  const observation = { ...objects, cluster, members: shards.flatMap(({ members }) => members) };
  return { observation, plan: joined(concernsOf(observation, nowMs)) };
}

function concernsOf(seen: SharedObservation, nowMs: number): readonly Proposal[] {
  const { cluster, secrets, children } = seen;
  if (cluster.metadata.deletionTimestamp !== undefined) return [];
  // Deleting the StorageCluster deletes what it owns, so the owners are updated even while it is paused.
  const owners = [planSecretOwners(secrets), planPasswordOwners(seen)];
  if (cluster.spec.paused) return owners;
  return [
    ...owners,
    planUsers(seen, nowMs),
    planTls(seen, nowMs),
    planWindows(cluster.spec, nowMs),
    ...secrets.map((secret) => planSecret(seen, secret)),
    ...children.map(planChild),
  ];
}

function planSecretOwners(secrets: readonly SecretObservation[]): Proposal {
  const steps = secrets.flatMap(({ purpose, name, state, uid }): readonly Step[] => {
    if (state !== 'misowned' || uid === null) return [];
    return [{ type: 'own-secret', purpose, uid, because: `Secret ${name} is kept or deleted together with the volumes` }];
  });
  return proposal({ steps });
}

function planSecret({ cluster }: SharedObservation, { purpose, name, state }: SecretObservation): Proposal {
  if (state === 'leaving') return proposal({ activity: awaitDeletion(`Secret ${name}`) });
  if (state === 'unusable') return proposal({ blockedBy: [nameTaken('Secret', name, 'lacks the key that the pods need')] });
  if (state !== 'missing' || (purpose === 'client' && copiesPassword(cluster))) return NOTHING;
  return proposal({
    steps: [{ type: 'create-secret', purpose, because: `Secret ${name} is missing: a new value is generated` }],
  });
}

/** The two plans as one, for the status and for `explain`. A deleted claim stays the first thing that users read. */
export function withShared(shard: Plan, shared: Proposal): Plan {
  const urgent = proposal({ blockedBy: shard.blockedBy.filter(({ gate }) => gate === 'ClaimDeletion') });
  return { ...shard, ...joined([urgent, shared, shard]) };
}
