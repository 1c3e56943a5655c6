/**
 * `spec.autoscale` (docs/guides/scale.md). The operator never changes a spec. It records its decisions in the status, and they replace the
 * values in the spec when the resource is parsed.
 */
import * as z from 'zod';
import { SHARDS_MAX } from './constants.ts';
import { bytes } from './quantity-field.ts';
import { compareQuantities } from './quantity.ts';
import { field } from './schema.ts';
import type { DeepReadonly } from './schema.ts';
import type { StorageClusterSpec } from './storage-cluster-spec.ts';

const shards = () => z.int().min(1).max(SHARDS_MAX).optional();
const int32 = { format: 'int32' } as const;

export const autoscaleField = field(
  z
    .object({
      storageSizeMax: field(
        bytes().optional(),
        'Volumes that are 80% full, or whose data has reached 80% of its limit, grow up to this size. Their StorageClass must allow expansion.',
      ),
      memoryMax: field(
        bytes().optional(),
        'If commands keep waiting for pages from the disk, or the data reaches 80% of a limit that follows the memory, the memory limit is raised up to this value.',
      ),
      shardsMax: field(
        shards(),
        'If the limit for data cannot be raised, shards are added up to this number, unless clients have sent commands with keys in different slots.',
        int32,
      ),
    })
    .optional(),
  'Lets the cluster grow with its data. It never shrinks by itself. If you remove a bound, the value in the spec applies again, so copy the one from status.autoscale first.',
);

export const GROWTH_TIMES_MAX = 4;

const decisionsSchema = z.object({
  storageSize: field(z.string().max(32).optional(), 'Replaces spec.storage.size.'),
  storageGrowthTimes: field(
    z.array(z.string().max(32)).max(GROWTH_TIMES_MAX).optional(),
    'When the volumes last grew. Each further step within a day is larger.',
    { listType: 'atomic' },
  ),
  attributesClass: field(z.string().max(253).optional(), 'The VolumeAttributesClass whose change was counted last.'),
  attributesChangeTimes: field(
    z.array(z.string().max(32)).max(GROWTH_TIMES_MAX).optional(),
    'When the volumes last got another VolumeAttributesClass. Some disks count that like a growth.',
    { listType: 'atomic' },
  ),
  restoreRetryTime: field(
    z.string().max(32).optional(),
    'When a failing restore last got more shards, or more room for objects.',
  ),
  memory: field(z.string().max(32).optional(), 'Replaces spec.podTemplate.spec.resources.limits.memory.'),
  shards: field(shards(), 'Replaces spec.shards.', int32),
});
export type AutoscaleDecisions = DeepReadonly<z.output<typeof decisionsSchema>>;

export const autoscaleStatusField = field(
  decisionsSchema.optional(),
  'What the operator has decided because of spec.autoscale. A value applies up to its bound, and only if the spec has a lower one.',
);

/** The spec that is in effect. */
export function autoscaledSpec(spec: StorageClusterSpec, decided: AutoscaleDecisions | undefined): StorageClusterSpec {
  const { autoscale, storage, podTemplate } = spec;
  if (autoscale === undefined || decided === undefined) return spec;
  const { resources } = podTemplate.spec;
  const limits = { ...resources.limits, memory: raised(resources.limits.memory, decided.memory, autoscale.memoryMax) };
  return {
    ...spec,
    shards: Math.max(spec.shards, Math.min(decided.shards ?? 1, autoscale.shardsMax ?? 1)),
    storage: { ...storage, size: raised(storage.size, decided.storageSize, autoscale.storageSizeMax) },
    podTemplate: { ...podTemplate, spec: { ...podTemplate.spec, resources: { ...resources, limits } } },
  };
}

function raised(given: string, decided: string | undefined, bound: string | undefined): string {
  if (decided === undefined || bound === undefined) return given;
  const allowed = (compareQuantities(decided, bound) ?? 0) > 0 ? bound : decided;
  return (compareQuantities(allowed, given) ?? 0) > 0 ? allowed : given;
}
