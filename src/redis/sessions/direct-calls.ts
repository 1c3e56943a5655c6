/**
 * The commands of one connection that the leader has run on their arrival (rule S27). Their replies are encoded at once, and wait in one
 * batch for each round. If this member stops leading and a round is lost, its commands are sent to the new leader, so the client doesn't
 * notice.
 */
import type { BlockPool } from '../../base/block-pool.ts';
import type { Command } from '../../store/command.ts';
import type { Leader } from '../../member/writes/leader.ts';
import type { Failure, Round } from '../../member/writes/rounds.ts';
import type { SessionLimits } from '../server-commands/local-command.ts';
import type { CommandService, Outcome } from '../../member/calls/command-service.ts';
import { ReplyEncoder } from '../resp/encoder.ts';
import type { CommandReporter, ReplyReport } from './command-reporter.ts';
import type { CommandRun } from './command-runs.ts';
import type { ReplyProtocol, ReplyQueue, ReplySlot } from './reply-queue.ts';

const OVERTAKEN: Failure = { type: 'refused', code: 'LOADING', message: 'a later command of this connection was executed first' };

/** The place of a command's reply, and the function that counts the command. */
export interface ReplyPlace {
  readonly slot: ReplySlot;
  readonly report: ReplyReport;
}

/** Consecutive commands of one round. */
export interface Batch {
  readonly round: Round;
  readonly leader: Leader;
  readonly slot: ReplySlot;
  readonly output: ReplyEncoder;
  runs: CommandRun[] | null;
  count: number;
  bytes: number;
  hasWrites: boolean;
  /** Undefined until the round has ended. */
  failure: Failure | undefined;
}

export interface DirectSession {
  readonly replies: ReplyQueue;
  readonly reporter: CommandReporter;
  readonly blocks: BlockPool;
  /** Sends the replies of a batch. They are no longer part of `replyBytes`. */
  release(slot: ReplySlot, output: ReplyEncoder): void;
  fail(place: ReplyPlace, outcome: Outcome): void;
  /** Sends the command to whoever leads now. */
  resend(place: ReplyPlace, command: Command): void;
  /** Some writes have an outcome. */
  wrote(isKnown: boolean): void;
  resume(): void;
}

export class DirectCalls {
  readonly #service: CommandService;
  readonly #limits: SessionLimits;
  readonly #session: DirectSession;
  readonly #batches: Batch[] = [];
  #newest: Batch | null = null;
  /** The size of the replies in all other batches. */
  #olderReplyBytes = 0;
  #count = 0;
  #bytes = 0;

  constructor(service: CommandService, limits: SessionLimits, session: DirectSession) {
    this.#service = service;
    this.#limits = limits;
    this.#session = session;
  }

  get isEmpty(): boolean {
    return this.#newest === null;
  }

  get hasWrites(): boolean {
    return this.#batches.some(({ hasWrites }) => hasWrites);
  }

  /** The size of the replies that wait. */
  get replyBytes(): number {
    return this.#newest === null ? 0 : this.#olderReplyBytes + this.#newest.output.length;
  }

  /** How many more commands may run before some have ended. */
  get room(): number {
    const { commandsInFlightMax, pipelineBytesMax } = this.#limits;
    if (this.#newest === null || this.#count === 0) return commandsInFlightMax;
    return this.#bytes >= pipelineBytesMax || this.#newest.leader.admission.isFull ? 0 : commandsInFlightMax - this.#count;
  }

  /** The batch for the replies of the leader's current round. The connection must have no other open calls. */
  batchFor(leader: Leader, protocol: ReplyProtocol): Batch {
    const { round } = leader;
    const newest = this.#newest;
    if (newest?.round === round && newest.slot.next === null && newest.slot.protocol === protocol) return newest;
    const { replies, blocks } = this.#session;
    const slot = replies.reserve(protocol);
    const output = new ReplyEncoder(blocks, protocol ?? 2);
    const batch: Batch = { round, leader, slot, output, runs: null, count: 0, bytes: 0, hasWrites: false, failure: undefined };
    this.#olderReplyBytes += newest?.output.length ?? 0;
    this.#newest = batch;
    this.#batches.push(batch);
    round.waiters.push((failure) => this.#onRoundEnded(batch, failure));
    return batch;
  }

  /** Adds commands whose replies are in the batch's output. */
  add(batch: Batch, run: CommandRun): void {
    const { count, bytes } = run;
    // Most batches have one run, and the first `push` to an empty array would allocate room for 17.
    if (batch.runs) batch.runs.push(run);
    else batch.runs = [run];
    batch.count += count;
    batch.bytes += bytes;
    batch.hasWrites ||= run.isWrite;
    batch.leader.admission.enter(bytes, count);
    this.#count += count;
    this.#bytes += bytes;
  }

  /** The connection is closed. Nothing would count its replies while their rounds last (rule S17). */
  discardReplies(): void {
    for (const { output } of this.#batches) output.discard();
    this.#olderReplyBytes = 0;
  }

  #onRoundEnded(batch: Batch, failure: Failure): void {
    batch.failure = failure;
    while (this.#batches[0]?.failure === null) this.#finish(null);
    if (this.#newest !== null && this.#batches.every((each) => each.failure !== undefined)) this.#recover();
    this.#session.resume();
  }

  /** All rounds have ended, and the first one has failed. A command is never sent again after a later one that may have had an effect. */
  #recover(): void {
    let kept = this.#batches.findLastIndex(({ failure, hasWrites }) => failure?.type !== 'refused' && hasWrites) + 1;
    for (; kept > 0; kept -= 1) {
      const failure = this.#batches[0]?.failure ?? null;
      this.#finish(failure?.type === 'refused' ? OVERTAKEN : failure);
    }
    for (let batch = this.#take(); batch; batch = this.#take())
      this.#takeApart(batch, (place, command) => this.#session.resend(place, command));
  }

  #finish(failure: Failure): void {
    const batch = this.#take();
    if (!batch) return;
    const session = this.#session;
    if (batch.hasWrites && failure?.type !== 'refused') {
      this.#service.wroteDirectly(batch.round.term, batch.runs?.[0]?.arrivedAtMs ?? 0, failure === null);
      session.wrote(failure === null);
    }
    if (failure === null) {
      if (batch.runs) session.reporter.ranAll(batch.runs);
      session.release(batch.slot, batch.output);
      return;
    }
    const forReads: Outcome = { type: 'refused', code: 'LOADING', message: failure.message };
    this.#takeApart(batch, (place, { action }) => session.fail(place, action.type === 'write' ? failure : forReads));
  }

  /** Drops the replies of a batch, and gives each of its commands a place for another one. */
  #takeApart({ slot: whole, output, runs, count }: Batch, each: (place: ReplyPlace, command: Command) => void): void {
    const session = this.#session;
    output.discard();
    if (!runs) {
      session.release(whole, output);
      return;
    }
    const slots = session.replies.split(whole, count).reverse();
    for (const run of runs) {
      for (const { words, command } of run.commands()) {
        const report = session.reporter.laterFor(run.name, words, run.arrivedAtMs);
        each({ slot: slots.pop() ?? whole, report }, command);
      }
    }
  }

  #take(): Batch | undefined {
    const batch = this.#batches.shift();
    if (!batch) return undefined;
    batch.leader.admission.leave(batch.bytes, batch.count);
    this.#count -= batch.count;
    this.#bytes -= batch.bytes;
    if (batch === this.#newest) this.#newest = null;
    else this.#olderReplyBytes -= batch.output.length;
    return batch;
  }
}
