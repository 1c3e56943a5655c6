/** The resources of an archiver or a link. Their copy of the data is on the disk of their node, so their memory doesn't depend on it. */
import * as z from 'zod';
import { bytes, cpu } from './quantity-field.ts';
import { field } from './schema.ts';

export const COMPANION_REQUESTS = { cpu: '50m', memory: '256Mi' } as const;

const requests = z.object({
  cpu: field(cpu().optional(), `Reserved CPU; by default ${COMPANION_REQUESTS.cpu}, or that of a member if it is less.`),
  memory: field(
    bytes().optional(),
    `Reserved memory; by default ${COMPANION_REQUESTS.memory}, or that of a member if it is less.`,
  ),
  'ephemeral-storage': field(
    bytes().optional(),
    'Reserved disk space on the node. The pod needs up to twice the data of a shard.',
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
