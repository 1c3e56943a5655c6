/** `maxmemory` and `maxmemory-policy` in CONFIG SET. */
import { EVICTION_POLICIES, evictionPolicyOf } from '../../../base/eviction-policy.ts';
import { parseRedisSize } from '../../../base/redis-size.ts';
import { refuse, succeed } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import type { CommandService, NodeFacts } from '../../../member/calls/command-service.ts';
import { UNLIMITED_BYTES, UNLIMITED_LEVEL } from '../../../storage/keyspace/eviction/settings.ts';
import type { EvictionChange } from '../../../storage/keyspace/eviction/settings.ts';

export function isMemorySetting(name: string): boolean {
  return name === 'maxmemory' || name === 'maxmemory-policy';
}

export function memoryChange(name: string, value: string, service: CommandService): Result<EvictionChange, string> {
  const facts = service.facts();
  if (!facts) return refuse('this member has not loaded its data yet');
  return name === 'maxmemory' ? limitChange(value, facts) : policyChange(value);
}

/** All changes of one command, as the feature level can store them. Until it has a value for "no limit", a cache gets today's highest limit. */
export function storableChange(change: EvictionChange, service: CommandService): EvictionChange {
  const facts = service.facts();
  if (change.bytesMax !== UNLIMITED_BYTES || (service.capabilities()?.featureLevel ?? 0) >= UNLIMITED_LEVEL) return change;
  const evicts = (change.policy ?? facts?.evictionPolicy) !== 'noeviction';
  return { ...change, bytesMax: evicts ? (facts?.memberDataBytesMax ?? 0) : 0 };
}

function policyChange(value: string): Result<EvictionChange, string> {
  const policy = evictionPolicyOf(value.toLowerCase());
  return policy ? succeed({ policy }) : refuse(`argument(s) must be one of the following: ${EVICTION_POLICIES.join(', ')}`);
}

function limitChange(
  value: string,
  { memberDataBytesMax: memberBytesMax, evictionBytes = memberBytesMax }: NodeFacts,
): Result<EvictionChange, string> {
  const bytes = parseRedisSize(value);
  if (bytes === null) return refuse('argument must be a memory value');
  if (bytes === 0) return succeed({ bytesMax: UNLIMITED_BYTES });
  if (bytes <= memberBytesMax) return succeed({ bytesMax: bytes === memberBytesMax && bytes === evictionBytes ? 0 : bytes });
  return refuse(
    `the members allow at most ${memberBytesMax} bytes; enlarge their volumes, or raise spec.limits.dataBytesMax or --maxmemory`,
  );
}
