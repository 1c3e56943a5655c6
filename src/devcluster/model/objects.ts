/** Stored objects and their metadata. */
import type { JsonObject } from '../../base/json.ts';

export interface OwnerReference {
  readonly apiVersion: string;
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly controller?: boolean | undefined;
  readonly blockOwnerDeletion?: boolean | undefined;
}

export interface ManagedFieldsEntry {
  readonly manager: string;
  readonly operation: 'Apply' | 'Update';
  readonly apiVersion: string;
  readonly time: string;
  readonly fieldsType: 'FieldsV1';
  readonly fieldsV1: JsonObject;
  readonly subresource?: string | undefined;
}

export interface Metadata {
  readonly name: string;
  readonly generateName?: string | undefined;
  readonly namespace?: string | undefined;
  readonly uid: string;
  readonly resourceVersion: string;
  readonly generation?: number | undefined;
  readonly creationTimestamp: string;
  readonly deletionTimestamp?: string | undefined;
  readonly deletionGracePeriodSeconds?: number | undefined;
  readonly labels?: Readonly<Record<string, string>> | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  readonly ownerReferences?: readonly OwnerReference[] | undefined;
  readonly finalizers?: readonly string[] | undefined;
  readonly managedFields?: readonly ManagedFieldsEntry[] | undefined;
}

/** A stored object. Its fields other than `metadata` depend on its kind. */
export interface StoredObject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: Metadata;
  readonly [field: string]: unknown;
}

export interface ObjectKey {
  /** Null for cluster-scoped kinds. */
  readonly namespace: string | null;
  readonly name: string;
}

export function keyOf({ metadata }: { readonly metadata: Pick<Metadata, 'name' | 'namespace'> }): ObjectKey {
  return { namespace: metadata.namespace ?? null, name: metadata.name };
}

/** Formats the key as `namespace/name`. The namespace is empty for cluster-scoped kinds. */
export function keyText({ metadata }: { readonly metadata: Pick<Metadata, 'name' | 'namespace'> }): string {
  return `${metadata.namespace ?? ''}/${metadata.name}`;
}

export function keyOfText(text: string): ObjectKey {
  const slash = text.indexOf('/');
  const namespace = text.slice(0, slash);
  return { namespace: namespace === '' ? null : namespace, name: text.slice(slash + 1) };
}

export function controllerOf({ metadata }: { readonly metadata: Pick<Metadata, 'ownerReferences'> }): OwnerReference | null {
  return metadata.ownerReferences?.find(({ controller }) => controller === true) ?? null;
}

export function isTerminating({ metadata }: { readonly metadata: Pick<Metadata, 'deletionTimestamp'> }): boolean {
  return metadata.deletionTimestamp !== undefined;
}
