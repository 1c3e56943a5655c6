/** The values of Redis' `maxmemory-policy`, and the keys that they may apply to. */

export const EVICTION_POLICIES = [
  'noeviction',
  'allkeys-lru',
  'allkeys-lfu',
  'allkeys-lrm',
  'allkeys-random',
  'volatile-lru',
  'volatile-lfu',
  'volatile-lrm',
  'volatile-random',
  'volatile-ttl',
] as const;
export type EvictionPolicy = (typeof EVICTION_POLICIES)[number];

export const EVICTION_PREFIXES_MAX = 32;
export const EVICTION_PREFIX_LENGTH_MAX = 256;

/** What a StorageCluster or a member's configuration asks for. A key must match both lists; a missing list matches every key. */
export interface EvictionChoice {
  readonly policy: EvictionPolicy;
  readonly databases?: readonly number[] | undefined;
  readonly prefixes?: readonly string[] | undefined;
}

export function evictionPolicyOf(text: unknown): EvictionPolicy | undefined {
  return EVICTION_POLICIES.find((policy) => policy === text);
}

/** Whether any key may disappear at any time, so that no application can rely on one. */
export function isOnlyCache(choice: EvictionChoice | undefined): boolean {
  return choice !== undefined && choice.policy.startsWith('allkeys') && !choice.databases && !choice.prefixes;
}
