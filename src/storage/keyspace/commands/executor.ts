/** Runs operations against a keyspace: commands, transactions, scripts, blocked commands, and the steps of shards and spaces. */
import { crc32 } from 'node:zlib';
import type { PausableRun } from '../../lua/engine.ts';
import { primarySiteFrom } from '../../../base/primary-site.ts';
import { arrayReply, errorReply, integerReply, NULL_ARRAY, OK, releaseReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { WaiterId } from '../listeners/announcement.ts';
import type { Budget } from '../budgets/budget.ts';
import { CommandBudget } from '../budgets/budget.ts';
import { BLOCKED, isLongName, sentBytesMax, waitOf } from './command.ts';
import type { Command, CommandArguments, ReadAction, ScanAction, ScriptAccess } from './command.ts';
import {
  damagedDisk,
  DISK_FULL,
  LIMIT_ERRORS,
  MEMORY_ERRORS,
  NO_DISK_FOR_CHANGE,
  NO_ROOM_FOR_ARGUMENT,
  OUT_OF_MEMORY,
  REPLY_TOO_LONG,
  REPLY_UNWANTED,
  ROLE_CHANGED,
  TOO_MANY_WAIT,
  TRANSACTION_OUT_OF_MEMORY,
  UNBLOCKED,
  WRONG_TYPE,
} from './errors.ts';
import { Evictor } from '../eviction/evictor.ts';
import type { EvictionSettings } from '../eviction/settings.ts';
import type { Key } from '../keys/key.ts';
import type { Keyspace, Savepoint } from '../keyspace.ts';
import { NotifiedEvents } from '../listeners/notifications.ts';
import type {
  OfflineOperation,
  Operation,
  PrimarySiteOperation,
  ShardOperation,
  StopWaitingOperation,
  TransactionOperation,
} from './operation.ts';
import { ReadView } from './read-view.ts';
import type { ScriptCalls } from './script-calls.ts';
import { commandRefusal } from '../shard/refusals.ts';
import { applyShardStep } from '../shard/steps.ts';
import type { Waiter } from '../listeners/waiters.ts';
import { BYTES_PER_ELEMENT } from '../budgets/pace.ts';
import type { ReplySink, Words } from '../../../base/words.ts';
import { readDirectly, writeDirectly } from './direct.ts';
import type { DirectCall } from './direct.ts';
import { WorkerReserve } from '../budgets/worker-reserve.ts';
import { LONG_ARGUMENT_BYTES_MIN } from '../limits.ts';
import { WakeAllowance } from '../../../base/wake-allowance.ts';
import { replyBytes } from '../../../base/reply-size.ts';
import { sweepNext } from '../expiry/sweeps.ts';
import type { EntryStart } from '../changes/drafts.ts';
import type { QueuedCommands } from './queued-commands.ts';
import { NoSpaceForEntry } from '../budgets/entry-space.ts';
import { PageDamagedError, unlessDamaged } from '../../pages/page-file.ts';
import { COLD } from '../keys/read-ahead.ts';

/** The largest deadline that a snapshot can store, because it stores the deadline plus one. */
const LAST_DEADLINE_MS = Number.MAX_SAFE_INTEGER - 1;

/** Runs a script for a while. Returns its reply once it has ended. */
export type PausedScript = () => Reply | null;

/** What the leader has in common with the replay of old entries (src/old-data/format-2). They differ in their limits, and in what happens when one is reached. */
export abstract class Executor {
  protected readonly keyspace: Keyspace;
  protected readonly calls: ScriptCalls;
  protected abstract readonly budget: Budget;
  /** False if nobody waits for the replies, as in most replays. */
  protected isAnswered = true;

  constructor(keyspace: Keyspace, calls: ScriptCalls) {
    this.keyspace = keyspace;
    this.calls = calls;
  }

  protected abstract beginOperation(isServingWaiter: boolean): void;
  /** Runs a command that is not part of another operation. */
  protected abstract runAlone(command: Command): Reply;
  /** Runs the commands of a transaction whose watched keys are unchanged. */
  protected abstract runQueued(commands: QueuedCommands): Reply;
  protected abstract runForScript(words: CommandArguments, database: number, isReadOnly: boolean): Reply;
  protected directForScript?(words: Words, out: ReplySink, script: ScriptAccess): boolean;
  /** Null where every member runs the commands, and has to serve the same waiters. */
  protected readonly allowance: WakeAllowance | null = null;
  protected abstract runRead(action: ReadAction): Reply;
  protected abstract runScan(action: ScanAction, command: Command): Reply;
  protected abstract countCommand(command: Command): void;
  protected abstract hasRoomFor(command: Command, grows: boolean): boolean;

  /** Begins an entry: time advances, and keys and blocked commands reach their deadlines (rule S13). */
  protected expire(timeMs: number, hasTick: boolean): void {
    const { keyspace } = this;
    this.attach();
    keyspace.advanceTime(timeMs);
    keyspace.expiry.removeForEntry(hasTick);
    for (const waiter of keyspace.waiters.dueAt(keyspace.nowMs)) this.#serve(waiter, NULL_ARRAY);
    if (hasTick) keyspace.waiters.retryAt(keyspace.nowMs);
  }

  /** From now on, commands use this executor's budget, and scripts call it. */
  protected attach(): void {
    const { keyspace } = this;
    keyspace.budget = this.budget;
    keyspace.callFromScript = this.#runForScript;
    keyspace.directFromScript = this.#directForScript;
  }

  readonly #runForScript = (words: CommandArguments, database: number, isReadOnly: boolean): Reply =>
    this.runForScript(words, database, isReadOnly);

  readonly #directForScript = (words: Words, out: ReplySink, script: ScriptAccess): boolean =>
    this.directForScript?.(words, out, script) ?? false;

  /** Runs an operation, and then the blocked commands whose keys it has changed. They may change further keys, as BLMOVE does. */
  run(operation: Operation, isWanted?: (reply: Reply) => boolean): Reply {
    const isAttempt = this.#isAttempt(operation);
    // An undo would forget which keys the start of the entry has changed.
    if (isAttempt) this.serveWaiters();
    this.beginOperation(false);
    const savepoint = isWanted && this.keyspace.savepoint();
    let reply =
      this.calls.enter(operation) ??
      (isAttempt ? this.keyspace.attempt(() => this.#runEntered(operation), releaseReply) : this.#runEntered(operation));
    if (reply === null) return COLD;
    if (savepoint && !isWanted(reply)) {
      releaseReply(reply);
      this.keyspace.rollBack(savepoint);
      reply = REPLY_UNWANTED;
    }
    this.keyspace.settle();
    this.serveWaiters();
    return reply;
  }

  #isAttempt({ type }: Operation): boolean {
    const isOfClient = type === 'command' || type === 'transaction' || type === 'blocking' || type === 'space';
    return this.keyspace.readAhead.isPatient && isOfClient && !this.budget.isFormat2;
  }

  protected serveWaiters(): void {
    this.keyspace.waiters.serveChanged(this.#tryWaiter, this.#blockedUntilMs);
  }

  #runEntered(operation: Operation): Reply {
    const { keyspace } = this;
    switch (operation.type) {
      case 'command':
        return this.runAlone(operation);
      case 'transaction':
        return this.#runTransaction(operation);
      case 'tick':
        if (operation.check !== undefined) keyspace.announce({ type: 'check', text: operation.check });
        return OK;
      case 'forget-history':
        keyspace.forgetHistory();
        return OK;
      case 'raise-feature-level':
        keyspace.featureLevel = Math.max(keyspace.featureLevel, operation.level);
        return integerReply(keyspace.featureLevel);
      case 'blocking':
        return this.#runBlocking(operation.command, operation.waiter);
      case 'stop-waiting':
        return this.#stopWaiting(operation);
      case 'forget-waiters':
        for (const waiter of [...keyspace.waiters.all()]) {
          const { member, process } = waiter.id;
          if (member !== operation.member || process === operation.currentProcess) continue;
          keyspace.removeWaiter(waiter);
          keyspace.announce({ type: 'forgotten', waiter: waiter.id });
        }
        return OK;
      case 'notify-events':
        keyspace.notifiedEvents = NotifiedEvents.parse(operation.flags) ?? keyspace.notifiedEvents;
        return OK;
      case 'eviction':
        this.changeEviction(keyspace.eviction.with(operation.text) ?? keyspace.eviction);
        return OK;
      case 'primary-site':
        return this.#changeRole(operation);
      case 'shard':
        return this.#runShardStep(operation);
      case 'space':
        return keyspace.spacesForChange().apply(operation, keyspace, this.isAnswered);
    }
  }

  protected changeEviction(settings: EvictionSettings): void {
    this.keyspace.eviction = settings;
  }

  /** No element may go to a blocked client of the other site. */
  #changeRole({ text, payload }: PrimarySiteOperation): Reply {
    const { keyspace } = this;
    const wasStandby: boolean = keyspace.isStandby;
    keyspace.primarySite = primarySiteFrom(text);
    if (wasStandby || keyspace.isStandby) for (const waiter of [...keyspace.waiters.all()]) this.#serve(waiter, ROLE_CHANGED);
    // A primary can log the scripts that its clients have loaded while it was a standby.
    if (wasStandby && !keyspace.isStandby) for (const source of keyspace.scripts.unlogged.loaded()) keyspace.scripts.load(source);
    return payload.length === 0 ? OK : this.#runEntered({ type: 'space', space: 'etcd', payload });
  }

  #runShardStep({ step, payload }: ShardOperation): Reply {
    const { keyspace } = this;
    const before = keyspace.shard;
    const reply = applyShardStep(keyspace, step, payload);
    if (keyspace.shard?.served === before?.served && keyspace.shard?.isSharded === before?.isSharded) return reply;
    for (const waiter of [...keyspace.waiters.all()]) {
      const refusal = this.calls.enter(waiter.command);
      if (refusal) this.#serve(waiter, refusal);
    }
    keyspace.announce({ type: 'slots' });
    return reply;
  }

  #runBlocking(command: Command, id: WaiterId): Reply {
    const { keyspace } = this;
    const reply = this.runCommand(command, true);
    if (reply !== BLOCKED) return reply;
    if (!keyspace.waiters.hasRoomFor(command)) return TOO_MANY_WAIT;
    const { timeoutMs } = waitOf(command);
    const deadlineMs = timeoutMs === 0 ? null : Math.min(keyspace.nowMs + timeoutMs, LAST_DEADLINE_MS);
    keyspace.addWaiter({ id, command: command.kept(), deadlineMs });
    return BLOCKED;
  }

  readonly #blockedUntilMs = (): number | null => {
    const { nowMs, entrySpace, pace } = this.keyspace;
    if (!this.allowance) return null;
    return entrySpace.isLarge ? nowMs : this.allowance.blockedUntilMs(nowMs, pace.supervisor.isCongested());
  };

  readonly #tryWaiter = (waiter: Waiter, changed: Key): boolean => {
    if (waitOf(waiter.command).endsAt?.(this.keyspace, changed) === false) return false;
    this.beginOperation(true);
    const reply = this.runWaiter(waiter);
    if (reply === BLOCKED) return false;
    this.allowance?.spend(replyBytes(reply));
    this.#serve(waiter, reply);
    return true;
  };

  protected runWaiter({ command }: Waiter): Reply {
    return this.runCommand(command, true);
  }

  #serve(waiter: Waiter, reply: Reply): void {
    this.keyspace.removeWaiter(waiter);
    this.keyspace.announce({ type: 'served', waiter: waiter.id, reply });
  }

  /** CLIENT UNBLOCK returns whether the client was blocked. */
  #stopWaiting({ waiter: id, reply }: StopWaitingOperation): Reply {
    const waiter = this.keyspace.waiters.get(id);
    if (!waiter) return integerReply(0);
    if (reply === 'none') this.keyspace.removeWaiter(waiter);
    else this.#serve(waiter, reply === 'error' ? UNBLOCKED : NULL_ARRAY);
    return integerReply(1);
  }

  /** Runs all commands without interruption, or none if a watched key has changed or the memory is full. */
  #runTransaction({ watches, commands }: TransactionOperation): Reply {
    const { keyspace } = this;
    keyspace.expiry.removeExpiredAmong(watches.map(({ key }) => key));
    if (watches.some(({ key, modRevision }) => keyspace.modRevision(key) !== modRevision)) return NULL_ARRAY;
    let bytes = 0;
    for (const command of commands) if (command.action.type === 'write' && command.action.grows) bytes += sentBytesMax(command);
    return bytes === 0 || this.hasRoomForAll(bytes) ? this.runQueued(commands) : this.runWithoutRoom(commands, bytes);
  }

  /** For a transaction whose commands may add more bytes than are free. */
  protected runWithoutRoom(_commands: QueuedCommands, _bytes: number): Reply {
    return TRANSACTION_OUT_OF_MEMORY;
  }

  protected hasRoomForAll(bytes: number): boolean {
    return this.budget.hasRoom(bytes);
  }

  /** @param mayWait if false, a command that would have to wait returns its `nothing` reply */
  protected runCommand(command: Command, mayWait = false): Reply {
    const reply = this.#runUnsettled(command, mayWait);
    this.keyspace.settle();
    return reply;
  }

  #runUnsettled(command: Command, mayWait: boolean): Reply {
    const { keyspace } = this;
    const { action, keys, definition } = command;
    if (action.type === 'invalid') return action.reply;
    const refusal = keyspace.shard?.isSharded && commandRefusal(command);
    if (refusal) return refusal;
    this.countCommand(command);
    if (action.type === 'read' && action.wholeKeyspace) return this.runScan(action, command);
    keyspace.expiry.removeExpiredAmong(keys);
    if (!keyspace.haveType(keys, definition.valueType)) return WRONG_TYPE;
    keyspace.countUse(command, keyspace.nowMs);
    if (action.type === 'read') return this.runRead(action);
    if (!this.hasRoomFor(command, action.grows))
      return command.arguments.some((_, at) => isLongName(command, at)) && !this.budget.isFormat2
        ? NO_ROOM_FOR_ARGUMENT
        : OUT_OF_MEMORY;
    const reply = action.run(keyspace);
    return reply === BLOCKED && !mayWait ? waitOf(command).nothing : reply;
  }
}

/**
 * Runs the operations of the leader. A script or transaction that reaches a limit is undone. As in Redis,
 * other errors don't undo anything.
 */
export class LeaderExecutor extends Executor {
  /** Keys that the reads of transactions have found and missed. Some clients send every cached read in one. */
  readonly lookups = { found: 0, missed: 0 };
  protected readonly budget = new CommandBudget(this.keyspace, false);
  readonly #scans = new ReadView(this.keyspace, this.budget);
  readonly evictor = new Evictor(this.keyspace, this.budget);
  readonly #reserve = new WorkerReserve(this.keyspace, this.budget);
  protected override readonly allowance = new WakeAllowance();
  #memberBytesMax = 0;
  #evictionBytes: number | undefined;
  /** Blocked commands that have exceeded the disk space of an entry, or met damage. */
  readonly #failed = new WeakMap<Command, Reply>();

  /** The keyspace must record its changes and their inverses from now on. Without a configuration for eviction, its settings stay as they are. */
  beginEntry({ timeMs, dataBytesMax, hasTick, eviction: configured, evictionBytes }: EntryStart): void {
    const { keyspace } = this;
    this.#memberBytesMax = dataBytesMax;
    this.#evictionBytes = evictionBytes;
    if (configured && keyspace.eviction.origin !== configured.origin) this.changeEviction(configured);
    this.budget.dataBytesMax = this.#limitOf(keyspace.eviction);
    this.beginOperation(false);
    this.expire(timeMs, hasTick);
    for (const key of keyspace.waiters.takePostponed(keyspace.nowMs))
      keyspace.waiters.keyChanged(
        key,
        unlessDamaged(null, () => keyspace.find(key)?.type ?? null),
      );
    if (!hasTick || keyspace.expiry.isPaused) return;
    sweepNext(keyspace);
    if (keyspace.eviction.isEnabled) this.evictor.onTick();
  }

  #limitOf(settings: EvictionSettings): number {
    return settings.limit(this.#memberBytesMax, this.#evictionBytes);
  }

  /** Choosing a policy must not evict all data that doesn't fit into memory. Then the limit stays, as `maxmemory`. */
  protected override changeEviction(settings: EvictionSettings): void {
    const { eviction, dataBytes } = this.keyspace;
    const bytesMax = this.#limitOf(eviction);
    const wouldShrink = settings.bytesMax === 0 && this.#limitOf(settings) < Math.min(bytesMax, dataBytes);
    super.changeEviction((wouldShrink ? settings.with(JSON.stringify({ bytesMax })) : null) ?? settings);
  }

  override run(operation: Operation, isWanted?: (reply: Reply) => boolean): Reply {
    const { eviction } = this.keyspace;
    this.budget.dataBytesMax = this.#limitOf(eviction);
    if (operation.type !== 'transaction') return this.#runWithRoom(operation, isWanted);
    const lookups = { ...this.lookups };
    const reply = this.#runWithRoom(operation, isWanted);
    if (reply === COLD) Object.assign(this.lookups, lookups);
    return reply;
  }

  #runWithRoom(operation: Operation, isWanted?: (reply: Reply) => boolean): Reply {
    if (!this.keyspace.eviction.isEnabled || operation.type === 'eviction') return super.run(operation, isWanted);
    // A chunk of a move that finds no room ends the attempt.
    const neededBytes = operation.type === 'shard' && operation.step.type === 'chunk' ? operation.payload.length : 0;
    const reply = this.evictor.around(() => super.run(operation, isWanted), neededBytes);
    this.serveWaiters();
    return reply;
  }

  /** Runs operations without recording them, and without limits or upkeep. The state gets a hash that no other history has. */
  runOffline(index: number, operations: readonly OfflineOperation[]): void {
    const { keyspace } = this;
    keyspace.beginChanges();
    keyspace.index = index;
    keyspace.hash.add(index);
    this.attach();
    for (const operation of operations) {
      keyspace.hash.add(crc32(operation.payload));
      super.run(operation);
    }
  }

  /** Like `run`, for a direct write. */
  runDirect(call: DirectCall, out: ReplySink): boolean {
    this.budget.dataBytesMax = this.#limitOf(this.keyspace.eviction);
    const { keyspace, budget } = this;
    const { isPatient } = keyspace.readAhead;
    if (isPatient) this.serveWaiters();
    this.beginOperation(false);
    const evicts = this.keyspace.eviction.isEnabled;
    if (evicts) this.evictor.begin();
    const hasRun = isPatient
      ? keyspace.attempt(() => writeDirectly(keyspace, call, out, budget))
      : writeDirectly(keyspace, call, out, budget);
    if (hasRun !== true) return false;
    this.serveWaiters();
    if (!evicts) return true;
    this.evictor.repay();
    this.serveWaiters();
    return true;
  }

  /** Like `run`, for a script that takes long. Nothing else may use the keyspace until it has ended, or the entry is undone. */
  start(script: Command): PausedScript {
    this.beginOperation(false);
    this.evictor.begin();
    const savepoint = this.keyspace.savepoint();
    const started: PausableRun[] = [];
    this.budget.onPausableRun = (run) => started.push(run);
    let early: Reply;
    try {
      early = this.calls.enter(script) ?? this.runCommand(script);
    } finally {
      this.budget.onPausableRun = null;
    }
    return () => {
      const result = started[0]?.resume();
      if (result === null) return null;
      const reply = this.#end(savepoint, result ? this.budget.endScript(result) : early);
      if (this.keyspace.eviction.isEnabled) this.evictor.repay();
      this.serveWaiters();
      return reply;
    };
  }

  protected beginOperation(isServingWaiter: boolean): void {
    this.keyspace.beginOperation(isServingWaiter);
    this.keyspace.mayStream = false;
    this.budget.reset();
    this.#reserve.beginOperation();
  }

  protected override runCommand(command: Command, mayWait = false): Reply {
    const { action, definition } = command;
    const addsData = action.type === 'write' && action.grows && !definition.isScript && !this.keyspace.isServingWaiter;
    if (addsData && this.keyspace.entrySpace.room.isFull) return (this.budget.stop ??= DISK_FULL);
    if (!this.#reserve.isNeeded) return super.runCommand(command, mayWait);
    return this.#reserve.lend(command, () => super.runCommand(command, mayWait));
  }

  /** The operation that has woken it isn't to blame. That runs again, and the blocked command then gets the error. */
  protected override runWaiter(waiter: Waiter): Reply {
    try {
      return this.#failed.get(waiter.command) ?? super.runWaiter(waiter);
    } catch (error) {
      if (error instanceof PageDamagedError) {
        this.#failed.set(waiter.command, damagedDisk(error));
        throw new WaiterMetDamage(error.page, error.stamp, error.reason);
      }
      if (!(error instanceof NoSpaceForEntry && error.isTooLarge)) throw error;
      this.#failed.set(waiter.command, NO_DISK_FOR_CHANGE);
      throw new NoSpaceForEntry(false);
    }
  }

  protected override runWithoutRoom(commands: QueuedCommands, bytes: number): Reply {
    if (!this.#reserve.mayCover(commands, bytes)) return TRANSACTION_OUT_OF_MEMORY;
    const savepoint = this.keyspace.savepoint();
    this.budget.hasHeadroom = true;
    const reply = this.runQueued(commands);
    if (reply.type === 'error' || this.#reserve.covers(commands)) return reply;
    this.keyspace.rollBack(savepoint);
    return TRANSACTION_OUT_OF_MEMORY;
  }

  protected runAlone(command: Command): Reply {
    return command.definition.isScript
      ? this.#end(this.keyspace.savepoint(), this.runCommand(command))
      : this.runCommand(command);
  }

  protected runQueued(commands: QueuedCommands): Reply {
    const savepoint = this.keyspace.savepoint();
    this.budget.hasHeadroom ||= this.budget.hasRoom(0);
    const replies: Reply[] = [];
    let reply: Reply | undefined;
    try {
      this.#runEach(commands, replies);
      reply = this.#end(savepoint, arrayReply(replies));
    } finally {
      // A streamed reply holds a fork.
      if (reply?.type !== 'array') releaseReply(arrayReply(replies));
    }
    return reply.type === 'error' ? errorReply(`EXECABORT Transaction discarded because of: ${reply.message}`) : reply;
  }

  #runEach(commands: QueuedCommands, replies: Reply[]): void {
    const { budget } = this;
    for (const command of commands) {
      if (command.action.type === 'read')
        for (const key of command.keys) this.lookups[this.keyspace.find(key) ? 'found' : 'missed'] += 1;
      this.keyspace.mayStream = command.action.type === 'read' && !command.definition.isScript;
      const reply = this.runCommand(command);
      this.keyspace.mayStream = false;
      replies.push(reply);
      if (reply.type === 'error' && LIMIT_ERRORS.has(reply)) budget.stop ??= reply;
      if (replies.length < commands.length) budget.checkChanges();
      if (budget.stop) return;
    }
  }

  #end(savepoint: Savepoint, reply: Reply): Reply {
    const { stop } = this.budget;
    if (stop) this.keyspace.rollBack(savepoint);
    return stop ?? reply;
  }

  /** Until a script has changed something, it gets the errors of limits, as it gets OOM in Redis. */
  protected runForScript(words: CommandArguments, database: number, isReadOnly: boolean): Reply {
    const { budget, keyspace } = this;
    budget.checkChanges();
    const command = budget.stop ?? this.calls.prepare(words, database, isReadOnly, keyspace.featureLevel);
    if (command.type !== 'command') return command;
    // The attempt is lost anyway. Skipping the write lets it find further cold keys.
    if (command.action.type === 'write' && !keyspace.readAhead.hasKeys(command)) return integerReply(0);
    // A producer's script often begins with a counter, which must not open the reserve for its job.
    budget.hasHeadroom ||= keyspace.hasChanged && (!budget.usesReserve || this.#reserve.hasDrained);
    const reply = budget.withOwnReply(() => this.runCommand(command));
    if (reply.type === 'error' && MEMORY_ERRORS.has(reply)) budget.onNoMemory();
    if (reply.type === 'error' && keyspace.hasChanged && LIMIT_ERRORS.has(reply)) budget.stop = reply;
    return reply;
  }

  protected override directForScript(words: Words, out: ReplySink, script: ScriptAccess): boolean {
    const { budget, keyspace } = this;
    const call = this.calls.prepareDirect(words, script);
    if (!call || !keyspace.readAhead.hasKeyOf(call)) return false;
    budget.checkChanges();
    if (budget.stop) return false;
    const { isWrite } = call.command;
    const hasRun = isWrite ? writeDirectly(keyspace, call, out, budget) : readDirectly(keyspace, call, out, keyspace.nowMs, null);
    if (hasRun) this.calls.ranDirectly(call);
    return hasRun;
  }

  protected runRead(action: ReadAction): Reply {
    const before = this.budget.replyElements;
    const reply = action.run(this.keyspace);
    // Some replies aren't counted while they are built, and a transaction could repeat them any number of times.
    const uncounted = 'items' in reply ? reply.items.length - (this.budget.replyElements - before) : 0;
    return uncounted <= 0 || this.budget.spendReplyBytes(0, uncounted) ? reply : REPLY_TOO_LONG;
  }

  protected runScan({ run }: ScanAction, { database }: Command): Reply {
    return run(this.#scans.begin(database, this.keyspace.nowMs));
  }

  protected countCommand({ arguments: words }: Command): void {
    let bytes = 0;
    for (const { length } of words) bytes += length;
    this.keyspace.pace.count(words.length + Math.floor(bytes / BYTES_PER_ELEMENT));
  }

  protected hasRoomFor(command: Command, grows: boolean): boolean {
    if (!grows) return true;
    const bytes = sentBytesMax(command);
    // The member has reserved the memory for any other argument.
    const hasLongName = bytes > LONG_ARGUMENT_BYTES_MIN && command.arguments.some((_, at) => isLongName(command, at));
    return this.budget.hasRoom(bytes) && !(hasLongName && !this.budget.hasMemory(bytes / 2));
  }
}

/** See `runWaiter`. */
export class WaiterMetDamage extends PageDamagedError {}
