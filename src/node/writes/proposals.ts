/**
 * Keeps track of who waits for which proposal. A proposal is identified by index and term, and only an applied entry decides its
 * outcome. If the entry is the proposal, the client gets the replies. If the entry rules the proposal out, the proposal had no
 * effect and never will. A proposal that is undecided ORPHAN_WAIT_MS after this member lost leadership has an unknown outcome
 * (rule S14).
 *
 * A member that leads again may propose at an index where it already proposed in an earlier term. This decides nothing: other
 * members may still have the older entry, and either of them can be committed (Raft paper, figure 8).
 */
import type { Protocol } from '../../consensus/core.ts';
import { assert } from '../../shared/assert.ts';
import type { Reply } from '../../shared/reply.ts';
import { RequestMap } from '../../shared/request-map.ts';
import type { OutcomeCallback } from '../clients/command-service.ts';
import { ORPHAN_WAIT_MS } from '../limits.ts';
import type { AwaitedEntry } from '../replica-component.ts';

export interface ProposedBatch extends AwaitedEntry {
  /** One for each operation and read of the batch, in order; null if nobody waits. */
  readonly waiters: readonly (OutcomeCallback | null)[];
}

interface Proposed extends ProposedBatch {
  readonly index: number;
  readonly term: number;
  orphanedAtMs: number | null;
}

export class Proposals {
  #isGapless: boolean;
  readonly #requested = new RequestMap<number, ProposedBatch>();
  /** By position in the log, in the order of their proposal. */
  readonly #open = new RequestMap<string, Proposed>();
  /** True if some of them may be from a term in which this member no longer leads. */
  #hasOrphans = false;

  /** @param protocol the replication protocol that writes the log */
  constructor({ isGapless }: Pick<Protocol, 'isGapless'>) {
    this.#isGapless = isGapless;
  }

  /** Another protocol continues the log, so proposals that were not applied have no effect. */
  onProtocolSwitched({ isGapless }: Pick<Protocol, 'isGapless'>): void {
    this.#isGapless = isGapless;
    for (const proposed of this.#open.values()) this.#refuse(proposed);
    this.#hasOrphans = false;
  }

  get waiting(): number {
    return this.#open.size + this.#requested.size;
  }

  request(request: number, batch: ProposedBatch): void {
    this.#requested.set(request, batch);
  }

  /** The core has accepted the proposal at `index`. Returns false if the request is not one of our proposals. */
  accepted(request: number, index: number, term: number): boolean {
    const batch = this.#requested.take(request);
    if (!batch) return false;
    this.#open.set(positionOf(index, term), { ...batch, index, term, orphanedAtMs: null });
    return true;
  }

  /** The core has rejected the proposal. Returns its batch. */
  refused(request: number): ProposedBatch | null {
    return this.#requested.take(request) ?? null;
  }

  /** Null if nobody waits for the replies of this entry. */
  awaits(index: number, term: number): AwaitedEntry | null {
    return this.#open.size === 0 ? null : (this.#open.get(positionOf(index, term)) ?? null);
  }

  /** An entry was applied; `replies` is null if it contained no commands. */
  applied(index: number, term: number, replies: readonly Reply[] | null): void {
    if (this.#open.size === 0) return;
    const own = this.#open.take(positionOf(index, term));
    if (!own || this.#hasOrphans) this.#refuseReplaced(index, term);
    if (!own) return;
    assert(replies !== null, 'what was proposed is an entry of commands');
    own.waiters.forEach((done, at) => {
      const reply = replies[at];
      if (done && reply) done({ type: 'replied', reply });
    });
  }

  /**
   * Rejects the proposals that this entry rules out because they can no longer be committed: others at its index and, if the log
   * is gapless, later ones from an earlier term.
   */
  #refuseReplaced(index: number, term: number): void {
    for (const proposed of this.#open.values()) {
      const isReplaced = proposed.index === index || (this.#isGapless && proposed.index > index && proposed.term < term);
      if (isReplaced) this.#refuse(proposed);
    }
  }

  /** An installed snapshot covers everything up to `index`. It may or may not include our proposals there. */
  covered(index: number): void {
    for (const proposed of this.#open.values()) {
      if (proposed.index <= index) this.#giveUp(proposed, 'a snapshot replaced the log before the outcome was known');
    }
  }

  /** This member no longer leads: from now on, open proposals can time out. */
  orphan(nowMs: number): void {
    for (const proposed of this.#open.values()) proposed.orphanedAtMs ??= nowMs;
    this.#hasOrphans = this.#open.size > 0;
  }

  expire(nowMs: number): void {
    if (!this.#hasOrphans) return;
    this.#hasOrphans = false;
    for (const proposed of this.#open.values()) {
      if (proposed.orphanedAtMs === null) continue;
      this.#hasOrphans = true;
      if (nowMs - proposed.orphanedAtMs < ORPHAN_WAIT_MS) continue;
      this.#giveUp(proposed, 'this member lost its leadership before the write was committed');
    }
  }

  /** The member stops, so the outcome of all open proposals is unknown. */
  abandon(message: string): void {
    for (const proposed of this.#open.values()) this.#giveUp(proposed, message);
    for (const [request, batch] of this.#requested.entries()) {
      this.#requested.take(request);
      refuseAll(batch);
    }
  }

  #refuse(proposed: Proposed): void {
    this.#open.take(positionOf(proposed.index, proposed.term));
    refuseAll(proposed);
  }

  #giveUp(proposed: Proposed, message: string): void {
    this.#open.take(positionOf(proposed.index, proposed.term));
    for (const done of proposed.waiters) done?.({ type: 'unknown', message });
  }
}

function refuseAll(batch: ProposedBatch): void {
  for (const done of batch.waiters) {
    done?.({ type: 'refused', code: 'LOADING', message: 'another leader took over before the command was replicated' });
  }
}

function positionOf(index: number, term: number): string {
  return `${term}/${index}`;
}
