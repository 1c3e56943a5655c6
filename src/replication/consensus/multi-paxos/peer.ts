/**
 * What the leader knows about another member, and how much it may send. A member accepts values in any order, so there is no search for the
 * point where two logs match. The leader sends new values, and fills a gap when an answer shows one.
 */
import { Peer } from '../common/peer.ts';
import type { Member } from '../core.ts';
import { SlotSet } from './slot-set.ts';

export class PaxosPeer extends Peer {
  /** Slots that the member has on disk and that need no update. */
  confirmed: SlotSet;
  /** The next slot to send. Slots in `confirmed` are skipped. */
  #next: number;
  /** The gap that is being filled. After its last slot, sending continues at `resumeAt`. */
  #gap: { readonly through: number; readonly resumeAt: number } | null = null;
  /** The member is unreachable or lost messages. Nothing more is sent until it answers. */
  isPaused = false;
  /** Index of the last snapshot that the member received. It may not be on disk yet. */
  snapshotIndex = 0;
  /** Ticks of the last message and the last beat that were sent. */
  sentAt = 0;
  heartbeatAt = 0;
  /** The same gap isn't filled again before this tick. */
  refillAt = 0;
  /** The last slot of each unanswered message, oldest first. */
  #inflight: number[] = [];

  /** @param confirmedIndex the member needs no update up to this slot */
  constructor(member: Member, confirmedIndex: number, next: number) {
    super(member);
    this.confirmed = new SlotSet(confirmedIndex);
    this.#next = next;
  }

  get matchIndex(): number {
    return this.confirmed.through;
  }

  /** The slot before the next one to send. */
  get sentThrough(): number {
    return (this.#gap?.resumeAt ?? this.#next) - 1;
  }

  get inflightCount(): number {
    return this.#inflight.length;
  }

  recordSent(through: number, now: number): void {
    if (this.#inflight.length === 0) this.movedAt = now;
    this.#inflight.push(through);
    this.#next = through + 1;
  }

  recordConfirmed(from: number, through: number, confirmed: number, now: number): void {
    this.confirmed.addThrough(confirmed);
    this.confirmed.add(from, through);
    this.#inflight = this.#inflight.filter((slot) => !this.confirmed.has(slot));
    this.movedAt = now;
  }

  /** The next range of slots to send, up to `lastIndex` and without slots in `confirmed`; null if there is none. */
  nextRange(lastIndex: number): { readonly from: number; readonly through: number } | null {
    let from = this.confirmed.firstMissing(this.#next);
    if (this.#gap && from > this.#gap.through) {
      from = this.confirmed.firstMissing(Math.max(from, this.#gap.resumeAt));
      this.#gap = null;
    }
    if (from > lastIndex) return null;
    return { from, through: Math.min(lastIndex, this.confirmed.firstAfter(from) - 1, this.#gap?.through ?? lastIndex) };
  }

  /** Sends the missing slots from `from` to `through` again, before anything else. */
  fillGap(from: number, through: number): void {
    if (this.#gap || from >= this.#next) return;
    this.#gap = { through, resumeAt: this.#next };
    this.#next = from;
  }

  /** Continues at `slot`, and treats everything sent from there on as lost. */
  restartAt(slot: number): void {
    this.#next = slot;
    this.#gap = null;
    this.#inflight = [];
  }
}
