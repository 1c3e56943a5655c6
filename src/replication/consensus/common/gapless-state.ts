/**
 * The state of a member whose log has no gaps. Then the position of an entry identifies the entry and everything before it (log
 * matching, Raft paper §5.3).
 */
import { assert } from '../../../base/assert.ts';
import type { Random } from '../../../base/random.ts';
import type { DurableState, Entry, LogPosition, Progress } from '../core.ts';
import type { CoreOptions } from '../options.ts';
import { GaplessLog } from './gapless-log.ts';
import type { GaplessPeer } from './gapless-peer.ts';
import { MemberState } from './state.ts';

export abstract class GaplessState<Message = unknown, PeerType extends GaplessPeer = GaplessPeer> extends MemberState<
  Message,
  PeerType
> {
  readonly log: GaplessLog;

  constructor(options: CoreOptions, durable: DurableState, random: Random) {
    super(options, durable, random);
    this.log = new GaplessLog(durable.base, durable.entries);
    assert(this.term >= this.log.lastTerm, 'a term is durable before any entry of it');
    assert(
      this.lostThroughTerm === null || this.lostThroughTerm < this.term,
      'a member that lost entries must be in a later term than they were',
    );
    // The entries of earlier protocols are applied without a leader, because there may be none until a member that missed the switch has
    // got them in a snapshot (rule S23). A damaged log may end before them, or have entries that were replaced.
    const since = options.protocolSince ?? 0;
    if (!this.isHealing && since <= this.log.lastIndex) this.commitIndex = Math.max(this.commitIndex, since);
  }

  get lastIndex(): number {
    return this.log.lastIndex;
  }

  get receivedIndex(): number {
    return this.log.lastTerm === this.term ? this.log.lastIndex : this.commitIndex;
  }

  get position(): LogPosition {
    return this.log.highestPosition;
  }

  /**
   * Entries that we may have acknowledged are missing (rule S11). A leader of a later term has everything that was committed
   * before it (§5.4, leader completeness). Once our log ends with one of its entries, both logs are equal up to there.
   */
  get isHealing(): boolean {
    return this.lostThroughTerm !== null && this.log.lastTerm <= this.lostThroughTerm;
  }

  /** These two are like the methods of the log, but include the entries that are only on disk. */
  termAt(index: number): number | null {
    return this.log.termAt(index) ?? this.past.termAt(index);
  }

  lastIndexWithTermAtMost(index: number, term: number): number {
    const found = this.log.lastIndexWithTermAtMost(index, term);
    return found >= this.log.base.index || found < this.past.floor ? found : this.past.lastIndexWithTermAtMost(found, term);
  }

  store(entries: readonly Entry[]): void {
    this.log.append(entries);
    for (const entry of entries) this.write(entry);
  }

  truncateFrom(index: number): void {
    assert(index > this.commitIndex, 'a committed entry is never truncated (Raft paper §5.4, state machine safety)');
    this.log.truncateFrom(index);
    this.discardFrom(index);
  }

  progressOf({ matchIndex, state }: PeerType): Pick<Progress, 'position' | 'state'> {
    const term = matchIndex === 0 ? null : this.termAt(matchIndex);
    return { position: term === null ? null : { term, index: matchIndex }, state };
  }

  /** Only a log with every entry is certain to win the election. */
  canTakeOver({ matchIndex }: PeerType): boolean {
    return matchIndex === this.lastIndex;
  }
}
