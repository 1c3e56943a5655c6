/**
 * The replies that wait on a leader, grouped by what they may have seen (rule S27). Only an applied entry decides the outcome of a
 * proposal. A proposal that is undecided ORPHAN_WAIT_MS after this member lost leadership has an unknown outcome (rule S14).
 *
 * A member that leads again may propose at an index where it already proposed in an earlier term. This decides nothing: other
 * members may still have the older entry, and either of them can be committed (Raft paper, figure 8).
 */
import type { Entry } from '../../replication/consensus/core.ts';
import type { WaiterId } from '../../storage/keyspace/listeners/announcement.ts';
import type { SealedEntry } from '../../storage/keyspace/changes/drafts.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import type { Outcome } from '../calls/command-service.ts';
import { ORPHAN_WAIT_MS } from '../settings/limits.ts';
import type { Consent } from './waiter-probes.ts';

/** Null if the replies are valid. Otherwise what the clients get instead. */
export type Failure = Exclude<Outcome, { readonly type: 'replied' }> | null;

export const LOST: Failure = {
  type: 'refused',
  code: 'LOADING',
  message: 'another leader took over before the command was replicated',
};

/** The entry never reached the log, and this member may still lead. */
export const UNDONE: Outcome & Failure = {
  type: 'refused',
  code: 'LOADING',
  message: 'the leader could not replicate the command',
};

export const HANDING_OVER: Outcome = {
  type: 'refused',
  code: 'LOADING',
  message: 'the leader has found a damaged page, and hands over',
};

/** The operations of one entry, and the reads between them; or only reads. */
export class Round {
  readonly term: number;
  readonly waiters: ((failure: Failure) => void)[] = [];
  /** Null while it is open, and if there are only reads. */
  entry: SealedEntry | null = null;
  /** The blocking commands that have found an element at once. */
  readonly takers: WaiterId[] = [];
  /** What the entry waits for before it is proposed; null if it hands out no elements (rule S35). */
  consent: Consent | null = null;
  /** How many of the entry's payloads are in the log. */
  proposed = 0;
  /** The index of the last one; 0 until they all are. */
  index = 0;
  /** For reads: the request with which the core confirms the leadership; 0 before it was made. */
  request = 0;
  isConfirmed = false;

  constructor(term: number) {
    this.term = term;
  }

  end(failure: Failure): void {
    for (const waiter of this.waiters) waiter(failure);
  }
}

/** The rounds whose entries were in the log when this member stopped leading. */
export class Orphans {
  #open: { readonly round: Round; readonly sinceMs: number }[] = [];

  get isEmpty(): boolean {
    return this.#open.length === 0;
  }

  add(round: Round, nowMs: number): void {
    this.#open.push({ round, sinceMs: nowMs });
  }

  /** @param isGapless if so, an entry also rules out later ones of an earlier term */
  applied({ index, term }: Entry, state: StateMachine, isGapless: boolean): void {
    // Each entry of changes depends on its predecessor. If one is lost, so are all later entries of its term.
    const replaced = this.#open.filter(({ round }) => round.index === index && round.term !== term);
    this.#decide((round) => {
      if (round.index > index && replaced.some((lost) => lost.round.term === round.term)) return LOST;
      if (round.index !== index) return isGapless && round.index > index && round.term < term ? LOST : undefined;
      if (round.term !== term || !round.entry) return LOST;
      // If its predecessor was dropped, it has had no effect.
      return state.hasHash(round.entry.hash) ? null : LOST;
    });
  }

  /** An installed snapshot covers everything up to `index`. It may or may not include our proposals there. */
  covered(index: number): void {
    const message = 'a snapshot replaced the log before the outcome was known';
    this.#decide((round) => (round.index <= index ? { type: 'unknown', message } : undefined));
  }

  expire(nowMs: number): void {
    const message = 'this member lost its leadership before the write was committed';
    this.#decide((_, sinceMs) => (nowMs - sinceMs >= ORPHAN_WAIT_MS ? { type: 'unknown', message } : undefined));
  }

  endAll(failure: Failure): void {
    this.#decide(() => failure);
  }

  /** @param verdict undefined keeps the round open */
  #decide(verdict: (round: Round, sinceMs: number) => Failure | undefined): void {
    const judged = this.#open.map((orphan) => ({ orphan, failure: verdict(orphan.round, orphan.sinceMs) }));
    this.#open = judged.filter(({ failure }) => failure === undefined).map(({ orphan }) => orphan);
    for (const { orphan, failure } of judged) if (failure !== undefined) orphan.round.end(failure);
  }
}
