/** Replays the records of the log in order. For each index, the last entry written wins. */
import type { Entry, HardState, LogBase } from '../consensus/core.ts';
import { assertNever } from '../../base/assert.ts';
import type { MemberId } from '../../base/ids.ts';
import type { LogRecord } from './batch.ts';
import type { PeerRecord } from './types.ts';

/** Maximum number of members whose acknowledgements are remembered. Beyond it, the least recently updated one is dropped. */
export const PEER_RECORDS_MAX = 1024;

/** A later record about a peer replaces an earlier one. */
export function rememberPeers(memory: Map<MemberId, PeerRecord>, peers: readonly PeerRecord[]): void {
  for (const peer of peers) {
    memory.delete(peer.id);
    memory.set(peer.id, peer);
  }
  for (const id of memory.keys()) {
    if (memory.size <= PEER_RECORDS_MAX) return;
    memory.delete(id);
  }
}

/** Which records can follow each other. */
export interface LogRules {
  /** See `Protocol.isGapless`; true by default. */
  readonly isGapless?: boolean;
  /** See `Identity.protocolSince`. The records before it may be those of a protocol with gaps. */
  readonly protocolSince?: number;
}

export class Replay {
  readonly memory = new Map<MemberId, PeerRecord>();
  hardState: HardState = { term: 0, vote: null };
  /** All entries up to this one are known to be committed; 0 if the log doesn't contain this. */
  commitIndex = 0;
  readonly #rules: LogRules;
  /** The index before the first entry that is still in the log. */
  #floor: number;
  #lastIndex: number;
  readonly #entries = new Map<number, Entry>();

  constructor(originIndex: number, rules: LogRules = {}) {
    this.#floor = originIndex;
    this.#lastIndex = originIndex;
    this.#rules = rules;
  }

  get #isGapless(): boolean {
    return this.#rules.isGapless ?? true;
  }

  get #protocolSince(): number {
    return this.#rules.protocolSince ?? 0;
  }

  get floor(): number {
    return this.#floor;
  }

  /** The highest index that was written. */
  get lastIndex(): number {
    return this.#lastIndex;
  }

  get entries(): readonly Entry[] {
    return this.#entriesAfter(this.#floor);
  }

  /** Returns null on success; otherwise why the record can't follow the earlier ones. */
  apply(record: LogRecord): string | null {
    switch (record.type) {
      case 'base':
        this.#entries.clear();
        this.#floor = record.base.index;
        this.#lastIndex = record.base.index;
        return null;
      case 'truncate':
        return this.#truncate(record.from);
      case 'entries':
        return this.#write(record.entries);
      case 'committed':
        this.commitIndex = Math.max(this.commitIndex, record.through);
        return null;
      case 'memory':
        rememberPeers(this.memory, record.peers);
        return null;
      default:
        return assertNever(record);
    }
  }

  #truncate(from: number): string | null {
    if (from > this.lastIndex + 1) return `a truncation from index ${from} is beyond the end of the log (${this.lastIndex})`;
    for (let index = from; index <= this.#lastIndex; index += 1) this.#entries.delete(index);
    this.#lastIndex = from - 1;
    // The entries before the floor were deleted with older segments. Their replacements follow.
    this.#floor = Math.min(this.#floor, from - 1);
    return null;
  }

  #write(entries: readonly Entry[]): string | null {
    for (const entry of entries) {
      const mustFollow = this.#isGapless && this.#protocolSince === 0;
      if (mustFollow && entry.index !== this.lastIndex + 1) return `entry ${entry.index} follows entry ${this.lastIndex}`;
      this.#entries.set(entry.index, entry);
      this.#lastIndex = Math.max(this.#lastIndex, entry.index);
    }
    return null;
  }

  #entriesAfter(after: number): Entry[] {
    // Not index by index: a gap in the log of a new member can be as long as the history of the cluster.
    return [...this.#entries.values()].filter(({ index }) => index > after).sort((left, right) => left.index - right.index);
  }

  /**
   * Returns the entries after `base`; null if entries between the base and the log are missing.
   *
   * `reset` is true if the log ends before the base, or has another term there. A snapshot contains only committed state, so an
   * entry that contradicts it was never committed, and neither were later ones. If the log may have gaps, one entry says nothing
   * about later ones, so all are kept. With `reset`, the log on disk must start again at the base.
   */
  after(base: LogBase): { readonly entries: readonly Entry[]; readonly reset: boolean } | null {
    if (this.#floor > base.index) return null;
    const atBase = this.#entries.get(base.index);
    const isBehind = this.#floor < base.index && !atBase;
    const entries = this.#entriesAfter(base.index);
    if (!this.#isGapless) return { entries, reset: isBehind };
    // What an earlier protocol committed can't contradict a snapshot, although it may have another term.
    const isOther = atBase !== undefined && atBase.term !== base.term && base.index > this.#protocolSince;
    if (this.#floor < base.index && (isOther || (isBehind && entries.length === 0))) return { entries: [], reset: true };
    return { entries, reset: false };
  }
}
