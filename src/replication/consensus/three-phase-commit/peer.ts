/** What the leader knows about another member. In `probe`, the member hasn't confirmed that it has our history. */
import { GaplessPeer } from '../common/gapless-peer.ts';
import type { LogPosition } from '../core.ts';
import type { History } from './messages.ts';

export class ZabPeer extends GaplessPeer {
  /** The history that the member reported, to which we haven't responded yet. */
  history: History | null = null;
  /**
   * The synchronization that was sent: the end of the member's history for which it was computed, its last entry, and when it was sent.
   */
  #synchronization: { readonly end: LogPosition; readonly through: number; readonly at: number } | null = null;
  /** The member was sent a message in this epoch, so it knows or will find out who the leader is. */
  isGreeted = false;

  override becomeProbe(nextIndex: number): void {
    super.becomeProbe(nextIndex);
    this.#synchronization = null;
  }

  recordSynchronization(end: LogPosition, through: number, now: number): void {
    this.history = null;
    this.isGreeted = true;
    this.#synchronization = { end, through, at: now };
  }

  /** The synchronization that may still be in transit; null if there is none, or if it must be lost after `ticks`. */
  synchronizationWithin(ticks: number, now: number): { readonly end: LogPosition; readonly through: number } | null {
    return this.#synchronization && now - this.#synchronization.at < ticks ? this.#synchronization : null;
  }
}
