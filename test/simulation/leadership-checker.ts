/**
 * Checks which leaders must step down: those that no majority can have answered (check-quorum, thesis §6.2), and those that have
 * work but commit nothing (rule S18). Runs a few times per second. The limits are generous, because clocks drift and messages may
 * be in transit.
 */
import type { CoreStatus, Member } from '../../src/replication/consensus/core.ts';
import { isQuorum } from '../../src/replication/consensus/quorum.ts';
import { hold } from '../support/core-checker.ts';

/** An election timeout of 1 s on a slow clock, plus the maximum network delay. */
const UNHEARD_MS_MAX = 4000;
/** Stuck for 5 s, then 2 s for a leadership transfer without success, on a slow clock, plus messages in transit. */
const STUCK_MS_MAX = 12_000;

interface Seat {
  term: number;
  commitIndex: number;
  /** Since when a majority of its voters was unreachable; null if one is reachable. */
  unheardSinceMs: number | null;
  /** Since when it has had uncommitted work without committing anything; null if it makes progress. */
  stuckSinceMs: number | null;
}

export class LeadershipChecker {
  readonly #seats = new Map<object, Seat>();

  /**
   * @param process the process of the leader; a new process starts from zero
   * @param canReach returns true if the other voter's process runs, and messages can pass in both directions
   */
  look(nowMs: number, process: object, name: string, status: CoreStatus, canHear: (voter: Member) => boolean): void {
    if (status.role !== 'leader') {
      this.#seats.delete(process);
      return;
    }
    const seat = this.#seatOf(process, status);
    const others = new Map(status.configuration.members.map((member) => [member.id, member]));
    const isHeard = isQuorum(status.configuration, (id) => {
      const member = others.get(id);
      return id === status.id || (member !== undefined && canHear(member));
    });
    seat.unheardSinceMs = isHeard ? null : (seat.unheardSinceMs ?? nowMs);
    const isStuck = status.lastIndex > status.commitIndex && status.commitIndex === seat.commitIndex;
    seat.stuckSinceMs = isStuck ? (seat.stuckSinceMs ?? nowMs) : null;
    seat.commitIndex = status.commitIndex;
    hold(
      nowMs - (seat.unheardSinceMs ?? nowMs) < UNHEARD_MS_MAX,
      `thesis §6.2: ${name} leads term ${status.term}, although no majority was reachable for ${UNHEARD_MS_MAX} ms`,
    );
    hold(
      nowMs - (seat.stuckSinceMs ?? nowMs) < STUCK_MS_MAX,
      `S18: ${name} leads term ${status.term}, has work but has committed nothing for ${STUCK_MS_MAX} ms`,
    );
  }

  /** The process is paused, so it can't act. Its times start from zero. */
  reset(process: object): void {
    this.#seats.delete(process);
  }

  #seatOf(process: object, { term, commitIndex }: CoreStatus): Seat {
    const known = this.#seats.get(process);
    if (known?.term === term) return known;
    const seat = { term, commitIndex, unheardSinceMs: null, stuckSinceMs: null };
    this.#seats.set(process, seat);
    return seat;
  }
}
