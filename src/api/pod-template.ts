/**
 * The part of the pods that users can change. Settings that could violate our safety rules do not exist here: our own
 * containers and volumes, the root user, and our own labels and annotations.
 */
import * as z from 'zod';
import { podExtensionFields, podExtensionRules } from './pod-extensions.ts';
import { bytes, cpu } from './quantity-field.ts';
import { reservedKeyRule } from './reserved-keys.ts';
import { field } from './schema.ts';
import type { ValidationRule } from './schema.ts';
import { MEMORY_LIMIT_ACCEPTED_MIN } from './sizing.ts';

export const DEFAULT_CPU_REQUEST = '100m';
export const DEFAULT_MEMORY_LIMIT = '512Mi';
export const DEFAULT_TERMINATION_GRACE_PERIOD_SECONDS = 30;

const anyObject = () => z.record(z.string(), z.unknown());
/** User and group ids from 1 to 2^31-1. 0 is root, which is not allowed. */
const unixId = () => z.int().min(1).max(2_147_483_647);

const metadataSchema = z.object({
  labels: field(z.record(z.string(), z.string().max(63)).optional(), 'Additional labels of the pods.', {
    rules: [reservedKeyRule('labels')],
    maxProperties: 64,
  }),
  annotations: field(z.record(z.string(), z.string()).optional(), 'Additional annotations of the pods.', {
    rules: [reservedKeyRule('annotations')],
    maxProperties: 64,
  }),
});

const requestsSchema = z.object({
  cpu: field(cpu().prefault(DEFAULT_CPU_REQUEST), 'CPU reserved for a member.'),
  memory: field(bytes().optional(), 'Memory reserved for a member; by default, the memory limit.'),
  'ephemeral-storage': field(bytes().optional(), 'Local disk space reserved for a member; members write only to their volume.'),
});

const limitsSchema = z.object({
  cpu: field(
    cpu().optional(),
    'CPU limit of a member. By default there is no limit, because a throttled member may lose its leadership.',
  ),
  memory: field(
    bytes().default(DEFAULT_MEMORY_LIMIT),
    'Memory limit of a member. It determines how much of the data is cached, and how much a cluster with spec.eviction holds. Use at least 512Mi, because the runtime needs about half of that.',
    {
      rules: [
        {
          rule: `!isQuantity(self) || quantity(self).compareTo(quantity('${MEMORY_LIMIT_ACCEPTED_MIN}')) >= 0`,
          message: `the memory limit must be at least ${MEMORY_LIMIT_ACCEPTED_MIN}: with less, the runtime leaves no memory for data`,
        },
      ],
    },
  ),
  'ephemeral-storage': field(bytes().optional(), 'Limit for local disk space; a pod above it is evicted.'),
});

const resourceRules: readonly ValidationRule[] = [
  {
    rule: '!has(self.requests.memory) || !isQuantity(self.requests.memory) || !isQuantity(self.limits.memory) || quantity(self.requests.memory).compareTo(quantity(self.limits.memory)) <= 0',
    message: 'requests.memory must not exceed limits.memory (512Mi by default)',
    fieldPath: '.requests.memory',
  },
  {
    rule: '!has(self.limits.cpu) || !isQuantity(string(self.requests.cpu)) || !isQuantity(string(self.limits.cpu)) || quantity(string(self.requests.cpu)).compareTo(quantity(string(self.limits.cpu))) <= 0',
    message: 'requests.cpu (100m by default) must not exceed limits.cpu',
    fieldPath: '.requests.cpu',
  },
];

const resourcesSchema = z.object({
  requests: field(requestsSchema.prefault({}), 'Resources reserved for a member.'),
  limits: field(limitsSchema.prefault({}), 'Maximum resources of a member.'),
});

const tolerationSchema = z.object({
  key: field(z.string().max(317).optional(), 'Key of the taint. Without a key, and with operator Exists, all keys match.'),
  operator: field(z.enum(['Exists', 'Equal']).optional(), 'How key and value are compared; Equal by default.'),
  value: field(z.string().max(63).optional(), 'Value of the taint, with operator Equal.'),
  effect: field(
    z.enum(['NoSchedule', 'PreferNoSchedule', 'NoExecute']).optional(),
    'Effect of the taint; by default, all effects match.',
  ),
  tolerationSeconds: field(
    z.int().min(0).optional(),
    'With effect NoExecute: seconds for which the taint is tolerated; forever by default.',
    {
      format: 'int64',
    },
  ),
});

const securityContextSchema = z.object({
  runAsUser: field(unixId().optional(), 'User ID of the process; never 0.', { format: 'int64' }),
  runAsGroup: field(unixId().optional(), 'Group ID of the process; never 0.', { format: 'int64' }),
  fsGroup: field(unixId().optional(), 'Group that owns the volume; never 0.', { format: 'int64' }),
  fsGroupChangePolicy: field(z.enum(['OnRootMismatch', 'Always']).optional(), 'When the ownership of the volume is changed.'),
  supplementalGroups: field(z.array(unixId()).max(32).optional(), 'Additional groups of the process; never 0.', {
    listType: 'atomic',
  }),
});

export const podSpecSchema = z.object({
  resources: field(resourcesSchema.prefault({}), 'Requests and limits of the member.', { rules: resourceRules }),
  affinity: field(
    anyObject().optional(),
    "Affinity of the pods, as in a pod's spec. It replaces the operator's own, which prefers a separate node for each member.",
    { preserveUnknownFields: true },
  ),
  tolerations: field(z.array(tolerationSchema).max(64).optional(), 'Taints that the pods tolerate.', { listType: 'atomic' }),
  nodeSelector: field(z.record(z.string(), z.string().max(63)).optional(), 'Labels of the nodes that the pods may run on.', {
    mapType: 'atomic',
    maxProperties: 64,
  }),
  topologySpreadConstraints: field(
    z.array(anyObject()).max(16).optional(),
    "How the pods are spread over nodes and zones, as in a pod's spec. It replaces the operator's own constraints.",
    { listType: 'atomic' },
  ),
  serviceAccountName: field(
    z.string().min(1).max(253).optional(),
    "Service account of the pods; by default, the namespace's. Its token for the Kubernetes API is not mounted.",
  ),
  priorityClassName: field(z.string().min(1).max(253).optional(), 'PriorityClass of the pods.'),
  imagePullSecrets: field(
    z
      .array(z.object({ name: field(z.string().min(1).max(253), 'Name of a Secret in the namespace of the StorageCluster.') }))
      .max(16)
      .optional(),
    'Secrets for pulling the image.',
    { listType: 'map', listMapKeys: ['name'] },
  ),
  securityContext: field(
    securityContextSchema.optional(),
    'User and groups of the pods. All other settings are fixed, so that every pod passes the restricted Pod Security Standard.',
  ),
  terminationGracePeriodSeconds: field(
    z.int().min(5).max(3600).default(DEFAULT_TERMINATION_GRACE_PERIOD_SECONDS),
    'Seconds that a pod has to transfer leadership and finish open calls before it is killed.',
    { format: 'int64' },
  ),
  ...podExtensionFields,
});

export const podTemplateSchema = z.object({
  metadata: field(metadataSchema.prefault({}), 'Labels and annotations that are added to the pods.'),
  spec: field(podSpecSchema.prefault({}), "The part of the pod's spec that you can change.", { rules: podExtensionRules }),
});
