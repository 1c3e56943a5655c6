/** The pod of an archiver or a link. Its copy of the data is on a disk, so its memory doesn't depend on the data. */
import * as z from 'zod';
import { podSpecSchema } from './pod-template.ts';
import { bytes, cpu } from './quantity-field.ts';
import { field, objectName } from './schema.ts';
import type { DeepReadonly } from './schema.ts';

export const COMPANION_REQUESTS = { cpu: '50m', memory: '256Mi' } as const;
/** A file system and the first pages of a copy take this much. */
const SCRATCH_SIZE_MIN = '64Mi';

const requests = z.object({
  cpu: field(cpu().optional(), `Reserved CPU; by default ${COMPANION_REQUESTS.cpu}, or that of a member if it is less.`),
  memory: field(
    bytes().optional(),
    `Reserved memory; by default ${COMPANION_REQUESTS.memory}, or that of a member if it is less.`,
  ),
  'ephemeral-storage': field(
    bytes().optional(),
    'Reserved disk space on the node. Without scratch, the pod needs up to twice the data of a shard.',
  ),
});

const limits = z.object({
  cpu: field(cpu().optional(), 'CPU limit; by default, that of a member.'),
  memory: field(bytes().optional(), 'Memory limit; by default, that of a member, so that the longest value fits.', {
    rules: [
      {
        rule: `!isQuantity(self) || quantity(self).compareTo(quantity('${COMPANION_REQUESTS.memory}')) >= 0`,
        message: `the memory limit must be at least ${COMPANION_REQUESTS.memory}`,
      },
    ],
  }),
  'ephemeral-storage': field(bytes().optional(), 'Limit for disk space on the node; a pod above it is evicted.'),
});

export const companionResources = z.object({
  requests: field(requests.optional(), 'Reserved resources.'),
  limits: field(limits.optional(), 'Maximum resources.'),
});
export type CompanionResources = Readonly<z.output<typeof companionResources>>;

const scratch = z.object({
  size: field(bytes(), 'Size of the volume: at least twice the data of a shard, and preferably four times for an archiver.', {
    rules: [
      {
        rule: `!isQuantity(self) || quantity(self).compareTo(quantity('${SCRATCH_SIZE_MIN}')) >= 0`,
        message: `scratch.size must be at least ${SCRATCH_SIZE_MIN}`,
      },
    ],
  }),
  storageClassName: field(objectName().optional(), "Its StorageClass; by default, the cluster's default class."),
});

const placement = podSpecSchema.pick({ nodeSelector: true, tolerations: true }).extend({
  affinity: field(z.record(z.string(), z.unknown()).optional(), "Affinity of the pods, as in a pod's spec.", {
    preserveUnknownFields: true,
  }),
});

export const companionPodFields = {
  scratch: field(
    scratch.optional(),
    "A volume for the pod's copy of the data, instead of the disk of its node. Its claim is created and deleted with the pod.",
  ),
  placement: field(
    placement.optional(),
    'Where the pod runs. Without it, the pod has the node selector, tolerations and node affinity of the members.',
  ),
};

/** What the user has chosen. */
export interface CompanionPod {
  readonly resources?: CompanionResources | undefined;
  readonly scratch?: DeepReadonly<z.output<typeof scratch>> | undefined;
  readonly placement?: DeepReadonly<z.output<typeof placement>> | undefined;
}

/** Of the node's disk, only what is reserved counts. */
export function chosenScratchSize({ scratch, resources }: CompanionPod): string | undefined {
  return scratch?.size ?? resources?.requests?.['ephemeral-storage'] ?? resources?.limits?.['ephemeral-storage'];
}
