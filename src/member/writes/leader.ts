/**
 * Runs commands on the leader as they arrive, proposes their changes, and holds their replies until those are committed (rule S27). If
 * this member stops leading first, it undoes them.
 */
import type { Answer, CoreStatus, Entry, LogBase } from '../../replication/consensus/core.ts';
import { SCRIPT_TIMED_OUT } from '../../storage/keyspace/budgets/budget.ts';
import type { Command } from '../../storage/keyspace/commands/command.ts';
import type { EvictionSettings } from '../../storage/keyspace/eviction/settings.ts';
import { LONG_ARGUMENT_BYTES_MIN } from '../../storage/keyspace/limits.ts';
import type { Operation, Origin } from '../../storage/keyspace/commands/operation.ts';
import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/error-message.ts';
import { errorReply, releaseReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import type { NodeLimits } from '../../api/node-settings.ts';
import { NO_ROOM } from '../calls/command-service.ts';
import type { Executed, Outcome, OutcomeCallback } from '../calls/command-service.ts';
import { GATHER_MS_MAX, PROPOSED_BYTES_PER_TURN, WORK_PER_TURN } from '../settings/limits.ts';
import type { Log } from '../status/log.ts';
import type { NodePorts } from '../ports.ts';
import type { ReadCounts } from '../reads/read-counts.ts';
import type { Replica } from '../replica/replica.ts';
import type { ReplicaComponent } from '../replica/replica-component.ts';
import type { Watchdog } from '../replica/watchdog.ts';
import type { Admission } from './admission.ts';
import type { Freeze } from './freeze.ts';
import type { VotersWait } from './voters-wait.ts';
import { connectionOf, operationBytes, waitingPart } from './operations.ts';
import type { WaitingOperation } from './operations.ts';
import { ReplyGrants } from './reply-grants.ts';
import type { RequestNumbers } from './request-numbers.ts';
import { HANDING_OVER, LOST, Orphans, Round, UNDONE } from './rounds.ts';
import type { Failure } from './rounds.ts';
import { hasElement, WaiterProbes } from './waiter-probes.ts';
import type { Consent } from './waiter-probes.ts';
import { WriteThrottler } from './write-pace.ts';
import type { WriteRate } from './write-rate.ts';
import { present } from '../../base/assert.ts';
import type { MemoryBudget } from '../../base/memory/budget.ts';
import { SHORT_REPLY_BYTES } from '../../base/memory/reply-room.ts';
import { encodedBytes } from '../../base/reply-size.ts';
import { isPageError, PageDamagedError } from '../../storage/pages/page-file.ts';
import { damagedDisk, REPLY_TOO_LONG, REPLY_UNWANTED, TOO_MANY_CHANGES } from '../../storage/keyspace/commands/errors.ts';
import type { Run } from '../../storage/keyspace/commands/run.ts';
import { RunCursor } from '../runs/cursor.ts';
import { loggedReply } from '../runs/sent-run.ts';
import { NoMemoryForEntry, NoSpaceForEntry } from '../../storage/keyspace/budgets/entry-space.ts';
import type { DataSpace, EntrySpace, Relief } from '../volume/space.ts';
import type { DamageKeeper } from '../integrity/damage-keeper.ts';
import { WaiterMetDamage } from '../../storage/keyspace/commands/executor.ts';
import { Attempts } from '../../storage/pages/attempts.ts';
import { DirectCall } from '../../storage/keyspace/commands/direct.ts';

export interface LeaderParts {
  readonly replica: Replica;
  readonly numbers: RequestNumbers;
  readonly ports: NodePorts;
  readonly limits: NodeLimits;
  /** As configured for this member. */
  readonly eviction: EvictionSettings;
  readonly admission: Admission;
  readonly memory: MemoryBudget;
  readonly freeze: Freeze;
  readonly votersWait: VotersWait;
  readonly space: DataSpace & EntrySpace;
  /** See `MemoryKeeper.borrowCache`. */
  readonly borrowCache: () => void;
  readonly damageKeeper: DamageKeeper;
  readonly watchdog: Watchdog;
  readonly readCounts: ReadCounts;
  readonly log: Log;
}

/** A run pauses after replies of this size. A longer read isn't executed on its arrival, because it needs room, and may be streamed. */
const SHORT_REPLIES_BYTES = 256 * 1024;
/** The share of the memory pool for the replies that wait for a commit. */
const REPLIES_SHARE = 1 / 8;
const TICK: Operation = { type: 'tick' };
/** How much earlier than its arrival the log time of an operation may be. */
const TIME_AGE_MS_MAX = 10;
/** With fewer connections, the members have time for more entries, and a short wait matters more. */
const CROWDED_ROUND_WAITERS_MIN = 6;

/** What is freed for an operation that lacks disk space, one after the other. Then it is refused. */
const RELIEFS: readonly Relief[] = ['checkpoint', 'copies'];
const NO_DISK_SPACE: Outcome = {
  type: 'refused',
  code: 'OOM',
  message: 'the disk has no room to change this much at once, but smaller commands may fit',
};

const MEMBER_FAILED: Outcome = {
  type: 'refused',
  code: 'LOADING',
  message: 'the leader cannot reach this member, or this member is too far behind',
};

/** Clients never get this. */
const READ_ELSEWHERE = errorReply('ERR another member has to answer');

export class Leader implements ReplicaComponent {
  readonly admission: Admission;
  readonly probes: WaiterProbes;
  /** Called when the state has gone back, or may be read again after a script. */
  onStateChanged: () => void = () => undefined;
  /** Called in their order for operations of `execute` that the log didn't take. They have to run again before all later ones. */
  onUndone: (waiting: WaitingOperation) => void = ({ done }) => done(UNDONE);
  readonly #parts: LeaderParts;
  readonly #replica: Replica;
  readonly #clock: Clock;
  readonly #throttle: WriteThrottler;
  readonly #orphans = new Orphans();
  readonly #grants: ReplyGrants;
  /** The length of the last reply that `#isShort` was asked about. */
  #measuredBytes = 0;
  /** The term in which this member leads and has applied all entries of earlier leaders; null if there is none. */
  #term: number | null = null;
  #appliedTerm = 0;
  #isAccepting = false;
  #isBeginning = false;
  /** The connections with a command that has met damage, and waits for the next leader. */
  readonly #sentOn = new Set<string>();
  /** Uncommitted entries that no operation may overtake: one that raises the feature level, and those of `whenAlone` and `follow`. */
  #barriers = 0;
  /** Ends the script that has paused in the open entry; null if there is none. */
  #cancelScript: (() => void) | null = null;
  #current: Round | null = null;
  /** The run that is being executed. Its open part belongs to the current round. */
  #cursor: RunCursor | null = null;
  /** The attempts of the last command, if that has missed pages. */
  #cold: Attempts | null = null;
  /** The rounds before the current one, oldest first. */
  #closed: Round[] = [];
  /** The round that was undone by `#postpone`. It runs again once those have ended. */
  #unfit: { readonly round: Round; readonly relief: Relief | undefined } | null = null;
  /** See `whenDrained`. */
  readonly #onDrained: (() => void)[] = [];
  /** How many more bytes may be uncommitted. */
  #roomBytes = 0;
  #replyBytes = 0;
  /** The core's answer to the last proposal. */
  #answer: Answer | null = null;
  #proposedAtMs = Number.NEGATIVE_INFINITY;
  /** A timer ends the gathering. */
  #willWake = false;
  /** The log time for the reads of this turn; null before the first one. */
  #readTimeMs: number | null = null;
  /** Neither that time nor the one of the open entry is older than this, on the monotonic clock. */
  #timedAtMs = 0;
  #tickedAtMs = 0;

  constructor(parts: LeaderParts) {
    this.#parts = parts;
    this.#replica = parts.replica;
    this.#clock = parts.ports.clock;
    this.admission = parts.admission;
    this.probes = new WaiterProbes(parts.replica, parts.numbers);
    this.#throttle = new WriteThrottler(parts.admission);
    this.#grants = new ReplyGrants(parts.memory);
  }

  /** Whether an operation may run now. */
  get isReady(): boolean {
    return this.#isAccepting && this.#barriers === 0 && !this.#cancelScript && this.#roomBytes > 0 && !this.#throttle.isSpent;
  }

  /** Whether a tick has to apply this member's settings for eviction, or evict keys because the limit was lowered. */
  get mustEvict(): boolean {
    const { state } = this.#replica;
    const { eviction, dataBytes } = state;
    if (eviction.origin !== this.#parts.eviction.origin) return true;
    return eviction.isEnabled && dataBytes > this.#parts.space.dataBytesMax && state.evictableBytes > 0;
  }

  /** A script has paused halfway, so nothing may read the keys. */
  get hasPausedScript(): boolean {
    return this.#cancelScript !== null;
  }

  /** The round of the operation that has just run. Its reply must wait for that. */
  get round(): Round {
    if (!this.#current) this.#replica.wake();
    return (this.#current ??= new Round(this.#term ?? 0));
  }

  /**
   * Runs an operation, a read in order with them, or the start of a run. Only while `isReady`.
   *
   * @param isArriving see `ShardService.executeNow`. Otherwise at least one command is executed, unless it misses pages
   * @returns `cold` if the next command has to wait for its pages
   */
  execute(waiting: WaitingOperation, isArriving = false): Executed & { readonly cold?: Attempts | null } {
    this.#cold = null;
    const { operation } = waiting;
    const before = this.#replyBytes;
    if (!this.#grants.admit(waiting)) {
      this.#holdReply(waiting, { ...NO_ROOM, replyBytes: 0 });
      return { count: operation.type === 'run' ? operation.run.count : 1, replyBytes: 0 };
    }
    const count = operation.type === 'run' ? operation.run.count : 1;
    const outcome = waiting.outcome ?? this.#refusalOf(waiting);
    if (outcome) {
      this.#holdReply(waiting, outcome === HANDING_OVER ? this.#sendOn(waiting) : outcome);
      return { count, replyBytes: 0 };
    }
    try {
      const executed =
        operation.type === 'run'
          ? this.#executeRun(waiting, operation.run, isArriving)
          : this.#executeOne(waiting, operation.type === 'read-after-write' ? operation.command : operation, isArriving);
      return { count: executed, replyBytes: this.#replyBytes - before, cold: this.#cold };
    } catch (error) {
      if (!isUndoable(error)) throw error;
      this.#postpone(waiting, error);
      return { count, replyBytes: 0 };
    }
  }

  #refusalOf(waiting: WaitingOperation): Outcome | null {
    const { operation } = waiting;
    if (operation.type === 'blocking' && this.probes.hasFailed(operation.waiter.member)) return MEMBER_FAILED;
    return this.#awaitsHandover(waiting) ? HANDING_OVER : null;
  }

  /** Undoes the open entry, in which this operation has run out of disk space or memory, or met damage. All of them run again, in their order (rule S14). */
  #postpone(waiting: WaitingOperation, error: UndoableError): void {
    const { operation, shortages = 0 } = waiting;
    const singles = operation.type === 'run' ? operation.run.slice(this.#cursor?.done ?? 0).singles() : [];
    const [culprit = waiting, ...later] = singles.map((run) => waitingPart(waiting, run));
    const relief = error instanceof NoSpaceForEntry && !error.isTooLarge ? RELIEFS[shortages] : undefined;
    const verdict = relief ? { shortages: shortages + 1 } : { outcome: this.#outcomeOfUndone(error) };
    const round = this.#undoOpen();
    this.#cursor = null;
    if (error instanceof NoMemoryForEntry && this.#parts.memory.mayBorrowCache) this.#parts.borrowCache();
    for (const each of [{ ...culprit, ...verdict }, ...later])
      round.waiters.push((failure) => (failure === UNDONE ? this.onUndone(each) : each.done(failure ?? UNDONE)));
    this.#unfit = { round, relief };
    this.#roomBytes = 0;
    this.#replica.wake();
  }

  /** Undefined if the operation can run again. */
  #outcomeOfUndone(error: UndoableError): Outcome | undefined {
    if (error instanceof PageDamagedError) return this.#outcomeOfDamage(error);
    if (error instanceof NoSpaceForEntry) return error.reply ? { type: 'replied', reply: error.reply } : NO_DISK_SPACE;
    return this.#parts.memory.mayBorrowCache ? undefined : { type: 'replied', reply: TOO_MANY_CHANGES };
  }

  /** Undefined if a woken command or the upkeep at the start of the entry has met it, so that the operation can run again without that. */
  #outcomeOfDamage(error: PageDamagedError): Outcome | undefined {
    const { state } = this.#replica;
    if (this.#isBeginning) state.pauseUpkeep();
    const mayRepeat = error instanceof WaiterMetDamage || this.#isBeginning;
    this.#isBeginning = false;
    if (mayRepeat) return undefined;
    return this.#parts.damageKeeper.expectsHandover ? HANDING_OVER : { type: 'replied', reply: damagedDisk(error) };
  }

  /** The later commands of its connection must not overtake it (rule S14). */
  #sendOn(waiting: WaitingOperation): Outcome {
    if (waiting.ticket) this.#sentOn.add(connectionOf(waiting));
    return HANDING_OVER;
  }

  #awaitsHandover(waiting: WaitingOperation): boolean {
    if (this.#sentOn.size === 0 || !waiting.ticket) return false;
    const { isDamaged, expectsHandover } = this.#parts.damageKeeper;
    if (!isDamaged || !expectsHandover) this.#sentOn.clear();
    return this.#sentOn.has(connectionOf(waiting));
  }

  #executeOne(waiting: WaitingOperation, operation: Operation, isArriving: boolean): number {
    const { origin } = waiting;
    const { type } = operation;
    const hasRoom = this.#grants.hasRoom(waiting) || (type !== 'command' && type !== 'transaction' && type !== 'blocking');
    const reply = this.#patiently(waiting, operation, () =>
      type === 'command' ? this.#run(operation, isArriving, hasRoom, origin) : this.#write(operation, origin, hasRoom),
    );
    if (reply && operation.type === 'blocking' && hasElement(reply)) this.round.takers.push(operation.waiter);
    if (reply) this.#holdReply(waiting, this.#outcomeOf(waiting, reply));
    else if (isArriving || this.#cold) return 0;
    else if (operation.type === 'command') this.#runSlowly(operation, waiting);
    return 1;
  }

  /** Null, without any effect, if it has missed pages. Its keys are looked up first, so that a cold one opens no entry. */
  #patiently<Value>({ attempts, cannotWait }: WaitingOperation, request: Operation | DirectCall, run: () => Value): Value | null {
    const { readAhead, drafts } = this.#replica.state;
    if (cannotWait || !readAhead.isNeeded) return run();
    const wasOpen = drafts.isOpen;
    const result = readAhead.patiently((this.#cursor?.done ?? 0) === 0 ? attempts : undefined, () => {
      const hasKeys =
        request instanceof DirectCall ? !request.command.isWrite || readAhead.hasKeyOf(request) : readAhead.hasKeys(request);
      return hasKeys ? run() : null;
    });
    if (!(result instanceof Attempts)) return result;
    this.#cold = result;
    // Otherwise all members would sync an entry for each attempt.
    if (!wasOpen && drafts.isBlank) this.#undo(0);
    return null;
  }

  #executeRun(waiting: WaitingOperation, run: Run, isArriving: boolean): number {
    const { state } = this.#replica;
    const { origin } = waiting;
    const { recordedBytes } = state.drafts;
    const cursor = (this.#cursor = new RunCursor(run, (outcome, part) => {
      if (origin && part.writes > 0 && outcome.type === 'replied' && state.drafts.isOpen)
        state.drafts.logOutcome(loggedReply(part, outcome.reply), origin, recordedBytes);
      this.#holdReply(waiting, outcome, part);
    }));
    const workMax = state.work + WORK_PER_TURN;
    const replyBytesMax = this.#replyBytes + SHORT_REPLIES_BYTES;
    for (let next = cursor.next; next; next = cursor.next) {
      const call = state.isStandby ? null : cursor.directCall();
      const hasRun =
        call !== null &&
        (state.readAhead.isNeeded
          ? this.#patiently(waiting, call, () => this.#runDirect(cursor, call))
          : this.#runDirect(cursor, call));
      if (hasRun === null) break;
      if (!hasRun) {
        const command = cursor.command();
        const reply = this.#patiently(waiting, command, () => this.#run(command, isArriving, this.#grants.hasRoom(waiting)));
        if (!reply) break;
        cursor.add(
          this.#outcomeOf(waiting, reply),
          reply === REPLY_UNWANTED || reply === READ_ELSEWHERE ? run.count - cursor.done : 1,
        );
      }
      // The log gets only the replies of writes.
      if (origin && cursor.next?.definition.isWrite !== next.definition.isWrite) cursor.endPart();
      if (!this.isReady || state.work >= workMax || this.#replyBytes >= replyBytesMax) break;
    }
    cursor.endPart();
    this.#cursor = null;
    return cursor.done;
  }

  #outcomeOf(waiting: WaitingOperation, reply: Reply): Outcome {
    if (reply === READ_ELSEWHERE) return this.#sendOn(waiting);
    if (reply !== REPLY_UNWANTED) {
      this.#grants.spend(waiting, encodedBytes(reply));
      return { type: 'replied', reply };
    }
    this.#grants.reject(waiting);
    return { ...NO_ROOM, replyBytes: this.#measuredBytes };
  }

  readonly #isShort = (reply: Reply): boolean => (this.#measuredBytes = encodedBytes(reply)) <= SHORT_REPLY_BYTES;

  /** The outcome of what has just run waits for its round (rule S27). */
  #holdReply(waiting: WaitingOperation, outcome: Outcome, part?: Run): void {
    const bytes = outcome.type === 'replied' ? encodedBytes(outcome.reply) : 0;
    this.#countReply(bytes);
    this.round.waiters.push((failure) => {
      this.#countReply(-bytes);
      if (failure === UNDONE) this.onUndone(part ? waitingPart(waiting, part) : waiting);
      else waiting.done(failure ?? outcome, part);
    });
  }

  /** Replies that wait for their round take the room of writes, so that further operations wait until they are sent. */
  #countReply(bytes: number): void {
    if (bytes < 0 && this.#roomBytes <= 0) this.#replica.wake();
    this.#replyBytes += bytes;
    this.#roomBytes -= Math.max(0, bytes);
    this.#parts.memory.add('replies', bytes);
  }

  /**
   * Null, without any effect, for a script that takes too long to run without a pause, and for a long read that is arriving.
   *
   * @param hasRoom if false, a command with a long reply has no effect either, and the result is REPLY_UNWANTED
   */
  #run(command: Command, isArriving: boolean, hasRoom: boolean, origin?: Origin): Reply | null {
    const { isScript } = command.definition;
    if (isScript && !this.#parts.watchdog.tryQuickly(command)) return null;
    const isWrite = command.action.type === 'write';
    const reply = isWrite
      ? this.#write(command, origin, hasRoom)
      : this.#read(command, isArriving ? SHORT_REPLIES_BYTES : undefined);
    if (isArriving && !isWrite && reply === REPLY_TOO_LONG) return null;
    if (!isWrite && !hasRoom && !this.#isShort(reply)) {
      releaseReply(reply);
      return isArriving ? null : REPLY_UNWANTED;
    }
    if (!isScript || reply !== SCRIPT_TIMED_OUT) return reply;
    this.#parts.watchdog.wasSlow(command);
    return null;
  }

  /** Runs the next command on the direct path. False, without any effect, if it has to take the general one. */
  #runDirect(cursor: RunCursor, call: DirectCall): boolean {
    const { state } = this.#replica;

    if (!call.command.isWrite) {
      if (!state.readDirectly(call, cursor.output, (this.#readTimeMs ??= this.#replica.timeMs()))) return false;
      this.#parts.readCounts.all += 1;
    } else {
      this.#openFor(false);
      try {
        if (!state.drafts.runDirect(call, cursor.output)) return false;
      } catch (error) {
        cursor.add({ type: 'replied', reply: this.#failed(error) });
        return true;
      }
    }
    cursor.wroteReply();
    return true;
  }

  /**
   * Call this before a command runs. The operations of an entry share its time, so after a slow command or a stall of the process, their
   * keys would expire early (rule S13).
   */
  catchUp(arrivedAtMs: number): void {
    if (arrivedAtMs - this.#timedAtMs <= TIME_AGE_MS_MAX || this.#cancelScript) return;
    this.#seal();
    this.#timedAtMs = arrivedAtMs;
    this.#readTimeMs = null;
  }

  /** Calls back once all that the state now contains is committed, or lost. That is usually at once, except on a leader. */
  whenCommitted(waiter: (failure: Failure) => void): void {
    const { drafts } = this.#replica.state;
    const round = drafts.isEmpty ? null : drafts.isOpen ? this.round : this.#closed.findLast(({ entry }) => entry);
    if (round) round.waiters.push(waiter);
    else waiter(null);
  }

  #read(command: Command, replyBytesMax?: number): Reply {
    const { state } = this.#replica;
    const nowMs = this.#timeForRead(command);
    const { damageCount } = state.pages.cache;
    const reply = state.read(command, nowMs, replyBytesMax);
    this.#parts.readCounts.all += 1;
    if (state.pages.cache.damageCount === damageCount || reply.type !== 'error') return reply;
    return this.#parts.damageKeeper.expectsHandover ? READ_ELSEWHERE : reply;
  }

  /** An expired key is deleted by a log entry before any client learns that it is gone (rule S13). */
  #timeForRead(command: Command): number {
    // A connection's reads arrive before the turn ends, and a turn follows each of them.
    const nowMs = (this.#readTimeMs ??= this.#replica.timeMs());
    if (this.#replica.state.mustTickFirst(command, nowMs)) this.#write(TICK);
    return nowMs;
  }

  #write(operation: Operation, origin?: Origin, hasRoom = true): Reply {
    const { state } = this.#replica;
    const { type } = operation;
    if (state.isStandby && type !== 'primary-site') {
      if (type === 'transaction') this.#parts.watchdog.allowWithoutPause();
      return state.standbyReply(operation, this.#replica.timeMs());
    }
    const isLong = operationBytes(operation) > LONG_ARGUMENT_BYTES_MIN;
    if (isLong || type === 'tick' || type === 'shard' || type === 'raise-feature-level') this.#seal();
    this.#openFor(type === 'tick');
    if (type === 'transaction') this.#parts.watchdog.allowWithoutPause();
    if (type === 'raise-feature-level') this.#holdUntil(this.round);
    try {
      return state.drafts.run(operation, origin, hasRoom ? undefined : this.#isShort);
    } catch (error) {
      return this.#failed(error);
    }
  }

  /** Makes sure that an entry is open, and has room. */
  #openFor(hasTick: boolean): void {
    const { drafts } = this.#replica.state;
    if (drafts.openBytes >= this.#parts.limits.entryBytesMax / 2 || drafts.isLarge) this.#seal();
    if (!drafts.isOpen) this.#begin(hasTick);
  }

  #holdUntil(round: Round): void {
    this.#barriers += 1;
    round.waiters.push(() => (this.#barriers -= 1));
  }

  /** No operation runs until the result is called. */
  hold(): () => void {
    this.#barriers += 1;
    return () => {
      this.#barriers -= 1;
      this.#replica.wake();
    };
  }

  /** Runs a tick, and nothing else until that is committed. Then there are no drafts, unless this member no longer leads. Only while `isReady`. */
  whenAlone(next: (isAlone: boolean) => void): void {
    this.execute({ operation: TICK, done: () => undefined });
    const { round } = this;
    this.#holdUntil(round);
    round.waiters.push((failure) => next(failure === null && this.#term === round.term && this.#replica.state.drafts.isEmpty));
  }

  /**
   * Logs entries that this member hasn't run, such as those of the other site (rule S28). Only while `isReady` and without drafts. `done`
   * is called when the last one has been applied or this member has stopped leading; the state then shows how far they got.
   */
  follow(payloads: readonly Buffer[], done: () => void): void {
    const { hash } = this.#replica.state.drafts.committed;
    for (const [position, payload] of payloads.entries()) {
      const round = new Round(this.#term ?? 0);
      round.entry = { payloads: [payload], hash };
      this.#throttle.proposed(payload.length);
      this.#holdUntil(round);
      if (position === payloads.length - 1) round.waiters.push(done);
      this.#closed.push(round);
    }
    this.#replica.wake();
  }

  #begin(hasTick: boolean): void {
    const { state } = this.#replica;
    const { dataBytesMax, evictionBytes, room } = this.#parts.space.entryLimits;
    const timeMs = this.#replica.stampMs();
    const { eviction } = this.#parts;
    this.#timedAtMs = this.#clock.monotonicMs();
    this.#readTimeMs = null;
    this.#isBeginning = true;
    state.drafts.begin({
      term: this.round.term,
      timeMs,
      dataBytesMax,
      hasTick,
      eviction,
      evictionBytes,
      room,
    });
    this.#isBeginning = false;
  }

  /** A bug in a command must not stop the leader: the client would send the command to the next one, and stop that, too. */
  #failed(error: unknown): Reply {
    if (isUndoable(error)) throw error;
    const message = errorMessage(error);
    if (isPageError(error)) {
      this.#isAccepting = false;
      this.#replica.onPagesFailed(error);
      return errorReply(`ERR ${message}`);
    }
    this.#parts.log.error({ event: 'command-failed', error: error instanceof Error ? error.stack : message }, 'a command failed');
    const round = this.#undoOpen();
    // Its other operations are sent again.
    this.#clock.schedule(0, () => round.end(LOST));
    return errorReply(`ERR internal error (${message}); nothing was changed`);
  }

  /** The caller must end the round. */
  #undoOpen(): Round {
    this.#cursor?.endPart();
    const { round } = this;
    this.#current = null;
    this.#undo(0);
    if (!this.#replica.isBroken) this.#replica.state.recheckWaiters();
    this.onStateChanged();
    return round;
  }

  /** See `Drafts.undo`. */
  #undo(sealedCount?: number): void {
    try {
      if (!this.#replica.isBroken) this.#replica.state.drafts.undo(sealedCount);
    } catch (error) {
      if (!isPageError(error)) throw error;
      this.#isAccepting = false;
      this.#replica.onPagesFailed(error);
    }
  }

  #runSlowly(script: Command, waiting: WaitingOperation): void {
    const { state } = this.#replica;
    const { watchdog } = this.#parts;
    const done: OutcomeCallback = (outcome) => (outcome === UNDONE ? this.onUndone(waiting) : waiting.done(outcome));
    if (script.action.type !== 'write' || state.isStandby) {
      const paused = state.startRead(script, this.#timeForRead(script));
      this.round.waiters.push((failure) => watchdog.continueRead(paused, failure, done));
      return;
    }
    this.#seal();
    this.#begin(false);
    const resume = state.drafts.start(script, waiting.origin);
    let reply: Reply = SCRIPT_TIMED_OUT;
    const finish = (failure: Failure): void => done(failure ?? { type: 'replied', reply });
    const { waiters } = this.round;
    waiters.push(finish);
    this.#cancelScript = watchdog.runSlowly(resume, (result, hasEnded, error) => {
      this.#cancelScript = null;
      reply = result;
      if (isUndoable(error)) {
        waiters.splice(waiters.indexOf(finish), 1);
        this.#postpone(waiting, error);
      } else if (isPageError(error)) this.#failed(error);
      // The round stays, like one of reads.
      else if (!hasEnded) this.#undo(0);
      this.onStateChanged();
      this.#replica.wake();
    });
  }

  /** Closes the current round if it has an entry. */
  #seal(): void {
    const { drafts } = this.#replica.state;
    if (!drafts.isOpen) return;
    this.#cursor?.endPart();
    const { round } = this;
    for (const each of this.#replica.state.latestAnnouncements)
      if (each.type === 'served' && hasElement(each.reply)) round.takers.push(each.waiter);
    round.entry = drafts.seal(this.#parts.limits.entryBytesMax);
    const bytes = round.entry.payloads.reduce((sum, { length }) => sum + length, 0);
    this.#throttle.proposed(bytes, round.entry.changedBytes);
    this.#roomBytes = this.#parts.space.mayRun() ? this.#roomBytes - bytes : 0;
    this.#closed.push(round);
    this.#current = null;
    if (round.takers.length > 0) round.consent = this.probes.ask(round.takers);
  }

  /** Call this in each turn before operations run, and before entries are applied. */
  observe(status: CoreStatus): void {
    const isLeader = status.role === 'leader' && this.#appliedTerm === status.term;
    if (this.#term !== null && (!isLeader || this.#term !== status.term)) this.#resign();
    if (isLeader && this.#term === null) this.#replica.state.recheckWaiters();
    this.#term = isLeader ? status.term : null;
    // During a leadership transfer, writes wait, because the transfer may fail. After a switch of protocols, they go to the next leader.
    this.#isAccepting = isLeader && status.transferTarget === null && !this.#replica.isSwitchingProtocol;
    this.#continueIfDrained();
    const { limits, memory, space } = this.#parts;
    // Operations continue behind an entry that waits for its probes, so that those of several entries overlap.
    const unproposed = this.#closed.find(({ entry, index }) => entry && index === 0);
    const isHeld = unproposed !== undefined && !awaitsConsent(unproposed);
    const isWaiting = this.#unfit !== null || this.#onDrained.length > 0 || isHeld;
    const forReplies = REPLIES_SHARE * memory.poolBytes - this.#replyBytes;
    this.#roomBytes =
      isWaiting || !isLeader || !space.mayRun() ? 0 : Math.min(limits.uncommittedBytesMax - status.uncommittedBytes, forReplies);
    this.#readTimeMs = null;
    if (this.#replica.state.drafts.isOpen) this.catchUp(this.#clock.monotonicMs());
  }

  /** Runs some work once no entry can be undone. Operations wait meanwhile. */
  async whenDrained<Value>(work: () => Value): Promise<Value> {
    if (this.#replica.state.drafts.isEmpty) return work();
    this.#roomBytes = 0;
    return new Promise((resolve) => this.#onDrained.push(() => resolve(work())));
  }

  #continueIfDrained(): void {
    if (this.#onDrained.length > 0 && this.#replica.state.drafts.isEmpty)
      for (const onDrained of this.#onDrained.splice(0)) onDrained();
    const unfit = this.#unfit;
    if (!unfit || this.#closed.length > 0) return;
    this.#unfit = null;
    if (unfit.relief) this.#parts.space.relieve(unfit.relief);
    unfit.round.end(UNDONE);
  }

  #resign(): void {
    const rounds = this.#takeRounds(0);
    const nowMs = this.#clock.monotonicMs();
    [this.#term, this.#isAccepting] = [null, false];
    this.#undo();
    // An entry confirms the reads before it.
    let reads: Round['waiters'] = [];
    for (const round of rounds) {
      reads.push(...round.waiters);
      if (round.index === 0) continue;
      round.waiters.splice(0, Infinity, ...reads);
      reads = [];
      this.#orphans.add(round, nowMs);
    }
    this.onStateChanged();
    for (const waiter of reads) waiter(LOST);
  }

  /** Removes the closed rounds from a position on, and the current one. */
  #takeRounds(position: number): Round[] {
    const rounds = [...this.#closed.splice(position), this.#unfit?.round, this.#current].flatMap((round) => round ?? []);
    this.#cancelScript?.();
    this.#current = this.#cancelScript = this.#unfit = null;
    return rounds;
  }

  /** Commands gather while the disk writes, and the core refuses entries while too many wait for it. */
  awaitsDisks(): boolean {
    if (this.#current !== null) return true;
    for (const { entry, index, request } of this.#closed) if ((entry ? index : request) === 0) return true;
    return false;
  }

  propose(): void {
    if (this.#current && !this.#cancelScript) {
      if (!this.#replica.state.drafts.isOpen) {
        this.#closed.push(this.#current);
        this.#current = null;
      } else if (!this.#isGathering()) this.#seal();
    }
    let bytes = 0;
    let position = -1;
    for (const round of this.#closed) {
      position += 1;
      if (!round.entry && round.request === 0) this.#confirm(round);
      if (round.consent && !this.#hasConsent(round, round.consent, position)) return;
      while (round.entry && round.index === 0) {
        const payload = present(round.entry.payloads[round.proposed], 'an entry has an index once all its payloads are proposed');
        if (bytes >= PROPOSED_BYTES_PER_TURN) this.#replica.wake();
        if (bytes >= PROPOSED_BYTES_PER_TURN || !this.#proposePayload(round, payload, position)) return;
        bytes += payload.length;
      }
    }
  }

  /**
   * While the disk writes, commands gather in the open entry. With many clients, this saves all members much of their work, so they
   * also wait for the commit of a crowded entry. A slow disk or a distant member doesn't hold them up for long.
   */
  #isGathering(): boolean {
    const isCrowded = this.#closed.length === 1 && (this.#closed[0]?.waiters.length ?? 0) >= CROWDED_ROUND_WAITERS_MIN;
    if (!this.#replica.isWriting && !isCrowded) return false;
    const leftMs = this.#proposedAtMs + GATHER_MS_MAX - this.#clock.monotonicMs();
    if (leftMs <= 0) return false;
    if (!this.#willWake) {
      this.#willWake = true;
      this.#clock.schedule(leftMs, () => {
        this.#willWake = false;
        this.#replica.wake();
      });
    }
    return true;
  }

  #confirm(round: Round): void {
    round.request = this.#parts.numbers.next();
    this.#replica.step({ type: 'read', request: round.request, mayBeStale: this.#replica.protocol.isAsynchronous === true });
  }

  /** False if it has to wait, or was undone (rule S35). */
  #hasConsent(round: Round, consent: Consent, position: number): boolean {
    if (awaitsConsent(round)) return false;
    round.consent = null;
    // Operations may have waited in this turn.
    if (this.#roomBytes <= 0) this.#replica.wake();
    if (consent.declined.length === 0) return true;
    this.probes.onDeclined(consent);
    this.#runAgainFrom(position);
    return false;
  }

  /** Undoes the closed rounds from a position on, and the current one. None of them may be in the log. */
  #runAgainFrom(position: number): void {
    this.#roomBytes = 0;
    const rounds = this.#takeRounds(position);
    this.#undo(rounds.filter(({ entry }) => entry).length);
    if (!this.#replica.isBroken) this.#replica.state.recheckWaiters();
    this.onStateChanged();
    for (const each of rounds) each.end(UNDONE);
  }

  /** False if it has to wait, or was undone. */
  #proposePayload(round: Round, payload: Buffer, position: number): boolean {
    const answer = this.#ask(payload);
    if (answer?.type === 'proposed') {
      round.proposed += 1;
      if (round.proposed === round.entry?.payloads.length) round.index = answer.index;
      this.#proposedAtMs = this.#clock.monotonicMs();
      return true;
    }
    if (answer?.type === 'refused' && answer.reason === 'busy') this.#roomBytes = 0;
    else this.#runAgainFrom(position);
    return false;
  }

  #ask(payload: Buffer): Answer | null {
    const request = this.#parts.numbers.next();
    this.#replica.step({ type: 'propose', request, payload });
    return this.#answer?.request === request ? this.#answer : null;
  }

  answered(answer: Answer): void {
    this.#answer = answer;
    if (answer.type === 'proposed') return;
    const round = this.#closed.find(({ request }) => request === answer.request);
    if (round && answer.type === 'read-ready') round.isConfirmed = true;
    else if (round) round.request = 0;
  }

  applied(entry: Entry): void {
    const { state, protocol, status } = this.#replica;
    if (entry.term > this.#appliedTerm) {
      this.#appliedTerm = entry.term;
      if (status.role === 'leader') this.#replica.wake();
    }
    if (!this.#orphans.isEmpty) this.#orphans.applied(entry, state, protocol.isGapless);
    // The reads before an entry arrived before it was appended, so it confirms them (rule S14).
    const count = this.#closed.findIndex(({ index }) => index === entry.index) + 1;
    for (const round of this.#closed.splice(0, count)) round.end(null);
    if (count > 0 && (!this.isReady || state.drafts.isOpen)) this.#replica.wake();
  }

  settle(status: CoreStatus): void {
    if (status.transferTarget !== null || this.#replica.isSwitchingProtocol) this.#isAccepting = false;
    while (this.#closed[0]?.isConfirmed) this.#closed.shift()?.end(null);
  }

  /** The new state has no drafts. */
  installed({ index }: LogBase): void {
    if (this.#term !== null) this.#resign();
    this.#orphans.covered(index);
  }

  /** Called on every tick. */
  expire(nowMs: number, { bytesPerSecond, isShortOfMemory }: WriteRate): void {
    this.#throttle.tick(bytesPerSecond, nowMs - this.#tickedAtMs);
    this.#tickedAtMs = nowMs;
    this.#grants.tick(nowMs, isShortOfMemory);
    this.probes.onTick();
    if (!this.#orphans.isEmpty) this.#orphans.expire(nowMs);
  }

  /** Nothing that was proposed under the old protocol can take effect any more. */
  onProtocolSwitched(): void {
    if (this.#term !== null) this.#resign();
    this.#orphans.endAll(LOST);
  }

  /** The member stops, so the outcome of all open proposals is unknown. */
  abandon(message: string): void {
    if (this.#term !== null) this.#resign();
    this.#orphans.endAll({ type: 'unknown', message });
  }
}

function awaitsConsent({ consent }: Round): boolean {
  return consent !== null && consent.missing > 0 && consent.declined.length === 0;
}

type UndoableError = NoSpaceForEntry | NoMemoryForEntry | PageDamagedError;

function isUndoable(error: unknown): error is UndoableError {
  return error instanceof NoSpaceForEntry || error instanceof NoMemoryForEntry || error instanceof PageDamagedError;
}
