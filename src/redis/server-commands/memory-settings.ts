/** `maxmemory` and `maxmemory-policy` in CONFIG SET. */
import { EVICTION_POLICIES, evictionPolicyOf } from '../../base/eviction-policy.ts';
import { parseRedisSize } from '../../base/redis-size.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import type { CommandService, NodeFacts } from '../../member/calls/command-service.ts';
import type { EvictionChange } from '../../store/eviction/settings.ts';

export function isMemorySetting(name: string): boolean {
  return name === 'maxmemory' || name === 'maxmemory-policy';
}

/** At feature level 1, only the current values are accepted, and the change is empty. */
export function memoryChange(name: string, value: string, service: CommandService): Result<EvictionChange, string> {
  const [facts, capabilities] = [service.facts(), service.capabilities()];
  if (!facts || !capabilities) return refuse('this member has not loaded its data yet');
  const change = name === 'maxmemory' ? limitChange(value, facts) : policyChange(value);
  if (!change.ok || capabilities.featureLevel > 1) return change;
  const { policy = 'noeviction', bytesMax = 0 } = change.value;
  return policy === 'noeviction' && bytesMax === 0 ? succeed({}) : refuse('it needs feature level 2; see the guide to upgrades');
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
  if (bytes <= memberBytesMax) return succeed({ bytesMax: bytes === memberBytesMax && bytes === evictionBytes ? 0 : bytes });
  return refuse(
    `the members allow at most ${memberBytesMax} bytes; enlarge their volumes, or raise spec.limits.dataBytesMax or --maxmemory`,
  );
}
