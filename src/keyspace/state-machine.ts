/**
 * Applies committed entries (rule S15: applying never fails). The same batches lead to the same replies, state and hash on every
 * member. Time comes from the batches and never runs backwards (rule S13). The only exception is a read: TTL uses the time at
 * which it runs.
 */
import { crc32 } from 'node:zlib';
import { arrayReply, errorReply, integerReply, NULL, NULL_ARRAY, OK } from '../shared/reply.ts';
import type { Reply } from '../shared/reply.ts';
import type { WaiterId } from './announcement.ts';
import { decodeBatch } from './batch-codec.ts';
import { BLOCKED, Command, mayWait, readWaitOf, sentBytesMax, waitOf } from './command.ts';
import type { CommandArguments, KeyspaceView, ScanAction } from './command.ts';
import { prepareCommand } from './command-table.ts';
import { NOT_IN_SCRIPT, UNKNOWN_IN_SCRIPT } from './commands/scripts.ts';
import {
  LIMIT_ERRORS,
  OUT_OF_MEMORY,
  READING_SCRIPT_TOO_LONG,
  REPLY_TOO_LONG,
  SCRIPT_WALK_TOO_LONG,
  SKIPPED_AFTER_LIMIT,
  TOO_MANY_WAIT,
  TRANSACTION_OUT_OF_MEMORY,
  UNBLOCKED,
  WALK_TOO_LONG,
  WRONG_TYPE,
} from './errors.ts';
import type { Key } from './key.ts';
import { Keyspace } from './keyspace.ts';
import {
  EXPIRIES_PER_ENTRY_MAX,
  EXPIRIES_PER_TICK_MAX,
  KEY_STEPS,
  READING_SCRIPT_WALK_STEPS_MAX,
  TRANSACTION_BYTES_MAX,
  SCRIPT_SKIPPED_KEY_STEPS,
  WALK_STEPS_PER_ELEMENT,
  WALK_STEPS_PER_ENTRY_MAX,
  WASTED_REPLIES_MAX,
} from './limits.ts';
import { ReadView } from './moment-view.ts';
import type { ReadCounts } from './moment-view.ts';
import { NotifiedEvents } from './notifications.ts';
import type { Operation, ShardOperation, InterleavedReads, StopWaitingOperation, TransactionOperation } from './operation.ts';
import { commandRefusal, scriptRefusal, slotOfOperation, slotRefusal } from './shard/refusals.ts';
import { applyShardStep } from './shard/steps.ts';
import { keyspaceChunks } from './snapshot.ts';
import { StateFacts } from './state-facts.ts';
import type { Waiter } from './waiters.ts';
import { ScanBudget } from './walk.ts';

/** The feature level of a new cluster (rule S16). */
const FIRST_FEATURE_LEVEL = 1;

const NOT_A_READ = errorReply('ERR this command changes the keyspace');
const WRONG_ARITY_IN_SCRIPT = errorReply('ERR Wrong number of args calling Redis command from script');
const WRITE_IN_READ_ONLY_SCRIPT = errorReply('ERR Write commands are not allowed from read-only scripts.');

/** The largest deadline that a snapshot can store, because it stores the deadline plus one. */
const LAST_DEADLINE_MS = Number.MAX_SAFE_INTEGER - 1;

/** If at least this much space is left, no single command can exceed the limit (rule S17). */
const ROOM_FOR_ANY_COMMAND = 4 * TRANSACTION_BYTES_MAX;

export class StateMachine extends StateFacts {
  readonly #keyspace: Keyspace;
  #featureLevel: number;
  readonly #reads: ReadCounts = { answered: 0, found: 0, missed: 0, sharedBytes: 0 };
  #stepsWalked = 0;
  /** Counts the steps of all transactions in the current entry; null if nobody waits for their replies. */
  #walk: ScanBudget | null = null;
  /**
   * Counts the steps of scans in the scripts of the current operation, so that they don't fail because of other clients. Every member
   * runs these scans, because scripts depend on the replies.
   */
  #scriptWalk: ScanBudget | null = null;
  /** The current operation or read. With several shards, its scripts must not leave its slot. */
  #operation: Operation = { type: 'tick' };
  /** Null until it is needed. */
  #slot: number | null = null;
  /** Replies to the scripts of the current operation or read that were too long. */
  #wastedReplies = 0;
  /** Calls of scripts that would have failed with several shards. A statistic, not part of the state. */
  crossSlotCalls = 0;

  constructor(featureLevel = FIRST_FEATURE_LEVEL, keyspace = new Keyspace()) {
    super(keyspace);
    this.#featureLevel = featureLevel;
    this.#keyspace = keyspace;
    keyspace.runForScript = (words, database, isReadOnly) =>
      this.#callFromScript(words, database, isReadOnly, (command) => this.#runPart(command));
  }

  get featureLevel(): number {
    return this.#featureLevel;
  }

  /** Statistics since this state was created, restored or cloned. They may differ between members. */
  get counts(): { readonly expiredKeys: number; readonly hits: number; readonly misses: number } {
    return { expiredKeys: this.#keyspace.expiredKeys, hits: this.#reads.found, misses: this.#reads.missed };
  }

  /** Steps taken by reads that scan the keyspace, since this state was created, restored or cloned. */
  get scanSteps(): number {
    return this.#stepsWalked;
  }

  /** Bytes of long values that the replies of reads have shared with the state since then. */
  get sharedBytes(): number {
    return this.#reads.sharedBytes;
  }

  /** 16 hex digits; equal on all members that have applied the same entries (rule S15). */
  get stateHash(): string {
    return this.#keyspace.hash.toString();
  }

  /**
   * Applies an entry of kind `command`.
   *
   * @param index the entry's index, which must be greater than that of the last applied entry
   * @param payload the result of `encodeBatch`; it is not kept
   * @param isAnswered whether a client gets the replies. If not, as on followers and during a replay, commands that only scan keys
   * don't run
   * @param batch what `payload` encodes. The leader still has it, which saves decoding and parsing its commands again.
   * @returns one reply for each operation and for each read between them, in order
   * @throws MalformedBytesError if the payload is not a batch; the state is then unchanged
   */
  apply(
    index: number,
    payload: Uint8Array,
    isAnswered = false,
    reads: InterleavedReads = [],
    batch = decodeBatch(payload),
  ): Reply[] {
    const { timeMs, dataBytesMax, operations } = batch;
    this.#keyspace.beginEntry(index, timeMs, dataBytesMax);
    this.#walk = isAnswered ? new ScanBudget(WALK_STEPS_PER_ENTRY_MAX) : null;
    this.#keyspace.hash.add(index);
    this.#keyspace.hash.add(crc32(payload));
    const hasTick = operations.some(({ type }) => type === 'tick');
    this.#keyspace.removeExpired(hasTick ? EXPIRIES_PER_TICK_MAX : EXPIRIES_PER_ENTRY_MAX);
    for (const waiter of this.#keyspace.waiters.dueAt(this.timeMs)) this.#serve(waiter, NULL_ARRAY);
    const replies: Reply[] = [];
    for (const operation of operations) {
      this.#answerReads(reads, replies);
      replies.push(this.#run(operation));
      this.#serveWaiters();
    }
    this.#answerReads(reads, replies);
    return replies;
  }

  /** The listener is called during `apply`, as soon as an entry turns out to be slow. It must not use the state. */
  onSlowEntry(listener: () => void): void {
    this.#keyspace.onSlowEntry = listener;
  }

  /** Answers the reads that follow the last reply. */
  #answerReads(reads: InterleavedReads, replies: Reply[]): void {
    while (replies.length < reads.length) {
      const read = reads[replies.length];
      if (!read) return;
      replies.push(this.read(read, this.timeMs));
    }
  }

  #run(operation: Operation): Reply {
    this.#keyspace.beginOperation();
    this.#scriptWalk = null;
    const refusal = this.#enterSlotOf(operation);
    if (refusal) return refusal;
    switch (operation.type) {
      case 'command':
        return this.#runCommand(operation);
      case 'transaction':
        return this.#runTransaction(operation);
      case 'tick':
        return OK;
      case 'forget-history':
        this.#keyspace.forgetHistory();
        return OK;
      case 'raise-feature-level':
        this.#featureLevel = Math.max(this.#featureLevel, operation.level);
        this.#keyspace.hash.add(this.#featureLevel);
        return integerReply(this.#featureLevel);
      case 'blocking':
        return this.#runBlocking(operation.command, operation.waiter);
      case 'stop-waiting':
        return this.#stopWaiting(operation);
      case 'forget-waiters':
        for (const waiter of [...this.#keyspace.waiters.all()]) {
          const { member, process } = waiter.id;
          if (member !== operation.member || process === operation.currentProcess) continue;
          this.#keyspace.waiters.remove(waiter);
          this.#keyspace.announce({ type: 'forgotten', waiter: waiter.id });
        }
        return OK;
      case 'notify-events':
        this.#keyspace.notifiedEvents = NotifiedEvents.parse(operation.flags) ?? this.#keyspace.notifiedEvents;
        return OK;
      case 'shard':
        return this.#runShardStep(operation);
      case 'space':
        return this.#keyspace.spaces.apply(operation, this.#keyspace, this.#walk !== null);
    }
  }

  /** Returns the reply if this shard must not run the operation (rule S25). */
  #enterSlotOf(operation: Operation): Reply | null {
    const { shard } = this.#keyspace;
    this.#operation = operation;
    this.#slot = null;
    this.#wastedReplies = 0;
    return shard?.isSharded ? slotRefusal(shard, (this.#slot = slotOfOperation(operation))) : null;
  }

  /** Whether the command's slot is no longer served here, or it has several. */
  refuses(command: Command): boolean {
    return this.#enterSlotOf(command) !== null;
  }

  #runShardStep({ step, payload }: ShardOperation): Reply {
    const before = this.shard;
    const reply = applyShardStep(this.#keyspace, step, payload);
    if (this.shard?.served === before?.served && this.shard?.isSharded === before?.isSharded) return reply;
    for (const waiter of [...this.#keyspace.waiters.all()]) {
      const refusal = this.#enterSlotOf(waiter.command);
      if (refusal) this.#serve(waiter, refusal);
    }
    this.#keyspace.announce({ type: 'slots' });
    return reply;
  }

  #runBlocking(command: Command, id: WaiterId): Reply {
    const reply = this.#runCommand(command, true);
    if (reply !== BLOCKED) return reply;
    if (!this.#keyspace.waiters.hasRoomFor(command)) return TOO_MANY_WAIT;
    const { timeoutMs } = waitOf(command);
    const deadlineMs = timeoutMs === 0 ? null : Math.min(this.timeMs + timeoutMs, LAST_DEADLINE_MS);
    this.#keyspace.waiters.add({ id, command: command.kept(), deadlineMs });
    return BLOCKED;
  }

  /** Runs blocked commands whose keys have changed. They may change further keys, as BLMOVE does. */
  #serveWaiters(): void {
    this.#keyspace.waiters.serveChanged(this.#tryWaiter);
  }

  readonly #tryWaiter = (waiter: Waiter, changed: Key): boolean => {
    if (waitOf(waiter.command).endsAt?.(this.#keyspace, changed) === false) return false;
    this.#keyspace.beginOperation(true);
    const reply = this.#runCommand(waiter.command, true);
    if (reply !== BLOCKED) this.#serve(waiter, reply);
    return reply !== BLOCKED;
  };

  #serve(waiter: Waiter, reply: Reply): void {
    this.#keyspace.waiters.remove(waiter);
    this.#keyspace.announce({ type: 'served', waiter: waiter.id, reply });
  }

  /** CLIENT UNBLOCK returns whether the client was blocked. */
  #stopWaiting({ waiter: id, reply }: StopWaitingOperation): Reply {
    const waiter = this.#keyspace.waiters.get(id);
    if (!waiter) return integerReply(0);
    if (reply === 'none') this.#keyspace.waiters.remove(waiter);
    else this.#serve(waiter, reply === 'error' ? UNBLOCKED : NULL_ARRAY);
    return integerReply(1);
  }

  /** @param mayWait if false, a command that would have to wait returns its `nothing` reply */
  #runCommand(command: Command, mayWait = false): Reply {
    const { action, keys, definition } = command;
    if (action.type === 'invalid') return action.reply;
    const refusal = this.#keyspace.shard?.isSharded && commandRefusal(command);
    if (refusal) return refusal;
    this.#keyspace.countCommand(command.arguments.length);
    if (action.type === 'read' && action.wholeKeyspace) return this.#runWalk(action, command);
    this.#keyspace.removeExpiredAmong(keys);
    if (!this.#keyspace.haveType(keys, definition.valueType)) return WRONG_TYPE;
    if (action.type === 'read') return this.#keyspace.runRead(action, this.#keyspace);
    if (action.grows && !this.#hasRoomFor(command)) return OUT_OF_MEMORY;
    if (this.#keyspace.isInScript && command.keys.length > 0 && !this.#keyspace.mayScriptWrite) return OUT_OF_MEMORY;
    const reply = action.run(this.#keyspace);
    return reply === BLOCKED && !mayWait ? waitOf(command).nothing : reply;
  }

  /** @param run runs a command that was checked */
  #callFromScript(words: CommandArguments, database: number, isReadOnly: boolean, run: (command: Command) => Reply): Reply {
    const prepared = prepareCommand(words, this.#featureLevel, database);
    if (prepared.type === 'unknown') return UNKNOWN_IN_SCRIPT;
    if (prepared.type === 'wrong-arity') return WRONG_ARITY_IN_SCRIPT;
    if (prepared.type === 'invalid') return prepared.reply;
    if (prepared.definition.flags.includes('noscript')) return NOT_IN_SCRIPT;
    if (isReadOnly && prepared.action.type === 'write') return WRITE_IN_READ_ONLY_SCRIPT;
    // Other blocking commands reply as if they had timed out.
    if (prepared.definition.name.startsWith('xread') && mayWait(prepared))
      return errorReply(`ERR ${words[0]?.toString('latin1')} command is not allowed with BLOCK option from scripts`);
    const refusal = scriptRefusal(prepared, (this.#slot ??= slotOfOperation(this.#operation)));
    if (refusal && this.#keyspace.shard?.isSharded) return refusal;
    if (refusal) this.crossSlotCalls += 1;
    if (this.#wastedReplies >= WASTED_REPLIES_MAX) return REPLY_TOO_LONG;
    this.#keyspace.isInScript = true;
    const reply = run(prepared);
    this.#keyspace.isInScript = false;
    if (reply === REPLY_TOO_LONG) this.#wastedReplies += 1;
    return reply;
  }

  #viewOf(database: number, nowMs: number, walk: ScanBudget, counts: ReadCounts, replyBytesMax?: number): ReadView {
    const runForScript: KeyspaceView['callFromScript'] = (words, selected, isReadOnly) =>
      this.#callFromScript(words, selected, isReadOnly, ({ action, keys, definition }) => {
        if (walk.steps > READING_SCRIPT_WALK_STEPS_MAX) return READING_SCRIPT_TOO_LONG;
        if (action.type !== 'read') return action.type === 'invalid' ? action.reply : NOT_A_READ;
        if (!this.#keyspace.haveType(keys, definition.valueType)) return WRONG_TYPE;
        return action.run(view);
      });
    const view: ReadView = new ReadView(this.#keyspace, database, nowMs, walk, counts, runForScript, replyBytesMax);
    return view;
  }

  /** The limit is part of the entry, so every member decides the same (rule S17). */
  #hasRoomFor(command: Command): boolean {
    return this.#keyspace.hasRoom(ROOM_FOR_ANY_COMMAND) || this.#keyspace.hasRoom(sentBytesMax(command));
  }

  #hasRoomForAll(commands: readonly Command[]): boolean {
    if (this.#keyspace.hasRoom(ROOM_FOR_ANY_COMMAND)) return true;
    const growing = commands.filter(({ action }) => action.type === 'write' && action.grows);
    return growing.length === 0 || this.#keyspace.hasRoom(growing.reduce((bytes, command) => bytes + sentBytesMax(command), 0));
  }

  /** Uses a separate view, so that the command's reply doesn't count towards the limits of the commands after it. */
  #runWalk({ run }: ScanAction, command: Command): Reply {
    const { isInScript } = this.#keyspace;
    const walk = isInScript
      ? (this.#scriptWalk ??= new ScanBudget(WALK_STEPS_PER_ENTRY_MAX, SCRIPT_SKIPPED_KEY_STEPS))
      : this.#walk;
    if (!walk) return NULL;
    const tooLong = isInScript ? SCRIPT_WALK_TOO_LONG : WALK_TOO_LONG;
    const stepsBefore = walk.steps;
    // Preparing a pattern takes time even if no key is compared with it.
    for (const argument of command.arguments) if (!walk.step(argument.length * KEY_STEPS)) return tooLong;
    const counts = { answered: 0, found: 0, missed: 0, sharedBytes: 0 };
    const reply = run(this.#viewOf(command.database, this.#keyspace.nowMs, walk, counts));
    // Only the scans of scripts run on every member, so only they may count as work of the entry.
    if (isInScript) this.#keyspace.countElements(Math.ceil((walk.steps - stepsBefore) / WALK_STEPS_PER_ELEMENT));
    return walk.canContinue ? reply : tooLong;
  }

  /**
   * Runs all commands without interruption, or none if a watched key has changed or the memory is full. As in Redis, an error doesn't undo the other
   * commands.
   */
  #runTransaction({ watches, commands }: TransactionOperation): Reply {
    this.#keyspace.removeExpiredAmong(watches.map(({ key }) => key));
    if (watches.some(({ key, modRevision }) => this.#keyspace.modRevision(key) !== modRevision)) return NULL_ARRAY;
    if (!this.#hasRoomForAll(commands)) return TRANSACTION_OUT_OF_MEMORY;
    return this.#keyspace.beginTransaction() ?? arrayReply(this.#runQueued(commands));
  }

  /** Skips the writes after a command that exceeds a limit. They could delete what that command failed to copy or return. */
  #runQueued(commands: readonly Command[]): Reply[] {
    return commands.map((command) =>
      this.#keyspace.hasExceededLimit && command.action.type === 'write' ? SKIPPED_AFTER_LIMIT : this.#runPart(command),
    );
  }

  /** Runs a command of a transaction or script. */
  #runPart(command: Command): Reply {
    const reply = this.#runCommand(command);
    if (reply.type !== 'error' || !LIMIT_ERRORS.has(reply)) return reply;
    // Outside of scripts, only the member that answers runs a scan, so nothing may depend on its reply.
    const { action } = command;
    if (this.#keyspace.isInScript || action.type !== 'read' || !action.wholeKeyspace) this.#keyspace.hasExceededLimit = true;
    return reply;
  }

  /**
   * Answers a read without changing the state.
   *
   * @param nowMs the current time, from which TTL is computed
   * @param replyBytesMax a longer reply is replaced by REPLY_TOO_LONG; scripts ignore it
   */
  read(command: Command, nowMs: number, replyBytesMax?: number): Reply {
    const { action, keys, definition, database } = command;
    if (action.type === 'invalid') return action.reply;
    if (action.type === 'write') return NOT_A_READ;
    const refusal = this.#enterSlotOf(command) ?? (this.#keyspace.shard?.isSharded && commandRefusal(command));
    if (refusal) return refusal;
    if (!this.#keyspace.haveType(keys, definition.valueType)) return WRONG_TYPE;
    this.#reads.answered += 1;
    const walk = new ScanBudget();
    const reply = action.run(this.#viewOf(database, nowMs, walk, this.#reads, replyBytesMax));
    this.#stepsWalked += walk.steps;
    return reply;
  }

  /** For a restored state: the limit for data, which sizes replies until the next entry brings the leader's. */
  limitReads(dataBytesMax: number): void {
    this.#keyspace.limitReplies(dataBytesMax);
  }

  isStream(key: Key): boolean {
    return this.#keyspace.find(key)?.type === 'stream';
  }

  /** Returns the command that repeats a blocked read after new entries arrive. It doesn't share memory with the client's input. */
  repeated(command: Command): Command {
    const { definition, database } = command;
    const view = this.#viewOf(database, this.timeMs, new ScanBudget(), this.#reads);
    const words = readWaitOf(command).repeated(view);
    return Command.arrived(definition, words, database).kept();
  }

  /** Returns an independent state with the same content, in constant time. */
  clone(): StateMachine {
    return new StateMachine(this.#featureLevel, this.#keyspace.clone());
  }

  /**
   * Encodes the current state in chunks of about SNAPSHOT_CHUNK_BYTES. Entries that are applied in the meantime don't affect it.
   *
   * @param isReusing if true, a chunk is only valid until the next one is requested. This saves garbage of the size of the data
   */
  chunks({ isReusing = false } = {}): Generator<Buffer, void, undefined> {
    return keyspaceChunks(this.#keyspace.clone(), this.#featureLevel, isReusing);
  }
}
