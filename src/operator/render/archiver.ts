/** The archiver of a shard: one pod that first restores an archive (restore-source.ts), then writes to `spec.backup`. */
import type { ArchiveStorage } from '../../api/archive-fields.ts';
import { chosenScratchSize } from '../../api/companion-resources.ts';
import type { ShardRestoreStatus } from '../../api/sharding-fields.ts';
import { LABEL_VALUES, PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Deployment, PodTemplateSpec } from '../../system/kubernetes/objects.ts';
import { hashOf, renderedObject } from './applied.ts';
import type { RenderedObject } from './applied.ts';
import type { JsonObject } from '../../base/json.ts';
import {
  archiveLocation,
  besideArchiver,
  companionTemplate,
  exceptRelease,
  initialAddresses,
  memberAddress,
} from './companion.ts';
import type { Companion, Flags } from './companion.ts';
import { archiverLabels, memberName, shardNamed } from './names.ts';
import { dueSurveyOf, requestOf, restoresFromOwnArchive, restoreSourceOf } from './restore-source.ts';
import { NETWORK_POLICY_TYPE, NO_OTHER_POLICIES, policiesSelecting, ruleFor } from './network-policy.ts';
import type { RestoreSource } from './restore-source.ts';
import { objectAt } from '../../base/json.ts';

/** On the pod. What a pod with earlier settings reports says nothing about the current ones. */
export const ARCHIVE_ANNOTATION = 'quorate.io/archive';
/** This release can't survey an archive, but a manifest that was left in Git is likely to name it. */
const WITHOUT_SURVEY = /^v?0\.6\./;

interface Task {
  readonly command: 'run' | 'seed' | 'survey';
  readonly storage: ArchiveStorage;
  /** The cluster whose archive it is. */
  readonly source: { readonly namespace: string; readonly name: string };
  readonly flags: Flags;
}

export function archiverName(cluster: string, shard = 0): string {
  return shard === 0 ? `${cluster}-archiver` : `${cluster}-archiver-${shard}`;
}

/** Null if it is not the name of an archiver of this cluster. */
export function shardOfArchiver(cluster: string, deployment: string): number | null {
  const shard = Number(/-archiver-(\d+)$/.exec(deployment)?.[1] ?? 0);
  return archiverName(cluster, shard) === deployment ? shard : null;
}

export function archiveSettingsHash({ metadata, spec }: StorageCluster, shard = 0): string {
  return hashOf([metadata.uid, spec.backup, spec.restoreFrom, ...(shard > 0 ? [shard] : [])]);
}

/**
 * Null if the cluster needs none now.
 * @param members a template with which the members work
 * @param current the stored Deployment
 * @param ownImage that of the operator's release
 */
export function archiverDeployment(
  cluster: StorageCluster,
  members: PodTemplateSpec,
  current: Deployment | null,
  shard = 0,
  ownImage?: string,
): RenderedObject | null {
  const task = taskOf(cluster, shard);
  if (task === null) return null;
  const { name } = cluster.metadata;
  const isSurvey = task.command === 'survey' && ownImage !== undefined;
  const base = isSurvey ? exceptRelease(WITHOUT_SURVEY, cluster, members, ownImage) : members;
  return renderedObject(
    cluster,
    { apiVersion: 'apps/v1', kind: 'Deployment', name: archiverName(name, shard) },
    {
      replicas: 1,
      strategy: strategyOf(task, current),
      selector: { matchLabels: archiverLabels(name, shard) },
      template: companionTemplate(cluster, base, companionOf(cluster, shard, task), current),
    },
  );
}

/** Whether the Deployment of an archiver writes to the archive, rather than restores it. */
export function isArchiving(deployment: Deployment | RenderedObject | null): boolean {
  const template: PodTemplateSpec = objectAt(deployment?.spec, 'template');
  return template.spec?.containers[0]?.args?.[1] === 'run';
}

/**
 * A pod that archives to a bucket continues until its successor has verified a backup, so a mistake in the spec stops nothing. A
 * ReadWriteOnce volume cannot be attached to two nodes, so with a volume, the pod is stopped first.
 */
function strategyOf(task: Task, current: Deployment | null): JsonObject {
  // A pod that is unready for a moment must not lose its place to a successor that can't work.
  const wasArchiving = current?.spec?.strategy?.type === 'RollingUpdate' && task.command === 'run';
  const isArchiving = wasArchiving || (current?.status?.readyReplicas ?? 0) > 0;
  return isArchiving && task.storage.volume === undefined
    ? { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }
    : { type: 'Recreate' };
}

/** Admits the operator, even if the namespace denies connections by default. */
export function archiverPolicy(cluster: StorageCluster, shard = 0, others = NO_OTHER_POLICIES): RenderedObject {
  const { name } = cluster.metadata;
  const isClosed = !others.keepsOpen && policiesSelecting(cluster, others, [archiverLabels(name, shard)]).length > 0;
  const ingress = [ruleFor(cluster, [PORTS.http], cluster.spec.networkPolicy?.monitoring, isClosed)];
  const spec = { podSelector: { matchLabels: archiverLabels(name, shard) }, policyTypes: ['Ingress'], ingress };
  return renderedObject(cluster, { ...NETWORK_POLICY_TYPE, name: archiverName(name, shard) }, spec);
}

function taskOf(cluster: StorageCluster, shard: number): Task | null {
  const { metadata, spec, status = {} } = cluster;
  const { namespace, uid } = metadata;
  const [{ backup }, restoreFrom] = [spec, restoreSourceOf(cluster)];
  if (spec.hibernate && status.replicas === 0) return null;
  const named = shardNamed(metadata.name, shard);
  const order = status.sharding?.restores?.find((each) => each.shard === shard);
  if (order !== undefined) return shardRestoreOf(cluster, order, memberAddress(cluster, memberName(named, 0)));
  if (shard === 0 && restoreFrom !== undefined && status.restore?.memberId !== undefined) {
    const point = { 'cluster-id': restoreFrom.clusterId, time: restoreFrom.time, backup: restoreFrom.backup };
    if (backup !== undefined && dueSurveyOf(cluster) !== null) {
      const flags = { request: requestOf(cluster), ...(restoresFromOwnArchive(cluster) && point) };
      return { command: 'survey', storage: backup.storage, source: metadata, flags };
    }
    const flags = {
      address: memberAddress(cluster, memberName(named, 0)),
      'member-id': status.restore.memberId,
      'new-cluster-id': status.restoreInPlace?.clusterId ?? uid,
      'new-generation': status.restoreInPlace?.generation,
      protocol: spec.replication.protocol,
      shards: spec.shards > 1 ? spec.shards : undefined,
      ...point,
      'damaged-objects': restoreFrom.damagedObjects,
    };
    const source = { namespace: restoreFrom.namespace ?? namespace, name: restoreFrom.cluster };
    return { command: 'seed', storage: restoreFrom.storage, source, flags };
  }
  if (backup === undefined || status.configuration === undefined) return null;
  const flags = {
    address: initialAddresses(cluster, shard),
    ...(shard > 0 && { shard, 'cluster-id': status.clusterId }),
    'recovery-window': backup.recoveryWindow,
    'log-interval': backup.logIntervalSeconds,
    'scratch-size': chosenScratchSize(backup),
  };
  return { command: 'run', storage: backup.storage, source: metadata, flags };
}

/** A lost shard is restored from the cluster's own archive. It leaves out damaged content, whose objects are then listed as lost. */
function shardRestoreOf(cluster: StorageCluster, order: ShardRestoreStatus, address: string): Task | null {
  const { metadata, spec, status } = cluster;
  const { shard, shards, time, generation, owners, alsoLost } = order;
  const own: RestoreSource | undefined = spec.backup && {
    storage: spec.backup.storage,
    cluster: metadata.name,
    damagedObjects: 'Skip',
  };
  const from = generation === undefined ? restoreSourceOf(cluster) : own;
  if (from === undefined) return null;
  const flags = {
    address,
    'member-id': order.memberId,
    'new-cluster-id': order.newClusterId,
    protocol: status?.protocol ?? spec.replication.protocol,
    'cluster-id': order.clusterId,
    'damaged-objects': from.damagedObjects,
    ...{ shard, shards, time, generation, owners, 'also-lost': alsoLost?.map(String) },
  };
  return {
    command: 'seed',
    storage: from.storage,
    source: { namespace: from.namespace ?? metadata.namespace, name: from.cluster },
    flags,
  };
}

function companionOf(cluster: StorageCluster, shard: number, { command, storage, source, flags }: Task): Companion {
  const podAffinity = storage.volume && besideArchiver(archiverLabels(source.name));
  return {
    container: LABEL_VALUES.componentArchiver,
    labels: archiverLabels(cluster.metadata.name, shard),
    annotations: { [ARCHIVE_ANNOTATION]: archiveSettingsHash(cluster, shard) },
    command: ['archive', command, archiveLocation(storage, source)],
    flags,
    chosen: cluster.spec.backup ?? {},
    archive: { storage, isReadOnly: command !== 'run', podAffinity },
  };
}
