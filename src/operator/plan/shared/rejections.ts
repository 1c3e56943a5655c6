/** Objects that Kubernetes rejects, for example because of a quota or an admission policy. */
import { gate } from '../proposal.ts';
import type { Gate } from '../proposal.ts';

/**
 * One gate for all of them. A condition has one reason, so a worse finding would hide its own cause.
 * @param rejections each names an object, and has the reason of the API server
 */
export function rejectionGates(rejections: readonly string[]): readonly Gate[] {
  if (rejections.length === 0) return [];
  const unblock = 'Change the spec, or the quota, policy, webhook or role that the message names. The operator retries.';
  return [gate('Rejected', null, `Kubernetes rejects a change: ${rejections.join('; ')}`, unblock)];
}
