/**
 * The commands of one connection that the leader has run on their arrival (rule S27). Their replies wait for their rounds. If this member
 * stops leading and a round is lost, its commands are sent to the new leader, so the client doesn't notice.
 */
import type { Command } from '../../store/command.ts';
import { REPLY_TOO_LONG } from '../../store/errors.ts';
import { isNotServed } from '../../store/shard/refusals.ts';
import type { Reply } from '../../base/reply.ts';
import type { Leader } from '../../member/writes/leader.ts';
import type { Failure, Round } from '../../member/writes/rounds.ts';
import type { SessionLimits } from '../server-commands/local-command.ts';
import type { CommandService, Outcome } from '../../member/calls/command-service.ts';
import type { ReplySlot } from './reply-queue.ts';
import { countedBytes } from './unread-replies.ts';
import { replyBytes } from '../../base/reply-size.ts';

/** Reads with longer replies go through reads.ts, which first reserves memory for them. */
const READ_REPLY_BYTES_MAX = 256 * 1024;

const OVERTAKEN: Failure = { type: 'refused', code: 'LOADING', message: 'a later command of this connection was executed first' };

/** The place of a command's reply, and the function that counts the command. */
export interface ReplyPlace {
  readonly slot: ReplySlot;
  readonly report: (reply: Reply, isRefused: boolean, bytes: number) => void;
}

interface Call {
  readonly command: Command;
  readonly reply: Reply;
  readonly replyBytes: number;
  readonly place: ReplyPlace;
}

interface Batch {
  readonly round: Round;
  readonly leader: Leader;
  readonly arrivedAtMs: number;
  readonly calls: Call[];
  bytes: number;
  hasWrites: boolean;
  /** Undefined until the round has ended. */
  failure: Failure | undefined;
}

export interface DirectSession {
  reserve(): ReplyPlace;
  fill(place: ReplyPlace, reply: Reply, bytes: number): void;
  fail(place: ReplyPlace, outcome: Outcome): void;
  /** Sends the command to whoever leads now. */
  resend(place: ReplyPlace, command: Command): void;
  /** Some writes have an outcome. */
  wrote(isKnown: boolean): void;
  resume(): void;
}

export class DirectCalls {
  /** The size of the replies that wait. */
  replyBytes = 0;
  readonly #service: CommandService;
  readonly #limits: SessionLimits;
  readonly #session: DirectSession;
  readonly #batches: Batch[] = [];
  #count = 0;
  #bytes = 0;

  constructor(service: CommandService, limits: SessionLimits, session: DirectSession) {
    this.#service = service;
    this.#limits = limits;
    this.#session = session;
  }

  get isEmpty(): boolean {
    return this.#count === 0;
  }

  get hasWrites(): boolean {
    return this.#batches.some(({ hasWrites }) => hasWrites);
  }

  /** Whether further commands should wait for these. */
  get isFull(): boolean {
    if (this.#count === 0) return false;
    const { commandsInFlightMax, pipelineBytesMax } = this.#limits;
    return (
      this.#count >= commandsInFlightMax || this.#bytes >= pipelineBytesMax || this.#batches[0]?.leader.admission.isFull === true
    );
  }

  /** False, without any effect, if the command can't run here now. The connection must have no other open calls. */
  tryRun(command: Command, bytes: number, arrivedAtMs: number): boolean {
    const leader = this.#service.leaderFor(command);
    const isWrite = command.action.type === 'write';
    leader?.catchUp(arrivedAtMs);
    const reply = leader?.run(command, undefined, READ_REPLY_BYTES_MAX);
    if (!leader || !reply || isNotServed(reply) || (reply === REPLY_TOO_LONG && !isWrite)) return false;
    const last = this.#batches.at(-1);
    const batch = last?.round === leader.round ? last : this.#beginBatch(leader, arrivedAtMs);
    const call = { command, reply, replyBytes: replyBytes(reply), place: this.#session.reserve() };
    batch.calls.push(call);
    batch.bytes += bytes;
    batch.hasWrites ||= isWrite;
    leader.admission.enter(bytes);
    this.#count += 1;
    this.#bytes += bytes;
    this.replyBytes += countedBytes(reply, call.replyBytes);
    return true;
  }

  #beginBatch(leader: Leader, arrivedAtMs: number): Batch {
    const { round } = leader;
    const batch: Batch = { round, leader, arrivedAtMs, calls: [], bytes: 0, hasWrites: false, failure: undefined };
    this.#batches.push(batch);
    round.waiters.push((failure) => {
      batch.failure = failure;
      while (this.#batches[0]?.failure === null) this.#finish(null);
      if (this.#batches.every((each) => each.failure !== undefined)) this.#recover();
      this.#session.resume();
    });
    return batch;
  }

  /** All rounds have ended, and the first one has failed. A command is never sent again after a later one that may have had an effect. */
  #recover(): void {
    let kept = this.#batches.findLastIndex(({ failure, hasWrites }) => failure?.type !== 'refused' && hasWrites) + 1;
    for (; kept > 0; kept -= 1) {
      const failure = this.#batches[0]?.failure ?? null;
      this.#finish(failure?.type === 'refused' ? OVERTAKEN : failure);
    }
    for (let batch = this.#take(); batch; batch = this.#take())
      for (const { place, command } of batch.calls) this.#session.resend(place, command);
  }

  #finish(failure: Failure): void {
    const batch = this.#take();
    if (!batch) return;
    if (batch.hasWrites && failure?.type !== 'refused') {
      this.#service.wroteDirectly(batch.round.term, batch.arrivedAtMs, failure === null);
      this.#session.wrote(failure === null);
    }
    for (const { command, place, reply, replyBytes: bytes } of batch.calls) {
      if (!failure) this.#session.fill(place, reply, bytes);
      else if (command.action.type === 'write') this.#session.fail(place, failure);
      else this.#session.fail(place, { type: 'refused', code: 'LOADING', message: failure.message });
    }
  }

  #take(): Batch | undefined {
    const batch = this.#batches.shift();
    if (!batch) return undefined;
    batch.leader.admission.leave(batch.bytes, batch.calls.length);
    this.#count -= batch.calls.length;
    this.#bytes -= batch.bytes;
    for (const call of batch.calls) this.replyBytes -= countedBytes(call.reply, call.replyBytes);
    return batch;
  }
}
