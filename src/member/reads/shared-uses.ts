/**
 * Tells the other members which keys were used here. So reads on followers protect keys from eviction, and a new leader knows which keys
 * are in use. A lost frame only makes those keys look idle.
 */
import { asBuffer } from '../../base/bytes.ts';
import type { Replica } from '../replica/replica.ts';

const ID_BYTES = 4;

/** Call this on every tick. */
export function shareUses({ state, status, network }: Replica): void {
  const ids = state.usage?.takeUnshared();
  if (!ids || ids.length === 0) return;
  const bytes = Buffer.allocUnsafe(ids.length * ID_BYTES);
  ids.forEach((id, at) => bytes.writeUInt32LE(id, at * ID_BYTES));
  for (const member of status.configuration.members)
    if (member.id !== status.id) network.send(member, 'bulk', { type: 'key-uses', bytes });
}

export function countSharedUses(replica: Replica, frame: Uint8Array): void {
  const [{ usage }, bytes, nowMs] = [replica.state, asBuffer(frame), replica.timeMs()];
  for (let at = 0; usage && at + ID_BYTES <= bytes.length; at += ID_BYTES) usage.count(bytes.readUInt32LE(at), nowMs);
}
