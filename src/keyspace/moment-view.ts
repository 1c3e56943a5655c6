/** A read-only view of the keyspace at a given time. */
import type { Reply } from '../shared/reply.ts';
import type { CommandArguments, KeyspaceView, WholeKeyspaceView } from './command.ts';
import type { Entry } from './entry.ts';
import { drawFrom, hashOf } from './key.ts';
import type { Key } from './key.ts';
import type { Keyspace } from './keyspace.ts';
import { COPIED_PART_BYTES_MAX, KEY_STEPS } from './limits.ts';
import { ReplyBudget } from './reply-budget.ts';
import type { Scripts } from './scripts.ts';
import { LargeValue, valueBytes } from './value.ts';
import type { StringValue } from './value.ts';
import type { ScanBudget } from './walk.ts';

export interface ReadCounts {
  answered: number;
  /** Keys that were looked up by name and exist. */
  found: number;
  missed: number;
  /** Bytes of long values that replies share with the keyspace. The next change of such a value copies it. */
  sharedBytes: number;
}

export class ReadView implements WholeKeyspaceView {
  readonly isInScript = false;
  readonly #keyspace: Keyspace;
  /** A script can select another one. */
  #database: number;
  readonly #walk: ScanBudget;
  readonly #reply: ReplyBudget;
  readonly nowMs: number;
  #draws = 0;
  readonly #counts: ReadCounts;
  readonly #runForScript: KeyspaceView['callFromScript'];

  constructor(
    keyspace: Keyspace,
    database: number,
    nowMs: number,
    walk: ScanBudget,
    counts: ReadCounts,
    runForScript: KeyspaceView['callFromScript'],
    replyBytesMax?: number,
  ) {
    this.#reply = new ReplyBudget(replyBytesMax, keyspace.readElementsMax);
    this.#keyspace = keyspace;
    this.#database = database;
    this.#walk = walk;
    this.nowMs = nowMs;
    this.#counts = counts;
    this.#runForScript = runForScript;
  }

  /** Differs for each read and each command of a transaction. */
  randomPosition(): number {
    return this.#keyspace.positionBy(
      this.#database,
      hashOf(Buffer.from(`${this.#keyspace.index} ${this.#walk.steps} ${this.#counts.answered}`)),
    );
  }

  get scripts(): Scripts {
    return this.#keyspace.scripts;
  }

  callFromScript(words: CommandArguments, database: number, isReadOnly: boolean): Reply {
    this.#database = database;
    this.#reply.renew(this.#keyspace.readElementsMax);
    return this.#runForScript(words, database, isReadOnly);
  }

  draw(count: number): number {
    this.#draws += 1;
    return drawFrom(count, this.#keyspace.revision, this.#counts.answered * 2 ** 16 + this.#draws);
  }

  get liveKeys(): number {
    return this.#keyspace.liveKeys(this.#database, this.#walk);
  }

  find(key: Key): Entry | undefined {
    const entry = this.#keyspace.find(key);
    if (entry) this.#counts.found += 1;
    else this.#counts.missed += 1;
    return entry;
  }

  bytesOf(value: StringValue): Buffer {
    if (value instanceof LargeValue) this.#counts.sharedBytes += value.length;
    return valueBytes(value);
  }

  partOf(value: StringValue, start: number, end: number): Buffer {
    const isCopied = value instanceof LargeValue && end - start <= COPIED_PART_BYTES_MAX;
    return isCopied ? value.copyPart(start, end) : this.bytesOf(value).subarray(start, end);
  }

  spendReplyBytes(bytes: number, elements = 1): boolean {
    return this.#reply.spend(bytes, elements);
  }

  /** A read isn't replicated, so one command may take as long as it needs. */
  spendElements(count: number): boolean {
    this.countElements(count);
    return true;
  }

  get collectedItemsMax(): number {
    return this.#keyspace.collectedItemsMax;
  }

  hasElementsLeft(): boolean {
    return true;
  }

  countElements(count: number): void {
    this.#walk.step(count * KEY_STEPS);
  }

  beginScript(): null {
    return null;
  }

  endScript(reply: Reply): Reply {
    return reply;
  }

  entriesFrom(position: number, prefix?: Buffer): Iterable<Entry> {
    return this.#keyspace.entriesFrom(this.#database, position, this.#walk, prefix);
  }
}
