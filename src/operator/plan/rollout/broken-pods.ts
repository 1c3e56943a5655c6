/**
 * A fix always reaches a broken pod (S8). If a pod crashes, waits, is pending or reports that it halted, and no peer counts it as
 * participating, it is deleted by UID regardless of the quorum margin, as soon as its StatefulSet has a new template for it.
 * Otherwise, the fix for a typo in an image name would wait for the pod to become ready, which the typo prevents.
 */
import { ANNOTATIONS } from '../../../api/storage-cluster.ts';
import { losesVolume } from '../volumes/claim-deletion.ts';
import { countsForPeers } from '../members/evidence.ts';
import { votersOf } from '../facts.ts';
import type { Facts } from '../facts.ts';
import { isHandsOff, maintenanceGate } from '../members/maintenance.ts';
import { answerOf } from '../observation.ts';
import type { MemberObservation, PodProblem } from '../observation.ts';
import { gate, proposal } from '../proposal.ts';
import type { Gate, Proposal } from '../proposal.ts';
import { outdatedMembers } from './outdated.ts';

/** A gate reports pods that are pending for longer than this. Scheduling and pulling an image take some time. */
export const PENDING_REPORTED_MS = 60_000;

/** A pod with the held template would only get it again. */
export function membersWithNewTemplate(facts: Facts): readonly MemberObservation[] {
  return (outdatedMembers(facts) ?? []).filter(({ pod }) => pod?.revision !== facts.statefulSet?.heldRevision);
}

export function planBrokenPods(facts: Facts, nowMs: number): Proposal {
  const outdated = membersWithNewTemplate(facts);
  const blockedBy: Gate[] = [];
  for (const member of facts.observation.members) {
    const { pod, name } = member;
    const why = pod === null || pod.terminating ? null : reasonBroken(member);
    if (pod === null || why === null || countsForPeers(facts.observation, name)) continue;
    // The claim only exists as long as this pod; claim-deletion.ts adds the gate.
    if (losesVolume(facts, member)) continue;
    const awaited = outdated.includes(member) && mayStillServe(member) ? awaitedBefore(facts, member) : null;
    if (awaited !== null) {
      const message = `${awaited} was stopped and has not answered since. ${name} may still be serving, although the operator cannot reach it.`;
      blockedBy.push(gate('CaughtUp', name, message, `Waiting for ${awaited}. If ${name} is broken, delete its pod.`));
    } else if (outdated.includes(member) && isHandsOff(facts, name)) {
      blockedBy.push(maintenanceGate(name, 'its broken pod would be restarted with the new template'));
    } else if (outdated.includes(member)) {
      const because = `${name} is broken (${why}) and its template has changed, so it is restarted with the new one`;
      return proposal({
        steps: [{ type: 'delete-broken-pod', member: name, uid: pod.uid, because }],
        activity: { reason: 'Updating', message: because },
      });
    }
    const isYoung = pod.notReadySinceMs === null || nowMs - pod.notReadySinceMs < PENDING_REPORTED_MS;
    // awaited.ts then reports what the pod is waiting for.
    if (member.claim?.classMissing === true) continue;
    if (pod.problem !== null && (pod.problem.kind !== 'pending' || !isYoung))
      blockedBy.push(podStart(facts, member, pod.problem));
  }
  return proposal({ blockedBy });
}

/** Broken, and not just starting. */
export function staysBroken(member: MemberObservation, nowMs: number): boolean {
  const { pod } = member;
  if (pod === null || pod.terminating || reasonBroken(member) === null) return false;
  return pod.problem?.kind !== 'pending' || nowMs - (pod.notReadySinceMs ?? nowMs) >= PENDING_REPORTED_MS;
}

/** The reported container state may be outdated: perhaps only the operator cannot reach the machine. */
function mayStillServe({ pod, node }: MemberObservation): boolean {
  return node.kind === 'silent' && pod?.problem?.kind === 'crashing';
}

/** Another voter that is stopping or starting and has not answered yet: deleting both could cost the quorum. */
function awaitedBefore({ observation, configuration }: Facts, { name }: MemberObservation): string | null {
  const voters = votersOf(configuration ?? { index: 0, members: [] }).filter((voter) => voter.name !== name);
  const isAwaited = ({ pod, node }: MemberObservation): boolean =>
    node.kind !== 'answered' && (pod === null || pod.terminating || pod.problem === null || pod.problem.kind === 'pending');
  return voters.find((voter) => observation.members.some((other) => other.name === voter.name && isAwaited(other)))?.name ?? null;
}

/** Why a pod is broken; null if it is not. A member that answers and has not halted is running. */
function reasonBroken(member: MemberObservation): string | null {
  const status = answerOf(member);
  if (status !== null) return status.halt === null ? null : `halted: ${status.halt.reason}`;
  return member.pod?.problem ? `${member.pod.problem.kind}: ${member.pod.problem.message}` : null;
}

function podStart({ cluster }: Facts, { name, claim }: MemberObservation, { kind, message }: PodProblem): Gate {
  const { namespace } = cluster.metadata;
  const see = `See kubectl -n ${namespace} describe pod ${name}`;
  const closed = (unblock: string): Gate => gate('PodStart', name, `${name} does not start: ${message}`, unblock);
  if (kind !== 'pending') return closed(`${see}; a corrected spec is applied to it immediately.`);
  if (claim === null || claim.volumeName === null) return closed(`${see}.`);
  const replace = `kubectl -n ${namespace} annotate --overwrite stc ${cluster.metadata.name} ${ANNOTATIONS.replace}=${claim.memberId ?? name}`;
  return closed(
    `${see}. If its volume is local to a node that was drained, uncordon that node, or move the member to a new volume with: ${replace} (if the node is permanently lost, delete its Node or taint it with node.kubernetes.io/out-of-service).`,
  );
}
