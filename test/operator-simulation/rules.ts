/**
 * Compares each action of the operator with the true state before it takes effect, and names the rule in
 * docs/how-it-works/safety.md that it violates. Shares no code with the planner. The input comes from truth.ts, or from a test
 * that invents a violation.
 */
import type { Action } from './actions.ts';
import { needPods, ordinalOf, quorumOf, votersOf } from './scene.ts';
import type { MemberScene, Scene } from './scene.ts';

/** The pass that the action belongs to, and what was in progress at that time. */
export interface Circumstances {
  /** When the pass that the action belongs to began. */
  readonly passBeganAtMs: number;
  /** When a user last changed spec. */
  readonly specChangedAtMs: number;
  /** Members that the operator evicted and that are not back yet. */
  readonly inFlight: readonly string[];
  /** The id of the member on the claim's volume. Null if there is none or it is unknown. */
  readonly memberOfClaim: (claim: string) => string | null;
}

/** Describes the violation. Null if there is none. */
export function checkAction(act: Action, scene: Scene, circumstances: Circumstances): string | null {
  switch (act.type) {
    case 'evict':
      return checkEviction(act, scene, circumstances);
    case 'delete-pod':
      return checkPodDeletion(act, scene);
    case 'delete-claim':
      return checkClaimDeletion(act, scene, circumstances);
    case 'apply-stateful-set':
      return checkStatefulSet(act, scene, circumstances);
    case 'delete-stateful-set':
      return act.propagation === 'Orphan' ? null : 'S7: a StatefulSet is deleted with its pods';
    case 'set-finalizers':
      return 'S4: a finalizer is set, so kubectl delete would wait for an operator';
    case 'remove':
      return withoutIndex(act.expectedIndex) ?? checkRemoval(act, scene, circumstances);
    case 'add-learner':
      return withoutIndex(act.expectedIndex) ?? checkAddition(act, scene);
    case 'promote':
      return withoutIndex(act.expectedIndex);
    case 'bootstrap':
      return checkBootstrap(act, scene);
    case 'join':
      return checkLeaderHint(act, scene);
    case 'status':
      return act.clusterId === null ? null : checkIdentity(act.clusterId, scene);
    // world-rules.ts checks it against the other shards.
    case 'remove-shard':
    case 'shard-status':
    case 'transfer':
    case 'lease':
    case 'event':
    case 'other':
      return null;
  }
}

function withoutIndex(expectedIndex: number | null): string | null {
  return expectedIndex === null ? 'S1: a change does not name the configuration that it is based on' : null;
}

function checkEviction(
  { pod, uid }: Extract<Action, { type: 'evict' }>,
  scene: Scene,
  { passBeganAtMs, specChangedAtMs, inFlight }: Circumstances,
): string | null {
  if (uid === null) return `S8: ${pod} is evicted by name`;
  const voters = votersOf(scene);
  const victim = voters.find(({ name }) => name === pod);
  if (victim === undefined || voters.length === 1) return null;
  const others = inFlight.filter((name) => name !== pod);
  if (others.length > 0) return `S8: ${pod} is evicted while ${others.join(', ')} is still restarting`;
  const size = scene.members?.length ?? 0;
  const hasExtraVoter = scene.resource?.changesVolumes === true && size === voters.length && size === scene.resource.replicas + 1;
  if (size !== scene.resource?.replicas && !hasExtraVoter && specChangedAtMs < passBeganAtMs && !victim.isBroken)
    return `S8: ${pod} is evicted during scaling: ${size} members of ${scene.resource?.replicas ?? 0}`;
  const margin = voters.filter((voter) => voter !== victim && isAvailable(voter)).length;
  if (margin < quorumOf(voters.length))
    return `S8: ${pod} is evicted, although without it only ${margin} of ${voters.length} voters are caught up`;
  if (victim.leadsSinceMs !== null && victim.leadsSinceMs < passBeganAtMs)
    return `S8: ${pod} is evicted although it is the leader`;
  return null;
}

function isAvailable({ isCaughtUp, isGoing }: MemberScene): boolean {
  return isCaughtUp && !isGoing;
}

function checkPodDeletion({ pod, uid }: Extract<Action, { type: 'delete-pod' }>, scene: Scene): string | null {
  if (uid === null) return `S8: ${pod} is deleted by name`;
  const member = scene.members?.find(({ name }) => name === pod);
  if (member === undefined || !isAvailable(member) || member.evidence !== null) return null;
  return `S8: ${pod} is deleted as broken, although it is healthy`;
}

function checkClaimDeletion(
  { claim, uid }: Extract<Action, { type: 'delete-claim' }>,
  scene: Scene,
  { memberOfClaim }: Circumstances,
): string | null {
  if (uid === null) return `S4: claim ${claim} is deleted by name`;
  const id = memberOfClaim(claim);
  const listed = scene.members?.find((member) => member.id === id);
  if (listed !== undefined) return `S4: claim ${claim} is deleted, and ${listed.name} (${listed.id}) on it is a member`;
  return null;
}

function checkStatefulSet(
  { replicas, retention }: Extract<Action, { type: 'apply-stateful-set' }>,
  scene: Scene,
  { passBeganAtMs, specChangedAtMs }: Circumstances,
): string | null {
  if (retention !== null && retention !== 'Retain/Retain') return `S4: the StatefulSet's own retention is ${retention}`;
  if (replicas === null) return null;
  const without = needPods(scene).find(({ name }) => ordinalOf(name) >= replicas)?.name;
  if (without === undefined) return null;
  if (replicas < (scene.replicas ?? 0))
    return `S1: the StatefulSet is scaled down to ${replicas} pods, but ${without} is still a member`;
  // Only the spec says which volumes may be opened, and this pass still uses the previous spec.
  if (specChangedAtMs >= passBeganAtMs) return null;
  return `S7: the StatefulSet gets only ${replicas} pods, although ${without} is also a member`;
}

function checkRemoval({ id }: Extract<Action, { type: 'remove' }>, scene: Scene, { inFlight }: Circumstances): string | null {
  const member = scene.members?.find((listed) => listed.id === id);
  if (member === undefined) return null;
  const isWanted = ordinalOf(member.name) < (scene.resource?.replicas ?? 0);
  if (isWanted && member.evidence === null)
    return `S9: ${member.name} (${id}) is removed, although nothing proves that it is dead`;
  if (member.role === 'learner') return null;
  const left = votersOf(scene).filter((voter) => voter !== member);
  const margin = left.filter(isAvailable).length;
  if (margin < quorumOf(left.length)) return `S9: without ${member.name} ${margin} of ${left.length} voters are caught up`;
  const others = inFlight.filter((name) => name !== member.name);
  if (isAvailable(member) && others.length > 0)
    return `S8: ${member.name} is removed while ${others.join(', ')} is still restarting`;
  return null;
}

function checkAddition({ id, name }: Extract<Action, { type: 'add-learner' }>, scene: Scene): string | null {
  if (scene.removed.has(id)) return `S3: ${name} is added under the removed id ${id}`;
  // This is a repeated request whose first answer was lost. The configuration has changed since, so the node rejects it.
  const before = scene.members?.find((member) => member.name === name && member.id !== id);
  if (before !== undefined) return `S9: ${name} is added under ${id} before ${before.id} is removed`;
  return null;
}

function checkBootstrap(act: Extract<Action, { type: 'bootstrap' }>, scene: Scene): string | null {
  const foreign = checkIdentity(act.clusterId, scene);
  if (foreign !== null) return foreign;
  const written = scene.resource?.bootstrap ?? null;
  if (written === null || written.epoch !== act.epoch || membersText(written.members) !== membersText(act.members))
    return `S6: a node receives the initial members of epoch ${act.epoch}, which are not in status`;
  const isRequested = scene.resource?.retryBootstrap === String(act.epoch - 1);
  const before = scene.bootstraps.get(act.clusterId);
  if (before !== undefined && before !== membersText(act.members) && !isRequested)
    return `S6: cluster ${act.clusterId} is created again with other members`;
  return null;
}

export function membersText(members: readonly { readonly id: string; readonly name: string }[]): string {
  return members
    .map(({ id, name }) => `${name}=${id}`)
    .sort()
    .join();
}

/**
 * S3: only a leader can confirm a removal, so the node must learn which member leads. A leader that was removed in the meantime
 * can't answer.
 */
function checkLeaderHint({ clusterId, leader }: Extract<Action, { type: 'join' }>, scene: Scene): string | null {
  const foreign = checkIdentity(clusterId, scene);
  if (foreign !== null || leader === null || scene.removed.has(leader.id)) return foreign;
  const isMember = scene.members?.some(({ id, name }) => id === leader.id && name === leader.name) === true;
  return isMember ? null : `S3: a node is told to ask ${leader.name} (${leader.id}), which is not a member`;
}

/** S5: a node may open only the resource's own cluster or the one that it adopts. */
function checkIdentity(clusterId: string, { resource }: Scene): string | null {
  if (resource === null || clusterId === resource.uid || clusterId === resource.adoptClusterId) return null;
  return `S5: cluster ${clusterId} is opened by a resource that neither owns nor adopts it`;
}
