/**
 * Where commands wait for the leader of their shard (rule S14).
 *
 * If a member cannot execute a command (there is no leader, leadership is being transferred, or the member has not opened its
 * data yet), it rejects it without effect. The client does not notice this: the command is held here and sent again as soon as
 * there is a leader. Only after HOLD_MS does the client get the error.
 *
 * Commands of one connection keep their order. While one is held, all later ones are held, too. And nothing is sent in a new term
 * before everything sent in the previous term has an outcome: a command that was rejected has to be sent again before the later
 * ones. The parts of a run are treated like single commands, so only those without effect are sent again.
 *
 * A write that the leader has rejected for the length of its reply is held in the same way, until this member has room for that (rule S17).
 */
import type { Halt } from '../../api/node-status.ts';
import { mayWait } from '../../storage/keyspace/commands/command.ts';
import type { Command } from '../../storage/keyspace/commands/command.ts';
import { UNBLOCKED } from '../../storage/keyspace/commands/errors.ts';
import type { Key } from '../../storage/keyspace/keys/key.ts';
import type { SpaceOperation } from '../../storage/keyspace/commands/operation.ts';
import type { SpaceName } from '../../base/space.ts';
import type { Clock } from '../../base/clock.ts';
import type { MemoryBudget } from '../../base/memory/budget.ts';
import { NULL_ARRAY } from '../../base/reply.ts';
import type { StopWaiting } from '../writes/blocked-part.ts';
import type { Admission } from '../writes/admission.ts';
import { keysBytes, operationBytes, partsBytes } from '../writes/operations.ts';
import type {
  Arrival,
  Capabilities,
  ClientLink,
  Executed,
  OrderedRun,
  ShardService,
  NodeFacts,
  Outcome,
  OutcomeCallback,
  ReadAfterWrite,
  Ticket,
  Write,
} from './command-service.ts';
import { HOLD_CHECK_MS, HOLD_MS, RESEND_MS } from '../settings/limits.ts';
import { isReadCall } from '../reads/read-call.ts';
import type { ReadCall } from '../reads/read-call.ts';
import type { WriteGaps } from './write-gaps.ts';
import { Run } from '../../storage/keyspace/commands/run.ts';

export type ClientRequest = Write | ReadAfterWrite | OrderedRun | SpaceOperation | ReadCall;

/** What the calls of all connections need from the member. */
export interface RequestTarget extends Pick<
  ShardService,
  'waitForReplicas' | 'isReady' | 'facts' | 'capabilities' | 'halt' | 'zone' | 'subscriptions' | 'callChannels'
> {
  readonly clock: Clock;
  readonly admission: Admission;
  readonly memory: MemoryBudget;
  readonly writeGaps: WriteGaps;
  /** See `ShardService.executeNow`. */
  executeNow(request: Arrival, done: OutcomeCallback, ticket: Ticket): Executed | null;
  /** Whether reads probably need no round trip now. */
  readsLocally(): boolean;
  /** The term in which requests can be executed now; null while there is no leader for them. */
  leaderTerm(): number | null;
  /** A change of term can discard writes (`Protocol.isAsynchronous`). */
  mayDiscardWrites(): boolean;
  /** Why `leaderTerm` is null, for the error that a client gets. */
  unavailableReason(): string;
  /**
   * Gives each command one outcome, never synchronously. If a request is rejected, all later ones of the same term are rejected, too,
   * except if a protocol with gaps loses only its entry.
   *
   * @returns a function that ends the wait of a command that may block; null for other requests
   */
  execute(request: ClientRequest, done: OutcomeCallback, ticket: Ticket): StopWaiting | null;
}

interface Call {
  /** Counts the commands of the connection, from 1. That of a run is the number of its first one. */
  readonly number: number;
  readonly request: ClientRequest;
  readonly run: Run | undefined;
  readonly bytes: number;
  readonly arrivedAtMs: number;
  /** Until when it may be held. Infinity if it was executed on its arrival, and not rejected since. */
  deadlineMs: number;
  readonly done: OutcomeCallback;
  /** Why it was last rejected; null if it was never sent. */
  refusal: string | null;
}

/** A grant also covers some of the later commands of a run. */
const GRANTED_BYTES_MIN = 256 * 1024;
const GRANTED_BYTES_MAX = 2 ** 30;

const OVERTAKEN = 'a later command of this connection was executed first';
const BEHIND = 'an earlier command of this connection has no outcome yet';

export class ClientCalls implements ShardService {
  readonly #target: RequestTarget;
  readonly #holding: HeldCallsTimer;
  readonly #ticket: Ticket;
  /** The room that the first held call needs; 0 if it needs none. */
  #wantedBytes = 0;
  #awaitsRoom = false;
  /** In order of `number`. */
  #held: Call[] = [];
  #calls = 0;
  #inFlight = 0;
  /** How many of those commands were executed on their arrival. */
  #executed = 0;
  /** The term of the open calls, or of the last ones if none is open. */
  #term: number | null = null;
  /** After a rejection, nothing is sent again before this time, unless the term changes. */
  #resendAtMs = 0;
  /** The newest call that has, or may have, taken effect. Earlier ones cannot be sent any more. */
  #newestDone = 0;
  #isClosed = false;
  /** The newest call that changed something, and the newest one whose effect this member has certainly applied. */
  #newestWrite = 0;
  #seenThrough = 0;
  /** The term of the oldest write that WAIT reports on and that a later term can discard. Null if there is none. */
  #writeTerm: number | null = null;
  /** WAIT has reported on all writes so far, so the next write starts a new series. */
  #isReported = false;
  /** The term in which the oldest revision for WATCH was read. Null if there is none, or if the protocol never discards writes. */
  #watchTerm: number | null = null;
  /** Ends the wait of the blocked command, if there is one. */
  #stopWaiting: StopWaiting | null = null;

  constructor(target: RequestTarget, holding: HeldCallsTimer, via?: ClientLink) {
    this.#target = target;
    this.#holding = holding;
    this.#ticket = { connection: target.memory.replies.nextConnection(), grantedBytes: 0, via };
  }

  executeNow(request: Arrival, done: OutcomeCallback): Executed | null {
    const term = this.#target.leaderTerm();
    if (term === null || !this.#keepsOrder(term) || this.#executed < this.#inFlight) return null;
    // In order with the writes, it would wait for all of them (rule S39).
    const onlyReads = request.type === 'run' ? request.run.writes === 0 : request.type === 'read-after-write';
    if (onlyReads && this.#inFlight === 0 && this.#target.readsLocally()) return null;
    const call = this.#callOf(request, operationBytes(request), done, Infinity);
    const onOutcome: OutcomeCallback = (outcome, part) => {
      this.#executed -= part?.count ?? 1;
      this.#onOutcome(partOf(call, part), term, outcome);
    };
    const executed = this.#target.executeNow(request, onOutcome, this.#ticket);
    if (!executed) return null;
    this.#target.admission.enter(call.run?.slice(0, executed.count).bytes ?? call.bytes, executed.count);
    this.#term = term;
    this.#inFlight += executed.count;
    this.#executed += executed.count;
    return executed;
  }

  write(operation: Write | ReadAfterWrite | OrderedRun | SpaceOperation, done: OutcomeCallback): void {
    this.#begin(operation, operationBytes(operation), done);
  }

  read(command: Command | Run, done: OutcomeCallback, replyBytesMax?: () => number): void {
    if (command instanceof Run) this.#begin({ type: 'read-run', run: command, replyBytesMax }, command.bytes, done);
    else this.#begin({ type: 'read', command, replyBytesMax }, partsBytes(command.arguments), done);
  }

  lastTouches(keys: readonly Key[], done: OutcomeCallback): void {
    this.#begin({ type: 'last-touches', keys }, keysBytes(keys), done);
  }

  /** Replies once this member has applied every write to this space that was acknowledged before the call, with every protocol. */
  catchUp(space: SpaceName, done: OutcomeCallback): void {
    this.#begin({ type: 'last-touches', keys: [], space, followsWrites: true }, 0, done);
  }

  waitForReplicas(count: number, timeoutMs: number, done: (held: number) => void): () => void {
    this.#isReported = true;
    const isUncertain = this.#writeTerm !== null && this.#writeTerm !== this.#target.leaderTerm();
    if (isUncertain) return this.#target.clock.schedule(0, () => done(0));
    return this.#target.waitForReplicas(count, timeoutMs, done);
  }

  get subscriptions(): ShardService['subscriptions'] {
    return this.#target.subscriptions;
  }

  callChannels(...call: Parameters<ShardService['callChannels']>): boolean {
    return this.#target.callChannels(...call);
  }

  isOverloaded(): boolean {
    return this.#target.admission.isFull;
  }

  isReady(): boolean {
    return this.#target.isReady();
  }

  stopWaiting(reply: 'timeout' | 'error'): void {
    if (this.#stopWaiting) this.#stopWaiting(reply);
    // Without a leader, the command is still held. It is the only one, because blocking commands run alone.
    else
      for (const call of this.#held.splice(0))
        this.#end(call, { type: 'replied', reply: reply === 'error' ? UNBLOCKED : NULL_ARRAY });
  }

  close(): void {
    this.#isClosed = true;
    this.#stopWaiting?.('none');
    for (const call of this.#held.splice(0)) this.#refuse(call, call.refusal);
  }

  facts(): NodeFacts | null {
    return this.#target.facts();
  }

  capabilities(): Capabilities | null {
    return this.#target.capabilities();
  }

  zone(): string | null {
    return this.#target.zone();
  }

  halt(): Halt | null {
    return this.#target.halt();
  }

  /** Sends held calls if possible, and rejects those that were held for too long. True if calls are still held. */
  resume(nowMs: number): boolean {
    if (this.#wantedBytes > 0) return false;
    while (this.#held[0] && this.#held[0].deadlineMs <= nowMs) {
      const call = this.#held.shift();
      if (call) this.#refuse(call, call.refusal);
    }
    const term = this.#target.leaderTerm();
    const isDue = term !== this.#term || nowMs >= this.#resendAtMs;
    if (term !== null && this.#inFlight === 0 && isDue) for (const call of this.#held.splice(0)) this.#send(call, term);
    return this.#held.length > 0;
  }

  /** Calls don't time out meanwhile: the room ends the clients that don't read. */
  #askForRoom(): void {
    if (this.#inFlight > 0 || this.#awaitsRoom) return;
    const grantedBytes = this.#wantedBytes;
    this.#awaitsRoom = true;
    this.#target.memory.replies.grant(grantedBytes, (release) => {
      const term = this.#inFlight === 0 ? this.#target.leaderTerm() : null;
      [this.#awaitsRoom, this.#wantedBytes] = [false, 0];
      for (const call of this.#held) call.deadlineMs = this.#target.clock.monotonicMs() + HOLD_MS;
      const [first, ...later] = term === null ? [] : this.#held.splice(0);
      if (term === null || !first) {
        this.#holding.add(this);
        this.#target.clock.schedule(0, release);
        return;
      }
      this.#send(first, term, { ...this.#ticket, grantedBytes }, release);
      for (const call of later) this.#send(call, term);
    });
  }

  #callOf(request: ClientRequest, bytes: number, done: OutcomeCallback, holdMs: number): Call {
    const run = request.type === 'run' || request.type === 'read-run' ? request.run : undefined;
    const number = this.#calls + 1;
    this.#calls = number + (run ? run.last.index - run.first.index : 0);
    const arrivedAtMs = this.#target.clock.monotonicMs();
    return { number, request, run, bytes, arrivedAtMs, deadlineMs: arrivedAtMs + holdMs, done, refusal: null };
  }

  #keepsOrder(term: number): boolean {
    return this.#held.length === 0 && (this.#inFlight === 0 || term === this.#term);
  }

  #begin(request: ClientRequest, bytes: number, done: OutcomeCallback): void {
    const call = this.#callOf(request, bytes, done, HOLD_MS);
    this.#target.admission.enter(bytes, call.run?.count);
    const term = this.#target.leaderTerm();
    if (term !== null && this.#keepsOrder(term)) this.#send(call, term);
    else this.#hold(call);
  }

  /** @param release gives back the room of the ticket */
  #send(call: Call, term: number, ticket = this.#ticket, release?: () => void): void {
    this.#term = term;
    if (call.request.type === 'last-touches' && this.#target.mayDiscardWrites()) this.#watchTerm ??= term;
    const hasWatches = call.request.type === 'transaction' && call.request.watches.length > 0;
    if (hasWatches && this.#watchTerm !== null && this.#watchTerm !== term) {
      // The watched change may have been discarded, and its revision may now belong to another change.
      this.#watchTerm = null;
      this.#target.clock.schedule(0, () => this.#end(call, { type: 'replied', reply: NULL_ARRAY }));
      if (release) this.#target.clock.schedule(0, release);
      return;
    }
    this.#inFlight += call.run?.count ?? 1;
    const isRead = isReadCall(call.request);
    const newestWrite = this.#newestWrite;
    const request = isRead && newestWrite > this.#seenThrough ? { ...call.request, followsWrites: true } : call.request;
    let unreleased = release;
    const onOutcome: OutcomeCallback = (outcome, part) => {
      this.#stopWaiting = null;
      if (isRead && outcome.type === 'replied') this.#seenThrough = Math.max(this.#seenThrough, newestWrite);
      this.#onOutcome(partOf(call, part), term, outcome);
      unreleased?.();
      unreleased = undefined;
    };
    this.#stopWaiting = this.#target.execute(request, onOutcome, ticket);
    // A command that blocks could keep its room forever.
    if (!this.#stopWaiting || !release) return;
    unreleased = undefined;
    this.#target.clock.schedule(RESEND_MS, release);
  }

  #onOutcome(call: Call, term: number, result: Outcome): void {
    const { request, run } = call;
    if (result.type === 'unknown' && run && run.writes > 0 && run.writes < run.count) {
      for (const single of run.singles()) this.#onOutcome(partOf(call, single), term, result);
      return;
    }
    this.#inFlight -= run?.count ?? 1;
    const onlyReads = request.type === 'read-after-write' || run?.writes === 0;
    // A forwarded read may have seen more than this member has applied.
    const wasReadHere = isReadCall(request) || (onlyReads && call.deadlineMs === Infinity);
    if (!wasReadHere && result.type !== 'refused') this.#wrote(call, term);
    const outcome = onlyReads ? asRepeatable(result) : result;
    if (outcome.type !== 'refused') this.#carriedOut(call, outcome);
    else if ((outcome.code !== 'LOADING' && !('replyBytes' in outcome)) || this.#isClosed) this.#end(call, outcome);
    else if (call.number < this.#newestDone) this.#refuse(call, OVERTAKEN);
    else {
      const nowMs = this.#target.clock.monotonicMs();
      call.refusal = outcome.message;
      call.deadlineMs = Math.min(call.deadlineMs, nowMs + HOLD_MS);
      this.#resendAtMs = nowMs + RESEND_MS;
      this.#hold(call);
      if ('replyBytes' in outcome)
        this.#wantedBytes = Math.min(Math.max(this.#wantedBytes, outcome.replyBytes, GRANTED_BYTES_MIN), GRANTED_BYTES_MAX);
    }
    if (this.#wantedBytes > 0) this.#askForRoom();
  }

  #wrote({ number }: Call, term: number): void {
    this.#newestWrite = Math.max(this.#newestWrite, number);
    if (this.#isReported) this.#writeTerm = null;
    this.#isReported = false;
    if (this.#target.mayDiscardWrites()) this.#writeTerm ??= term;
  }

  #hold(call: Call): void {
    const before = this.#held.findLastIndex(({ number }) => number < call.number);
    this.#held.splice(before + 1, 0, call);
    this.#holding.add(this);
  }

  #carriedOut(call: Call, outcome: Outcome): void {
    this.#newestDone = Math.max(this.#newestDone, call.number);
    if (call.request.type === 'transaction') this.#watchTerm = null;
    while (this.#held[0] && this.#held[0].number < this.#newestDone) {
      const overtaken = this.#held.shift();
      if (overtaken) this.#refuse(overtaken, OVERTAKEN);
    }
    this.#end(call, outcome);
  }

  #refuse(call: Call, message: string | null): void {
    const reason = message ?? (this.#target.leaderTerm() === null ? this.#target.unavailableReason() : BEHIND);
    this.#end(call, { type: 'refused', code: 'LOADING', message: reason });
  }

  #end({ request, run, bytes, arrivedAtMs, done }: Call, outcome: Outcome): void {
    // Blocking commands wait on purpose, so their duration says nothing about a gap.
    if (run ? run.writes > 0 : request.type === 'transaction' || (request.type === 'command' && !mayWait(request))) {
      if (outcome.type === 'replied') this.#target.writeGaps.acknowledged(arrivedAtMs);
      else if (outcome.type === 'unknown' || outcome.code === 'LOADING') this.#target.writeGaps.failed(arrivedAtMs);
    }
    this.#target.admission.leave(bytes, run?.count);
    done(outcome, run);
  }
}

function partOf(call: Call, part: Run | undefined): Call {
  const { number, request, run } = call;
  if (!part || part === run || (request.type !== 'run' && request.type !== 'read-run')) return call;
  const offset = part.first.index - request.run.first.index;
  return { ...call, number: number + offset, request: { ...request, run: part }, run: part, bytes: part.bytes };
}

/** A read changes nothing, so it is safe to retry even if the leader failed before it replied. */
function asRepeatable(outcome: Outcome): Outcome {
  return outcome.type === 'unknown' ? { type: 'refused', code: 'LOADING', message: outcome.message } : outcome;
}

/** The connections of a member with held calls; checked every HOLD_CHECK_MS. */
export class HeldCallsTimer {
  readonly #clock: Clock;
  readonly #connections = new Set<ClientCalls>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  add(connection: ClientCalls): void {
    if (this.#connections.size === 0) this.#check();
    this.#connections.add(connection);
  }

  #check(): void {
    this.#clock.schedule(HOLD_CHECK_MS, () => {
      const nowMs = this.#clock.monotonicMs();
      for (const connection of this.#connections) if (!connection.resume(nowMs)) this.#connections.delete(connection);
      if (this.#connections.size > 0) this.#check();
    });
  }
}
