/**
 * What a leader knows about a member whose log has no gaps, and how much it may send.
 *
 * `probe`: it is unknown where the logs agree. `replicate`: entries are pipelined up to a window. `snapshot`: the next entry is
 * no longer kept, so nothing is sent until the member has a snapshot.
 */
import { Peer } from './peer.ts';

export class GaplessPeer extends Peer {
  state: 'probe' | 'replicate' | 'snapshot' = 'probe';
  /** The highest index up to which the member's log is durable and equals ours. */
  matchIndex = 0;
  /** The next entry to send. */
  nextIndex = 1;
  /** The last index of each unanswered message with entries, oldest first. */
  #inflight: number[] = [];

  get inflightCount(): number {
    return this.#inflight.length;
  }

  recordSent(lastIndex: number, now: number): void {
    if (this.#inflight.length === 0) this.movedAt = now;
    this.#inflight.push(lastIndex);
    this.nextIndex = lastIndex + 1;
  }

  recordMatch(matchIndex: number, now: number): void {
    if (matchIndex > this.matchIndex) this.movedAt = now;
    this.matchIndex = Math.max(this.matchIndex, matchIndex);
    this.nextIndex = Math.max(this.nextIndex, this.matchIndex + 1);
    const answered = this.#inflight.findIndex((lastIndex) => lastIndex > matchIndex);
    this.#inflight.splice(0, answered === -1 ? this.#inflight.length : answered);
  }

  /** @param nextIndex where the logs may agree */
  becomeProbe(nextIndex: number): void {
    this.state = 'probe';
    this.nextIndex = Math.max(nextIndex, this.matchIndex + 1);
    this.#inflight = [];
  }

  becomeReplicate(now: number): void {
    this.state = 'replicate';
    this.nextIndex = this.matchIndex + 1;
    this.movedAt = now;
    this.#inflight = [];
  }

  becomeSnapshot(): void {
    this.state = 'snapshot';
    this.snapshotInFlight = true;
    this.#inflight = [];
  }
}
