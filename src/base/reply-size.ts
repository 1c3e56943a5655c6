/** Estimates the size of a reply without encoding it. */
import type { Reply } from './reply.ts';
import { SHARED_BYTES_MIN } from './bytes.ts';

/** A lazy reply is encoded in pieces of about this size, and counts as one of them. */
export const LAZY_PIECE_BYTES = 64 * 1024;

/** A lower bound for the encoded size, computed without encoding: the strings, plus a few bytes for each part. */
export function replyBytes(reply: Reply): number {
  return bytesOf(reply, 'held');
}

/** Like `replyBytes`, for a reply whose lazy parts are encoded at once. */
export function encodedBytes(reply: Reply): number {
  return bytesOf(reply, 'encoded');
}

/** Like `replyBytes`, for only what an encoder copies into its buffer. */
export function copiedBytes(reply: Reply): number {
  return bytesOf(reply, 'copied');
}

function bytesOf(reply: Reply, what: 'held' | 'encoded' | 'copied'): number {
  switch (reply.type) {
    case 'bulk':
      return what !== 'copied' || reply.bytes.length < SHARED_BYTES_MIN ? reply.bytes.length + 16 : 16;
    case 'encoded':
      return reply.end - reply.start;
    case 'by-protocol':
      return bytesOf(reply.resp3, what);
    case 'lazy':
      return what === 'copied' ? 16 : ((what === 'encoded' ? reply.encodedBytes : undefined) ?? LAZY_PIECE_BYTES);
    case 'array':
    case 'push':
    case 'set': {
      let bytes = 16;
      for (const item of reply.items) bytes += bytesOf(item, what);
      return bytes;
    }
    case 'map':
    case 'pairs':
    case 'keyed': {
      let bytes = 16;
      for (const [key, value] of reply.entries) bytes += bytesOf(key, what) + bytesOf(value, what);
      return bytes;
    }
    case 'verbatim':
    case 'big-number':
    case 'simple':
      return reply.text.length + 16;
    case 'error':
      return reply.message.length + 16;
    default:
      return 16;
  }
}
