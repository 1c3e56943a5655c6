/**
 * The archiver of a cluster: one pod that first restores an archive (restore-source.ts), then writes to `spec.backup`. Only this pod gets the
 * credentials and keys of the archive. It holds a copy of the data, so it has the image, resources and placement of a member.
 */
import type { ArchiveStorage } from '../../api/archive-fields.ts';
import { environmentOfMemory, LABEL_VALUES, LABELS, PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { Deployment, PodTemplateSpec } from '../../kubernetes/objects.ts';
import { present } from '../../base/assert.ts';
import { hashOf, renderedObject } from './applied.ts';
import type { RenderedObject } from './applied.ts';
import { identityEnvironment, identityMounts } from './archiver-identity.ts';
import type { Mount } from './archiver-identity.ts';
import type { JsonObject } from '../../base/json.ts';
import { extendedLikeMembers } from './extensions.ts';
import { archiverLabels, memberName, SECRET_KEYS, secretName } from './names.ts';
import { NETWORK_POLICY_TYPE, ruleFor } from './network-policy.ts';
import { CONTAINER } from './pod-template.ts';
import { restoreSourceOf } from './restore-source.ts';
import { memberHost, tlsSecretName } from './tls.ts';
import { hasShards } from './shards.ts';

/** On the pod. What a pod with earlier settings reports says nothing about the current ones. */
export const ARCHIVE_ANNOTATION = 'quorate.io/archive';

const SECRETS_PATH = '/etc/quorate';
const VOLUME_PATH = '/archive';
const PROXY_VARIABLES = ['HTTPS_PROXY', 'HTTP_PROXY', 'NO_PROXY'];

interface Task {
  readonly command: 'run' | 'seed';
  readonly storage: ArchiveStorage;
  /** The cluster whose archive it is. */
  readonly source: { readonly namespace: string; readonly name: string };
  readonly flags: Readonly<Record<string, string | number | readonly string[] | undefined>>;
}

export function archiverName(cluster: string): string {
  return `${cluster}-archiver`;
}

export function archiveSettingsHash({ metadata, spec }: StorageCluster): string {
  return hashOf([metadata.uid, spec.backup, spec.restoreFrom]);
}

/**
 * Null if the cluster needs none now.
 * @param members a template with which the members work
 * @param current the stored Deployment
 */
export function archiverDeployment(
  cluster: StorageCluster,
  members: PodTemplateSpec,
  current: Deployment | null,
): RenderedObject | null {
  const task = taskOf(cluster);
  if (task === null) return null;
  const { name } = cluster.metadata;
  const { labels = {}, annotations } = members.metadata ?? {};
  const ownLabels = Object.fromEntries(Object.entries(labels).filter(([label]) => label !== LABELS.shard));
  return renderedObject(
    cluster,
    { apiVersion: 'apps/v1', kind: 'Deployment', name: archiverName(name) },
    {
      replicas: 1,
      strategy: strategyOf(task, current),
      selector: { matchLabels: archiverLabels(name) },
      template: {
        metadata: {
          labels: { ...ownLabels, ...archiverLabels(name) },
          annotations: { ...annotations, [ARCHIVE_ANNOTATION]: archiveSettingsHash(cluster) },
        },
        spec: extendedLikeMembers(podOf(cluster, members, task), members.spec),
      },
    },
  );
}

/**
 * A pod that archives to S3 continues until its successor has verified a backup, so a mistake in the spec stops nothing. A
 * ReadWriteOnce volume cannot be attached to two nodes, so with a volume, the pod is stopped first.
 */
function strategyOf(task: Task, current: Deployment | null): JsonObject {
  // A pod that is unready for a moment must not lose its place to a successor that can't work.
  const wasArchiving = current?.spec?.strategy?.type === 'RollingUpdate' && task.command === 'run';
  const isArchiving = wasArchiving || (current?.status?.readyReplicas ?? 0) > 0;
  return isArchiving && task.storage.s3 !== undefined
    ? { type: 'RollingUpdate', rollingUpdate: { maxSurge: 1, maxUnavailable: 0 } }
    : { type: 'Recreate' };
}

/** Admits the operator, even if the namespace denies connections by default. */
export function archiverPolicy(cluster: StorageCluster): RenderedObject {
  const { name } = cluster.metadata;
  const ingress = [ruleFor(cluster, [PORTS.http], cluster.spec.networkPolicy?.monitoring)];
  const spec = { podSelector: { matchLabels: archiverLabels(name) }, policyTypes: ['Ingress'], ingress };
  return renderedObject(cluster, { ...NETWORK_POLICY_TYPE, name: archiverName(name) }, spec);
}

function taskOf(cluster: StorageCluster): Task | null {
  const { metadata, spec, status = {} } = cluster;
  const { namespace, uid } = metadata;
  if (hasShards(cluster)) return null;
  const [{ backup }, restoreFrom] = [spec, restoreSourceOf(cluster)];
  const addressOf = (member: string): string => `${memberHost(metadata, member)}:${PORTS.http}`;
  if (spec.hibernate && status.replicas === 0) return null;
  if (restoreFrom !== undefined && status.restore?.memberId !== undefined) {
    const flags = {
      address: addressOf(memberName(cluster, 0)),
      'member-id': status.restore.memberId,
      'new-cluster-id': status.restoreInPlace?.clusterId ?? uid,
      'new-generation': status.restoreInPlace?.generation,
      protocol: spec.replication.protocol,
      'cluster-id': restoreFrom.clusterId,
      time: restoreFrom.time,
      backup: restoreFrom.backup,
      'damaged-objects': restoreFrom.damagedObjects,
    };
    const source = { namespace: restoreFrom.namespace ?? namespace, name: restoreFrom.cluster };
    return { command: 'seed', storage: restoreFrom.storage, source, flags };
  }
  if (backup === undefined || status.configuration === undefined) return null;
  const wanted = Array.from({ length: spec.replicas }, (_, ordinal) => memberName(cluster, ordinal));
  const address = [...new Set([...wanted, ...status.configuration.members.map((member) => member.name)])].map(addressOf);
  const flags = { address, 'recovery-window': backup.recoveryWindow, 'log-interval': backup.logIntervalSeconds };
  return { command: 'run', storage: backup.storage, source: metadata, flags };
}

function argumentsOf({ spec }: StorageCluster, { command, storage, source, flags }: Task): readonly string[] {
  const { s3, prefix, encryptionSecret } = storage;
  const location = [s3 ? `s3://${s3.bucket}` : VOLUME_PATH, prefix ?? [], source.namespace, source.name].flat().join('/');
  const all: Task['flags'] = {
    ...flags,
    port: PORTS.http,
    cacert: spec.tls.http === 'Disabled' ? undefined : `${SECRETS_PATH}/ca/ca.crt`,
    'token-file': `${SECRETS_PATH}/admin/${SECRET_KEYS.admin}`,
    ...(s3 && { endpoint: s3.endpoint, region: s3.region }),
    credentials: s3?.credentialsSecret === undefined ? undefined : `${SECRETS_PATH}/s3`,
    keys: encryptionSecret === undefined ? undefined : `${SECRETS_PATH}/keys`,
  };
  const options = Object.entries(all).flatMap(([flag, value = []]) => [value].flat().map((each) => `--${flag}=${each}`));
  return ['archive', command, location, ...options];
}

function podOf(cluster: StorageCluster, members: PodTemplateSpec, task: Task): JsonObject {
  const pod = present(members.spec, 'a pod template has a spec');
  const { securityContext, tolerations, nodeSelector, priorityClassName, imagePullSecrets } = pod;
  const member = present(
    pod.containers.find(({ name }) => name === CONTAINER),
    'a member has its container',
  );
  const mounts = mountsOf(cluster, task);
  const environment = {
    ...environmentOfMemory(member.resources?.limits?.['memory'] ?? cluster.spec.podTemplate.spec.resources.limits.memory),
    ...(task.storage.s3?.caSecret === undefined ? {} : { NODE_EXTRA_CA_CERTS: `${SECRETS_PATH}/s3-ca/ca.crt` }),
    ...identityEnvironment(task.storage),
  };
  return {
    serviceAccountName: task.storage.serviceAccountName ?? pod.serviceAccountName,
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext,
    tolerations,
    nodeSelector,
    priorityClassName,
    imagePullSecrets,
    affinity: { nodeAffinity: pod.affinity?.nodeAffinity, podAffinity: task.storage.volume && besideSource(task) },
    containers: [
      {
        name: LABEL_VALUES.componentArchiver,
        image: member.image,
        imagePullPolicy: member.imagePullPolicy,
        args: argumentsOf(cluster, task),
        env: [...Object.entries(environment).map(([name, value]) => ({ name, value })), ...proxyEnvironment(task)],
        ports: [{ name: 'http', containerPort: PORTS.http, protocol: 'TCP' }],
        resources: member.resources,
        livenessProbe: member.livenessProbe,
        readinessProbe: member.readinessProbe,
        securityContext: member.securityContext,
        volumeMounts: mounts.map(({ name, mountPath, readOnly }) => ({ name, mountPath, readOnly })),
      },
    ],
    volumes: mounts.map(({ name, source }) => ({ name, ...source })),
  };
}

/** Only these keys: with others, whoever can write the Secret could run code in the archiver. */
function proxyEnvironment({ storage }: Task): readonly JsonObject[] {
  const name = storage.s3?.proxySecret;
  if (name === undefined) return [];
  return PROXY_VARIABLES.map((key) => ({ name: key, valueFrom: { secretKeyRef: { name, key, optional: true } } }));
}

function mountsOf({ metadata, spec }: StorageCluster, { storage, command }: Task): readonly Mount[] {
  const { s3, volume, encryptionSecret } = storage;
  const secrets = {
    admin: secretName(metadata.name, 'admin'),
    ca: spec.tls.http === 'Disabled' ? undefined : tlsSecretName(metadata.name, 'ca'),
    s3: s3?.credentialsSecret,
    's3-ca': s3?.caSecret,
    keys: encryptionSecret,
  };
  const mounts = Object.entries(secrets)
    .filter(([, secret]) => secret !== undefined)
    .map(([name, secret]): Mount => ({
      name,
      mountPath: `${SECRETS_PATH}/${name}`,
      readOnly: true,
      source: { secret: { secretName: secret, defaultMode: 0o440 } },
    }));
  const readOnly = command === 'seed' ? true : undefined;
  if (volume) mounts.push({ name: 'archive', mountPath: VOLUME_PATH, readOnly, source: { persistentVolumeClaim: volume } });
  return [...mounts, ...identityMounts(storage)];
}

/** If the archiver of the source still runs, its volume may only be available on its node. */
function besideSource({ source }: Task): JsonObject {
  const podAffinityTerm = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: archiverLabels(source.name) } };
  return { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] };
}
