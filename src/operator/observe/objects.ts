/** Extracts what the planner needs from pods and claims. */
import { generationNumberIn } from '../../base/ids.ts';
import { ANNOTATIONS, LABEL_VALUES, LABELS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { CLAIMS } from '../../system/kubernetes/resources.ts';
import type { ObjectCache } from '../../system/kubernetes/object-store.ts';
import type { KubernetesApi } from '../../system/kubernetes/api.ts';
import type {
  ContainerStatus,
  PersistentVolumeClaim,
  Pod,
  StatefulSet,
  StoredStorageCluster,
} from '../../system/kubernetes/objects.ts';
import type { ClaimObservation, PodObservation, PodProblem, VolumeObservation } from '../plan/observation.ts';
import { REVISION_LABEL, sameRevisionsOf } from '../render/inheritance.ts';
import type { Metadata } from '../render/inheritance.ts';
import { claimName, ordinalOf, RESIZED_AT_ANNOTATION } from '../render/names.ts';
import { CONTAINER } from '../render/pod-template.ts';
import type { Shard } from '../shard.ts';
import { stringAt } from '../../base/json.ts';
import { demandsOf } from './demands.ts';

export interface ClusterKey {
  readonly namespace: string;
  readonly name: string;
}

export interface OperatorCaches {
  readonly clusters: ObjectCache<StoredStorageCluster>;
  readonly statefulSets: ObjectCache<StatefulSet>;
  readonly pods: ObjectCache<Pod>;
  readonly claims: ObjectCache<PersistentVolumeClaim>;
}

/** The objects of one shard. */
export interface ShardObjects {
  readonly statefulSet: StatefulSet | null;
  readonly pods: readonly Pod[];
  readonly claims: readonly PersistentVolumeClaim[];
}

/**
 * Claims of members that lack the label by which we list them, for example because a user created them for restored volumes. They are
 * read by name, only for members that should have a claim and have none.
 */
export async function unlabelledClaims(
  api: Pick<KubernetesApi, 'find'>,
  { pods, claims }: ShardObjects,
  shard: Shard,
  signal: AbortSignal,
): Promise<readonly PersistentVolumeClaim[]> {
  const { namespace, name } = shard.cluster.metadata;
  const { retainedVolumes = [] } = shard.status;
  const members = [...pods.map(({ metadata }) => metadata.name), ...retainedVolumes.map(({ member }) => member)];
  const listed = new Set(claims.map(({ metadata }) => metadata.name));
  const missing = new Set(members.filter((member) => ordinalOf(shard, member) !== null).map(claimName));
  const found = await Promise.all(
    [...missing].filter((claim) => !listed.has(claim)).map((claim) => api.find(CLAIMS, { namespace, name: claim }, { signal })),
  );
  // Another cluster's label is not ours to change.
  return found.filter((claim) => claim !== null).filter(({ metadata }) => (metadata.labels?.[LABELS.cluster] ?? name) === name);
}

export function millisecondsOf(time: string | undefined): number | null {
  const ms = Date.parse(time ?? '');
  return Number.isNaN(ms) ? null : ms;
}

export function podObservation(pod: Pod, statefulSet: StatefulSet | null): PodObservation {
  const { metadata } = pod;
  const readiness = pod.status?.conditions?.find(({ type }) => type === 'Ready');
  const scheduled = pod.status?.conditions?.find(({ type, status }) => type === 'PodScheduled' && status === 'True');
  const isReady = readiness?.status === 'True';
  const sinceMs = millisecondsOf(readiness?.lastTransitionTime ?? metadata.creationTimestamp);
  const { annotations = {} } = metadata;
  const owner = metadata.ownerReferences?.find(({ controller }) => controller === true);
  // If its StatefulSet was deleted, the pod will be deleted as well, even if it is not terminating yet.
  const isOrphan = statefulSet !== null && owner !== undefined && owner.uid !== statefulSet.metadata.uid;
  return {
    uid: metadata.uid,
    ready: isReady,
    terminating: metadata.deletionTimestamp !== undefined || isOrphan,
    revision: hasStuckResize(pod) ? null : revisionOf(metadata, statefulSet),
    resizedAtMs: millisecondsOf(annotations[RESIZED_AT_ANNOTATION]),
    problem: isReady ? null : problemOf(pod, sinceMs),
    ...(!isReady && sidecarProblemOf(pod, sinceMs)),
    demands: demandsOf(pod),
    containerRuns: containerOf(pod)?.state?.running !== undefined,
    deletionMs: millisecondsOf(metadata.deletionTimestamp),
    createdAtMs: millisecondsOf(metadata.creationTimestamp),
    scheduledAtMs: millisecondsOf(scheduled?.lastTransitionTime),
    readySinceMs: isReady ? sinceMs : null,
    notReadySinceMs: isReady ? null : sinceMs,
    orphaned: owner === undefined,
    replace: (annotations[ANNOTATIONS.replace] ?? 'false') !== 'false',
    maintenance: annotations[ANNOTATIONS.maintenance] ?? null,
    nodeName: pod.spec?.nodeName ?? null,
    role: metadata.labels?.[LABELS.role] ?? null,
    memberId: metadata.labels?.[LABELS.memberId] ?? null,
  };
}

/** Kubernetes 1.33 refuses to take back a pending resize of memory. Such a pod matches no template, even if the spec is set back. */
function hasStuckResize(pod: Pod): boolean {
  if (pod.metadata.annotations?.[ANNOTATIONS.resizeRefused] === undefined) return false;
  const isPending = pod.status?.conditions?.some(({ type, status }) => type === 'PodResizePending' && status === 'True') === true;
  const memoryOf = (container: unknown): string | undefined => stringAt(container, 'resources', 'limits', 'memory');
  return isPending && memoryOf(pod.spec?.containers.find(isOurs)) !== memoryOf(containerOf(pod));
}

/** The revision of a pod. It counts as the newest if it differs only in inherited metadata. */
export function revisionOf({ labels }: Metadata, statefulSet: StatefulSet | null): string | null {
  const revision = labels?.[REVISION_LABEL] ?? null;
  if (revision === null || statefulSet === null || !sameRevisionsOf(statefulSet).includes(revision)) return revision;
  return updateRevisionOf(statefulSet) ?? revision;
}

/** Normal waiting reasons of a starting pod. */
const ordinaryWaits: ReadonlySet<string> = new Set(['ContainerCreating', 'PodInitializing']);
/** A running container with fewer restarts than this does not count as crashing. */
const RESTARTS_OF_A_CRASH_LOOP = 2;
/** After running for this long, earlier restarts no longer count, as in the kubelet's back-off. */
const STABLE_RUN_MS = 600_000;

/** Not a sidecar in the pod of a member, an archiver or a link. */
function isOurs({ name }: { readonly name: string }): boolean {
  return name === CONTAINER || name === LABEL_VALUES.componentArchiver || name === LABEL_VALUES.componentLink;
}

function containerOf({ status }: Pod): ContainerStatus | null {
  return status?.containerStatuses?.find(isOurs) ?? null;
}

/** Why a pod doesn't run. The text is the same for each attempt, so that status doesn't change every time (S20). */
function problemOf(pod: Pod, notReadySinceMs: number | null): PodProblem | null {
  const { phase, message, reason } = pod.status ?? {};
  if (phase === 'Failed') return { kind: 'failed', message: message ?? reason ?? 'the pod failed' };
  const container = containerOf(pod);
  const own = container && failureOf(pod, container, notReadySinceMs, 'its container');
  if (own !== null) return own;
  if (phase === 'Running' || container?.state?.running !== undefined) return null;
  const init = pod.status?.initContainerStatuses?.find(
    ({ ready, started, state }) => !ready && !(started && state?.running) && state?.terminated?.exitCode !== 0,
  );
  if (init !== undefined) {
    const subject = `its init container ${init.name}`;
    const failure = failureOf(pod, init, notReadySinceMs, subject);
    if (failure !== null) return failure;
    if (init.state?.running !== undefined) return { kind: 'pending', message: `${subject} has not finished` };
  }
  const scheduled = pod.status?.conditions?.find(({ type }) => type === 'PodScheduled');
  const unscheduled = scheduled?.status === 'False' ? (scheduled.message ?? scheduled.reason) : undefined;
  // The scheduler has no codes for its reasons.
  if (unscheduled !== undefined && scheduled?.reason === 'Unschedulable')
    return { kind: 'pending', message: unscheduled, lacks: /volume|free storage/i.test(unscheduled) ? 'volume' : 'node' };
  return { kind: 'pending', message: unscheduled ?? 'its container is being created' };
}

function failureOf(
  { spec }: Pod,
  container: ContainerStatus,
  notReadySinceMs: number | null,
  subject: string,
): PodProblem | null {
  const waiting = container.state?.waiting?.reason ?? null;
  const isCrashLoop = waiting === 'CrashLoopBackOff' || container.state?.terminated !== undefined;
  if (isCrashLoop || keepsCrashing(container, notReadySinceMs))
    return { kind: 'crashing', message: `${subject} ${exitOf(container)}` };
  if (waiting === null || ordinaryWaits.has(waiting)) return null;
  const image = [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].find(({ name }) => name === container.name)?.image;
  const cause = `${waiting} (image ${image ?? 'unknown'})`;
  return { kind: 'waiting', message: isOurs(container) ? cause : `${subject} waits: ${cause}` };
}

/** Only while our own container runs. Then an init container that has not completed is a sidecar, too. */
function sidecarProblemOf(pod: Pod, notReadySinceMs: number | null): Pick<PodObservation, 'sidecarProblem'> {
  if (containerOf(pod)?.state?.running === undefined || pod.metadata.deletionTimestamp !== undefined) return {};
  const { containerStatuses = [], initContainerStatuses = [] } = pod.status ?? {};
  const unfinished = initContainerStatuses.filter(({ state }) => state?.terminated?.exitCode !== 0);
  const sidecar = [...containerStatuses, ...unfinished].find((each) => !isOurs(each) && !each.ready);
  if (sidecar === undefined) return {};
  const subject = `its sidecar ${sidecar.name}`;
  return { sidecarProblem: failureOf(pod, sidecar, notReadySinceMs, subject)?.message ?? `${subject} is not ready` };
}

/**
 * The container is running now, after several short runs, and has not been ready since it started. If a pod became unready later
 * because its machine is unreachable, old restarts do not matter.
 */
function keepsCrashing({ state, lastState, restartCount }: ContainerStatus, notReadySinceMs: number | null): boolean {
  const before = lastState?.terminated;
  if (state?.running === undefined || before === undefined || restartCount < RESTARTS_OF_A_CRASH_LOOP) return false;
  const startedAtMs = millisecondsOf(state.running.startedAt);
  if (startedAtMs !== null && notReadySinceMs !== null && notReadySinceMs > startedAtMs) return false;
  const ranMs = (millisecondsOf(before.finishedAt) ?? 0) - (millisecondsOf(before.startedAt) ?? 0);
  return ranMs < STABLE_RUN_MS;
}

function exitOf({ state, lastState }: ContainerStatus): string {
  const exit = state?.terminated ?? lastState?.terminated;
  if (exit === undefined) return 'keeps crashing';
  return `exits with code ${exit.exitCode}${exit.reason === undefined ? '' : ` (${exit.reason})`}`;
}

/** The state of the claim's volume and class, if it was checked. */
export interface ClaimDetails {
  readonly volume: VolumeObservation;
  readonly growable: boolean | null;
  readonly classMissing: boolean;
  readonly hasDefaultClass?: boolean | undefined;
  readonly hasProvisioner?: boolean | undefined;
}

export const UNKNOWN_DETAILS: ClaimDetails = { volume: { kind: 'unknown' }, growable: null, classMissing: false };

export function claimObservation(
  claim: PersistentVolumeClaim,
  cluster: StorageCluster,
  { volume, growable, classMissing, hasDefaultClass, hasProvisioner }: ClaimDetails,
): ClaimObservation {
  const { metadata, spec, status } = claim;
  const owners = metadata.ownerReferences ?? [];
  return {
    name: metadata.name,
    uid: metadata.uid,
    createdAtMs: millisecondsOf(metadata.creationTimestamp),
    terminating: metadata.deletionTimestamp !== undefined,
    labelled: metadata.labels?.[LABELS.cluster] === cluster.metadata.name,
    fromTemplate: metadata.labels?.[LABELS.managedBy] === LABEL_VALUES.managedBy,
    clusterId: metadata.labels?.[LABELS.clusterId] ?? null,
    memberId: metadata.labels?.[LABELS.memberId] ?? null,
    generation: generationNumberIn(metadata.labels?.[LABELS.generation]),
    owned: owners.some(({ uid }) => uid === cluster.metadata.uid),
    ownedByOther: owners.some(({ uid }) => uid !== cluster.metadata.uid),
    requested: spec?.resources?.requests?.storage ?? null,
    capacity: status?.capacity?.storage ?? null,
    storageClassName: spec?.storageClassName ?? null,
    growable,
    classMissing,
    hasDefaultClass,
    hasProvisioner,
    attributesClass: {
      asked: stringAt(spec, 'volumeAttributesClassName'),
      current: stringAt(status, 'currentVolumeAttributesClassName'),
      ours: metadata.annotations?.[ANNOTATIONS.attributesClass],
      progress: stringAt(status, 'modifyVolumeStatus', 'status'),
    },
    restored: [spec?.dataSource, spec?.dataSourceRef, spec?.selector].some((source) => source !== undefined),
    volumeName: spec?.volumeName ?? null,
    volume,
  };
}

export function updateRevisionOf({ metadata, status }: StatefulSet): string | null {
  const isCaughtUp = (status?.observedGeneration ?? 0) >= (metadata.generation ?? 0);
  return isCaughtUp ? (status?.updateRevision ?? null) : null;
}
