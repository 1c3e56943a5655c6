/**
 * Admission plugins process each write after it is decoded and before it is stored. They can change the object and, once all
 * plugins have done so, reject it.
 */
import type { JsonObject } from '../../../base/json.ts';
import type { StoredObject } from '../objects.ts';
import type { User } from '../request.ts';
import type { ResourceType } from '../resource-type.ts';
import type { World } from '../world.ts';

export interface AdmissionAttributes {
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT';
  readonly type: ResourceType;
  readonly namespace: string | null;
  readonly name: string;
  readonly subresource: string | null;
  /** Null for deletions. */
  readonly object: JsonObject | null;
  /** Null for creations. */
  readonly before: StoredObject | null;
  readonly user: User;
  readonly dryRun: boolean;
}

export interface AdmissionWorld extends Pick<World, 'store' | 'nowMs' | 'suffix'> {
  readonly warn: (warning: string) => void;
}

export interface AdmissionPlugin {
  readonly name: string;
  mutate?(attributes: AdmissionAttributes, object: JsonObject, world: AdmissionWorld): JsonObject;
  /** @throws ApiFailure to reject the request */
  validate?(attributes: AdmissionAttributes, world: AdmissionWorld): void;
}
