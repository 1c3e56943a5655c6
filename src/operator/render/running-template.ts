/**
 * A restore in place starts all members at once, so no canary could stop a bad update. They get the template that the old members ran,
 * and the update follows when they are healthy (S29).
 */
import * as z from 'zod';
import type { NodeSettingKey } from '../../api/node-settings.ts';
import { variableOf } from '../../api/settings.ts';
import type { StorageCluster } from '../../api/storage-cluster.ts';
import { evictionPolicyOf } from '../../base/eviction-policy.ts';
import { jsonOrText } from '../../base/json.ts';
import type { JsonObject } from '../../base/json.ts';
import type { PodTemplateSpec } from '../../system/kubernetes/objects.ts';
import type { Shard } from '../shard.ts';
import { hashOf } from './applied.ts';
import { CONTAINER } from './pod-template.ts';

const templateSchema = z.record(z.string(), z.unknown());
const containerSchema = z.object({
  env: z.array(z.object({ name: z.string(), value: z.string().optional() })),
  resources: z.object({ limits: z.object({ memory: z.string() }) }),
});

/** Identifies the fields with which a user corrects a restore that fails. */
export function podSpecIdOf({ spec }: StorageCluster): string {
  return hashOf([spec.version, spec.image, spec.podTemplate, spec.limits, spec.eviction, spec.interfaces]);
}

/** Null if the members get the template of the spec. */
export function runningTemplateOf({ cluster, number }: Shard): JsonObject | null {
  const { template, podSpec } = cluster.status?.restoreInPlace?.kept ?? {};
  if (number > 0 || template === undefined || podSpec !== podSpecIdOf(cluster)) return null;
  return templateSchema.safeParse(jsonOrText(template)).data ?? null;
}

/** The cluster with those settings of the template that decide what a member can hold. */
export function withLimitsOf(cluster: StorageCluster, template: PodTemplateSpec): StorageCluster {
  const container = containerSchema.safeParse(template.spec?.containers.find(({ name }) => name === CONTAINER)).data;
  if (container === undefined) return cluster;
  const valueOf = (key: NodeSettingKey): string | undefined => container.env.find(({ name }) => name === variableOf(key))?.value;
  const { limits, podTemplate } = cluster.spec;
  const { resources } = podTemplate.spec;
  const { memory } = container.resources.limits;
  const spec = {
    ...cluster.spec,
    limits: { ...limits, dataBytesMax: valueOf('limits.dataBytesMax') },
    eviction: { policy: evictionPolicyOf(valueOf('eviction.policy')) ?? 'noeviction' },
    interfaces: { s3: { enabled: valueOf('s3Port') !== undefined } },
    podTemplate: { ...podTemplate, spec: { ...podTemplate.spec, resources: { ...resources, limits: { memory } } } },
  };
  return { ...cluster, spec };
}
