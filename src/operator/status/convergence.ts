/**
 * The conditions Reconciling and Stalled, by which Flux and other users of kstatus decide whether to keep waiting. At most one is
 * True. They only report: the operator keeps trying while a cluster is stalled.
 */
import { conditionOf } from '../../api/phase.ts';
import type { BlockingGate, ConditionReason } from '../../api/storage-cluster.ts';
import type { Gate } from '../plan/proposal.ts';
import type { Finding, Snapshot } from './conditions.ts';

/** The default `progressDeadlineSeconds` of a Deployment. */
export const PROGRESS_DEADLINE_MS = 600_000;

/** `Blocked`: only a person can open the gate. `ProgressDeadlineExceeded`: it usually opens soon, but may never open. */
export const stallingGates: Partial<Record<BlockingGate, ConditionReason<'Stalled'>>> = {
  InitialMembers: 'Blocked',
  NameTaken: 'Blocked',
  ValidUsers: 'Blocked',
  RolledBack: 'Blocked',
  VolumeExpansion: 'Blocked',
  VolumeSize: 'Blocked',
  ValidWindows: 'Blocked',
  ForeignVolumes: 'Blocked',
  ExpectedVolumes: 'ProgressDeadlineExceeded',
  Certificate: 'ProgressDeadlineExceeded',
  ClaimDeletion: 'ProgressDeadlineExceeded',
  ConfirmedLeader: 'ProgressDeadlineExceeded',
  DeadMemberEvidence: 'ProgressDeadlineExceeded',
  ExtraMember: 'ProgressDeadlineExceeded',
  VolumeAttributes: 'ProgressDeadlineExceeded',
  Eviction: 'ProgressDeadlineExceeded',
  FeatureLevel: 'ProgressDeadlineExceeded',
  LeadershipTransfer: 'ProgressDeadlineExceeded',
  PodStart: 'ProgressDeadlineExceeded',
  Reachable: 'ProgressDeadlineExceeded',
  Rejected: 'ProgressDeadlineExceeded',
  ShardRoom: 'Blocked',
  SlotMove: 'ProgressDeadlineExceeded',
  SlotOwner: 'ProgressDeadlineExceeded',
};

/** These also occur during restarts, elections and replacements, so the gates decide. */
const passingProblems: ReadonlySet<ConditionReason<'Degraded'>> = new Set([
  'MembersNotReady',
  'MembersUnreachable',
  'MembersHalted',
  'NoQuorum',
  'VolumesTerminating',
]);

/** A change in progress may be the fix for these. */
const fixableProblems: ReadonlySet<ConditionReason<'Degraded'>> = new Set([
  'Full',
  'WritesStopped',
  'DiskDamaged',
  'ClockSkew',
  'StateDiverged',
]);

export function convergence(
  snapshot: Snapshot,
  ready: Finding<'Ready'>,
  degraded: Finding<'Degraded'>,
  nowMs: number,
): { readonly Reconciling: Finding<'Reconciling'>; readonly Stalled: Finding<'Stalled'> } {
  const remaining = remainingWork(snapshot, ready);
  const stalled = stalledByProblem(degraded, remaining !== null) ?? (remaining === null ? null : stalledByGate(snapshot, nowMs));
  if (stalled !== null)
    return { Reconciling: { status: 'False', reason: 'Stalled', message: 'See the condition Stalled.' }, Stalled: stalled };
  return {
    Reconciling: reconciling(snapshot, remaining),
    Stalled: { status: 'False', reason: 'NotStalled', message: 'No lasting failure was found.' },
  };
}

function reconciling({ facts }: Snapshot, remaining: string | null): Finding<'Reconciling'> {
  if (facts.cluster.spec.paused) return { status: 'False', reason: 'Paused', message: 'spec.paused is set.' };
  if (remaining !== null) return { status: 'True', reason: 'InProgress', message: remaining };
  return { status: 'False', reason: 'Reconciled', message: 'The operator has applied the spec.' };
}

function remainingWork({ facts, plan }: Snapshot, ready: Finding<'Ready'>): string | null {
  if (plan.activity !== null) return plan.activity.message;
  const isStopped = ready.reason === 'Hibernated' && facts.observation.members.every(({ pod }) => pod === null);
  if (ready.status !== 'True' && !isStopped) return ready.message;
  return plan.steps.find(({ type }) => type === 'apply-child' || type === 'delete-child')?.because ?? null;
}

function stalledByProblem({ status, reason, message }: Finding<'Degraded'>, isChanging: boolean): Finding<'Stalled'> | null {
  if (status !== 'True' || (isChanging && (passingProblems.has(reason) || fixableProblems.has(reason)))) return null;
  return { status: 'True', reason: reason === 'ReconcileFailed' || reason === 'UpgradeRequired' ? reason : 'Degraded', message };
}

function stalledByGate(snapshot: Snapshot, nowMs: number): Finding<'Stalled'> | null {
  for (const gate of snapshot.gates) {
    const reason = stallingGates[gate.gate];
    if (reason === undefined) continue;
    if (reason === 'Blocked' || isOverdue(snapshot, gate, nowMs))
      return { status: 'True', reason, message: `${gate.message} ${gate.unblock}` };
  }
  return null;
}

/** A stalled cluster gets a new deadline when its spec changes. Otherwise, the change that fixes it would be reported as failed. */
function isOverdue({ facts }: Snapshot, { gate, member }: Gate, nowMs: number): boolean {
  const { conditions = [], blockedBy = [], observedGeneration } = facts.shard.status;
  if (observedGeneration !== facts.cluster.metadata.generation) return false;
  const isOld = (time: string | undefined): boolean => time !== undefined && nowMs - Date.parse(time) >= PROGRESS_DEADLINE_MS;
  if (!isOld(blockedBy.find((closed) => closed.gate === gate && (closed.member ?? null) === member)?.since)) return false;
  return (
    conditionOf(conditions, 'Stalled')?.status === 'True' || isOld(conditionOf(conditions, 'Reconciling')?.lastTransitionTime)
  );
}
