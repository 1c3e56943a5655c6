/**
 * WAIT: counts the other voters that have a client's writes on disk. An acknowledged write is on a majority, but only the leader
 * knows which other members have it, so any other member asks the leader.
 */
import type { CoreStatus } from '../../replication/consensus/core.ts';
import { voterIds } from '../../replication/consensus/quorum.ts';
import type { MemberId } from '../../base/ids.ts';
import type { Clock } from '../../base/clock.ts';
import type { ReplicasAnswer, ReplicasRequest } from '../../replication/peers/frame.ts';
import { TICK_MS } from '../settings/limits.ts';
import type { PeerAddress } from '../ports.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { RequestNumbers } from '../writes/request-numbers.ts';

interface Wait {
  readonly count: number;
  readonly deadlineMs: number;
  readonly done: (held: number) => void;
  /**
   * The last index that the leader had acknowledged when it first counted the replicas. It covers every write for which the client has a
   * reply.
   */
  index: number | null;
  held: number;
}

interface PendingRequest {
  readonly request: number;
  readonly term: number;
  readonly sentAtMs: number;
  readonly waits: readonly Wait[];
}

export class WaitHandler implements ReplicaComponent {
  readonly #replica: Replica;
  readonly #numbers: RequestNumbers;
  readonly #clock: Clock;
  readonly #waits = new Set<Wait>();
  #question: PendingRequest | null = null;
  #term: number;

  constructor(replica: Replica, numbers: RequestNumbers, clock: Clock) {
    this.#replica = replica;
    this.#numbers = numbers;
    this.#clock = clock;
    this.#term = replica.status.term;
  }

  /** See CommandService. */
  wait(count: number, timeoutMs: number, done: (held: number) => void): () => void {
    const deadlineMs = timeoutMs === 0 ? Infinity : this.#clock.monotonicMs() + timeoutMs;
    const wait = { count, deadlineMs, done, index: null, held: 0 };
    this.#waits.add(wait);
    this.#replica.wake();
    return () => void this.#waits.delete(wait);
  }

  /** What is committed is on a majority. Asynchronous protocols apply and acknowledge entries before that. */
  get #acknowledgedIndex(): number {
    return Math.max(this.#replica.status.commitIndex, this.#replica.appliedIndex);
  }

  awaitsDisks(): boolean {
    return this.#waits.size > 0;
  }

  propose(status: CoreStatus): void {
    if (status.term !== this.#term && this.#replica.protocol.isAsynchronous === true) this.#giveUp();
    this.#term = status.term;
    if (this.#waits.size === 0) return;
    if (status.role === 'leader') {
      this.#question = null;
      if (status.settled) this.#count([...this.#waits], this.#acknowledgedIndex, matchIndexes(status));
    } else if (status.leader && this.#question?.term !== status.term) {
      const request = this.#numbers.next();
      this.#question = { request, term: status.term, sentAtMs: this.#clock.monotonicMs(), waits: [...this.#waits] };
      this.#replica.network.send(status.leader, 'control', { type: 'replicas-request', term: status.term, request });
    }
  }

  /**
   * A new leader's commit index may be lower than what the previous leader acknowledged, so it answers only after committing an
   * entry of its own term.
   */
  onRequest(from: PeerAddress, { term, request }: ReplicasRequest): void {
    const { status } = this.#replica;
    if (status.role !== 'leader' || status.term !== term || !status.settled) return;
    const indexes = { commitIndex: this.#acknowledgedIndex, matchIndexes: matchIndexes(status) };
    this.#replica.network.send(from, 'control', { type: 'replicas-answer', term, request, ...indexes });
  }

  onAnswer(from: MemberId, { request, commitIndex, matchIndexes: indexes }: ReplicasAnswer): void {
    if (this.#question?.request !== request || this.#replica.status.leader?.id !== from) return;
    this.#count(this.#question.waits, commitIndex, indexes);
  }

  /** Called on every tick. Asks the leader again, even after an answer, and ends waits whose timeout has passed. */
  expire(nowMs: number): void {
    if (this.#waits.size === 0) return;
    for (const wait of this.#waits) if (nowMs >= wait.deadlineMs) this.#end(wait);
    if (this.#question && nowMs - this.#question.sentAtMs >= TICK_MS) this.#question = null;
    this.#replica.wake();
  }

  abandon(): void {
    for (const wait of this.#waits) this.#end(wait);
  }

  /** The next leader's log may lack these writes, and contain other entries at their indexes. */
  #giveUp(): void {
    for (const wait of this.#waits) {
      wait.held = 0;
      this.#end(wait);
    }
  }

  #count(waits: readonly Wait[], commitIndex: number, indexes: readonly number[]): void {
    for (const wait of waits) {
      if (!this.#waits.has(wait)) continue;
      const index = (wait.index ??= commitIndex);
      wait.held = indexes.filter((matchIndex) => matchIndex >= index).length;
      if (wait.held >= wait.count) this.#end(wait);
    }
  }

  #end(wait: Wait): void {
    this.#waits.delete(wait);
    // Never run the callback within the call that started the wait.
    this.#clock.schedule(0, () => wait.done(wait.held));
  }
}

/** A copy on a learner or on a removed member doesn't protect a write, because a failover considers only voters. */
function matchIndexes({ progress, configuration }: CoreStatus): readonly number[] {
  const voters = voterIds(configuration);
  return progress.filter(({ id }) => voters.includes(id)).map(({ matchIndex }) => matchIndex);
}
