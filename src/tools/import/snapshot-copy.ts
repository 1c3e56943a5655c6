/** Writes the keys of an RDB file to the target. */
import type { Clock } from '../../base/clock.ts';
import type { RdbEvent, ValuePart } from '../../interfaces/redis/rdb/events.ts';
import { RdbParser } from '../../interfaces/redis/rdb/parser.ts';
import { KeyRestorer, unknownTypeReason } from '../../interfaces/redis/rdb/restore.ts';
import type { Words } from '../../interfaces/redis/rdb/restore.ts';
import type { TtlPause } from './paused-ttls.ts';
import type { Problems } from './problems.ts';
import type { Selection } from './selection.ts';
import type { TargetWriter } from './target.ts';
import type { WriterPool } from './writer-pool.ts';

/** From an earlier release. The key can't exist then, and writing it reports the problem. */
const KEY_TOO_LONG = /^ERR (key|value|an argument) exceeds the limit/;

/** What to do with a key that the target already has. `none`: it was empty at the start. */
export type ExistingKeys = 'none' | 'replace' | 'skip';

export interface CopyParts {
  readonly writers: WriterPool;
  readonly selection: Selection;
  readonly existing: ExistingKeys;
  /** A target without keys can still have libraries, because FLUSHALL keeps them. */
  readonly existingLibraries: ExistingKeys;
  /** Null for a file, whose deadlines are final. */
  readonly ttlPause: TtlPause | null;
  readonly problems: Problems;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly totals: CopyTotals;
}

export interface CopyTotals {
  bytes: number;
  keys: number;
  skipped: number;
  expired: number;
}

export interface CopiedSnapshot {
  /** The database of the commands that follow. A source that is itself a replica doesn't start them with SELECT. */
  readonly streamDatabase: number;
}

/** Returns null if interrupted. @throws MalformedBytesError if the file is damaged, or ends too early */
export async function copySnapshot(read: () => Promise<Buffer | null>, parts: CopyParts): Promise<CopiedSnapshot | null> {
  const parser = new RdbParser();
  const copy = new SnapshotCopy(parts);
  while (!parser.isAtEnd) {
    if (parts.signal.aborted) return null;
    const chunk = await read();
    if (chunk === null) throw new Error(`the data ends too early, after ${parser.position} bytes`);
    parser.push(chunk);
    const events: RdbEvent[] = [];
    for (let event = parser.next(); event !== null; event = parser.next()) events.push(event);
    await copy.take(events);
    parts.totals.bytes = parser.position;
  }
  await parts.writers.flush();
  return { streamDatabase: copy.streamDatabase };
}

class SnapshotCopy {
  streamDatabase = 0;
  readonly #parts: CopyParts;
  #database = 0;
  /** Null while a key is being skipped. */
  #current: CurrentKey | null = null;

  constructor(parts: CopyParts) {
    this.#parts = parts;
  }

  async take(events: readonly RdbEvent[]): Promise<void> {
    const kept = this.#parts.existing === 'skip' ? await this.#existing(events) : new Set<RdbEvent>();
    // Looking up keys may have selected another database on the connection that is writing a large key.
    await this.#current?.writer.select(this.#database);
    for (const event of events) {
      switch (event.type) {
        case 'database':
          this.#database = event.index;
          break;
        case 'library':
          await this.#library(event.code);
          break;
        case 'module-data':
          this.#report(null, `data of the module ${event.module}`);
          break;
        case 'key':
          this.#current = await this.#begin(event.key, event.deadlineMs, kept.has(event));
          break;
        case 'part':
          if (this.#current !== null) await this.#part(this.#current, event.part);
          break;
        case 'key-end':
          if (this.#current !== null) await this.#end(this.#current);
          this.#current = null;
          break;
        case 'fact':
          if (event.name === 'repl-stream-db') this.streamDatabase = Number(event.value);
          break;
        case 'end':
          break;
      }
    }
  }

  /** Finds the keys that the target already has, with one request for all events. */
  async #existing(events: readonly RdbEvent[]): Promise<ReadonlySet<RdbEvent>> {
    const kept = new Set<RdbEvent>();
    let database = this.#database;
    let asked: (RdbEvent & { readonly type: 'key' })[] = [];
    const ask = async (): Promise<void> => {
      if (asked.length === 0 || !this.#parts.selection.hasDatabase(database)) return;
      const writer = await this.#parts.writers.writerFor(database);
      const replies = await writer.askAll(
        asked.map(({ key }) => ['EXISTS', key]),
        KEY_TOO_LONG,
      );
      for (const [index, event] of asked.entries()) {
        const reply = replies[index];
        if (reply?.type === 'integer' && reply.value > 0n) kept.add(event);
      }
    };
    for (const event of events) {
      // The target may answer with an error for a key that isn't selected.
      if (event.type === 'key' && this.#parts.selection.hasKey(event.key)) asked.push(event);
      if (event.type !== 'database') continue;
      await ask();
      asked = [];
      database = event.index;
    }
    await ask();
    return kept;
  }

  async #library(code: Buffer): Promise<void> {
    const writer = await this.#parts.writers.writerFor(this.#database);
    if (this.#parts.existingLibraries === 'skip') {
      const name = /^#!\S+ +name=(\S+)/.exec(code.toString('latin1'))?.[1] ?? '';
      const found = await writer.ask(['FUNCTION', 'LIST', 'LIBRARYNAME', name]);
      if (found.type === 'array' && found.items.length > 0) return;
    }
    writer.add(['FUNCTION', 'LOAD', ...(this.#parts.existingLibraries === 'replace' ? ['REPLACE'] : []), code], null);
  }

  async #begin(key: Buffer, deadlineMs: number | null, isKept: boolean): Promise<CurrentKey | null> {
    const { selection, totals, clock, existing, writers, ttlPause } = this.#parts;
    if (!selection.hasDatabase(this.#database) || !selection.hasKey(key)) return null;
    if (isKept) totals.skipped += 1;
    else if (ttlPause === null && deadlineMs !== null && deadlineMs <= clock.wallMs()) totals.expired += 1;
    else {
      const writer = await writers.writerFor(this.#database);
      // A copy, because the key is part of a larger buffer.
      const name = Buffer.from(key);
      const restorer = new KeyRestorer(name, ttlPause?.deadline(deadlineMs) ?? deadlineMs);
      return { name, writer, restorer, mustDelete: existing === 'replace' };
    }
    return null;
  }

  async #part(current: CurrentKey, part: ValuePart): Promise<void> {
    const { name, writer, restorer } = current;
    const commands = restorer.part(this.#parts.ttlPause?.part(part) ?? part);
    if (commands === null) {
      this.#report(name, unknownTypeReason(part));
      this.#current = null;
      return;
    }
    if (current.mustDelete) writer.add(['DEL', name], name);
    current.mustDelete = false;
    await write(current, commands);
  }

  async #end(current: CurrentKey): Promise<void> {
    await write(current, current.restorer.end());
    this.#parts.totals.keys += 1;
  }

  #report(key: Buffer | null, reason: string): void {
    this.#parts.problems.add({ database: this.#database, key, reason });
  }
}

async function write({ name, writer }: CurrentKey, commands: readonly Words[]): Promise<void> {
  for (const words of commands) {
    writer.add(words, name);
    if (writer.isFull) await writer.flush();
  }
}

interface CurrentKey {
  readonly name: Buffer;
  readonly writer: TargetWriter;
  readonly restorer: KeyRestorer;
  /** The target may have the key. It is deleted only if the new value can be imported. */
  mustDelete: boolean;
}
