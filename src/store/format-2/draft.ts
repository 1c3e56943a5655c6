/** An entry of format 2 that a leader builds at feature level 1. It runs the commands exactly as the other members will. */
import { crc32 } from 'node:zlib';
import type { Reply } from '../../base/reply.ts';
import { encodeBatch, encodedBatchBytes } from '../batch-codec.ts';
import type { LoggedOrigin } from '../batch-codec.ts';
import type { EntryStart } from '../drafts.ts';
import type { Keyspace } from '../keyspace.ts';
import type { Operation, Origin } from '../operation.ts';
import { StateHash } from '../state-hash.ts';
import type { Format2Executor } from './executor.ts';
import { operationSizeError } from './sizes.ts';

/** Every member does nothing else while it applies an entry. This keeps one to about a thousand keys. */
const BYTES_PER_KEY = 512;

/** The hash takes the checksum of an entry before its effects, so those have to wait until the entry is complete. */
class PostponedHash extends StateHash {
  readonly values: number[] = [];

  override add(value: number): void {
    this.values.push(value);
  }
}

export class CommandsDraft {
  bytes = 0;
  readonly #keyspace: Keyspace;
  readonly #executor: Format2Executor;
  readonly #start: EntryStart;
  readonly #operations: Operation[] = [];
  readonly #origins: LoggedOrigin[] = [];
  readonly #hash: StateHash;
  readonly #effects = new PostponedHash();

  constructor(keyspace: Keyspace, executor: Format2Executor, start: EntryStart) {
    [this.#keyspace, this.#executor, this.#start, this.#hash] = [keyspace, executor, start, keyspace.hash];
    keyspace.hash = this.#effects;
    executor.beginEntry(start, true);
  }

  run(operation: Operation, origin?: Origin): Reply {
    const tooLarge = operationSizeError(operation);
    if (tooLarge) return tooLarge;
    if (origin) this.#origins.push({ ...origin, position: this.#operations.length });
    this.#operations.push(operation);
    const hashed = this.#effects.values.length;
    const reply = this.#executor.run(operation);
    const changedKeys = (this.#effects.values.length - hashed) >>> 2;
    this.bytes += Math.max(encodedBatchBytes({ timeMs: 0, operations: [operation] }), changedKeys * BYTES_PER_KEY);
    return reply;
  }

  seal(): Buffer {
    const { index, timeMs, dataBytesMax } = this.#start;
    const payload = encodeBatch({ timeMs, dataBytesMax, operations: this.#operations }, this.#origins);
    for (const value of [index, crc32(payload), ...this.#effects.values]) this.#hash.add(value);
    this.#keyspace.hash = this.#hash;
    return payload;
  }
}
