/** The StorageCluster resource (`kubectl get stc`): types, parsing and names. All other folders import them from here. */
import * as z from 'zod';
import { BUILD_VERSION } from '../base/build.ts';
import { refuse, succeed } from '../base/result.ts';
import type { Result } from '../base/result.ts';
import { autoscaledSpec } from './autoscale.ts';
import { PHASES } from './conditions.ts';
import { API_VERSION, KIND } from './constants.ts';
import { storageClusterSpecSchema } from './storage-cluster-spec.ts';
import type { StorageClusterSpec, StorageClusterSpecInput } from './storage-cluster-spec.ts';
import { MEMBER_ROLES, storageClusterStatusSchema } from './storage-cluster-status.ts';
import type { StorageClusterStatus } from './storage-cluster-status.ts';

export * from './conditions.ts';
export * from './constants.ts';
export * from './event-reasons.ts';
export * from './phase.ts';
export * from './pod-template.ts';
export * from './quantity.ts';
export * from './sizing.ts';
export * from './storage-cluster-spec.ts';
export * from './storage-cluster-status.ts';

const stringMap = () => z.record(z.string(), z.string());

/** The fields of Kubernetes' ObjectMeta that we read. */
const metadataSchema = z.object({
  name: z.string().min(1),
  namespace: z.string().min(1),
  uid: z.string().min(1),
  resourceVersion: z.string().min(1),
  generation: z.int().min(0),
  creationTimestamp: z.string().optional(),
  deletionTimestamp: z.string().optional(),
  labels: stringMap().optional(),
  annotations: stringMap().optional(),
});

export type ResourceMetadata = Readonly<z.output<typeof metadataSchema>>;

/** A parsed resource, with all defaults. */
export interface StorageCluster {
  readonly apiVersion: typeof API_VERSION;
  readonly kind: typeof KIND;
  readonly metadata: ResourceMetadata;
  readonly spec: StorageClusterSpec;
  readonly status?: StorageClusterStatus | undefined;
  /** Not stored: the image that the members keep for now, although the spec names another one (S16). */
  readonly keptImage?: string;
}

/**
 * Returns a complete spec with all defaults, for code that creates a resource. The version is that of this build unless `input`
 * sets a version or an image. @throws ZodError if `input` is invalid
 */
export function defaultSpec(input: StorageClusterSpecInput = {}): StorageClusterSpec {
  const named = input.version !== undefined || input.image !== undefined;
  return storageClusterSpecSchema.parse(named ? input : { ...input, version: BUILD_VERSION });
}

/**
 * Parses a spec that the API server may not have validated: adds missing defaults, and rejects values that the operator could not
 * handle; the reason names each field. It is less strict than the CRD: if a running cluster violates a rule for changes, the
 * operator still manages it.
 */
export function parseSpec(value: unknown): Result<StorageClusterSpec, string> {
  const parsed = storageClusterSpecSchema.safeParse(value ?? {});
  return parsed.success ? succeed(parsed.data) : refuse(reasonOf('spec', parsed.error));
}

/**
 * Parses a status; an absent one is empty. Unknown values of a newer operator are kept where they are only compared (conditions,
 * gates), and replaced by unknown where they are observed again anyway (roles, phase). Any other invalid status is rejected as a
 * whole: identity and initial members (S5, S6) are never derived from a partial record.
 */
export function parseStatus(value: unknown): Result<StorageClusterStatus, string> {
  const parsed = storageClusterStatusSchema.safeParse(withKnownValues(value ?? {}));
  return parsed.success ? succeed(parsed.data as StorageClusterStatus) : refuse(reasonOf('status', parsed.error));
}

const observedWordsSchema = z.looseObject({
  phase: z.unknown(),
  members: z.array(z.looseObject({ role: z.unknown() })).optional(),
});

function withKnownValues(status: unknown): unknown {
  const read = observedWordsSchema.safeParse(status);
  if (!read.success) return status;
  const { phase, members, ...others } = read.data;
  const roleOf = (role: unknown) => MEMBER_ROLES.find((known) => known === role) ?? 'Unknown';
  return {
    ...others,
    phase: PHASES.find((known) => known === phase),
    members: members?.map((member) => ({ ...member, role: roleOf(member.role) })),
  };
}

export function parseMetadata(value: unknown): Result<ResourceMetadata, string> {
  const parsed = metadataSchema.safeParse(value);
  return parsed.success ? succeed(parsed.data) : refuse(reasonOf('metadata', parsed.error));
}

/** Parses a complete resource from the API server, with the spec that is in effect. The reason is that of the first invalid part. */
export function parseStorageCluster(value: unknown): Result<StorageCluster, string> {
  const parsed = z
    .object({ metadata: z.unknown(), spec: z.unknown().optional(), status: z.unknown().optional() })
    .safeParse(value);
  if (!parsed.success) return refuse(reasonOf('StorageCluster', parsed.error));
  const metadata = parseMetadata(parsed.data.metadata);
  if (!metadata.ok) return metadata;
  const spec = parseSpec(parsed.data.spec);
  if (!spec.ok) return spec;
  const resource = { apiVersion: API_VERSION, kind: KIND, metadata: metadata.value, spec: spec.value } as const;
  if (parsed.data.status === undefined) return succeed(resource);
  const status = parseStatus(parsed.data.status);
  return status.ok
    ? succeed(duringRestore({ ...resource, spec: autoscaledSpec(spec.value, status.value.autoscale), status: status.value }))
    : status;
}

/** Once a restore in place has deleted the members, the cluster is created like a new one that restores its own archive. */
function duringRestore(cluster: StorageCluster): StorageCluster {
  const { metadata, spec, status } = cluster;
  const { state, point } = status?.restoreInPlace ?? {};
  if (state !== 'Restoring' || spec.backup === undefined) return cluster;
  const restoreFrom = { storage: spec.backup.storage, cluster: metadata.name, ...point };
  return { ...cluster, spec: { ...spec, adoptClusterId: undefined, restoreFrom } };
}

function reasonOf(root: string, error: z.ZodError): string {
  return error.issues.map((issue) => `${[root, ...issue.path].map(String).join('.')}: ${issue.message}`).join('; ');
}
