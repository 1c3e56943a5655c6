/**
 * Why a step failed, and whether to report it. Many failures only mean that something changed meanwhile, which the next reconcile
 * handles.
 */
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import type { KubernetesApiError, KubernetesApiErrorKind } from '../../system/kubernetes/errors.ts';
import type { NodeFailure } from '../observe/node-client.ts';
import { gate } from '../plan/proposal.ts';
import type { Gate } from '../plan/proposal.ts';
import type { Step } from '../plan/step.ts';
import { stepText } from '../plan/step-text.ts';
import { CERTIFICATE_TYPE } from '../render/tls.ts';

export class NodeCallError extends Error {
  override readonly name = 'NodeCallError';
  readonly code = 'NODE_CALL_FAILED';
  readonly failure: NodeFailure;

  constructor(member: string, failure: NodeFailure) {
    super(`${member}: ${failure.code}: ${failure.message}`);
    this.failure = failure;
  }
}

/** The volume that a step needs was deleted, or another claim uses it. */
export class VolumeLostError extends Error {
  override readonly name = 'VolumeLostError';
  readonly code = 'VOLUME_LOST';

  constructor(volume: string) {
    super(`volume ${volume} no longer exists or belongs to another claim`);
  }
}

/** The objects on which a step was planned have changed. */
export class OutdatedStepError extends Error {
  override readonly name = 'OutdatedStepError';
  override readonly message = 'the objects have changed since this step was planned';
  readonly code = 'STEP_OUTDATED';
}

export interface StepFailure {
  readonly message: string;
  /** The next reconcile resolves it, so there is nothing to report. */
  readonly isPassing: boolean;
  /** The gate that blocks the step, for status, if known. */
  readonly gate: Gate | null;
  readonly error: unknown;
}

/** Rethrows unexpected errors, which are bugs. */
export function failureOf(step: Step, error: unknown, namespace: string): StepFailure {
  if (error instanceof VolumeLostError || error instanceof OutdatedStepError)
    return { message: error.message, isPassing: true, gate: null, error };
  if (!(error instanceof NodeCallError) && !isKubernetesApiError(error)) throw error;
  const held = gateOf(step, error, namespace);
  const passes =
    !isRevisionGone(step, error) &&
    !lacksCertManager(step, error) &&
    (held !== null || isTransient(error) || isLate(step, error));
  const reason = lacksCertManager(step, error) ? 'cert-manager is not installed' : error.message;
  return { message: `failed to ${stepText(step)}: ${reason}`, isPassing: passes, gate: held, error };
}

/** The API server has answered, and will probably give the same answer again. */
export function isRejection(error: unknown): error is KubernetesApiError {
  return isKubernetesApiError(error) && !passingKinds.has(error.kind);
}

const passingKinds: ReadonlySet<KubernetesApiErrorKind> = new Set([
  'not-found',
  'conflict',
  'already-exists',
  'throttled',
  'gone',
  'timeout',
  'unreachable',
]);

/** Rejections by a member that the next reconcile resolves; all others are reported. */
const passingCodes: ReadonlySet<string> = new Set([
  'not-leader',
  'busy',
  'transferring',
  'transfer-failed',
  'change-in-flight',
  'configuration-index-mismatch',
  'no-commit-in-term',
  'not-caught-up',
  'already-member',
  'unknown-member',
  // The member has halted; its next status contains the reason.
  'fenced',
  'unknown',
]);

function isTransient(error: Error): boolean {
  if (error instanceof NodeCallError) {
    const { failure } = error;
    return failure.kind === 'unreachable' || failure.status === 503 || passingCodes.has(failure.code);
  }
  return isKubernetesApiError(error) && passingKinds.has(error.kind);
}

/** A move may have finished before its cancellation arrives. */
function isLate(step: Step, error: Error): boolean {
  return step.type === 'cancel-move' && error instanceof NodeCallError && error.failure.code === 'shard-step-rejected';
}

/** Kubernetes deletes revisions together with their StatefulSet, so this template is lost. */
function isRevisionGone(step: Step, error: Error): boolean {
  return step.type === 'roll-back' && isKubernetesApiError(error, 'not-found');
}

function lacksCertManager(step: Step, error: Error): boolean {
  return step.type === 'apply-child' && step.kind === CERTIFICATE_TYPE.kind && isKubernetesApiError(error, 'not-found');
}

function gateOf(step: Step, error: Error, namespace: string): Gate | null {
  if (lacksCertManager(step, error)) {
    const message = 'spec.tls.issuerRef is set, but cert-manager is not installed.';
    return gate('Certificate', null, message, 'Install cert-manager, or remove spec.tls.issuerRef.');
  }
  if (step.type === 'roll-back' && isRevisionGone(step, error)) {
    const { member, reason } = step.rolledBack;
    const message = `The update of ${member} failed (${reason}), and it cannot be rolled back: ControllerRevision ${step.revision} no longer exists.`;
    return gate('Canary', member, message, 'Correct the version, image or podTemplate. Broken pods get the change immediately.');
  }
  if (step.type === 'evict-pod' && isKubernetesApiError(error, 'throttled')) {
    const message = `Kubernetes currently rejects the eviction of ${step.member}: ${error.message}`;
    return gate('Eviction', step.member, message, 'Waiting until no other disruption is in progress.');
  }
  if (step.type === 'transfer-leadership' && error instanceof NodeCallError) {
    const message = `${step.leader} could not transfer leadership to ${step.member}: ${error.failure.message}`;
    return gate(
      'LeadershipTransfer',
      step.leader,
      message,
      `The operator retries; see the logs of ${step.leader} and ${step.member}.`,
    );
  }
  const isRefusal = isKubernetesApiError(error, 'invalid') || isKubernetesApiError(error, 'forbidden');
  if (step.type === 'grow-claim' && isRefusal) {
    const message = `${step.claim} cannot grow to ${step.size}: ${error.message}`;
    const unblock =
      'Resolve the reported problem, such as a quota, or replace the members one at a time (annotation quorate.io/replace).';
    return gate('VolumeExpansion', null, message, unblock);
  }
  if (step.type === 'delete-claim' && step.retainVolume && isRefusal) {
    const message = `Claim ${step.claim} must be replaced, but its volume ${step.volumeName ?? ''} cannot be kept: ${error.message}`;
    const unblock = `Allow the operator to get and patch persistentvolumes. If nobody needs the volume: kubectl -n ${namespace} delete pvc ${step.claim}`;
    return gate('ClaimDeletion', null, message, unblock);
  }
  return null;
}
