/**
 * Executes a plan step by step. Each step has the preconditions under which it was planned: the UID of the object, its
 * resourceVersion, the index of the configuration. If a step fails, those that need it are skipped (`prerequisites`), and the
 * others are executed unless they cannot succeed (`endsPlan`). Nothing is retried here; the next reconcile plans again.
 */
import { generationPatch } from '../../api/generation-file.ts';
import { API_VERSION, KIND, LABELS, MEMBERS_MAX } from '../../api/storage-cluster.ts';
import type { RetainedVolume, StorageCluster } from '../../api/storage-cluster.ts';
import { assertNever, present } from '../../base/assert.ts';
import { objectAt, valueAt } from '../../base/json.ts';
import { NO_VERSION } from '../../system/kubernetes/api.ts';
import { isKubernetesApiError } from '../../system/kubernetes/errors.ts';
import type { AppliedObject, KubernetesApi, KubernetesObject } from '../../system/kubernetes/api.ts';
import type { Pod, StatefulSet } from '../../system/kubernetes/objects.ts';
import { PODS, SECRETS, STATEFUL_SETS, DISRUPTION_BUDGETS, SERVICES } from '../../system/kubernetes/resources.ts';
import { restoreReclaimPolicy, retainVolume } from './reclaim-policy.ts';
import { carryOutOnClaim, restoreClaim } from './volumes.ts';
import { observePolicies } from '../observe/other-policies.ts';
import { unlessForbidden } from '../observe/volumes.ts';
import { networkPolicy, NETWORK_POLICY_TYPE } from '../render/network-policy.ts';
import { addressOfPod } from '../observe/node-client.ts';
import { claimTemplateOf, inheritsOtherMetadata, resourceOfChild } from '../observe/children.ts';
import { updateRevisionOf } from '../observe/objects.ts';
import { isDisruptive, writesStatefulSet } from '../plan/step.ts';
import type { Step } from '../plan/step.ts';
import { keepsSentinelPort } from '../observe/shared.ts';
import { DISRUPTION_BUDGET_TYPE, disruptionBudget } from '../render/disruption-budget.ts';
import { sharedChildren } from '../render/shared.ts';
import { containsFields } from '../render/holds.ts';
import { inheritingTemplate, REVISION_LABEL, sameRevisionsOf } from '../render/inheritance.ts';
import { APPLIED_ANNOTATION, claimName, secretName, statefulSetName } from '../render/names.ts';
import { podTemplate } from '../render/pod-template.ts';
import { ownersOfSecret, secret } from '../render/secrets.ts';
import { settingsOfCluster } from '../render/settings.ts';
import { statefulSet } from '../render/stateful-set.ts';
import type { KeptTemplate } from '../render/stateful-set.ts';
import { tlsSecretName } from '../render/tls.ts';
import { keptTemplateOf, lastKeptTemplateOf, noteOf, templateOfRevision, withheldNoteOf } from './rolled-back.ts';
import { failureOf, NodeCallError, OutdatedStepError, VolumeLostError } from './step-failure.ts';
import type { StepFailure } from './step-failure.ts';
import type { Outcome } from '../status/outcome.ts';
import type { ReconcileContext } from '../world.ts';
import { carryOutOnTls } from './tls.ts';
import { carryOutOnUsers } from './users.ts';
import { carryOutOnCluster } from './cluster-steps.ts';
import type { RenderedObject } from '../render/applied.ts';
import { portNumberOf } from '../render/services.ts';
import type { AdminCall } from '../observe/node-client.ts';
import type { Shard } from '../shard.ts';
import { carryOutResize } from './resize-steps.ts';

export type ExecuteWorld = Pick<
  ReconcileContext,
  'api' | 'nodes' | 'settings' | 'memory' | 'volumes' | 'random' | 'clock' | 'tls'
>;

/** The observed objects to which a plan applies. */
export interface ExecuteTarget {
  readonly shard: Shard;
  readonly statefulSet: StatefulSet | null;
  readonly pods: readonly Pod[];
  readonly token: string | null;
  readonly ca: string | null;
}

export interface Executed {
  readonly done: readonly Step[];
  readonly failed: readonly FailedStep[];
  readonly recorded: Outcome['recorded'];
  readonly written: Outcome['written'];
  /** Version of the StorageCluster or StorageShard after the last status update. */
  readonly resourceVersion: string;
}

export interface FailedStep {
  readonly step: Step;
  readonly failure: StepFailure;
}

/** Digits of a generated password, token or secret: 128 bits. */
export const SECRET_HEX_DIGITS = 32;
const GENERATION_ID_DIGITS = 16;

/** @param mayChangePods a step that starts or disrupts pods waits for it, and ends the plan if it is false */
export async function execute(
  world: ExecuteWorld,
  target: ExecuteTarget,
  steps: readonly Step[],
  signal: AbortSignal,
  mayChangePods: Promise<boolean> | true = true,
): Promise<Executed> {
  const settings = settingsOfCluster(world.settings, target.shard.cluster, target.statefulSet, target.pods);
  const execution = new Execution({ ...world, settings }, target, signal);
  const done: Step[] = [];
  const failed: FailedStep[] = [];
  const unfinished = new Set<string>();
  for (const step of steps) {
    const claim = claimOf(step);
    if (claim !== null && unfinished.has(claim)) continue;
    if ((isDisruptive(step) || writesStatefulSet(step)) && !(await mayChangePods)) break;
    try {
      await execution.carryOut(step);
      done.push(step);
    } catch (error) {
      const attempt = { step, failure: failureOf(step, error, target.shard.cluster.metadata.namespace) };
      failed.push(attempt);
      if (endsPlan(attempt)) break;
      if (claim !== null && prerequisites.has(step.type)) unfinished.add(claim);
    }
  }
  return { done, failed, ...execution.recorded };
}

/** Later steps for the same member need these: a pod is deleted after its claim, and only a member that may join becomes a learner. */
const prerequisites: ReadonlySet<Step['type']> = new Set(['record-retained-volume', 'delete-claim', 'join-node']);

/** The claim of the member that this step changes; null if it changes no member. */
function claimOf(step: Step): string | null {
  if ('claim' in step) return step.claim;
  if ('member' in step) return claimName(step.member);
  return 'kept' in step ? claimName(step.kept.member) : null;
}

/**
 * Whether no later step may be tried: the API server does not answer, a record or object is missing on which they depend, or the observed
 * objects have changed. A rejected step may stay rejected for a long time, so the others do not wait for it.
 */
export function endsPlan({ step, failure }: FailedStep): boolean {
  const { error, isPassing } = failure;
  if (error instanceof VolumeLostError || error instanceof NodeCallError || error instanceof OutdatedStepError) return false;
  if (isKubernetesApiError(error, 'timeout') || isKubernetesApiError(error, 'unreachable')) return true;
  switch (step.type) {
    case 'record-bootstrap':
    case 'record-new-bootstrap':
    case 'record-identity':
    case 'apply-companion':
    case 'delete-companion':
      return true;
    case 'evict-pod':
    case 'grow-claim':
    case 'modify-claim':
    case 'retain-volume':
    case 'protect-volume':
      return false;
    default:
      return isPassing;
  }
}

class Execution {
  readonly #world: ExecuteWorld;
  readonly #target: ExecuteTarget;
  readonly #signal: AbortSignal;
  #recorded: Outcome['recorded'] = null;
  #written: Outcome['written'] = {};
  #resourceVersion: string;

  constructor(world: ExecuteWorld, target: ExecuteTarget, signal: AbortSignal) {
    this.#world = world;
    this.#target = target;
    this.#signal = signal;
    this.#resourceVersion = target.shard.holder.resourceVersion;
  }

  get recorded(): Pick<Executed, 'recorded' | 'written' | 'resourceVersion'> {
    return { recorded: this.#recorded, written: this.#written, resourceVersion: this.#resourceVersion };
  }

  async carryOut(step: Step): Promise<void> {
    switch (step.type) {
      case 'generate-password':
      case 'own-password':
      case 'write-user-secret':
      case 'delete-user-secret':
        return carryOutOnUsers(this.#world, this.#target.shard.cluster, step, this.#signal);
      case 'create-secret':
      case 'own-secret':
      case 'apply-child':
      case 'delete-child':
      case 'apply-stateful-set':
      case 'recreate-stateful-set':
      case 'roll-back':
      case 'hold-template':
      case 'release-template':
        return this.#carryOutOnChildren(step);
      case 'issue-authority':
      case 'update-tls':
      case 'publish-authorities':
        return carryOutOnTls(this.#world, this.#target.shard.cluster, step, this.#signal);
      case 'add-shard':
      case 'own-shard':
      case 'remove-shard':
      case 'tear-down':
      case 'delete-shard':
      case 'apply-companion':
      case 'delete-companion':
      case 'record-autoscale':
      case 'forget-template':
      case 'record-hibernation':
      case 'record-restore':
        return carryOutOnCluster(this.#world, this.#target.shard.cluster, step, this.#signal);
      case 'directory':
      case 'move-slots':
      case 'cancel-move':
      case 'assign-slots':
      case 'empty-shard':
        return this.#call(step.member, step);
      case 'record-bootstrap':
        return this.#record(step, { epoch: step.epoch, members: step.members });
      case 'record-new-bootstrap': {
        const generation = { number: step.generationNumber, id: this.#world.random.hex(GENERATION_ID_DIGITS) };
        return this.#record({ clusterId: step.clusterId, generation }, { epoch: step.epoch, members: step.members });
      }
      case 'record-identity':
        return this.#record(step, null);
      case 'announce-generation': {
        const { name, uid } = this.#target.shard.cluster.metadata;
        const [key, patch] = [this.#key(tlsSecretName(name, 'members-tls')), generationPatch(step.clusterId, step.number)];
        this.#world.tls.invalidate(uid);
        await this.#world.api.mergePatch(SECRETS, key, patch, { signal: this.#signal });
        return;
      }
      case 'bootstrap-node': {
        const { clusterId, generation, epoch, members, protocol, featureLevel } = step;
        const request = { clusterId, generation, epoch, members, protocol, featureLevel };
        return this.#call(step.member, { type: 'bootstrap', request });
      }
      case 'join-node': {
        const { clusterId, generation, leader, protocol } = step;
        return this.#call(step.member, { type: 'join', request: { clusterId, generation, leader, protocol } });
      }
      case 'add-learner':
      case 'promote':
      case 'remove-member':
      case 'switch-protocol': {
        const override = step.type === 'remove-member' && step.ignoresChunkCopies && { ignoresChunkCopies: true };
        const request = { change: changeOf(step), expectedIndex: step.expectedIndex, ...override };
        return this.#call(step.leader, { type: 'change-configuration', request });
      }
      case 'transfer-leadership':
        return this.#call(step.leader, { type: 'transfer-leadership', request: { to: step.id } });
      case 'raise-feature-level':
        return this.#call(step.leader, { type: 'raise-feature-level', request: { level: step.level } });
      case 'await-voters':
        return this.#call(step.member, { type: 'await-voters', request: { votersMin: step.votersMin } });
      case 'tell-zones':
        return this.#call(step.member, { type: 'zones', request: { zones: step.zones } });
      case 'freeze-node':
        return this.#call(step.member, { type: 'freeze', request: { isFrozen: step.isFrozen } });
      case 'evict-pod':
        return this.#world.api.evict(this.#key(step.member), { uid: step.uid }, { signal: this.#signal });
      case 'delete-broken-pod':
        return this.#world.api.delete(PODS, this.#key(step.member), { preconditions: { uid: step.uid }, signal: this.#signal });
      case 'resize-pod':
      case 'mark-pod-updated':
        return carryOutResize(this.#world, this.#target.shard.cluster.metadata.namespace, step, this.#signal);
      case 'label-pod':
        return this.#labelPod(step);
      case 'accept-replacement':
        return this.#writeLists({ replaceRequests: step.requests });
      case 'record-volume-change':
        return this.#writeLists({ volumeChange: step.change });
      case 'record-retained-volume':
        return this.#writeLists({
          retainedVolumes: [...this.#keptNow().filter(({ volume }) => volume !== step.kept.volume), step.kept].slice(
            -MEMBERS_MAX,
          ),
        });
      case 'retain-volume':
      case 'protect-volume': {
        this.#world.volumes.forget(step.volumeName);
        const keptFor = step.type === 'retain-volume' && step.forGood ? null : this.#target.shard;
        if (await retainVolume(this.#world.api, step.volumeName, keptFor, this.#signal)) return;
        throw new VolumeLostError(step.volumeName);
      }
      case 'apply-claim':
      case 'grow-claim':
      case 'modify-claim':
      case 'delete-claim':
        return carryOutOnClaim(this.#world.api, this.#target.shard, step, this.#keptNow(), this.#signal);
      case 'restore-claim':
        if (await restoreClaim(this.#world.api, this.#target.shard, step, this.#signal)) return;
        await this.#forgetVolume(step.kept);
        throw new VolumeLostError(step.kept.volume);
      case 'release-volume':
        this.#world.volumes.forget(step.kept.volume);
        if (step.keepForever)
          await unlessForbidden(false, () => retainVolume(this.#world.api, step.kept.volume, null, this.#signal));
        else await restoreReclaimPolicy(this.#world.api, this.#target.shard.cluster, step.kept, this.#signal);
        return this.#forgetVolume(step.kept);
      default:
        return assertNever(step);
    }
  }

  #key(name: string): { namespace: string; name: string } {
    return { namespace: this.#target.shard.cluster.metadata.namespace, name };
  }

  async #carryOutOnChildren(
    step: Extract<
      Step,
      {
        type:
          | 'create-secret'
          | 'own-secret'
          | 'apply-child'
          | 'delete-child'
          | 'apply-stateful-set'
          | 'recreate-stateful-set'
          | 'roll-back'
          | 'hold-template'
          | 'release-template';
      }
    >,
  ): Promise<void> {
    const { api, memory, random } = this.#world;
    const { shard } = this.#target;
    const { cluster } = shard;
    const options = { signal: this.#signal };
    switch (step.type) {
      case 'create-secret':
        await api.create(SECRETS, secret(cluster, step.purpose, random.hex(SECRET_HEX_DIGITS)), options);
        return;
      case 'own-secret': {
        const key = this.#key(secretName(cluster.metadata.name, step.purpose));
        const metadata = { uid: step.uid, ownerReferences: ownersOfSecret(cluster, step.purpose) };
        await api.mergePatch(SECRETS, key, { metadata }, options);
        return;
      }
      case 'apply-child': {
        const children = await this.#childrenOfKind(step.kind);
        const wanted = children.find(({ kind, metadata }) => kind === step.kind && metadata.name === step.name);
        const object = present(wanted, 'only children that are rendered are applied');
        memory.applied(await applyChild(api, object, this.#signal));
        return;
      }
      case 'delete-child':
        return api.delete(resourceOfChild(step.kind), this.#key(step.name), { preconditions: { uid: step.uid }, ...options });
      case 'apply-stateful-set':
        return this.#applyStatefulSet(step, this.#keptTemplate());
      case 'roll-back': {
        const template = await templateOfRevision(api, this.#key(step.revision), this.#signal);
        return this.#applyStatefulSet(step, {
          template,
          note: noteOf(step.rolledBack, podTemplate(shard, this.#world.settings)),
        });
      }
      case 'hold-template': {
        const template = await templateOfRevision(api, this.#key(step.revision), this.#signal).catch((error: unknown) => {
          if (step.isWaking && isKubernetesApiError(error, 'not-found')) return null;
          throw error;
        });
        const note = withheldNoteOf(step.withheld, podTemplate(shard, this.#world.settings));
        return this.#applyStatefulSet(step, template && { template, note, isHeld: true });
      }
      case 'release-template':
        return this.#applyStatefulSet(step, null);
      case 'recreate-stateful-set': {
        const { uid, resourceVersion } = step;
        const key = this.#key(statefulSetName(shard));
        return api.delete(STATEFUL_SETS, key, { preconditions: { uid, resourceVersion }, propagation: 'Orphan', ...options });
      }
      default:
        return assertNever(step);
    }
  }

  async #childrenOfKind(kind: string): Promise<readonly RenderedObject[]> {
    const [{ api }, { shard }] = [this.#world, this.#target];
    const { cluster } = shard;
    if (kind === DISRUPTION_BUDGET_TYPE.kind) return [disruptionBudget(shard)];
    if (kind === NETWORK_POLICY_TYPE.kind)
      return [networkPolicy(cluster, (await observePolicies(api, cluster, this.#signal)).otherPolicies)];
    return sharedChildren(cluster, await keepsSentinelPort(api, cluster, this.#signal));
  }

  #keptTemplate(): KeptTemplate | null {
    const { shard, statefulSet: existing } = this.#target;
    const wanted = podTemplate(shard, this.#world.settings);
    return existing === null ? lastKeptTemplateOf(shard, wanted) : keptTemplateOf(existing, wanted);
  }

  /**
   * Every apply includes `replicas`, since omitting the field would reset it to 1. A precondition makes sure that it changes the
   * observed StatefulSet or creates a new one, and never one that another operator created and scaled meanwhile (S1).
   */
  async #applyStatefulSet(
    step: {
      readonly replicas: number;
      readonly resourceVersion: string | null;
      readonly revision?: string;
      readonly claimSize?: string;
      readonly attributesClass?: string;
    },
    kept: KeptTemplate | null,
  ): Promise<void> {
    const { api, memory, settings } = this.#world;
    const { shard, statefulSet: existing } = this.#target;
    const shape = {
      replicas: step.replicas,
      claims: claimTemplateOf(existing),
      claimSize: step.claimSize,
      attributesClass: step.attributesClass,
      kept,
    };
    const wanted = statefulSet(shard, settings, shape);
    // After a rollback, the template is that of the revision, but with the current inherited metadata.
    const sameRevisions =
      step.revision && kept && inheritsOtherMetadata(kept.template, wanted) ? [step.revision] : this.#sameRevisions(wanted);
    const object = statefulSet(shard, settings, { ...shape, sameRevisions });
    const { resourceVersion } = step;
    const preconditions =
      resourceVersion === null
        ? { resourceVersion: NO_VERSION }
        : { resourceVersion, uid: present(existing, 'a resourceVersion comes from an observed StatefulSet').metadata.uid };
    const applied: AppliedObject = { ...object, metadata: { ...object.metadata, ...preconditions } };
    const stored = await api.apply(STATEFUL_SETS, applied, { signal: this.#signal });
    memory.applied(stored);
  }

  /** The revisions whose pods differ from the wanted template only in inherited metadata, which is patched without a restart. */
  #sameRevisions(wanted: RenderedObject): readonly string[] {
    const { statefulSet: existing, pods } = this.#target;
    if (
      existing === null ||
      existing.metadata.annotations?.[APPLIED_ANNOTATION] !== wanted.metadata.annotations[APPLIED_ANNOTATION]
    )
      return [];
    const own = inheritingTemplate(objectAt(wanted.spec, 'template'), undefined);
    if (!this.#world.memory.isAsApplied(existing) && !containsFields(existing.spec.template, own)) return [];
    const inUse = pods.map(({ metadata }) => metadata.labels?.[REVISION_LABEL]);
    const earlier = sameRevisionsOf(existing).filter((revision) => inUse.includes(revision));
    if (!inheritsOtherMetadata(existing.spec.template, wanted)) return earlier;
    const current = updateRevisionOf(existing);
    if (current === null) throw new OutdatedStepError();
    return [...new Set([...earlier, current])];
  }

  /** Written before it takes effect, and only if the resource has not changed since it was read (S6). */
  async #record(
    identity: Pick<NonNullable<Outcome['recorded']>, 'clusterId' | 'generation'>,
    bootstrap: NonNullable<Outcome['recorded']>['bootstrap'],
  ): Promise<void> {
    const { clusterId, generation } = identity;
    await this.#writeStatus({ clusterId, generation, bootstrap });
    this.#recorded = { clusterId, generation, bootstrap };
  }

  async #writeStatus(status: object): Promise<void> {
    const { resource, name, uid } = this.#target.shard.holder;
    const patch = { metadata: { uid, resourceVersion: this.#resourceVersion }, status };
    const stored = await this.#world.api.patchStatus(resource, this.#key(name), patch, { signal: this.#signal });
    this.#resourceVersion = stored.metadata.resourceVersion;
  }

  /**
   * If the list is full, the oldest entry is dropped; its volume stays, with reclaim policy Retain, until the user deletes it.
   */
  #keptNow(): readonly RetainedVolume[] {
    return this.#written.retainedVolumes ?? this.#target.shard.status.retainedVolumes ?? [];
  }

  async #forgetVolume(kept: RetainedVolume): Promise<void> {
    await this.#writeLists({ retainedVolumes: this.#keptNow().filter(({ volume }) => volume !== kept.volume) });
  }

  async #writeLists(lists: Outcome['written']): Promise<void> {
    // A merge patch keeps the fields that it omits.
    const { volumeChange } = lists;
    const cleared = Object.fromEntries(Object.keys(this.#target.shard.status.volumeChange ?? {}).map((field) => [field, null]));
    await this.#writeStatus({ ...lists, ...(volumeChange && { volumeChange: { ...cleared, ...volumeChange } }) });
    this.#written = { ...this.#written, ...lists };
  }

  /** @throws NodeCallError */
  async #call(member: string, call: AdminCall): Promise<void> {
    const pod = present(
      this.#target.pods.find(({ metadata }) => metadata.name === member),
      'a node that is called was observed',
    );
    const address = present(addressOfPod(pod, this.#target.ca), 'a node that answered has an address');
    const token = present(this.#target.token, 'nodes are only queried with a token');
    const answer = await this.#world.nodes.admin(address, call, { token, signal: this.#signal });
    if (!answer.ok) throw new NodeCallError(member, answer.reason);
  }

  async #labelPod(step: Extract<Step, { type: 'label-pod' }>): Promise<void> {
    const labels = { [LABELS.role]: step.role, [LABELS.memberId]: step.memberId };
    const patch = { metadata: { uid: step.uid, labels } };
    await this.#world.api.mergePatch(PODS, this.#key(step.member), patch, { signal: this.#signal });
  }
}

function changeOf(step: Extract<Step, { type: 'add-learner' | 'promote' | 'remove-member' | 'switch-protocol' }>) {
  switch (step.type) {
    case 'add-learner':
      return { type: 'add-learner', id: step.id, name: step.member } as const;
    case 'promote':
      return { type: 'promote', id: step.id } as const;
    case 'remove-member':
      return { type: 'remove', id: step.id } as const;
    case 'switch-protocol':
      return { type: 'switch-protocol', protocol: step.protocol } as const;
    default:
      return assertNever(step);
  }
}

/** The object reference of an event about this resource. */
export function eventSubject({ metadata }: StorageCluster) {
  return { apiVersion: API_VERSION, kind: KIND, metadata };
}

/** Applies a child object, also after an edit that an apply alone cannot undo. */
async function applyChild(api: KubernetesApi, wanted: RenderedObject, signal: AbortSignal): Promise<KubernetesObject> {
  const resource = resourceOfChild(wanted.kind);
  try {
    return await api.apply(resource, wanted, { signal });
  } catch (error) {
    const { trafficDistribution, ...spec } = wanted.spec;
    // Kubernetes 1.29 rejects the field with a plain 500, whereas 1.30 drops it. The hash stays, so the Service counts as applied.
    const isUnknown = isKubernetesApiError(error) && error.message.includes('.spec.trafficDistribution: field not declared');
    if (trafficDistribution !== undefined && isUnknown) return applyChild(api, { ...wanted, spec }, signal);
    const repair = isKubernetesApiError(error, 'invalid') ? await repairOf(api, wanted, signal) : null;
    if (repair === null) throw error;
    await api.mergePatch(resource, wanted.metadata, repair, { signal });
    return api.apply(resource, wanted, { signal });
  }
}

/** An apply keeps what others have added. That is invalid for a second port with the same name, and for `minAvailable`. */
async function repairOf(api: KubernetesApi, { kind, metadata }: RenderedObject, signal: AbortSignal): Promise<object | null> {
  if (kind === DISRUPTION_BUDGETS.kind) {
    const budget = await api.find(DISRUPTION_BUDGETS, metadata, { signal });
    return valueAt(budget, 'spec', 'minAvailable') === undefined ? null : { spec: { minAvailable: null } };
  }
  const stored = kind === SERVICES.kind ? await api.find(SERVICES, metadata, { signal }) : null;
  const before = stored?.spec?.ports ?? [];
  const ports = before.map((port) => ({ ...port, port: portNumberOf(port.name) ?? port.port }));
  if (stored === null || ports.every(({ port }, at) => port === before[at]?.port)) return null;
  return { metadata: { resourceVersion: stored.metadata.resourceVersion }, spec: { ports } };
}
