/** Applies the commands that the source executes after its snapshot. */
import { partsOfDump } from '../../interfaces/redis/rdb/dump.ts';
import { KeyRestorer, unknownTypeReason } from '../../interfaces/redis/rdb/restore.ts';
import type { Words } from '../../interfaces/redis/rdb/restore.ts';
import type { Clock } from '../../base/clock.ts';
import { RespReplyParser } from '../../interfaces/redis/client/reply-parser.ts';
import type { ReceivedReply } from '../../interfaces/redis/client/reply-parser.ts';
import { simplified } from './newer-commands.ts';
import type { TtlPause } from './paused-ttls.ts';
import type { Problems } from './problems.ts';
import type { Replica } from './replica.ts';
import { reduced } from './selection.ts';
import type { KeyFinder, Selection } from './selection.ts';
import { TRANSACTION_BYTES_MAX } from './target.ts';
import type { TargetWriter } from './target.ts';

export interface FollowTotals {
  commands: number;
  /** When the last command arrived that expiry or eviction can't explain, on the monotonic clock. */
  lastWriteMs: number;
}

export interface FollowParts {
  readonly replica: Replica;
  readonly target: TargetWriter;
  /** The database of the commands before the first SELECT. */
  readonly database: number;
  readonly selection: Selection;
  /** Null if everything is imported. */
  readonly keys: KeyFinder | null;
  /** True if the target has no other keys, so that FLUSHALL of the source may delete everything there. */
  readonly ownsTarget: boolean;
  readonly ttlPause: TtlPause;
  readonly problems: Problems;
  readonly clock: Clock;
  readonly totals: FollowTotals;
}

const NOTHING = Buffer.alloc(0);
/** Commands that change no data or are handled in this file. */
const NOT_DATA = new Set(['PING', 'REPLCONF', 'PUBLISH', 'SPUBLISH', 'SELECT', 'MULTI', 'EXEC']);
/** The source also sends these for keys and fields that expire. */
const DELETES = new Set(['DEL', 'UNLINK', 'HDEL']);
/** Commands that affect whole databases. */
const WHOLE_DATABASES = new Set(['FLUSHALL', 'FLUSHDB', 'SWAPDB']);

/** Runs until the replica is closed. @throws if the source is lost or the target fails */
export async function follow(parts: FollowParts): Promise<void> {
  const follower = new Follower(parts);
  await follower.select(parts.database);
  const { commands } = parts.replica;
  for (let chunk = await commands.read(); chunk !== null; chunk = await commands.read()) {
    await follower.take(chunk);
    // Write everything that has arrived in the meantime in the same transaction.
    if (!commands.isReadable) await follower.flush();
  }
  // The rest of an incomplete transaction will never arrive.
  parts.target.discard();
}

class Follower {
  readonly #parts: FollowParts;
  readonly #parser = new RespReplyParser();
  #database = 0;
  #isInTransaction = false;
  /** Bytes of commands that were read but not written yet. */
  #bytes = 0;

  constructor(parts: FollowParts) {
    this.#parts = parts;
  }

  async take(chunk: Buffer): Promise<void> {
    this.#parser.push(chunk);
    for (;;) {
      const next = this.#parser.next();
      if (!next.ok) throw new Error(`the source sent an invalid command: ${next.reason}`);
      if (next.value === null) return;
      const words = wordsIn(next.value);
      this.#bytes += encodedBytes(words);
      await this.#handle(words);
      const { target } = this.#parts;
      if (this.#isInTransaction ? target.queuedBytes >= TRANSACTION_BYTES_MAX : target.isFull) await this.#write();
    }
  }

  /** Writes what was read, unless a transaction of the source is incomplete. */
  async flush(): Promise<void> {
    if (!this.#isInTransaction) await this.#write();
  }

  async #write(): Promise<void> {
    const { target, replica } = this.#parts;
    const bytes = this.#bytes;
    this.#bytes = 0;
    await target.flush();
    replica.advance(bytes);
  }

  async #handle(words: readonly Buffer[]): Promise<void> {
    const name = nameOf(words);
    if (name === 'SELECT') await this.select(numberIn(words[1]));
    else if (name === 'MULTI' || name === 'EXEC') this.#isInTransaction = name === 'MULTI';
    else if (name === 'REPLCONF') this.#parts.replica.acknowledge();
    if (NOT_DATA.has(name)) return;
    const { target, ttlPause, clock, totals } = this.#parts;
    for (const command of simplified(name, words)) {
      const newName = nameOf(command);
      const selected = await this.#selected(newName, command);
      if (selected === null) continue;
      totals.commands += 1;
      if (!DELETES.has(newName)) totals.lastWriteMs = clock.monotonicMs();
      if (newName === 'RESTORE' || newName === 'RESTORE-ASKING') this.#restore(command);
      else target.add(ttlPause.command(newName, selected, clock.wallMs()), command[newName === 'EVAL' ? 3 : 1] ?? null);
    }
  }

  /** The target may not support the format of the payload, which depends on the source's version. */
  #restore([, key = NOTHING, ttl = NOTHING, payload = NOTHING, ...options]: readonly Buffer[]): void {
    const { target, clock, ttlPause } = this.#parts;
    const names = options.map((option) => option.toString('latin1').toUpperCase());
    const ttlMs = Number(ttl.toString('latin1'));
    const deadlineMs = ttlMs === 0 ? null : names.includes('ABSTTL') ? ttlMs : clock.wallMs() + ttlMs;
    const restorer = new KeyRestorer(key, ttlPause.deadline(deadlineMs));
    if (names.includes('REPLACE')) target.add(['DEL', key], key);
    for (const part of partsOfDump(payload)) {
      const commands = restorer.part(ttlPause.part(part));
      if (commands === null) this.#refuse(key, unknownTypeReason(part));
      for (const words of commands ?? []) target.add(words, key);
    }
    for (const words of restorer.end()) target.add(words, key);
  }

  async select(database: number): Promise<void> {
    this.#database = database;
    await this.#parts.target.select(database);
  }

  /** Null if the command isn't imported. */
  async #selected(name: string, words: readonly Buffer[]): Promise<Words | null> {
    const { selection, keys, ownsTarget } = this.#parts;
    if (WHOLE_DATABASES.has(name)) {
      if (ownsTarget && selection.isEverything) return words;
      const databases = name === 'SWAPDB' ? words.slice(1).map(numberIn) : [this.#database];
      if (name !== 'FLUSHALL' && !databases.some((database) => selection.hasDatabase(database))) return null;
      return this.#refuse(null, `${name} would also affect keys that were not imported`);
    }
    const isSelected = selection.hasDatabase(this.#database);
    const destination = destinationOf(name, words);
    if (destination !== null && selection.hasDatabase(destination.database) !== isSelected) {
      if (!selection.hasKey(destination.key)) return null;
      if (isSelected) return name === 'MOVE' ? ['DEL', destination.key] : null;
      this.#parts.problems.add({
        ...destination,
        reason: `${name} took it from database ${this.#database}, which is not imported`,
      });
    }
    if (!isSelected && name === 'FUNCTION') return this.#refuse(null, 'FUNCTION ran in a database that is not imported');
    if (!isSelected) return null;
    if (keys === null) return words;
    const used = await keys.keysOf(words);
    const inside = used.filter((key) => selection.hasKey(key));
    if (inside.length === used.length) return words;
    if (inside.length === 0) return null;
    const isInside = (key: Buffer): boolean => selection.hasKey(key);
    return reduced(words, isInside) ?? this.#refuse(inside[0] ?? null, `${name} also uses keys that were not imported`);
  }

  #refuse(key: Buffer | null, reason: string): null {
    this.#parts.problems.add({ database: this.#database, key, reason });
    return null;
  }
}

/** Where MOVE or COPY puts a key. Null for other commands, and for COPY without a database. */
function destinationOf(name: string, words: readonly Buffer[]): { readonly database: number; readonly key: Buffer } | null {
  if (name === 'MOVE') return { database: numberIn(words[2]), key: words[1] ?? NOTHING };
  if (name !== 'COPY') return null;
  const at = words.findLastIndex((word, index) => index > 2 && word.toString('latin1').toUpperCase() === 'DB');
  return at < 0 ? null : { database: numberIn(words[at + 1]), key: words[2] ?? NOTHING };
}

function nameOf([name]: readonly Buffer[]): string {
  return name?.toString('latin1').toUpperCase() ?? '';
}

function numberIn(word: Buffer | undefined): number {
  return Number(word?.toString('latin1'));
}

function wordsIn(command: ReceivedReply): readonly Buffer[] {
  if (command.type !== 'array') throw new Error(`the source sent an invalid command of the type ${command.type}`);
  return command.items.map((item) => (item.type === 'bulk' ? item.bytes : Buffer.alloc(0)));
}

/** The length of the command in the replication stream, which the offsets of the source count. */
function encodedBytes(words: readonly Buffer[]): number {
  let bytes = String(words.length).length + 3;
  for (const word of words) bytes += String(word.length).length + word.length + 5;
  return bytes;
}
