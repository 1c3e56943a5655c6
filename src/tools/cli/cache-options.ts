/** The options of `quorate serve` that make it a cache. */
import { InvalidArgumentError } from '@commander-js/extra-typings';
import { evictionSettings } from '../../api/eviction-field.ts';
import { quantityToInteger } from '../../api/quantity.ts';
import { DATABASES_MAX, DATABASES_MIN } from '../../base/databases.ts';
import { EVICTION_PREFIX_LENGTH_MAX, EVICTION_PREFIXES_MAX } from '../../base/eviction-policy.ts';
import type { EvictionChoice } from '../../base/eviction-policy.ts';
import { parseRedisSize } from '../../base/redis-size.ts';
import { UsageError } from '../../system/command.ts';
import { wholeNumber } from './option-values.ts';

const MIB = 1024 * 1024;

export interface CacheOptions {
  readonly databases?: number;
  readonly maxmemory?: number;
  readonly maxmemoryPolicy?: string;
  readonly evictDatabase?: readonly number[];
  readonly evictPrefix?: readonly string[];
}

/** As in Redis, or as in Kubernetes. */
export function memorySize(text: string): number {
  const bytes = parseRedisSize(text) ?? quantityToInteger(text);
  if (bytes !== null && (bytes === 0 || bytes >= MIB)) return bytes;
  throw new InvalidArgumentError('Expected a size of at least 1mb, such as 1500mb or 2Gi.');
}

export function anotherDatabase(text: string, earlier: readonly number[] = []): readonly number[] {
  return [...new Set([...earlier, wholeNumber(0, DATABASES_MAX - 1)(text)])];
}

export function anotherPrefix(text: string, earlier: readonly string[] = []): readonly string[] {
  if (text.endsWith('*')) throw new InvalidArgumentError('A prefix is not a pattern: remove the * at the end.');
  if (text !== '' && text.length <= EVICTION_PREFIX_LENGTH_MAX && earlier.length < EVICTION_PREFIXES_MAX)
    return [...earlier, text];
  throw new InvalidArgumentError(
    `Expected up to ${EVICTION_PREFIXES_MAX} prefixes of 1 to ${EVICTION_PREFIX_LENGTH_MAX} characters.`,
  );
}

export function evictionOf({
  maxmemoryPolicy: policy,
  evictDatabase: databases,
  evictPrefix: prefixes,
  databases: count = DATABASES_MIN,
}: CacheOptions): EvictionChoice | undefined {
  const highest = Math.max(0, ...(databases ?? []));
  if (highest >= count) throw new UsageError(`--evict-database ${highest} needs --databases ${highest + 1} or more`);
  if (policy !== undefined) return evictionSettings.parse({ policy, databases, prefixes });
  if (databases ?? prefixes)
    throw new UsageError('--evict-database and --evict-prefix need --maxmemory-policy, such as allkeys-lru');
  return undefined;
}
