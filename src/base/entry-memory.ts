/**
 * Memory for the payloads of log entries. Entries stay for long, so in Buffer's shared pool they would keep all the replies and messages
 * around them. But an allocation for each takes longer than a short entry's commands, so those share slabs with their neighbours in the log.
 */
import { BufferView } from './bytes.ts';

const SLAB_BYTES = 16 * 1024;
const SHARING_BYTES_MAX = 1024;

let slab: ArrayBufferLike = new ArrayBuffer(0);
let used = SLAB_BYTES;

export function allocatePayload(length: number): Buffer {
  if (length > SHARING_BYTES_MAX || length === 0) return Buffer.allocUnsafeSlow(length);
  if (used + length > SLAB_BYTES) {
    slab = Buffer.allocUnsafeSlow(SLAB_BYTES).buffer;
    used = 0;
  }
  used += length;
  return new BufferView(slab, used - length, length);
}
