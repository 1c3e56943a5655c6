/** Describes a kind that the API serves: its names, its schema and its rules. */
import type { FieldError } from './failure.ts';
import type { JsonObject } from '../../base/json.ts';
import type { StoredObject } from './objects.ts';
import type { Store } from './store.ts';
import type { Shape } from './types/shape.ts';

/** The parts of the cluster that the rules of a kind can use. */
export interface KindWorld {
  readonly store: Store;
  readonly nowMs: number;
  readonly nowText: string;
  /** Returns a free address. The default range is `10.96.0.0/16`. */
  allocateClusterIp(): string;
  /** Returns a free port. The default range is 30000 to 32767. */
  /** @param unstored the ports of the Service that is being written */
  allocateNodePort(unstored: readonly number[]): number;
}

/** An object from a request. It is not stored yet, so some metadata may be missing. */
export type IncomingObject = JsonObject;

export interface Decoding {
  readonly object: IncomingObject;
  readonly unknown: readonly string[];
}

export interface KindRules {
  /** Drops unknown fields and lists them. @throws ApiFailure 400 if a value has the wrong type */
  readonly decode: (object: IncomingObject) => Decoding;
  /** Sets missing fields to their defaults. */
  readonly withDefaults: (object: IncomingObject) => IncomingObject;
  readonly prepareCreate?: (object: IncomingObject, world: KindWorld) => IncomingObject;
  readonly prepareUpdate?: (object: IncomingObject, before: StoredObject, world: KindWorld) => IncomingObject;
  /** Validates the object on creations and updates. */
  readonly errors: (object: IncomingObject, before: StoredObject | null) => readonly FieldError[];
  /** Checks immutable fields on every update except those of the status. */
  readonly updateErrors?: (object: IncomingObject, before: StoredObject, subresource: string | null) => readonly FieldError[];
}

export interface ScalePaths {
  readonly specReplicas: readonly string[];
  readonly statusReplicas: readonly string[];
  /** The path of the selector, which is a string or a LabelSelector. */
  readonly selector: readonly string[] | null;
}

/** Shows the objects of another kind's collection in a different format. */
export interface View {
  readonly collection: string;
  readonly toStored: (object: JsonObject) => JsonObject;
  readonly fromStored: (object: JsonObject) => JsonObject;
}

export type NameRule = 'subdomain' | 'label' | 'service' | 'segment';

export interface ResourceType {
  readonly group: string;
  readonly version: string;
  readonly plural: string;
  readonly singular: string;
  readonly kind: string;
  readonly listKind: string;
  readonly namespaced: boolean;
  readonly shortNames: readonly string[];
  readonly categories: readonly string[];
  readonly shape: Shape;
  readonly hasStatus: boolean;
  /**
   * Which changes increment the generation: those of the spec, or those of any field except metadata and status. Null for kinds
   * without a generation.
   */
  readonly generation: 'spec' | 'all-but-status' | null;
  readonly scale: ScalePaths | null;
  /** Subresources other than `status` and `scale`. */
  readonly subresources: readonly string[];
  readonly nameRule: NameRule;
  /** Custom kinds do not support strategic merge patches, and require a `resourceVersion` in a PUT. */
  readonly custom: boolean;
  readonly selectableFields: readonly string[];
  /** Whether a DELETE that removes the object responds with the object. Otherwise, it responds with a Status. */
  readonly returnsDeleted: boolean;
  readonly view: View | null;
  readonly rules: KindRules;
}

export function collectionOf({
  group,
  plural,
  view,
}: Pick<ResourceType, 'group' | 'plural'> & Partial<Pick<ResourceType, 'view'>>): string {
  return view?.collection ?? `${group}/${plural}`;
}
