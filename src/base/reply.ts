import { assert } from './assert.ts';

/** The reply to a command, before src/interfaces/redis/resp encodes it as RESP2 or RESP3. */
export type Reply =
  /** `+OK` */
  | { readonly type: 'simple'; readonly text: string }
  /** `-CODE message`: the whole line without the dash, e.g. `WRONGTYPE Operation against …` */
  | { readonly type: 'error'; readonly message: string }
  | { readonly type: 'integer'; readonly value: number | bigint }
  | { readonly type: 'bulk'; readonly bytes: Uint8Array }
  /** RESP2 `$-1`, RESP3 `_` */
  | { readonly type: 'null' }
  /** RESP2 `*-1` (an aborted EXEC), RESP3 `_` */
  | { readonly type: 'null-array' }
  /** `memory` holds only values of this reply, in their order. Encoding the reply for a client frees it. */
  | { readonly type: 'array'; readonly items: readonly Reply[]; readonly memory?: readonly Buffer[] }
  /** RESP3 map, RESP2 a flat array */
  | { readonly type: 'map'; readonly entries: readonly (readonly [Reply, Reply])[] }
  /** RESP3 an array of pairs, RESP2 a flat array: members with their scores */
  | { readonly type: 'pairs'; readonly entries: readonly (readonly [Reply, Reply])[] }
  /** RESP3 a map, RESP2 an array of pairs: streams with their entries */
  | { readonly type: 'keyed'; readonly entries: readonly (readonly [Reply, Reply])[] }
  /** A message to a subscriber: RESP3 a push, RESP2 an array. Sessions create it; members don't send it to each other. */
  | { readonly type: 'push'; readonly items: readonly Reply[] }
  | { readonly type: 'set'; readonly items: readonly Reply[] }
  /** RESP3 `,`, RESP2 bulk */
  | { readonly type: 'double'; readonly value: number }
  /** An integer beyond 64 bits: RESP3 `(`, RESP2 bulk */
  | { readonly type: 'big-number'; readonly text: string }
  /** Like `double`, with up to 17 digits after the point: a coordinate */
  | { readonly type: 'decimal'; readonly value: number }
  /** RESP3 `#t`, RESP2 `:1` */
  | { readonly type: 'boolean'; readonly value: boolean }
  /** RESP3 `=txt:…`, RESP2 bulk */
  | { readonly type: 'verbatim'; readonly text: string }
  /** For the few commands whose replies have different shapes */
  | { readonly type: 'by-protocol'; readonly resp2: Reply; readonly resp3: Reply }
  | EncodedReplies
  | LazyReply;

/** The replies to a part of a run (storage/keyspace/commands/run.ts), as its client gets them. None is an error. */
export interface EncodedReplies {
  readonly type: 'encoded';
  readonly bytes: Buffer;
  readonly start: number;
  readonly end: number;
}

/** A long reply whose elements are created only while it is sent. */
export interface LazyReply {
  readonly type: 'lazy';
  /** The items of a `bulk` are its pieces. */
  readonly shape: 'array' | 'set' | 'map' | 'pairs' | 'bulk';
  /** The number of items; of pairs for `map` and `pairs`; of bytes for `bulk`. */
  readonly length: number;
  /** About its size once it is encoded, if that is known. */
  readonly encodedBytes?: number;
  /** Each call starts again. A pair is two items in a row. Items must not change later, and the iteration may end early or never begin. */
  readonly iterate: () => Iterator<Reply>;
  /** Missing unless the items come from stored data. */
  readonly hold?: ReplyHold;
}

/** Keeps the data of a lazy reply readable. It ends by itself after a while, unless it is claimed (rule S30). */
export interface ReplyHold {
  /** Repeat this before each piece until it is true, so that the items needn't block the thread. It rejects if the pages fail. */
  prepare?(): Promise<boolean>;
  /** The caller will release it. */
  claim(): void;
  /** May be called more than once. */
  release(): void;
}

/** Visits the parts of a reply that may be lazy: the reply itself, the entries of each stream, and the same for each reply of a transaction. */
export function forLazyParts(reply: Reply, visit: (part: LazyReply) => void): void {
  if (reply.type === 'lazy') visit(reply);
  else if (reply.type === 'keyed') for (const [, entries] of reply.entries) if (entries.type === 'lazy') visit(entries);
  if (reply.type === 'array')
    for (const item of reply.items) if (item.type === 'lazy' || item.type === 'keyed') forLazyParts(item, visit);
}

const release = ({ hold }: LazyReply): void => hold?.release();

/** Call this when a reply was encoded for the last time. */
export function releaseReply(reply: Reply): void {
  forLazyParts(reply, release);
}

export function isPaired({ shape }: LazyReply): boolean {
  return shape === 'map' || shape === 'pairs';
}

/** The items of a lazy reply. Their number is checked, because it is sent before them. */
export function* itemsOf(reply: LazyReply): Generator<Reply, void, undefined> {
  let left = isPaired(reply) ? 2 * reply.length : reply.length;
  for (const item of { [Symbol.iterator]: reply.iterate }) {
    left -= reply.shape === 'bulk' ? bytesIn(item).length : 1;
    assert(left >= 0, 'a lazy reply has no more items than it announced');
    yield item;
  }
  assert(left === 0, 'a lazy reply has all items that it announced');
}

export function bytesIn(piece: Reply): Uint8Array {
  assert(piece.type === 'bulk', 'a lazy string consists of strings');
  return piece.bytes;
}

/** Creates all elements of a lazy reply. Those that are lazy themselves stay so, as do the elements of other replies. */
export function materialize(reply: Reply): Exclude<Reply, LazyReply> {
  if (reply.type !== 'lazy') return reply;
  const items = [...itemsOf(reply)];
  if (reply.shape === 'bulk') return { type: 'bulk', bytes: Buffer.concat(items.map(bytesIn)) };
  if (reply.shape === 'array' || reply.shape === 'set') return { type: reply.shape, items };
  const entries = Array.from({ length: reply.length }, (_, at) => [items[2 * at] ?? NULL, items[2 * at + 1] ?? NULL] as const);
  return { type: reply.shape, entries };
}

export const OK: Reply = { type: 'simple', text: 'OK' };
export const NULL: Reply = { type: 'null' };
export const NULL_ARRAY: Reply = { type: 'null-array' };

export function errorReply(message: string): Reply {
  return { type: 'error', message };
}

export function integerReply(value: number | bigint): Reply {
  return { type: 'integer', value };
}

export function bulkReply(value: Uint8Array | string): Reply {
  return { type: 'bulk', bytes: typeof value === 'string' ? Buffer.from(value, 'utf8') : value };
}

export function arrayReply(items: readonly Reply[], memory: readonly Buffer[] = []): Reply {
  return memory.length === 0 ? { type: 'array', items } : { type: 'array', items, memory };
}
