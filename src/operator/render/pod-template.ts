/**
 * The pod template of a StorageCluster. It must not depend on the number of replicas or shards, or scaling would restart every member (a
 * golden test checks this). From status, it only uses the image that `spec.version` referred to so far, and the protocol in use.
 * All pods meet the restricted Pod Security Standard.
 */
import { hasDataLimit } from '../../api/sizing.ts';
import { REPLICAS_TO_ACK_MAX } from '../../api/constants.ts';
import type { NodeSettingKey } from '../../api/node-settings.ts';
import { variableOf } from '../../api/settings.ts';
import { dataBytesMaxOf, environmentOfMemory, PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { present } from '../../base/assert.ts';
import { isAsynchronous } from '../../base/protocol-name.ts';
import type { JsonObject } from '../../base/json.ts';
import { extendedMemberPod, RESTRICTED_CONTAINER, serviceAccountFields } from './extensions.ts';
import { interfacePortsOf } from './interfaces.ts';
import { childLabels, CLAIM_TEMPLATE, memberLabels, SECRET_KEYS, secretName, selectorLabels } from './names.ts';
import type { SecretPurpose } from './names.ts';
import type { RenderSettings } from './settings.ts';
import { memberHost, tlsSecretName } from './tls.ts';
import { ACL_VOLUME, aclSecretName, USERS_FILE } from './users.ts';
import type { Shard } from '../shard.ts';

export const CONTAINER = 'node';
export const DATA_PATH = '/data';
const SECRETS_PATH = '/etc/quorate';
const TLS_PATH = `${SECRETS_PATH}/tls`;
const CLIENT_CA_FILE = 'ca.crt';
const CLIENT_CA_VOLUME = 'client-ca';

/** Default user and group of the process and of the volume. */
const UNIX_ID = 65_532;
/** Readable only by the owner and the group, to which the process belongs. */
const SECRET_FILE_MODE = 0o440;

export function imageOf(shard: Shard, settings: RenderSettings): string {
  if (shard.cluster.keptImage !== undefined) return shard.cluster.keptImage;
  const { image, version } = shard.cluster.spec;
  const proven = shard.status.lastHealthyTemplate?.image;
  // A new image repository of the operator must not restart every cluster at once.
  if (image === undefined && proven?.endsWith(`:${version}`) === true) return proven;
  return image ?? `${settings.imageRepository}:${present(version, 'a valid spec has a version or an image')}`;
}

export function podTemplate(shard: Shard, settings: RenderSettings): JsonObject {
  const { cluster } = shard;
  const { name } = cluster.metadata;
  const { metadata, spec } = cluster.spec.podTemplate;
  return {
    metadata: {
      labels: { ...metadata.labels, ...childLabels(name), ...selectorLabels(shard) },
      ...(metadata.annotations === undefined ? {} : { annotations: metadata.annotations }),
    },
    spec: extendedMemberPod(
      {
        automountServiceAccountToken: false,
        enableServiceLinks: false,
        terminationGracePeriodSeconds: spec.terminationGracePeriodSeconds,
        securityContext: podSecurityContext(cluster, settings),
        affinity: spec.affinity ?? preferredAntiAffinity(shard),
        topologySpreadConstraints: spec.topologySpreadConstraints ?? preferredSpread(shard),
        ...optional('tolerations', spec.tolerations),
        ...optional('nodeSelector', spec.nodeSelector),
        ...serviceAccountFields(spec.serviceAccountName),
        ...optional('priorityClassName', spec.priorityClassName),
        ...optional('imagePullSecrets', spec.imagePullSecrets),
        containers: [container(shard, settings)],
        volumes: [
          ...secretPurposes(cluster).map((purpose) => secretVolume(name, purpose)),
          ...aclVolumes(cluster),
          ...clientCaVolumes(shard),
          { name: 'tls', secret: { secretName: tlsSecretName(name, 'members-tls'), defaultMode: SECRET_FILE_MODE } },
        ],
      },
      spec,
    ),
  };
}

/** Secrets that the pods mount; without authentication, there is no client password. */
export function secretPurposes(cluster: StorageCluster): readonly SecretPurpose[] {
  return cluster.spec.auth.enabled ? ['client', 'admin', 'peer'] : ['admin', 'peer'];
}

function container(shard: Shard, settings: RenderSettings): JsonObject {
  const { cluster } = shard;
  const { resources } = cluster.spec.podTemplate.spec;
  return {
    name: CONTAINER,
    image: imageOf(shard, settings),
    imagePullPolicy: cluster.spec.imagePullPolicy,
    args: ['node'],
    env: environment(shard),
    ports: [
      { name: 'client', containerPort: PORTS.client, protocol: 'TCP' },
      { name: 'cluster', containerPort: PORTS.cluster, protocol: 'TCP' },
      { name: 'peer', containerPort: PORTS.peer, protocol: 'TCP' },
      { name: 'http', containerPort: PORTS.http, protocol: 'TCP' },
      ...interfacePortsOf(shard).map((name) => ({ name, containerPort: PORTS[name], protocol: 'TCP' })),
    ],
    resources: { requests: { memory: resources.limits.memory, ...resources.requests }, limits: resources.limits },
    // Replaying a long log may take time, so the liveness probe starts after up to two minutes.
    startupProbe: probe('/healthz', { periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 60 }),
    // Only checks that the event loop runs. A check for a quorum would restart every member at once.
    livenessProbe: probe('/healthz', { periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }),
    readinessProbe: probe('/readyz', { periodSeconds: 2, timeoutSeconds: 3, failureThreshold: 3 }),
    securityContext: RESTRICTED_CONTAINER,
    volumeMounts: [
      { name: CLAIM_TEMPLATE, mountPath: DATA_PATH },
      { name: 'tls', mountPath: TLS_PATH, readOnly: true },
      ...secretPurposes(cluster).map((purpose) => ({ name: purpose, mountPath: `${SECRETS_PATH}/${purpose}`, readOnly: true })),
      ...[...aclVolumes(cluster), ...clientCaVolumes(shard)].map(({ name }) => ({
        name,
        mountPath: `${SECRETS_PATH}/${name}`,
        readOnly: true,
      })),
    ],
  };
}

export function isBecomingSynchronous({ cluster, status }: Shard): boolean {
  return isAsynchronous(status.protocol) && !isAsynchronous(cluster.spec.replication.protocol);
}

/** The settings of the node (src/api/node-settings.ts). */
function environment(shard: Shard): readonly JsonObject[] {
  const { cluster } = shard;
  const { limits, auth, podTemplate: template, replication, databases, eviction } = cluster.spec;
  // The spec can no longer contain the setting, but a pod that restarts before the switch needs it. It waits for a majority.
  const minReplicasToAck = isBecomingSynchronous(shard) ? REPLICAS_TO_ACK_MAX : replication.minReplicasToAck;
  const memory = environmentOfMemory(template.spec.resources.limits.memory);
  const masterNames = interfacePortsOf(shard).includes('sentinel') && cluster.spec.interfaces?.sentinel?.masterNames;
  const secretFile = (purpose: SecretPurpose) => `${SECRETS_PATH}/${purpose}/${SECRET_KEYS[purpose]}`;
  const setting = (key: NodeSettingKey, source: JsonObject): JsonObject => ({ name: variableOf(key), ...source });
  const value = (key: NodeSettingKey, text: string | number): JsonObject => setting(key, { value: String(text) });
  return [
    setting('name', { valueFrom: { fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.name' } } }),
    value('dataFolder', DATA_PATH),
    value('shard', shard.number),
    value('peers', memberHost(cluster.metadata, '{name}')),
    value('clientPort', PORTS.client),
    value('clusterPort', PORTS.cluster),
    value('peerPort', PORTS.peer),
    value('httpPort', PORTS.http),
    ...interfacePortsOf(shard).map((name) => value(`${name}Port`, PORTS[name])),
    ...(masterNames ? [value('sentinelMasterNames', masterNames.join(','))] : []),
    ...clientCaVolumes(shard).map(({ name }) =>
      value(name === CLIENT_CA_VOLUME ? 'clientCaFile' : 'etcdClientCaFile', `${SECRETS_PATH}/${name}/${CLIENT_CA_FILE}`),
    ),
    // The plugin and the console connect through port forwarding, which ends inside the pod.
    ...(cluster.spec.tls.clientCertificates === 'Required' ? [value('clientCertificates', 'RequiredExceptLocal')] : []),
    value('tlsFolder', TLS_PATH),
    value('peerSecretFile', secretFile('peer')),
    value('adminTokenFile', secretFile('admin')),
    ...(auth.enabled ? [value('clientPasswordFile', secretFile('client'))] : []),
    ...(auth.enabled ? [value('usersFile', `${SECRETS_PATH}/${ACL_VOLUME}/${USERS_FILE}`)] : []),
    setting('memoryLimitBytes', {
      valueFrom: { resourceFieldRef: { containerName: CONTAINER, resource: 'limits.memory', divisor: '1' } },
    }),
    ...Object.entries(memory).map(([name, text]) => ({ name, value: text })),
    ...(minReplicasToAck === undefined ? [] : [value('minReplicasToAck', minReplicasToAck)]),
    ...(limits.dataBytesMax === undefined
      ? []
      : [value('limits.dataBytesMax', hasDataLimit(cluster.spec) ? dataBytesMaxOf(cluster.spec) : 0)]),
    ...(limits.clientsMax === undefined ? [] : [value('limits.clientsMax', limits.clientsMax)]),
    ...(limits.scriptSecondsMax === undefined ? [] : [value('limits.scriptMsMax', limits.scriptSecondsMax * 1000)]),
    ...(replication.reads === 'Lease' ? [value('reads', replication.reads)] : []),
    ...(databases === undefined ? [] : [value('databases', databases)]),
    ...(eviction ? [value('eviction.policy', eviction.policy)] : []),
    ...(eviction?.databases ? [value('eviction.databases', JSON.stringify(eviction.databases))] : []),
    // Kubernetes would replace `$(NAME)` and `$$` in the value.
    ...(eviction?.prefixes ? [value('eviction.prefixes', JSON.stringify(eviction.prefixes).replaceAll('$', '\\u0024'))] : []),
  ];
}

function probe(path: string, times: { periodSeconds: number; timeoutSeconds: number; failureThreshold: number }): JsonObject {
  return { httpGet: { path, port: 'http', scheme: 'HTTP' }, ...times };
}

export function podSecurityContext(cluster: StorageCluster, { openshift }: RenderSettings): JsonObject {
  const chosen = Object.fromEntries(
    Object.entries(cluster.spec.podTemplate.spec.securityContext ?? {}).filter(([, field]) => field !== undefined),
  );
  return {
    ...(openshift === true ? {} : { runAsUser: UNIX_ID, runAsGroup: UNIX_ID, fsGroup: UNIX_ID }),
    fsGroupChangePolicy: 'OnRootMismatch',
    ...chosen,
    runAsNonRoot: true,
    seccompProfile: { type: 'RuntimeDefault' },
  };
}

/** The members of a shard avoid each other first. Among the machines that are left, those with fewer members of any shard win. */
function preferredAntiAffinity(shard: Shard): JsonObject {
  const term = (weight: number, topologyKey: string, matchLabels: JsonObject): JsonObject => ({
    weight,
    podAffinityTerm: { topologyKey, labelSelector: { matchLabels } },
  });
  return {
    podAntiAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [
        term(100, 'kubernetes.io/hostname', selectorLabels(shard)),
        term(50, 'topology.kubernetes.io/zone', selectorLabels(shard)),
        term(1, 'kubernetes.io/hostname', memberLabels(shard.cluster.metadata.name)),
      ],
    },
  };
}

/** Constraints of a pod replace the scheduler's defaults, so they have to include zones as well as nodes. */
function preferredSpread(shard: Shard): readonly JsonObject[] {
  return ['topology.kubernetes.io/zone', 'kubernetes.io/hostname'].map((topologyKey) => ({
    maxSkew: 1,
    topologyKey,
    whenUnsatisfiable: 'ScheduleAnyway',
    labelSelector: { matchLabels: selectorLabels(shard) },
  }));
}

function secretVolume(cluster: string, purpose: SecretPurpose): JsonObject {
  return { name: purpose, secret: { secretName: secretName(cluster, purpose), defaultMode: SECRET_FILE_MODE } };
}

/** Mounted even without `spec.users`, so that the first user restarts no pods. */
function aclVolumes({ metadata, spec }: StorageCluster): readonly { readonly name: string; readonly secret: JsonObject }[] {
  const secret = { secretName: aclSecretName(metadata.name), defaultMode: SECRET_FILE_MODE };
  return spec.auth.enabled ? [{ name: ACL_VOLUME, secret }] : [];
}

/**
 * Mounts only the certificate, because the Secret may also have the key of the authority. If it is missing, the members start
 * anyway and report the problem, unless they would have to reject every client.
 */
function clientCaVolumes(shard: Shard): readonly { readonly name: string; readonly secret: JsonObject }[] {
  const { interfaces, tls } = shard.cluster.spec;
  const items = [{ key: CLIENT_CA_FILE, path: CLIENT_CA_FILE }];
  const volume = (name: string, source: string | undefined, isOptional: boolean) =>
    source ? [{ name, secret: { secretName: source, items, optional: isOptional, defaultMode: SECRET_FILE_MODE } }] : [];
  return [
    ...(interfacePortsOf(shard).includes('etcd') ? volume('etcd-client-ca', interfaces?.etcd?.clientCASecretName, true) : []),
    ...volume(CLIENT_CA_VOLUME, tls.clientCASecretName, tls.clientCertificates !== 'Required'),
  ];
}

function optional(name: string, value: unknown): JsonObject {
  return value === undefined ? {} : { [name]: value };
}
