/** `spec.eviction`, and the same settings of a member. */
import * as z from 'zod';
import { DATABASES_MAX, DATABASES_MIN } from '../base/databases.ts';
import { EVICTION_POLICIES, EVICTION_PREFIX_LENGTH_MAX, EVICTION_PREFIXES_MAX } from '../base/eviction-policy.ts';
import { field } from './schema.ts';
import type { ValidationRule } from './schema.ts';

const policy = () => z.enum(EVICTION_POLICIES);
const databases = () =>
  z
    .array(
      z
        .int()
        .min(0)
        .max(DATABASES_MAX - 1),
    )
    .min(1)
    .max(DATABASES_MAX);
const prefixes = () => z.array(z.string().min(1).max(EVICTION_PREFIX_LENGTH_MAX)).min(1).max(EVICTION_PREFIXES_MAX);

/** With either mistake, nothing would ever be evicted. */
export const evictionRules: readonly ValidationRule[] = [
  {
    rule: `!has(self.eviction) || !has(self.eviction.databases) || self.eviction.databases.all(each, each < (has(self.databases) ? self.databases : ${DATABASES_MIN}))`,
    message: `eviction.databases must be below spec.databases, which is ${DATABASES_MIN} by default`,
    fieldPath: '.eviction.databases',
  },
  {
    rule: "!has(self.eviction) || !has(self.eviction.prefixes) || self.eviction.prefixes.all(each, !each.endsWith('*'))",
    message: 'eviction.prefixes are not patterns: remove the * at the end',
    fieldPath: '.eviction.prefixes',
  },
];

export const evictionField = field(
  z
    .object({
      policy: field(
        policy(),
        "Which keys are evicted, as with Redis' maxmemory-policy. The volatile policies only evict keys that have a time to live.",
      ),
      databases: field(databases().optional(), 'If set, only keys in these databases are evicted.', { listType: 'atomic' }),
      prefixes: field(
        prefixes().optional(),
        'If set, only keys that start with one of these texts are evicted. They are not patterns. With databases, a key must match both.',
        { listType: 'atomic' },
      ),
    })
    .optional(),
  'Makes the cluster a cache: when the data reaches limits.dataBytesMax, keys are deleted to make room. Without it, nothing is evicted, and such writes fail with OOM.',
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
  policy: policy().describe(`which keys are deleted when the data reaches its limit: ${EVICTION_POLICIES.join(', ')}`),
  databases: z
    .preprocess(listIn, databases())
    .optional()
    .describe('list of the only databases whose keys are evicted, such as [0, 2]'),
  prefixes: z
    .preprocess(
      listIn,
      prefixes().refine((texts) => !texts.some((text) => text.endsWith('*'))),
    )
    .optional()
    .describe(
      `list of up to ${EVICTION_PREFIXES_MAX} texts, such as ["cache:"], without * at the end; only keys that start with one of them are evicted`,
    ),
});
