/**
 * Checks that members can still keep the promises of their acknowledgements when they take part in an election (rules S10, S11,
 * S12). If an entry was acknowledged to a leader, and committed by then or by that leader, it must be in the log of every member
 * that votes or asks for votes (Raft paper §5.4: leader completeness depends on this). If a later leader committed it, it may
 * have been truncated in between, because that leader counts only its own acknowledgements. How a log lost its entries does not
 * matter here.
 */
import type { LogPosition } from '../../src/replication/consensus/core.ts';
import type { MemberId } from '../../src/base/ids.ts';
import { hold } from '../support/core-checker.ts';
import type { ObservedCore } from '../support/core-checker.ts';

/** The entries that are known to be committed. */
export interface CommittedEntries {
  /** The highest index that a leader considered committed. */
  readonly leaderCommit: number;
  termOfCommitted(index: number): number | null;
  /** The term of the first leader that considered the entry committed. */
  termWhenCommitted(index: number): number | null;
}

interface Acknowledgement extends LogPosition {
  readonly leaderTerm: number;
}

export class PromiseChecker {
  readonly #committed: CommittedEntries;
  /** Acknowledgements of entries that are not known to be committed yet. */
  readonly #open = new Map<MemberId, Acknowledgement[]>();
  /** The highest index that was acknowledged and then committed. */
  readonly #bound = new Map<MemberId, number>();

  constructor(committed: CommittedEntries) {
    this.#committed = committed;
  }

  /** The member sends an acknowledgement for all entries up to this one, to the leader of this term. */
  acknowledged(id: MemberId, { term, index }: LogPosition, leaderTerm: number): void {
    const open = this.#open.get(id) ?? [];
    const last = open.at(-1);
    if (last?.index === index && last.term === term && last.leaderTerm === leaderTerm) return;
    open.push({ term, index, leaderTerm });
    this.#open.set(id, open);
    this.boundOf(id);
  }

  /**
   * The last index that this member must have from now on, because it acknowledged the entry and the entry was committed; 0 if
   * there is none.
   */
  boundOf(id: MemberId): number {
    let bound = this.#bound.get(id) ?? 0;
    const left = (this.#open.get(id) ?? []).filter(({ term, index, leaderTerm }) => {
      const committedTerm = index <= this.#committed.leaderCommit ? this.#committed.termOfCommitted(index) : null;
      if (committedTerm === null) return true;
      const isPromised = (this.#committed.termWhenCommitted(index) ?? Infinity) <= leaderTerm;
      // An entry of another term was overwritten before anyone committed it.
      if (committedTerm === term && isPromised) bound = Math.max(bound, index);
      return false;
    });
    this.#open.set(id, left);
    this.#bound.set(id, bound);
    return bound;
  }

  /** Returns true if the log still has all entries that it must have. */
  keeps(id: MemberId, core: ObservedCore): boolean {
    const bound = this.boundOf(id);
    return bound === 0 || bound < core.status().firstIndex || core.termAt(bound) === this.#committed.termOfCommitted(bound);
  }

  /** The member sends a vote or a request for votes. */
  speaksInElection(id: MemberId, core: ObservedCore): void {
    hold(
      this.keeps(id, core),
      `S10, S11, S12: ${id} takes part in an election without entry ${this.boundOf(id)}, which it acknowledged and which was committed`,
    );
  }
}
