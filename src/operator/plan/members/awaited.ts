/** Reports every desired member that does not participate yet, with the reason. */
import { memberName } from '../../render/names.ts';
import { votersOf } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { answerOf, memberNamed, NOT_LISTENING } from '../observation.ts';
import type { MemberObservation } from '../observation.ts';
import { gate, NOTHING, proposal } from '../proposal.ts';
import type { Gate, Proposal } from '../proposal.ts';

/** A gate reports pods that take longer than this to start. */
export const STARTING_MS = 60_000;

/** @param named gates that are already closed: one for each member is enough, unless it would hide a rejection */
export function planAwaited(facts: Facts, named: readonly Gate[], nowMs: number): Proposal {
  const starting: string[] = [];
  const blockedBy: Gate[] = [];
  for (let ordinal = 0; ordinal < facts.target; ordinal += 1) {
    const name = memberName(facts.shard, ordinal);
    const member = memberNamed(facts.observation, name);
    if (member === null || !isAwaited(facts, member)) continue;
    if (named.some((other) => other.member === name && other.gate !== 'Canary') && !isRejected(facts, member)) continue;
    // It answers, and a gate already says that the members cannot reach each other.
    if (answerOf(member)?.halt === null && named.some((other) => other.gate === 'Reachable' && other.member === null)) continue;
    if (isStarting(facts, member, nowMs)) starting.push(`${name}: ${waitReason(facts, member)}`);
    else blockedBy.push(awaitedGate(facts, member));
  }
  if (starting.length === 0 && blockedBy.length === 0) return NOTHING;
  const activity = starting.length === 0 ? null : { reason: 'Starting' as const, message: `waiting for ${starting.join('; ')}` };
  return proposal({ blockedBy, activity });
}

/** Kubernetes has failed to create its pod or its claim. */
export function isRejected({ observation }: Facts, { pod }: MemberObservation): boolean {
  return pod === null && observation.podCreationFailure !== null;
}

/** Members that answer but are not voters yet are handled by bootstrap.ts and joining.ts. */
function isAwaited({ configuration }: Facts, member: MemberObservation): boolean {
  const status = answerOf(member);
  if (status !== null && status.halt === null) {
    const isVoter = votersOf(configuration ?? { index: 0, members: [] }).some(({ id }) => id === status.memberId);
    return isVoter && member.pod?.ready !== true;
  }
  return true;
}

function isStarting({ observation }: Facts, { pod, claim }: MemberObservation, nowMs: number): boolean {
  if (claim?.classMissing === true) return false;
  if (pod === null) return observation.podCreationFailure === null;
  const sinceMs = pod.notReadySinceMs ?? pod.createdAtMs;
  return sinceMs !== null && nowMs - sinceMs < STARTING_MS;
}

/** Why a member does not participate, as text. */
export function waitReason({ observation }: Facts, member: MemberObservation): string {
  const { pod, claim, node } = member;
  if (claim?.classMissing === true) return `StorageClass ${claim.storageClassName ?? ''} does not exist`;
  if (pod === null) return observation.podCreationFailure ?? 'it has no pod yet';
  if (pod.terminating) return 'its pod is terminating';
  if (pod.problem?.kind === 'pending') return `its pod is Pending (${pod.problem.message})`;
  if (pod.problem !== null) return pod.problem.message;
  if (node.kind === 'silent' && node.reason === NOT_LISTENING) return NOT_LISTENING;
  if (node.kind === 'silent') return `the operator cannot reach it (${node.reason})`;
  const halt = answerOf(member)?.halt ?? null;
  return halt === null ? (pod.sidecarProblem ?? 'it is not ready yet') : `it halted (${halt.reason}): ${halt.message}`;
}

export function awaitedGate(facts: Facts, member: MemberObservation): Gate {
  const [{ name, pod, claim, node }, { namespace }] = [member, facts.cluster.metadata];
  const message = `Waiting for ${name}: ${waitReason(facts, member)}.`;
  if (claim?.classMissing === true)
    return gate('PodStart', name, message, 'Create this StorageClass, or correct spec.storage.storageClassName.');
  if (pod === null)
    return gate(
      'PodStart',
      name,
      message,
      `Fix the problem in the message; see kubectl -n ${namespace} describe statefulset ${name.replace(/-\d+$/, '')}.`,
    );
  if (node.kind === 'silent' && pod.problem === null && !pod.terminating) {
    const lost = pod.ready ? '' : ` If node ${pod.nodeName ?? ''} is permanently lost, delete its Node object.`;
    const unblock = `Allow the operator to connect to port 8080 of the pods: check NetworkPolicies and the service mesh. See also kubectl -n ${namespace} logs ${name}.${lost}`;
    return gate('Reachable', name, message, unblock);
  }
  if (pod.terminating) {
    const taint = `kubectl taint nodes ${pod.nodeName ?? 'NODE'} node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`;
    const unblock = `Waiting for its node to confirm that the pod has stopped. If node ${pod.nodeName ?? ''} is permanently lost, delete its Node object, or run: ${taint}`;
    return gate('DeadMemberEvidence', name, message, unblock);
  }
  return gate(
    'PodStart',
    name,
    message,
    `See kubectl -n ${namespace} describe pod ${name} and kubectl -n ${namespace} logs ${name}.`,
  );
}
