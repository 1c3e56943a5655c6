/** Builds the objects for server-side apply: exactly the fields that we own, and a hash of them. */
import { createHash } from 'node:crypto';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import type { OwnerReference } from '../../system/kubernetes/objects.ts';
import { APPLIED_ANNOTATION, childLabels, ownerReference } from './names.ts';
import type { JsonObject } from '../../base/json.ts';
import { canonicalJson } from '../../base/json.ts';

export interface RenderedObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly annotations: Readonly<Record<string, string>>;
    readonly ownerReferences: readonly OwnerReference[];
  };
  readonly spec: JsonObject;
}

/** Labels and annotations that the user chose. */
interface AddedMetadata {
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

export function renderedObject(
  cluster: StorageCluster,
  type: { readonly apiVersion: string; readonly kind: string; readonly name: string },
  spec: JsonObject,
  added: AddedMetadata = {},
): RenderedObject {
  const labels = { ...added.labels, ...childLabels(cluster.metadata.name) };
  const { annotations } = added;
  return {
    apiVersion: type.apiVersion,
    kind: type.kind,
    metadata: {
      name: type.name,
      namespace: cluster.metadata.namespace,
      labels,
      annotations: { ...annotations, [APPLIED_ANNOTATION]: hashOf({ labels, annotations, spec }) },
      ownerReferences: [ownerReference(cluster)],
    },
    spec,
  };
}

/** Hash of a value as JSON, independent of the order of its fields: 16 hex digits. */
export function hashOf(value: unknown): string {
  return createHash('sha256').update(canonicalJson(value)).digest('hex').slice(0, 16);
}
