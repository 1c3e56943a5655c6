/**
 * Gives running pods the resources of the new template, one at a time. That restarts nothing, so it needs no margin and no window. A pod
 * for which it fails stays outdated, and the rolling update replaces it.
 */
import type { JsonObject } from '../../../base/json.ts';
import type { Facts } from '../facts.ts';
import { answerOf } from '../observation.ts';
import type { MemberObservation } from '../observation.ts';
import { isSteady } from './outdated.ts';
import { proposal } from '../proposal.ts';
import type { Proposal } from '../proposal.ts';

/** A pod that differs from the current template only in its resources. */
export interface PodResize {
  readonly member: string;
  readonly uid: string;
  readonly resourceVersion: string;
  /** Of the current template. */
  readonly revision: string;
  /** Those of the template, or those to which a pending resize goes back. */
  readonly resources: JsonObject;
  /** `asked`: the spec of the pod has the resources. `pending`: its machine has no room for them. `given`: its container has them. */
  readonly state: 'possible' | 'asked' | 'pending' | 'given';
  readonly inProgressSinceMs: number | null;
  /** Null if the memory limit doesn't change. */
  readonly newMemoryBytes: number | null;
}

const RESIZE_MS_MAX = 60_000;
/** The kernel rounds a limit down to its pages. */
const ROUNDING_BYTES_MAX = 64 * 1024;

/** Null if none of these members can be resized. */
export function planResize(facts: Facts, outdated: readonly MemberObservation[], nowMs: number): Proposal | null {
  const resizes = outdated.flatMap((member) => {
    const resize = facts.observation.resizes?.find((each) => each.member === member.name);
    const runs = member.pod?.terminating === false && member.ordinal < facts.target && isSteady(facts, member);
    return resize !== undefined && runs && !hasFailed(resize, member, nowMs) ? [resize] : [];
  });
  const next = resizes.find(({ state }) => state !== 'possible') ?? resizes[0];
  if (next === undefined) return null;
  const { member, uid, resourceVersion, revision, resources } = next;
  const activity = { reason: 'Updating' as const, message: `resizing ${member} without a restart` };
  if (next.state === 'asked') return proposal({ activity });
  if (next.state === 'given') {
    const because = `${member} runs with the resources of the new template`;
    return proposal({ activity, steps: [{ type: 'mark-pod-updated', member, uid, revision, because }] });
  }
  // Otherwise, the pod would keep asking for the resources after they are taken out of the spec.
  const isTakenBack = next.state === 'pending';
  const because = isTakenBack
    ? `the machine of ${member} has no room, so its resize is taken back`
    : `${member} only lacks the resources of the new template`;
  const step = { type: 'resize-pod', member, uid, resourceVersion, revision, resources, isTakenBack, because } as const;
  return proposal({ activity, steps: [step] });
}

function hasFailed({ state, inProgressSinceMs, newMemoryBytes }: PodResize, member: MemberObservation, nowMs: number): boolean {
  if (state === 'asked' && nowMs - (inProgressSinceMs ?? nowMs) > RESIZE_MS_MAX) return true;
  if (newMemoryBytes === null) return false;
  const followedBytes = answerOf(member)?.cache?.memoryLimitBytes;
  return followedBytes === undefined || (state === 'given' && newMemoryBytes - followedBytes >= ROUNDING_BYTES_MAX);
}
