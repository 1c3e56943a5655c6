/**
 * Chooses the member that a candidate asks for a snapshot. A member that has dropped values can't promise anything to a candidate that
 * doesn't know them yet. Usually it then leads itself, but it can't if it has missed a change of members that the candidate knows.
 */
import type { MemberId } from '../../../base/ids.ts';

/** After this many polls without another offer, the source may be dead. */
export const UNANSWERED_POLLS_MAX = 3;

export class SnapshotSourceChooser {
  /** Only one, because a second transfer would interrupt the first. */
  #source: { readonly id: MemberId; readonly askAt: number } | null = null;
  #unansweredPolls = 0;

  /** @param askAt the tick until which the member gets time to become leader, which needs no snapshot */
  offered(id: MemberId, askAt: number): void {
    this.#source ??= { id, askAt };
    if (this.#source.id === id) this.#unansweredPolls = 0;
  }

  /** Call this once for each poll. Returns the member to ask, if any. */
  nextPoll(now: number): MemberId | null {
    if (this.#unansweredPolls >= UNANSWERED_POLLS_MAX) this.forget();
    this.#unansweredPolls += 1;
    return this.#source && now >= this.#source.askAt ? this.#source.id : null;
  }

  forget(): void {
    this.#source = null;
  }
}
