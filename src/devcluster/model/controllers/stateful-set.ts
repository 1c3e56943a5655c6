/**
 * The StatefulSet controller. It manages ordinals, claims and revisions, and the order in which pods are created and deleted
 * (kubernetes, pkg/controller/statefulset, stateful_set_control.go). With `Parallel`, scaling does not wait for other pods.
 * With `OnDelete`, the controller never deletes a pod to update it, and never changes `status.currentRevision`.
 */
import { present } from '../../../base/assert.ts';
import { ApiFailure } from '../failure.ts';
import { sameJson, isJsonObject } from '../../../base/json.ts';
import type { ControllerRevision, Pod, StatefulSet, Claim, ClaimTemplate, PodTemplate, Volume } from '../kinds.ts';
import { controllerOf, isTerminating, keyOf, keyOfText, keyText } from '../objects.ts';
import { labelSelectorOf, selects } from '../../../api/label-selector.ts';
import type { StoreChange } from '../store.ts';
import type { ModelClient } from './client.ts';
import type { Controller } from './controller.ts';
import { CLAIMS, collectionAt, PODS, REVISIONS, STATEFUL_SETS } from './kind-places.ts';
import {
  claimPods,
  controllerReference,
  isTerminalPod,
  isRunningAndReady,
  msUntilAvailable,
  podFromTemplate,
  safeHash,
} from './pod-template.ts';
import type { JsonObject } from '../../../base/json.ts';
import type { OwnerReference } from '../objects.ts';

const REVISION_LABEL = 'controller-revision-hash';
/** Label of a revision that contains the hash from the end of its name. */
const HASH_LABEL = 'controller.kubernetes.io/hash';
const NAME_LABEL = 'statefulset.kubernetes.io/pod-name';
const INDEX_LABEL = 'apps.kubernetes.io/pod-index';

interface Revisions {
  readonly current: ControllerRevision;
  readonly update: ControllerRevision;
  readonly all: readonly ControllerRevision[];
  readonly collisions: number;
}

interface Sorted {
  /** The pod of each ordinal, starting at the first one; null if the pod does not exist. */
  readonly replicas: readonly (Pod | null)[];
  /** The pods to remove, highest ordinal first. */
  readonly condemned: readonly Pod[];
}

export class StatefulSetController implements Controller {
  readonly name = 'statefulset';
  readonly #client: ModelClient;

  constructor(client: ModelClient) {
    this.#client = client.asController('statefulset-controller');
  }

  readonly keysOf = ({ collection, object, previous }: StoreChange): readonly string[] => {
    if (collection === collectionAt(STATEFUL_SETS)) return [keyText(object)];
    if (collection === collectionAt(CLAIMS)) return this.#setsWaitingFor(object.metadata.namespace ?? '', object.metadata.name);
    if (collection !== collectionAt(PODS)) return [];
    const owners = [controllerOf(object), previous === null ? null : controllerOf(previous)];
    const owned = owners.flatMap((owner) =>
      owner?.kind === 'StatefulSet' ? [`${object.metadata.namespace ?? ''}/${owner.name}`] : [],
    );
    return owned.length > 0 ? [...new Set(owned)] : this.#setsThatMayAdopt(object as Pod);
  };

  readonly reconcile = (key: string): number | null => {
    const set = this.#client.find(STATEFUL_SETS, keyOfText(key));
    if (set === null) return null;
    const pods = claimPods(this.#client, set, set.spec.selector, (pod) => ordinalOf(set, pod.metadata.name) !== null);
    this.#adoptRevisions(set);
    const revisions = this.#revisions(set);
    try {
      if (!isTerminating(set)) this.#control(set, revisions, pods);
    } catch (error) {
      // Update the status even if a step fails; the failed step is retried.
      this.#writeStatus(set, revisions);
      throw error;
    }
    return this.#writeStatus(set, revisions);
  };

  /** Returns the sets that may adopt a pod that has no controller. */
  #setsThatMayAdopt(pod: Pod): readonly string[] {
    return this.#client
      .list(STATEFUL_SETS, pod.metadata.namespace ?? '')
      .filter(
        (set) =>
          selects(labelSelectorOf(set.spec.selector) ?? [], pod.metadata.labels) && ordinalOf(set, pod.metadata.name) !== null,
      )
      .map(keyText);
  }

  #setsWaitingFor(namespace: string, claim: string): readonly string[] {
    return this.#client
      .list(STATEFUL_SETS, namespace)
      .filter((set) => claimTemplatesOf(set).some(({ metadata }) => claim.startsWith(`${metadata.name}-${set.metadata.name}-`)))
      .map(keyText);
  }

  #adoptRevisions(set: StatefulSet): void {
    const requirements = labelSelectorOf(set.spec.selector) ?? [];
    for (const revision of this.#client.list(REVISIONS, set.metadata.namespace ?? '')) {
      if (controllerOf(revision) !== null || isTerminating(set) || !selects(requirements, revision.metadata.labels)) continue;
      const ownerReferences = [...(revision.metadata.ownerReferences ?? []), controllerReference(set)];
      this.#client.merge(REVISIONS, keyOf(revision), { metadata: { ownerReferences } });
    }
  }

  #revisions(set: StatefulSet): Revisions {
    const owned = this.#client
      .list(REVISIONS, set.metadata.namespace ?? '')
      .filter((revision) => controllerOf(revision)?.uid === set.metadata.uid)
      .toSorted((left, right) => left.revision - right.revision);
    const collisions = set.status?.collisionCount ?? 0;
    const update = this.#updateRevision(set, owned, collisions);
    const all = owned.some(({ metadata }) => metadata.name === update.metadata.name) ? owned : [...owned, update];
    const current = all.find(({ metadata }) => metadata.name === set.status?.currentRevision) ?? update;
    return { current, update, all, collisions };
  }

  /** Returns the revision for the current template: the latest one, an earlier one with a new number, or a new one. */
  #updateRevision(set: StatefulSet, owned: readonly ControllerRevision[], collisions: number): ControllerRevision {
    const data = revisionData(set);
    const next = (owned.at(-1)?.revision ?? 0) + 1;
    const equal = owned.filter((revision) => sameJson(revision.data, data)).at(-1);
    if (equal === undefined) {
      const hash = safeHash(collisions === 0 ? data : [data, collisions]);
      return this.#client.create(REVISIONS, {
        metadata: {
          name: `${set.metadata.name}-${hash}`,
          namespace: set.metadata.namespace,
          labels: { ...set.spec.template.metadata?.labels, [HASH_LABEL]: hash },
          annotations: set.metadata.annotations,
          ownerReferences: [controllerReference(set)],
        },
        data,
        revision: next,
      });
    }
    if (equal === owned.at(-1)) return equal;
    return this.#client.merge(REVISIONS, keyOf(equal), { revision: next });
  }

  #control(set: StatefulSet, revisions: Revisions, pods: readonly Pod[]): void {
    const { replicas, condemned } = sorted(set, pods);
    const isMonotonic = set.spec.podManagementPolicy === 'OrderedReady';
    let failure: ApiFailure | null = null;
    for (const [place, pod] of replicas.entries()) {
      try {
        if (!this.#replica(set, revisions, place, pod) && isMonotonic) return;
      } catch (error) {
        if (isMonotonic || !(error instanceof ApiFailure)) throw error;
        failure ??= error;
      }
    }
    // With `Parallel`, a pod that cannot be created must not block the others, so throw the error only now.
    if (failure !== null) throw failure;
    for (const pod of condemned) this.#updateClaimOwners(set, pod, true);
    const firstUnhealthy = [...replicas, ...condemned.toReversed()].find((pod) => pod !== null && !isHealthy(pod)) ?? null;
    for (const pod of condemned) {
      if (isTerminating(pod)) {
        if (isMonotonic) return;
        continue;
      }
      // With `OrderedReady`, an unhealthy pod is removed only if it is the first unhealthy one.
      if (isMonotonic && !isRunningAndReady(pod) && pod !== firstUnhealthy) return;
      this.#deletePod(set, pod);
      if (isMonotonic) return;
    }
    if (set.spec.updateStrategy.type === 'RollingUpdate') this.#roll(set, revisions, replicas);
  }

  /** Returns whether the next ordinal may follow, which matters for `OrderedReady`. */
  #replica(set: StatefulSet, revisions: Revisions, place: number, pod: Pod | null): boolean {
    const ordinal = firstOrdinal(set) + place;
    if (pod === null) {
      this.#createPod(set, revisions, ordinal);
      return false;
    }
    if (isTerminalPod(pod)) {
      // Once this pod is gone, it is created again.
      if (!isTerminating(pod)) this.#deletePod(set, pod);
      return false;
    }
    if (pod.status.phase === 'Pending') this.#createClaims(set, ordinal);
    if (isTerminating(pod) || !isRunningAndReady(pod)) return false;
    if (msUntilAvailable(pod, set.spec.minReadySeconds ?? 0, this.#client.nowMs) !== null) return false;
    if (!hasIdentity(set, pod, ordinal)) this.#createClaims(set, ordinal);
    this.#updateClaimOwners(set, pod, false);
    return true;
  }

  #createPod(set: StatefulSet, revisions: Revisions, ordinal: number): void {
    const isHeldBack =
      set.spec.updateStrategy.type === 'RollingUpdate' &&
      ordinal < firstOrdinal(set) + (set.spec.updateStrategy.rollingUpdate?.partition ?? 0);
    const revision = isHeldBack ? revisions.current : revisions.update;
    this.#createClaims(set, ordinal);
    const pod = podOf(set, ordinal, templateOf(revision), revision.metadata.name);
    try {
      const created = this.#client.create(PODS, pod);
      this.#client.event(
        set,
        'Normal',
        'SuccessfulCreate',
        `create Pod ${created.metadata.name} in StatefulSet ${set.metadata.name} successful`,
      );
    } catch (error) {
      if (error instanceof ApiFailure) {
        const message = `create Pod ${pod.metadata.name ?? ''} in StatefulSet ${set.metadata.name} failed error: ${error.message}`;
        this.#client.event(set, 'Warning', 'FailedCreate', message);
      }
      throw error;
    }
  }

  /** @throws ApiFailure while a claim of the ordinal is being deleted, because the new pod must not use it */
  #createClaims(set: StatefulSet, ordinal: number): void {
    for (const template of claimTemplatesOf(set)) {
      const key = { namespace: set.metadata.namespace ?? null, name: claimNameOf(set, template, ordinal) };
      const claim = this.#client.find(CLAIMS, key);
      if (claim === null) {
        this.#createClaim(set, template, ordinal);
      } else if (isTerminating(claim)) {
        throw new ApiFailure(409, 'Conflict', `pvc ${key.name} is being deleted`);
      }
    }
  }

  #createClaim(set: StatefulSet, template: ClaimTemplate, ordinal: number): void {
    const { name } = set.metadata;
    const what = `create Claim ${claimNameOf(set, template, ordinal)} Pod ${name}-${ordinal} in StatefulSet ${name}`;
    try {
      this.#client.create(CLAIMS, claimOf(set, template, ordinal));
    } catch (error) {
      if (error instanceof ApiFailure)
        this.#client.event(set, 'Warning', 'FailedCreate', `${what} failed error: ${error.message}`);
      throw error;
    }
    this.#client.event(set, 'Normal', 'SuccessfulCreate', `${what} success`);
  }

  #updateClaimOwners(set: StatefulSet, pod: Pod, isCondemned: boolean): void {
    const ordinal = ordinalOf(set, pod.metadata.name);
    if (ordinal === null) return;
    for (const template of claimTemplatesOf(set)) {
      const claim = this.#client.find(CLAIMS, {
        namespace: set.metadata.namespace ?? null,
        name: claimNameOf(set, template, ordinal),
      });
      const ownerReferences = claim === null ? null : claimOwnersPatch(set, pod, claim, isCondemned);
      if (claim !== null && ownerReferences !== null) {
        this.#client.merge(CLAIMS, keyOf(claim), { metadata: { uid: claim.metadata.uid, ownerReferences } });
      }
    }
  }

  #deletePod(set: StatefulSet, pod: Pod): void {
    this.#client.delete(PODS, keyOf(pod), { uid: pod.metadata.uid });
    this.#client.event(
      set,
      'Normal',
      'SuccessfulDelete',
      `delete Pod ${pod.metadata.name} in StatefulSet ${set.metadata.name} successful`,
    );
  }

  /** Deletes outdated pods one at a time, from the highest ordinal down to the partition. Waits until each new pod is healthy. */
  #roll(set: StatefulSet, { update }: Revisions, replicas: readonly (Pod | null)[]): void {
    const partition = set.spec.updateStrategy.rollingUpdate?.partition ?? 0;
    for (let place = replicas.length - 1; place >= partition; place -= 1) {
      const pod = replicas[place] ?? null;
      if (pod === null) return;
      if (pod.metadata.labels?.[REVISION_LABEL] !== update.metadata.name && !isTerminating(pod)) {
        this.#deletePod(set, pod);
        return;
      }
      if (!isHealthy(pod)) return;
    }
  }

  #writeStatus(set: StatefulSet, revisions: Revisions): number | null {
    const live = this.#client.find(STATEFUL_SETS, keyOf(set));
    if (live === null) return null;
    const { current, update, all, collisions } = revisions;
    const pods = this.#client
      .list(PODS, set.metadata.namespace ?? '')
      .filter((pod) => controllerOf(pod)?.uid === set.metadata.uid);
    const staying = pods.filter((pod) => !isTerminating(pod));
    const withRevision = ({ metadata }: ControllerRevision): number =>
      staying.filter((pod) => pod.metadata.labels?.[REVISION_LABEL] === metadata.name).length;
    const ready = pods.filter(isRunningAndReady);
    const untilAvailable = ready.map((pod) => msUntilAvailable(pod, set.spec.minReadySeconds ?? 0, this.#client.nowMs));
    const counted = {
      observedGeneration: set.metadata.generation,
      replicas: pods.length,
      readyReplicas: ready.length,
      availableReplicas: untilAvailable.filter((ms) => ms === null).length,
      currentReplicas: withRevision(current),
      updatedReplicas: withRevision(update),
      currentRevision: current.metadata.name,
      updateRevision: update.metadata.name,
      collisionCount: collisions,
    };
    const isRolled =
      set.spec.updateStrategy.type === 'RollingUpdate' &&
      [counted.updatedReplicas, counted.readyReplicas, counted.replicas].every((count) => count === set.spec.replicas);
    const status = isRolled
      ? { ...counted, currentReplicas: counted.updatedReplicas, currentRevision: counted.updateRevision }
      : counted;
    const shown = { ...status, ...omitZeroes(status) };
    if (!sameJson(shown, live.status)) this.#client.replaceStatus(STATEFUL_SETS, live, shown);
    this.#truncate(set, all, pods, [status.currentRevision, status.updateRevision]);
    const waits = untilAvailable.filter((ms) => ms !== null);
    return waits.length === 0 ? null : Math.min(...waits);
  }

  #truncate(set: StatefulSet, all: readonly ControllerRevision[], pods: readonly Pod[], named: readonly string[]): void {
    const live = new Set([...named, ...pods.map((pod) => pod.metadata.labels?.[REVISION_LABEL] ?? '')]);
    const history = all.filter(({ metadata }) => !live.has(metadata.name));
    const excess = Math.max(0, history.length - set.spec.revisionHistoryLimit);
    for (const revision of history.slice(0, excess)) this.#client.delete(REVISIONS, keyOf(revision));
  }
}

/** Kubernetes omits these counts if they are zero, but always includes `replicas` and `availableReplicas`. */
function omitZeroes(status: {
  readonly readyReplicas: number;
  readonly currentReplicas: number;
  readonly updatedReplicas: number;
}) {
  return {
    readyReplicas: status.readyReplicas === 0 ? undefined : status.readyReplicas,
    currentReplicas: status.currentReplicas === 0 ? undefined : status.currentReplicas,
    updatedReplicas: status.updatedReplicas === 0 ? undefined : status.updatedReplicas,
  };
}

function firstOrdinal(set: StatefulSet): number {
  return set.spec.ordinals?.start ?? 0;
}

function sorted(set: StatefulSet, pods: readonly Pod[]): Sorted {
  const first = firstOrdinal(set);
  const replicas: (Pod | null)[] = Array.from({ length: set.spec.replicas }, () => null);
  const condemned: Pod[] = [];
  for (const pod of pods) {
    const place = present(ordinalOf(set, pod.metadata.name), 'the pods of a set have ordinals') - first;
    if (place >= 0 && place < replicas.length) replicas[place] = pod;
    else condemned.push(pod);
  }
  const byOrdinal = (left: Pod, right: Pod): number =>
    (ordinalOf(set, right.metadata.name) ?? 0) - (ordinalOf(set, left.metadata.name) ?? 0);
  return { replicas, condemned: condemned.sort(byOrdinal) };
}

function isHealthy(pod: Pod): boolean {
  return isRunningAndReady(pod) && !isTerminating(pod);
}

function podNameOf(set: StatefulSet, ordinal: number): string {
  return `${set.metadata.name}-${ordinal}`;
}

/** Returns null if no pod of the set can have this name. */
function ordinalOf(set: StatefulSet, podName: string): number | null {
  const prefix = `${set.metadata.name}-`;
  if (!podName.startsWith(prefix)) return null;
  const text = podName.slice(prefix.length);
  return /^(0|[1-9]\d*)$/.test(text) ? Number(text) : null;
}

function claimNameOf(set: StatefulSet, template: ClaimTemplate, ordinal: number): string {
  return `${template.metadata.name}-${podNameOf(set, ordinal)}`;
}

function claimTemplatesOf(set: StatefulSet): readonly ClaimTemplate[] {
  return set.spec.volumeClaimTemplates ?? [];
}

/** Creates the pod for an ordinal from the template of a revision. */
function podOf(set: StatefulSet, ordinal: number, template: PodTemplate, revision: string) {
  const name = podNameOf(set, ordinal);
  const pod = podFromTemplate(template, set, { name, generateName: `${set.metadata.name}-` });
  const labels = { ...pod.metadata.labels, [NAME_LABEL]: name, [INDEX_LABEL]: String(ordinal), [REVISION_LABEL]: revision };
  const spec = {
    ...pod.spec,
    hostname: name,
    subdomain: set.spec.serviceName,
    volumes: volumesOf(set, ordinal, pod.spec.volumes ?? []),
  };
  return { metadata: { ...pod.metadata, labels }, spec: spec.subdomain === '' ? { ...spec, subdomain: undefined } : spec };
}

/** A claim replaces a volume with the same name. */
function volumesOf(set: StatefulSet, ordinal: number, volumes: readonly Volume[]): readonly Volume[] {
  const claims = claimTemplatesOf(set).map((template) => ({
    name: template.metadata.name,
    persistentVolumeClaim: { claimName: claimNameOf(set, template, ordinal) },
  }));
  const names = new Set(claims.map(({ name }) => name));
  return [...claims, ...volumes.filter(({ name }) => !names.has(name))];
}

function claimOf(set: StatefulSet, template: ClaimTemplate, ordinal: number) {
  const matched = (labelSelectorOf(set.spec.selector) ?? []).flatMap(({ key, operator, values }) =>
    operator === 'in' && values.length === 1 ? [[key, values[0] ?? '']] : [],
  );
  const labels = { ...template.metadata.labels, ...(Object.fromEntries(matched) as Record<string, string>) };
  const { annotations } = template.metadata;
  const metadata = {
    name: claimNameOf(set, template, ordinal),
    namespace: set.metadata.namespace,
    labels,
    ...(annotations === undefined ? {} : { annotations }),
  };
  return { metadata, spec: template.spec };
}

/**
 * Returns the owners that a claim should have according to the retention policy: the set if the claim is deleted with it, the
 * pod if the claim is deleted on scale-in, or none if the claim is kept.
 */
function desiredClaimOwners(set: StatefulSet, isCondemned: boolean): readonly ('set' | 'pod')[] {
  const { whenDeleted, whenScaled } = set.spec.persistentVolumeClaimRetentionPolicy;
  if (whenScaled === 'Delete' && isCondemned) return ['pod'];
  return whenDeleted === 'Delete' ? ['set'] : [];
}

/** Returns null if the claim already has the right owners. */
function claimOwnersPatch(set: StatefulSet, pod: Pod, claim: Claim, isCondemned: boolean): readonly OwnerReference[] | null {
  const wanted = desiredClaimOwners(set, isCondemned);
  const owners = claim.metadata.ownerReferences ?? [];
  const others = owners.filter(({ uid }) => uid !== set.metadata.uid && uid !== pod.metadata.uid);
  const mine = wanted.map((which): OwnerReference => {
    const owner = which === 'set' ? set : pod;
    const kind = which === 'set' ? { apiVersion: 'apps/v1', kind: 'StatefulSet' } : { apiVersion: 'v1', kind: 'Pod' };
    return { ...kind, name: owner.metadata.name, uid: owner.metadata.uid };
  });
  const next = [...others, ...mine];
  const same = next.length === owners.length && next.every(({ uid }) => owners.some((owner) => owner.uid === uid));
  return same ? null : next;
}

/** Returns the data of a revision, which contains only the template. */
function revisionData(set: StatefulSet): JsonObject {
  return { spec: { template: { ...set.spec.template, $patch: 'replace' } } };
}

function templateOf(revision: ControllerRevision): PodTemplate {
  const spec = isJsonObject(revision.data['spec']) ? revision.data['spec'] : {};
  const { $patch: _directive, ...template } = isJsonObject(spec['template']) ? spec['template'] : {};
  return template as JsonObject & PodTemplate;
}

function hasIdentity(set: StatefulSet, pod: Pod, ordinal: number): boolean {
  const name = podNameOf(set, ordinal);
  const claims = claimTemplatesOf(set).every((template) =>
    (pod.spec.volumes ?? []).some(
      (volume) =>
        volume.name === template.metadata.name && volume.persistentVolumeClaim?.claimName === claimNameOf(set, template, ordinal),
    ),
  );
  return pod.metadata.name === name && pod.metadata.labels?.[NAME_LABEL] === name && claims;
}
