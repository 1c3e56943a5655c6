/**
 * Applies log entries of data format 1 with today's commands. What differs is WATCH: it compared the index of the entry that had last
 * changed a key, its "touch". The log doesn't say which transactions were aborted, so touches are tracked exactly as they were.
 */
import type { Command } from '../../storage/keyspace/commands/command.ts';
import { finalMix } from '../../storage/keyspace/keys/key.ts';
import type { Key } from '../../storage/keyspace/keys/key.ts';
import { Keyspace } from '../../storage/keyspace/keyspace.ts';
import type { TransactionOperation } from '../../storage/keyspace/commands/operation.ts';
import { Tombstones } from '../../storage/keyspace/keys/tombstones.ts';
import { valueBytes } from '../../storage/keyspace/values/value.ts';
import type { Value } from '../../storage/keyspace/values/value.ts';
import { MalformedBytesError } from '../../base/bytes.ts';
import type { Entry } from '../../storage/keyspace/keys/entry.ts';
import { Format2Budget } from '../format-2/budget.ts';
import type { Catalog } from '../../storage/keyspace/catalog.ts';
import { scratchPages } from '../../replication/log/scratch-pages.ts';

const EXPIRIES_PER_ENTRY = 200;
const EXPIRIES_PER_TICK = 10_000;
const FINITE_NUMBER = /^[-+]?(?:(?:\d+(?:\.\d*)?|\.\d+)(?:e[-+]?\d+)?|0x[\da-f.]+(?:p[-+]?\d+)?)$/i;

/** A transaction, or a single command. The `modRevision` of a watched key is its touch. */
export type Step = Omit<TransactionOperation, 'type'>;

export interface Batch {
  readonly timeMs: number;
  readonly hasTick: boolean;
  readonly steps: readonly Step[];
}

/** Format 1 limited neither the replies of writes nor their digits. */
class Format1Budget extends Format2Budget {
  override spendReplyBytes(): boolean {
    return true;
  }

  override spendFloatDigits(): boolean {
    return true;
  }
}

export class Format1Keyspace extends Keyspace {
  override budget = new Format1Budget(this);
  /** The touches of watched keys that exist; null for those that don't. */
  readonly #touches: Map<string, number | null>;
  /** The touches of deleted keys. */
  readonly deleted: Tombstones;

  /** @param watched all keys that are watched in the entries that will be replayed */
  constructor(catalog: Catalog, watched: readonly Key[], pages = scratchPages()) {
    super(catalog, pages);
    this.#touches = new Map(watched.map((key) => [nameOf(key), null]));
    this.deleted = new Tombstones(pages);
  }

  restoreString(key: Key, bytes: Buffer, deadlineMs: number | null, touch: number): void {
    this.restoreEntry(key, bytes, deadlineMs, this.revision);
    this.#touch(key, touch);
  }

  /** Returns the writes that succeeded. @throws MalformedBytesError */
  replay(index: number, { timeMs, hasTick, steps }: Batch): Command[] {
    this.beginCommands(index);
    this.advanceTime(timeMs);
    this.budget.beginEntry(Infinity);
    this.expiry.removeExpired(hasTick ? EXPIRIES_PER_TICK : EXPIRIES_PER_ENTRY);
    return steps.flatMap(({ watches, commands }) => {
      this.expiry.removeExpiredAmong(watches.map(({ key }) => key));
      const isAborted = watches.some(({ key, modRevision }) => this.#touchOf(key) !== modRevision);
      return isAborted ? [] : [...commands].filter((command) => this.#write(command));
    });
  }

  #write({ action, keys, definition, arguments: words }: Command): boolean {
    this.settle();
    this.beginOperation();
    this.budget.beginOperation();
    this.expiry.removeExpiredAmong(keys);
    if (action.type === 'write' && action.run(this).type !== 'error') return true;
    const [key] = keys;
    if (definition.name !== 'incrbyfloat' || !key) return false;
    // Only this command accepted more than it does today: numbers beyond the range of a double.
    const operands = [words[2], valueBytes(this.find(key)?.string ?? Buffer.from('0'))];
    if (!operands.every((operand) => FINITE_NUMBER.test(String(operand)))) return false;
    throw new MalformedBytesError(
      `entry ${this.index} has an INCRBYFLOAT beyond the range of a double; save a snapshot with release 0.1.0, and restore it`,
    );
  }

  #touchOf(key: Key): number {
    return this.#touches.get(nameOf(key)) ?? this.deleted.modRevision(positionOf(key));
  }

  #touch(key: Key, touch: number | null): void {
    if (this.#touches.size > 0 && this.#touches.has(nameOf(key))) this.#touches.set(nameOf(key), touch);
  }

  override putQuietly(key: Key, value: Value, deadlineMs: number | null): void {
    super.putQuietly(key, value, deadlineMs);
    this.#touch(key, this.index);
  }

  override discard(key: Key, kind?: number): Entry | undefined {
    if (this.held(key)) this.deleted.add(positionOf(key), this.index);
    this.#touch(key, null);
    return super.discard(key, kind);
  }

  override removeAll(database: number): void {
    super.removeAll(database);
    this.deleted.raiseFloor(this.index);
    for (const name of this.#touches.keys()) this.#touches.set(name, null);
  }
}

function nameOf({ bytes }: Key): string {
  return bytes.toString('latin1');
}

/** The 48-bit hash by which format 1 stored tombstones. */
function positionOf({ bytes }: Key): number {
  let [first, second] = [0x9e3779b9 ^ bytes.length, 0x7f4a7c15 ^ bytes.length];
  for (const byte of bytes) {
    first = Math.imul(first ^ byte, 0x01000193);
    first ^= first >>> 15;
    second = Math.imul(second + byte, 0x5bd1e995);
    second ^= second >>> 13;
  }
  return (finalMix(first) >>> 8) * 2 ** 24 + (finalMix(second) >>> 8);
}
