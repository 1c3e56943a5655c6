/**
 * Serves the applied entries to the archiver and the link of a site: the newest from memory, and older ones from disk (held-log.ts). Every
 * member keeps them, so the archive has no gap after a failover. Each comes with the state hash after it, which a restore must reproduce.
 * A slow reader never holds up writes: it misses entries instead.
 */
import type { LogPage, LogReader } from '../../api/admin-calls.ts';
import { ENTRY_MEMORY_BYTES } from '../../replication/consensus/core.ts';
import type { Entry } from '../../replication/consensus/core.ts';
import { asBuffer } from '../../base/bytes.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { ShardState } from '../../storage/keyspace/shard/shard-state.ts';
import type { StateHash } from '../../storage/keyspace/changes/state-hash.ts';
import { HeldLog, NO_BYTES, PAGE_BYTES } from './held-log.ts';
import type { AppliedEntry, AppliedPage, HeldLogParts } from './held-log.ts';

/** The memory of one row or claim in the effects of an entry. */
const EFFECT_BYTES = 256;

export interface LogTailParts extends HeldLogParts {
  readonly replica: Replica;
  /** Of the entries in memory. */
  readonly bytesMax: number;
}

interface RecentEntry extends AppliedEntry {
  isNoted: boolean;
}

export function loggedEntry({ timeMs, hash, payload, isCopying }: AppliedEntry): NonNullable<LogPage['entries']>[number] {
  return { timeMs, stateHash: hash.toString(), payload: asBuffer(payload).toString('base64'), isCopying };
}

export class LogTail implements ReplicaComponent {
  readonly #parts: LogTailParts;
  readonly #held: HeldLog;
  readonly #entries = new Map<number, RecentEntry>();
  /** The entries in memory follow this index. */
  #baseIndex: number;
  #baseHash: StateHash;
  #bytes = 0;
  /** After the last entry. */
  #shard: ShardState | null;

  constructor(parts: LogTailParts) {
    this.#parts = parts;
    this.#held = new HeldLog(parts);
    [this.#baseIndex, this.#baseHash, this.#shard] = this.#start;
  }

  get #start(): readonly [number, StateHash, ShardState | null] {
    const { appliedIndex, state } = this.#parts.replica;
    return [appliedIndex, state.drafts.committed.hash.clone(), state.shard];
  }

  /** PrimaryReplica applies entries that a failover may still discard. They must not reach the archive. */
  get lastIndex(): number {
    const { appliedIndex, status } = this.#parts.replica;
    return Math.min(appliedIndex, status.commitIndex);
  }

  installed(): void {
    this.#entries.clear();
    this.#bytes = 0;
    // The snapshot may have replaced entries that were applied, but not committed.
    this.#held.notes.dropThrough(Number.POSITIVE_INFINITY);
    [this.#baseIndex, this.#baseHash, this.#shard] = this.#start;
  }

  applied({ index, term, kind, payload: logged }: Entry): void {
    const { nowMs: timeMs, hash, primarySite, shard, watchedRows } = this.#parts.replica.state.drafts.committed;
    const payload = kind === 'command' ? logged : NO_BYTES;
    const hasEffects = primarySite !== null && payload.length > 0 && (watchedRows.length > 0 || shard !== this.#shard);
    const effects = hasEffects ? { rows: watchedRows, shardBefore: this.#shard, shard } : undefined;
    const applied = { term, timeMs, hash: hash.clone(), payload, isCopying: primarySite?.isCopying, effects, isNoted: false };
    this.#shard = shard;
    this.#entries.set(index, applied);
    this.#bytes += memoryOf(applied);
    while (this.#bytes > this.#parts.bytesMax) {
      const oldest = this.#entries.get(this.#baseIndex + 1);
      if (!oldest) return;
      this.#note((this.#baseIndex += 1), this.#baseHash, oldest);
      this.#baseHash = oldest.hash;
      this.#entries.delete(this.#baseIndex);
      this.#bytes -= memoryOf(oldest);
    }
  }

  #note(index: number, hashBefore: StateHash, entry: RecentEntry): void {
    if (index <= this.#parts.kept.heldAfter || entry.isNoted) return;
    entry.isNoted = true;
    this.#held.notes.add(index, hashBefore, entry, entry.payload.length);
  }

  /** Call this before a checkpoint or snapshot at this index becomes durable. A restart won't apply the entries up to there again. */
  saveThrough(through: number): Promise<void> {
    for (let index = Math.max(this.#baseIndex, this.#parts.kept.heldAfter) + 1; index <= through; index += 1) {
      const [hashBefore, entry] = [this.#hashAt(index - 1), this.#entries.get(index)];
      if (hashBefore && entry) this.#note(index, hashBefore, entry);
    }
    return this.#held.save(through);
  }

  /** The reader needs the entries after this index, also after a restart of either side. Null if it needs none any more. */
  hold(reader: LogReader, after: number | null): void {
    this.#held.hold(reader, after);
  }

  /** The oldest index after which this reader can get all entries. */
  oldestFor(reader: LogReader): number {
    return this.#held.oldestFor(reader, this.#baseIndex);
  }

  #hashAt(index: number): StateHash | undefined {
    return index === this.#baseIndex ? this.#baseHash : this.#entries.get(index)?.hash;
  }

  /** Null if the next entry is gone. A reader without a hold gets one here. */
  async read(after: number, reader: LogReader): Promise<AppliedPage | null> {
    const { kept, replica } = this.#parts;
    const page =
      after < this.#baseIndex
        ? await this.#held.read(after, this.lastIndex, replica.status.durableIndex)
        : this.#pageAfter(after);
    if (page && !kept.holds.has(reader)) this.hold(reader, after);
    return page;
  }

  /** The oldest entries in memory, for a reader that must start over. */
  readFromOldest(reader: LogReader): AppliedPage & { readonly after: number } {
    this.hold(reader, this.#baseIndex);
    return { ...this.#pageAfter(this.#baseIndex), after: this.#baseIndex };
  }

  #pageAfter(after: number): AppliedPage {
    const entries: AppliedEntry[] = [];
    for (let index = after + 1, bytes = 0; index <= this.lastIndex && bytes < PAGE_BYTES; index += 1) {
      const entry = this.#entries.get(index);
      if (!entry) break;
      entries.push(entry);
      bytes += entry.payload.length + ENTRY_MEMORY_BYTES;
    }
    return { hashBefore: this.#hashAt(after) ?? this.#baseHash, entries };
  }
}

function memoryOf({ payload, effects }: AppliedEntry): number {
  const claims = effects?.shard === effects?.shardBefore ? 0 : (effects?.shard?.map.claims.length ?? 0);
  return payload.length + ENTRY_MEMORY_BYTES + EFFECT_BYTES * (claims + (effects?.rows.length ?? 0));
}
