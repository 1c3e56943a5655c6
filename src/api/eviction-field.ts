/** `spec.eviction`, and the same settings of a member. */
import * as z from 'zod';
import {
  EVICTION_DATABASE_MAX,
  EVICTION_POLICIES,
  EVICTION_PREFIX_LENGTH_MAX,
  EVICTION_PREFIXES_MAX,
} from '../base/eviction-policy.ts';
import { field } from './schema.ts';

const policy = () => z.enum(EVICTION_POLICIES);
const databases = () =>
  z
    .array(z.int().min(0).max(EVICTION_DATABASE_MAX))
    .min(1)
    .max(EVICTION_DATABASE_MAX + 1);
const prefixes = () => z.array(z.string().min(1).max(EVICTION_PREFIX_LENGTH_MAX)).min(1).max(EVICTION_PREFIXES_MAX);

export const evictionField = field(
  z
    .object({
      policy: field(
        policy(),
        "Which keys are evicted, with the values of Redis' maxmemory-policy: allkeys-lru, allkeys-lfu, allkeys-lrm and allkeys-random; the same with volatile-, and volatile-ttl, which only evict keys that have a time to live; or noeviction.",
      ),
      databases: field(databases().optional(), 'If set, only keys in these databases are evicted.', { listType: 'atomic' }),
      prefixes: field(
        prefixes().optional(),
        'If set, only keys that start with one of these texts are evicted. They are not patterns. With databases, a key must match both.',
        { listType: 'atomic' },
      ),
    })
    .optional(),
  'Makes the cluster a cache: when the data reaches limits.dataBytesMax, keys are deleted to make room. Without it, nothing is evicted, and such writes fail with OOM. It has no effect with versions up to 0.2.0, or until the feature level is 2.',
);

/** An environment variable has the list as JSON. */
function listIn(value: unknown): unknown {
  try {
    return typeof value === 'string' ? JSON.parse(value) : value;
  } catch {
    return value;
  }
}

export const evictionSettings = z.strictObject({
  policy: policy().describe(`which keys are deleted when the memory is full: ${EVICTION_POLICIES.join(', ')}`),
  databases: z
    .preprocess(listIn, databases())
    .optional()
    .describe('list of the only databases whose keys are evicted, such as [0, 2]'),
  prefixes: z
    .preprocess(listIn, prefixes())
    .optional()
    .describe(
      `list of up to ${EVICTION_PREFIXES_MAX} texts, such as ["cache:"]; only keys that start with one of them are evicted`,
    ),
});
