/**
 * What users can add to the pods: containers, variables and volumes. Only fields that the restricted Pod Security Standard allows
 * exist. The rules reject collisions with what the operator puts there.
 */
import * as z from 'zod';
import { LINK_PORT, PORTS } from './constants.ts';
import { field } from './schema.ts';
import type { DeepReadonly, ValidationRule } from './schema.ts';

/** These include what only the archiver or only other settings use, so that enabling a feature never causes a collision. */
export const OWN_VOLUMES: readonly string[] = [
  ...['data', 'tls', 'client', 'admin', 'peer', 'acl', 'client-ca', 'etcd-client-ca'],
  ...['archive', 'ca', 'identity', 'keys', 's3', 's3-ca', 'site'],
];
const OWN_CONTAINERS = ['node', 'archiver', 'link'];
const OWN_PORTS = { ...PORTS, link: LINK_PORT };
export const OWN_VARIABLE = /^(QUORATE_.*|NODE_OPTIONS|MALLOC_.*)$/;
/** The operator doesn't set this one. */
export const LOG_LEVEL_VARIABLE = 'QUORATE_LOG_LEVEL';
/** Our folders with everything in them, and the folders above them. */
const OWN_PATH = '^/+((data|archive|app|etc/+quorate|usr/+local/+bin)(/.*)?|(etc|usr|usr/+local)?/*)$';

const listOf = (texts: readonly string[]): string => `[${texts.map((text) => `'${text}'`).join(', ')}]`;
const forbidden = (rule: string, message: string): ValidationRule => ({ rule, message, reason: 'FieldValueForbidden' });
const asInPod = (what: string) =>
  field(z.record(z.string(), z.unknown()).optional(), `${what}, as in a pod.`, { preserveUnknownFields: true });
const words = (description: string) => field(z.array(z.string()).max(256).optional(), description, { listType: 'atomic' });
const byName = { listType: 'map', listMapKeys: ['name'] } as const;

const dnsLabel = () =>
  z
    .string()
    .max(63)
    .regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/);

function variables(description: string, rules: readonly ValidationRule[] = []) {
  const variable = z.object({
    name: field(z.string().min(1).max(253), 'Name of the variable.', { rules }),
    value: field(z.string().optional(), 'Value of the variable.'),
    valueFrom: asInPod('Source of its value'),
  });
  return field(z.array(variable).max(64).optional(), description, byName);
}

function mounts(description: string, rules: readonly ValidationRule[] = []) {
  const mount = z.object({
    name: field(dnsLabel(), 'Name of a volume in podTemplate.spec.volumes. Sidecars can also read the volume data.'),
    mountPath: field(z.string().max(255).regex(/^[/]/), 'Absolute path in the container.', { rules }),
    subPath: field(z.string().max(255).optional(), 'Path in the volume; its root by default.'),
    readOnly: field(z.boolean().optional(), 'Whether the container can only read.'),
  });
  return field(z.array(mount).max(16).optional(), description, { listType: 'map', listMapKeys: ['mountPath'] });
}

const portSchema = z.object({
  containerPort: field(z.int().min(1).max(65_535), 'Number of the port.', {
    format: 'int32',
    rules: [
      forbidden(
        `!(self in [${Object.values(OWN_PORTS).join(', ')}])`,
        `the ports ${Object.values(OWN_PORTS).join(', ')} are reserved for the operator`,
      ),
    ],
  }),
  name: field(z.string().min(1).max(15).optional(), 'Name of the port.', {
    rules: [
      forbidden(
        `!(self in ${listOf(Object.keys(OWN_PORTS))})`,
        `the port names ${Object.keys(OWN_PORTS).join(', ')} are reserved for the operator`,
      ),
    ],
  }),
  protocol: field(z.enum(['TCP', 'UDP', 'SCTP']).optional(), 'TCP by default.'),
});

const id = (description: string) => field(z.int().min(1).max(2_147_483_647).optional(), description, { format: 'int64' });

const containerSchema = z.object({
  name: field(dnsLabel(), 'Name of the container.', {
    rules: [forbidden(`!(self in ${listOf(OWN_CONTAINERS)})`, 'the names node, archiver and link are reserved for the operator')],
  }),
  image: field(z.string().min(1).max(512), 'Image of the container.'),
  imagePullPolicy: field(z.enum(['Always', 'IfNotPresent', 'Never']).optional(), 'Pull policy of the image.'),
  command: words('Replaces the entrypoint of the image.'),
  args: words('Arguments of the command.'),
  workingDir: field(z.string().max(255).optional(), 'Working directory.'),
  env: variables('Environment variables.'),
  envFrom: field(z.array(z.record(z.string(), z.unknown())).max(16).optional(), 'Sources of variables, as in a pod.', {
    listType: 'atomic',
  }),
  ports: field(z.array(portSchema).max(16).optional(), 'Ports of the container.', { listType: 'atomic' }),
  volumeMounts: mounts('Volumes of the container.'),
  resources: asInPod('Requests and limits'),
  startupProbe: asInPod('Startup probe'),
  livenessProbe: asInPod('Liveness probe'),
  readinessProbe: asInPod('Readiness probe'),
  lifecycle: asInPod('Hooks'),
  securityContext: field(
    z
      .object({
        runAsUser: id('User ID; that of the member by default.'),
        runAsGroup: id('Group ID; that of the member by default.'),
        readOnlyRootFilesystem: field(z.boolean().optional(), 'True by default.'),
      })
      .optional(),
    'All other settings are those of the member, which pass the restricted Pod Security Standard.',
  ),
});

const initContainerSchema = containerSchema.extend({
  restartPolicy: field(z.enum(['Always']).optional(), 'With Always, it starts before the member and keeps running.'),
});
export type ExtraContainer = DeepReadonly<z.output<typeof initContainerSchema>>;

const volumeSchema = z.object({
  name: field(dnsLabel(), 'Name of the volume.', {
    rules: [forbidden(`!(self in ${listOf(OWN_VOLUMES)})`, `the names ${OWN_VOLUMES.join(', ')} are reserved for the operator`)],
  }),
  configMap: asInPod('A ConfigMap'),
  secret: asInPod('A Secret'),
  emptyDir: asInPod('An empty folder'),
  projected: asInPod('Several sources in one folder'),
  downwardAPI: asInPod('Fields of the pod'),
  csi: asInPod('A volume of a CSI driver'),
  persistentVolumeClaim: asInPod('A claim that all pods share'),
});

export const podExtensionFields = {
  env: variables('Additional environment variables of the members and the archiver.', [
    forbidden(
      `self == '${LOG_LEVEL_VARIABLE}' || !self.matches('${OWN_VARIABLE.source}')`,
      `NODE_OPTIONS, MALLOC_* and QUORATE_* are reserved for the operator, except for ${LOG_LEVEL_VARIABLE}`,
    ),
  ]),
  volumes: field(z.array(volumeSchema).max(16).optional(), 'Additional volumes of the pods.', byName),
  volumeMounts: mounts('Where the members and the archiver mount these volumes.', [
    forbidden(
      `!self.matches('${OWN_PATH}') && !self.matches('/[.][.]?(/|$)')`,
      'the path must not be in or above /data, /archive, /app, /etc/quorate or /usr/local/bin, and must not have . or .. as a part',
    ),
  ]),
  initContainers: field(
    z.array(initContainerSchema).max(8).optional(),
    'Containers that run before each member and before the archiver.',
    byName,
  ),
  sidecars: field(
    z.array(containerSchema).max(8).optional(),
    "Containers that run next to each member, but not next to the archiver. While one isn't ready, Services leave out its member.",
    byName,
  ),
};

const isDeclared = 'has(self.volumes) && self.volumes.exists(v, v.name == m.name)';

/** For the pod's spec. */
export const podExtensionRules: readonly ValidationRule[] = [
  {
    rule: `!has(self.volumeMounts) || self.volumeMounts.all(m, ${isDeclared})`,
    message: 'each mount must name a volume in podTemplate.spec.volumes',
    fieldPath: '.volumeMounts',
  },
  {
    rule: `!has(self.initContainers) || self.initContainers.all(c, !has(c.volumeMounts) || c.volumeMounts.all(m, ${isDeclared}))`,
    message: 'each mount must name a volume in podTemplate.spec.volumes',
    fieldPath: '.initContainers',
  },
  {
    rule: `!has(self.sidecars) || self.sidecars.all(c, !has(c.volumeMounts) || c.volumeMounts.all(m, m.name == 'data' && has(m.readOnly) && m.readOnly || ${isDeclared}))`,
    message: 'each mount of a sidecar must name a volume in podTemplate.spec.volumes, or data with readOnly',
    fieldPath: '.sidecars',
  },
  {
    rule: '!has(self.sidecars) || !has(self.initContainers) || self.sidecars.all(c, self.initContainers.all(i, i.name != c.name))',
    message: 'a sidecar must not have the name of an init container',
    fieldPath: '.sidecars',
  },
];
