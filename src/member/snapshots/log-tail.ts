/**
 * The newest applied entries, for the archiver and the link of a site. Every member keeps them, so the archive has no gap after a failover.
 * Each comes with the state hash after it, which a restore must reproduce. A slow reader never holds up writes: it misses entries instead.
 */
import type { LogPage } from '../../api/admin-calls.ts';
import { ENTRY_MEMORY_BYTES } from '../../consensus/core.ts';
import type { Entry } from '../../consensus/core.ts';
import { isPart } from '../../store/changes/entry.ts';
import { asBuffer } from '../../base/bytes.ts';
import type { Clock } from '../../base/clock.ts';
import type { Replica } from '../replica.ts';
import type { ReplicaComponent } from '../replica-component.ts';
import type { WatchedRow } from '../../base/space.ts';
import type { ShardState } from '../../store/shard/shard-state.ts';
import type { StateHash } from '../../store/state-hash.ts';

/** A page ends with the entry that exceeds this size. */
const PAGE_BYTES = 1024 * 1024;
/** A reader that hasn't asked for this long is gone. */
const READER_SILENCE_MS_MAX = 10_000;
/** The memory of one row or claim in the effects of an entry. */
const EFFECT_BYTES = 256;
const NO_BYTES = new Uint8Array(0);

type TailReader = 'archiver' | 'link';

/** What an entry has changed that concerns other shards or files (rule S28). */
export interface EntryEffects {
  readonly rows: readonly WatchedRow[];
  readonly shardBefore: ShardState | null;
  readonly shard: ShardState | null;
}

interface AppliedEntry {
  readonly timeMs: number;
  readonly hash: StateHash;
  readonly payload: Uint8Array;
  readonly isCopying: boolean | undefined;
  readonly effects: EntryEffects | undefined;
}

export class LogTail implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #bytesMax: number;
  readonly #entries = new Map<number, AppliedEntry>();
  /** The entries follow this index. */
  #baseIndex = 0;
  #baseHash: StateHash | null = null;
  #bytes = 0;
  /** After the last entry. */
  #shard: ShardState | null = null;
  readonly #clock: Clock;
  /** The last request of each reader. */
  readonly #asked = new Map<TailReader, { readonly after: number; readonly atMs: number }>();
  /** The parts of a long entry arrive faster than any archiver reads, so one such entry gets extra room. */
  #partsBytes = 0;
  #extraBytes = 0;

  constructor(replica: Replica, bytesMax: number, clock: Clock) {
    this.#clock = clock;
    this.#replica = replica;
    this.#bytesMax = bytesMax;
    this.installed();
  }

  /** PrimaryReplica applies entries that a failover may still discard. They must not reach the archive. */
  get lastIndex(): number {
    return Math.min(this.#replica.appliedIndex, this.#replica.status.commitIndex);
  }

  /** The oldest index after which all entries are here. */
  get baseIndex(): number {
    return this.#baseIndex;
  }

  installed(): void {
    this.#entries.clear();
    this.#bytes = this.#partsBytes = this.#extraBytes = 0;
    this.#shard = this.#replica.state.shard;
    this.#baseIndex = this.#replica.appliedIndex;
    this.#baseHash = this.#replica.state.drafts.committed.hash.clone();
  }

  applied(entry: Entry): void {
    const { nowMs: timeMs, hash, primarySite, shard, watchedRows } = this.#replica.state.drafts.committed;
    const payload = entry.kind === 'command' ? entry.payload : NO_BYTES;
    const hasEffects = primarySite !== null && payload.length > 0 && (watchedRows.length > 0 || shard !== this.#shard);
    const effects = hasEffects ? { rows: watchedRows, shardBefore: this.#shard, shard } : undefined;
    const applied = { timeMs, hash: hash.clone(), payload, isCopying: primarySite?.isCopying, effects };
    this.#shard = shard;
    this.#entries.set(entry.index, applied);
    this.#bytes += memoryOf(applied);
    if (isPart(payload)) {
      this.#partsBytes += payload.length + ENTRY_MEMORY_BYTES;
      this.#extraBytes = Math.max(this.#extraBytes, this.#partsBytes);
    }
    if (!this.#replica.state.hasParts) this.#partsBytes = 0;
    this.#trim();
  }

  #trim(): void {
    while (this.#bytes > this.#bytesMax) {
      const oldest = this.#entries.get(this.#baseIndex + 1);
      if (!oldest || (this.#bytes <= this.#bytesMax + this.#extraBytes && this.#isOldestAwaited)) return;
      this.#baseIndex += 1;
      this.#baseHash = oldest.hash;
      this.#entries.delete(this.#baseIndex);
      this.#bytes -= memoryOf(oldest);
    }
    this.#extraBytes = this.#partsBytes;
  }

  get #isOldestAwaited(): boolean {
    for (const { after, atMs } of this.#asked.values())
      if (after === this.#baseIndex && this.#clock.monotonicMs() - atMs < READER_SILENCE_MS_MAX) return true;
    return false;
  }

  stateHashAt(index: number): string | null {
    return (index === this.#baseIndex ? this.#baseHash : this.#entries.get(index)?.hash)?.toString() ?? null;
  }

  effectsAt(index: number): EntryEffects | undefined {
    return this.#entries.get(index)?.effects;
  }

  entriesAfter(after: number, reader: TailReader = 'archiver'): LogPage['entries'] {
    if (after < this.#baseIndex) return null;
    this.#asked.set(reader, { after, atMs: this.#clock.monotonicMs() });
    this.#trim();
    const page = [];
    for (let index = after + 1, bytes = 0; index <= this.lastIndex && bytes < PAGE_BYTES; index += 1) {
      const entry = this.#entries.get(index);
      if (!entry) break;
      const { timeMs, hash, payload, isCopying } = entry;
      page.push({ timeMs, stateHash: hash.toString(), payload: asBuffer(payload).toString('base64'), isCopying });
      bytes += entry.payload.length + ENTRY_MEMORY_BYTES;
    }
    return page;
  }
}

function memoryOf({ payload, effects }: AppliedEntry): number {
  const claims = effects?.shard === effects?.shardBefore ? 0 : (effects?.shard?.map.claims.length ?? 0);
  return payload.length + ENTRY_MEMORY_BYTES + EFFECT_BYTES * (claims + (effects?.rows.length ?? 0));
}
