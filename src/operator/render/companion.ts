/**
 * The pod of an archiver or a link. It calls the members' admin API and decodes their data, so it has the image of
 * a member. Only such pods get the credentials and keys of an archive.
 */
import { bucketOf } from '../../api/archive-fields.ts';
import type { ArchiveStorage } from '../../api/archive-fields.ts';
import { environmentOfMemory, LABELS, PORTS } from '../../api/storage-cluster.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { present } from '../../base/assert.ts';
import { canonicalJson, objectAt, valueAt } from '../../base/json.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Deployment, PodTemplateSpec } from '../../system/kubernetes/objects.ts';
import { identityEnvironment, identityMounts } from './archiver-identity.ts';
import type { Mount } from './archiver-identity.ts';
import { extendedLikeMembers, serviceAccountFields } from './extensions.ts';
import { memberName, ordinalOf, SECRET_KEYS, secretName, shardNamed } from './names.ts';
import { CONTAINER } from './pod-template.ts';
import { memberHost, tlsSecretName } from './tls.ts';
import type { CompanionPod } from '../../api/companion-resources.ts';
import { resourcesOf, SIZED_FOR_ANNOTATION, sizedFor } from './companion-resources.ts';
import type { MemberResources } from './companion-resources.ts';

export const SECRETS_PATH = '/etc/quorate';
const VOLUME_PATH = '/archive';
/** The name and the path of a member's volume, which no volume of the user can have. */
const SCRATCH = { name: 'data', mountPath: '/data' } as const;
/** For every cloud, because these names are reserved: a volume of the user could have any other. */
const BUCKET_MOUNTS = { credentials: 's3', ca: 's3-ca' } as const;
/** Seven, and one more while volumes change. */
const MEMBERS_MAX = 8;
/** Without it, the cluster-autoscaler never removes the node of a pod with an `emptyDir`. */
const DISPOSABLE_VOLUMES = 'cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes';
const PROXY_VARIABLES = ['HTTPS_PROXY', 'HTTP_PROXY', 'NO_PROXY'];

export type Flags = Readonly<Record<string, string | number | readonly string[] | undefined>>;

type Container = NonNullable<PodTemplateSpec['spec']>['containers'][number];

export interface Companion {
  readonly container: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
  /** The words before the flags. */
  readonly command: readonly string[];
  readonly flags: Flags;
  readonly chosen: CompanionPod;
  readonly archive?:
    | { readonly storage: ArchiveStorage; readonly isReadOnly: boolean; readonly podAffinity?: JsonObject | undefined }
    | undefined;
  /** Further Secrets, by their folder in SECRETS_PATH. */
  readonly secrets?: Readonly<Record<string, string | undefined>>;
  readonly ports?: readonly JsonObject[];
}

/** Where a cluster's archive is, as a companion's argument. */
export function archiveLocation(storage: ArchiveStorage, source: { readonly namespace: string; readonly name: string }): string {
  return [bucketOf(storage)?.address ?? VOLUME_PATH, storage.prefix ?? [], source.namespace, source.name].flat().join('/');
}

export function memberAddress({ metadata }: StorageCluster, member: string): string {
  return `${memberHost(metadata, member)}:${PORTS.http}`;
}

/** Those that the spec wants, and those that are members besides. @param status that of the shard */
export function memberAddresses(cluster: StorageCluster, shard = 0, status = cluster.status): readonly string[] {
  const named = shardNamed(cluster.metadata.name, shard);
  const wanted = Array.from({ length: cluster.spec.replicas }, (_, ordinal) => ordinal);
  const listed = status?.configuration?.members.map(({ name }) => ordinalOf(named, name) ?? 0) ?? [];
  const names = [...new Set([...wanted, ...listed])].map((ordinal) => memberName(named, ordinal));
  return names.map((member) => memberAddress(cluster, member));
}

/**
 * For `--address`. A change would replace the pod, so these are all that the shard can ever have, and the pod finds the leader even
 * without the operator. Each call of the operator then names the actual members.
 */
export function initialAddresses(cluster: StorageCluster, shard = 0): readonly string[] {
  const named = shardNamed(cluster.metadata.name, shard);
  return Array.from({ length: MEMBERS_MAX }, (_, ordinal) => memberAddress(cluster, memberName(named, ordinal)));
}

function containerOf(members: PodTemplateSpec): Container {
  return present(
    members.spec?.containers.find(({ name }) => name === CONTAINER),
    'a member has its container',
  );
}

/** The template with another image, if the members run this release. */
export function exceptRelease(
  release: RegExp,
  { status }: StorageCluster,
  members: PodTemplateSpec,
  image: string,
): PodTemplateSpec {
  const [own, spec] = [containerOf(members), present(members.spec, 'a pod template has a spec')];
  const tag = own.image?.split('@')[0]?.split(':').at(-1);
  if (![tag, status?.version].some((version) => release.test(version ?? ''))) return members;
  return { ...members, spec: { ...spec, containers: spec.containers.map((each) => (each === own ? { ...own, image } : each)) } };
}

/** @param members a template with which the members work @param current the stored Deployment */
export function companionTemplate(
  cluster: StorageCluster,
  members: PodTemplateSpec,
  companion: Companion,
  current: Deployment | null,
): JsonObject {
  const { labels = {}, annotations } = members.metadata ?? {};
  const ownLabels = Object.fromEntries(Object.entries(labels).filter(([label]) => label !== LABELS.shard));
  const size = sizedFor(containerOf(members), objectAt(current?.spec, 'template'));
  const added = {
    [SIZED_FOR_ANNOTATION]: canonicalJson(size),
    [DISPOSABLE_VOLUMES]: [annotations?.[DISPOSABLE_VOLUMES] ?? [], SCRATCH.name].flat().join(),
  };
  return {
    metadata: {
      labels: { ...ownLabels, ...companion.labels },
      annotations: { ...annotations, ...added, ...companion.annotations },
    },
    spec: extendedLikeMembers(podOf(cluster, members, companion, size), members.spec),
  };
}

function argumentsOf({ spec }: StorageCluster, { command, flags, archive }: Companion): readonly string[] {
  const { s3, encryptionSecret } = archive?.storage ?? {};
  const bucket = archive && bucketOf(archive.storage);
  const all: Flags = {
    ...flags,
    port: PORTS.http,
    cacert: spec.tls.http === 'Disabled' ? undefined : `${SECRETS_PATH}/ca/ca.crt`,
    'token-file': `${SECRETS_PATH}/admin/${SECRET_KEYS.admin}`,
    endpoint: bucket?.endpoint,
    region: s3?.region,
    credentials: bucket?.credentialsSecret === undefined ? undefined : `${SECRETS_PATH}/${BUCKET_MOUNTS.credentials}`,
    keys: encryptionSecret === undefined ? undefined : `${SECRETS_PATH}/keys`,
  };
  const options = Object.entries(all).flatMap(([flag, value = []]) => [value].flat().map((each) => `--${flag}=${each}`));
  return [...command, ...options];
}

function podOf(cluster: StorageCluster, members: PodTemplateSpec, companion: Companion, size: MemberResources): JsonObject {
  const pod = present(members.spec, 'a pod template has a spec');
  const { securityContext, priorityClassName, imagePullSecrets } = pod;
  const { tolerations, nodeSelector, affinity } = companion.chosen.placement ?? {
    ...pod,
    affinity: { nodeAffinity: pod.affinity?.nodeAffinity },
  };
  const member = containerOf(members);
  const resources = resourcesOf(size, companion.chosen.resources ?? {});
  const [mounts, { storage = {}, podAffinity } = {}] = [mountsOf(cluster, companion), companion.archive];
  const environment = {
    ...environmentOfMemory(resources.limits['memory'] ?? cluster.spec.podTemplate.spec.resources.limits.memory),
    ...(bucketOf(storage)?.caSecret === undefined ? {} : { NODE_EXTRA_CA_CERTS: `${SECRETS_PATH}/${BUCKET_MOUNTS.ca}/ca.crt` }),
    ...identityEnvironment(storage),
    TMPDIR: SCRATCH.mountPath,
  };
  return {
    ...serviceAccountFields(storage.serviceAccountName ?? pod.serviceAccountName),
    automountServiceAccountToken: false,
    enableServiceLinks: false,
    securityContext,
    tolerations,
    nodeSelector,
    priorityClassName,
    imagePullSecrets,
    affinity: { ...affinity, podAffinity: valueAt(affinity, 'podAffinity') ?? podAffinity },
    containers: [
      {
        name: companion.container,
        image: member.image,
        imagePullPolicy: member.imagePullPolicy,
        args: argumentsOf(cluster, companion),
        env: [...Object.entries(environment).map(([name, value]) => ({ name, value })), ...proxyEnvironment(storage)],
        ports: [{ name: 'http', containerPort: PORTS.http, protocol: 'TCP' }, ...(companion.ports ?? [])],
        resources,
        livenessProbe: member.livenessProbe,
        readinessProbe: member.readinessProbe,
        securityContext: member.securityContext,
        volumeMounts: mounts.map(({ name, mountPath, readOnly }) => ({ name, mountPath, readOnly })),
      },
    ],
    volumes: mounts.map(({ name, source }) => ({ name, ...source })),
  };
}

/** Only these keys: with others, whoever can write the Secret could run code in the pod. */
function proxyEnvironment(storage: ArchiveStorage): readonly JsonObject[] {
  const name = bucketOf(storage)?.proxySecret;
  if (name === undefined) return [];
  return PROXY_VARIABLES.map((key) => ({ name: key, valueFrom: { secretKeyRef: { name, key, optional: true } } }));
}

function mountsOf({ metadata, spec }: StorageCluster, { archive, secrets: further, chosen }: Companion): readonly Mount[] {
  const { volume, encryptionSecret } = archive?.storage ?? {};
  const bucket = archive && bucketOf(archive.storage);
  const secrets = {
    admin: secretName(metadata.name, 'admin'),
    ca: spec.tls.http === 'Disabled' ? undefined : tlsSecretName(metadata.name, 'ca'),
    [BUCKET_MOUNTS.credentials]: bucket?.credentialsSecret,
    [BUCKET_MOUNTS.ca]: bucket?.caSecret,
    keys: encryptionSecret,
    ...further,
  };
  const mounts = Object.entries(secrets)
    .filter(([, secret]) => secret !== undefined)
    .map(([name, secret]): Mount => ({
      name,
      mountPath: `${SECRETS_PATH}/${name}`,
      readOnly: true,
      source: { secret: { secretName: secret, defaultMode: 0o440 } },
    }));
  const readOnly = archive?.isReadOnly === true ? true : undefined;
  if (volume) mounts.push({ name: 'archive', mountPath: VOLUME_PATH, readOnly, source: { persistentVolumeClaim: volume } });
  mounts.push({ ...SCRATCH, readOnly: undefined, source: scratchSource(chosen, spec) });
  return [...mounts, ...identityMounts(archive?.storage ?? {})];
}

/** Each pod gets a new claim, so it can move to any zone, and run next to its successor. Our labels would make it a member's claim. */
function scratchSource({ scratch }: CompanionPod, { inheritedMetadata }: StorageCluster['spec']): JsonObject {
  if (scratch === undefined) return { emptyDir: {} };
  const { size, storageClassName } = scratch;
  const spec = { accessModes: ['ReadWriteOnce'], storageClassName, resources: { requests: { storage: size } } };
  return { ephemeral: { volumeClaimTemplate: { metadata: inheritedMetadata, spec } } };
}

/** If the archiver of the source still runs, its volume may only be available on its node. */
export function besideArchiver(matchLabels: Readonly<Record<string, string>>): JsonObject {
  const podAffinityTerm = { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels } };
  return { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }] };
}
