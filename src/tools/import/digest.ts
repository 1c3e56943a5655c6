/**
 * Summarizes the content of a key, so that the source and the target can be compared without sending one's data to the other. The hashes
 * of all elements are combined with XOR. So their order doesn't matter, except where an element contains its position.
 */
import { createHash } from 'node:crypto';
import { DELIVERIES_MAX } from '../../interfaces/redis/rdb/events.ts';
import type { ValuePart } from '../../interfaces/redis/rdb/events.ts';
import type { Word } from '../../interfaces/redis/rdb/restore.ts';
import { scoreText } from '../../interfaces/redis/rdb/restore.ts';
import { parseJson } from '../../storage/keyspace/json/parser.ts';
import { JsonError, sortedText } from '../../storage/keyspace/json/text.ts';

const HASH_BYTES = 16;
const HYPERLOGLOG_MAGIC = 'HYLL';
const CACHED_COUNT_START = 8;
const CACHED_COUNT_END = 16;

export class Digest {
  readonly #sum = Buffer.alloc(HASH_BYTES);
  readonly #soonMs: number;
  readonly #resumed: (deadlineMs: number) => number;
  #listLength = 0;

  /**
   * @param soonMs leaves out hash fields that expire up to this time, because only one side may still have them
   * @param resumed converts the deadlines of hash fields
   */
  constructor(soonMs = 0, resumed = (deadlineMs: number): number => deadlineMs) {
    [this.#soonMs, this.#resumed] = [soonMs, resumed];
  }

  add(...words: readonly Word[]): void {
    const hash = createHash('sha1');
    // Include each length, so that ['ab', 'c'] and ['a', 'bc'] have different hashes.
    for (const word of words) hash.update(`${Buffer.byteLength(word)}:`).update(word);
    const bytes = hash.digest();
    for (let at = 0; at < HASH_BYTES; at += 1) this.#sum[at] = (this.#sum[at] ?? 0) ^ (bytes[at] ?? 0);
  }

  part(part: ValuePart): void {
    switch (part.kind) {
      case 'string':
        this.add(...withoutCachedCount(part.value));
        return;
      case 'list':
        for (const item of part.items) this.add(String(this.#listLength++), item);
        return;
      case 'set':
        for (const member of part.members) this.add(member);
        return;
      case 'sorted-set':
        for (const { member, score } of part.members) this.add(member, scoreText(score));
        return;
      case 'hash':
        for (const { field, value, deadlineMs } of part.fields) {
          const resumedMs = deadlineMs === null ? Infinity : Math.min(this.#resumed(deadlineMs), Number.MAX_SAFE_INTEGER);
          if (resumedMs > this.#soonMs) this.add(field, value, String(resumedMs));
        }
        return;
      case 'messages':
        for (const { id, fields } of part.messages) this.add(id, ...fields);
        return;
      case 'stream':
        this.add('last', part.lastId);
        return;
      case 'group':
        this.add('group', part.group, part.lastId);
        return;
      case 'consumer':
        for (const { id, deliveries } of part.pending) {
          this.add('pending', part.group, part.consumer, id, String(Math.min(deliveries, DELIVERIES_MAX)));
        }
        return;
      case 'json':
        this.add(comparableJson(part.text));
        return;
      case 'module':
        this.add('module');
        return;
    }
  }

  get text(): string {
    return this.#sum.toString('hex');
  }
}

/** Servers spell numbers and strings differently, and RedisJSON reorders the members of an object when it removes one. */
function comparableJson(bytes: Buffer): Word {
  try {
    return sortedText(parseJson(bytes).text);
  } catch (error) {
    if (error instanceof JsonError) return bytes;
    throw error;
  }
}

/** PFCOUNT stores its result in the header of a HyperLogLog, so equal ones can differ there. */
function withoutCachedCount(value: Buffer): readonly Buffer[] {
  const isHyperLogLog =
    value.length >= CACHED_COUNT_END && value.toString('latin1', 0, HYPERLOGLOG_MAGIC.length) === HYPERLOGLOG_MAGIC;
  return isHyperLogLog ? [value.subarray(0, CACHED_COUNT_START), value.subarray(CACHED_COUNT_END)] : [value];
}
