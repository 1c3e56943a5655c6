/**
 * Applies committed entries (rule S15: applying never fails). The same batches lead to the same replies, state and hash on every
 * member. Time comes from the batches and never runs backwards (rule S13). The only exception is a read: TTL uses the time at
 * which it runs.
 */
import { crc32 } from 'node:zlib';
import { arrayReply, errorReply, integerReply, NULL, NULL_ARRAY, OK } from '../shared/reply.ts';
import type { Reply } from '../shared/reply.ts';
import type { Announcement, WaiterId } from './announcement.ts';
import { decodeBatch } from './batch-codec.ts';
import { BLOCKED, Command, mayWait, readWaitOf, sentBytesMax, waitOf } from './command.ts';
import type { CommandArguments, KeyspaceView, ScanAction } from './command.ts';
import { prepareCommand } from './command-table.ts';
import { onlyReads } from './reading-scripts.ts';
import { NOT_IN_SCRIPT, UNKNOWN_IN_SCRIPT } from './commands/scripts.ts';
import { OUT_OF_MEMORY, SCRIPT_WALK_TOO_LONG, UNBLOCKED, WALK_TOO_LONG, WRONG_TYPE } from './errors.ts';
import type { Key } from './key.ts';
import { Keyspace } from './keyspace.ts';
import {
  TRANSACTION_BYTES_MAX,
  EXPIRIES_PER_ENTRY_MAX,
  EXPIRIES_PER_TICK_MAX,
  KEY_STEPS,
  WALK_STEPS_PER_ENTRY_MAX,
} from './limits.ts';
import { ReadView } from './moment-view.ts';
import type { ReadCounts } from './moment-view.ts';
import { NotifiedEvents } from './notifications.ts';
import type { Operation, InterleavedReads, StopWaitingOperation, TransactionOperation } from './operation.ts';
import { keyspaceChunks } from './snapshot.ts';
import type { Waiter } from './waiters.ts';
import type { Value } from './value.ts';
import { ScanBudget } from './walk.ts';

/** The feature level of a new cluster (rule S16). */
const FIRST_FEATURE_LEVEL = 1;

const NOT_A_READ = errorReply('ERR this command changes the keyspace');
const WRONG_ARITY_IN_SCRIPT = errorReply('ERR Wrong number of args calling Redis command from script');
const WRITE_IN_READ_ONLY_SCRIPT = errorReply('ERR Write commands are not allowed from read-only scripts.');

/** The largest deadline that a snapshot can store, because it stores the deadline plus one. */
const LAST_DEADLINE_MS = Number.MAX_SAFE_INTEGER - 1;
const TOO_MANY_WAIT = errorReply('ERR too many keys that blocked commands wait for');

/** If at least this much space is left, no single command can exceed the limit (rule S17). */
const ROOM_FOR_ANY_COMMAND = 4 * TRANSACTION_BYTES_MAX;

export interface KeyContent {
  readonly database: number;
  readonly key: Buffer;
  readonly value: Value;
  /** Milliseconds since the Unix epoch; null if the key doesn't expire. */
  readonly deadlineMs: number | null;
}

export class StateMachine {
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
  #isInScript = false;

  constructor(featureLevel = FIRST_FEATURE_LEVEL, keyspace = new Keyspace()) {
    this.#featureLevel = featureLevel;
    this.#keyspace = keyspace;
    keyspace.runForScript = (words, database, isReadOnly) =>
      this.#callFromScript(words, database, isReadOnly, (command) => this.#runCommand(command));
  }

  /** Log time in milliseconds since the Unix epoch; 0 before the first batch. */
  get timeMs(): number {
    return this.#keyspace.nowMs;
  }

  get featureLevel(): number {
    return this.#featureLevel;
  }

  /** Accounted size of all keys and values (rule S17); the same on every member. */
  get dataBytes(): number {
    return this.#keyspace.dataBytes;
  }

  /** Number of keys in all databases, including expired keys that weren't removed yet. */
  get keys(): number {
    return this.#keyspace.size;
  }

  get keysWithDeadline(): number {
    return this.#keyspace.keysWithDeadline;
  }

  /** The databases with keys. */
  get databases(): readonly { readonly number: number; readonly keys: number; readonly keysWithDeadline: number }[] {
    const used = this.#keyspace.databases.filter(({ records }) => records.size > 0);
    return used.map(({ number, records, deadlines }) => ({
      number,
      keys: records.size,
      keysWithDeadline: deadlines.size,
    }));
  }

  /** What the last entry announced to other clients. */
  get announcements(): readonly Announcement[] {
    return this.#keyspace.announcements;
  }

  /** The value of `notify-keyspace-events`. */
  get notifiedEvents(): NotifiedEvents {
    return this.#keyspace.notifiedEvents;
  }

  /** Whether a blocked command is still waiting. */
  isWaiting(waiter: WaiterId): boolean {
    return this.#keyspace.waiters.get(waiter) !== undefined;
  }

  /** Whether commands are blocked that clients of an earlier process of this member have sent. */
  hasEarlierWaiters(member: string, process: number): boolean {
    for (const { id } of this.#keyspace.waiters.all()) if (id.member === member && id.process !== process) return true;
    return false;
  }

  /** The members whose clients have blocked commands. */
  get waitingMembers(): ReadonlySet<string> {
    return new Set([...this.#keyspace.waiters.all()].map(({ id }) => id.member));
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
    switch (operation.type) {
      case 'command':
        return this.#runCommand(operation);
      case 'transaction':
        return this.#runTransaction(operation);
      case 'tick':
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
    }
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

  readonly #tryWaiter = (waiter: Waiter): boolean => {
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
    if (action.type === 'read' && action.wholeKeyspace) return this.#runWalk(action, command);
    this.#keyspace.removeExpiredAmong(keys);
    if (!this.#keyspace.haveType(keys, definition.valueType)) return WRONG_TYPE;
    if (action.type === 'read') return action.run(this.#keyspace);
    if (action.grows && !this.#hasRoomFor(command)) return OUT_OF_MEMORY;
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
    const wasInScript = this.#isInScript;
    this.#isInScript = true;
    const reply = run(prepared);
    this.#isInScript = wasInScript;
    return reply;
  }

  #viewOf(database: number, nowMs: number, walk: ScanBudget, counts: ReadCounts, replyBytesMax?: number): ReadView {
    const runForScript: KeyspaceView['callFromScript'] = (words, selected, isReadOnly) =>
      this.#callFromScript(words, selected, isReadOnly, ({ action, keys, definition }) => {
        if (action.type !== 'read') return action.type === 'invalid' ? action.reply : NOT_A_READ;
        if (!this.#keyspace.haveType(keys, definition.valueType)) return WRONG_TYPE;
        return action.run(selected === database ? view : this.#viewOf(selected, nowMs, walk, counts));
      });
    const view: ReadView = new ReadView(this.#keyspace, database, nowMs, walk, counts, runForScript, replyBytesMax);
    return view;
  }

  /** The limit is part of the entry, so every member decides the same (rule S17). */
  #hasRoomFor(command: Command): boolean {
    return this.#keyspace.hasRoom(ROOM_FOR_ANY_COMMAND) || this.#keyspace.hasRoom(sentBytesMax(command));
  }

  /** Uses a separate view, so that what the command reads doesn't count towards the limits of the commands after it. */
  #runWalk({ run }: ScanAction, command: Command): Reply {
    const walk = this.#isInScript ? (this.#scriptWalk ??= new ScanBudget(WALK_STEPS_PER_ENTRY_MAX)) : this.#walk;
    if (!walk) return NULL;
    const tooLong = this.#isInScript ? SCRIPT_WALK_TOO_LONG : WALK_TOO_LONG;
    // Preparing a pattern takes time even if no key is compared with it.
    for (const argument of command.arguments) if (!walk.step(argument.length * KEY_STEPS)) return tooLong;
    const counts = { answered: 0, found: 0, missed: 0, sharedBytes: 0 };
    const reply = run(this.#viewOf(command.database, this.#keyspace.nowMs, walk, counts));
    return walk.canContinue ? reply : tooLong;
  }

  /**
   * Runs all commands without interruption, or none if a watched key has changed. As in Redis, an error doesn't undo the other
   * commands.
   */
  #runTransaction({ watches, commands }: TransactionOperation): Reply {
    this.#keyspace.removeExpiredAmong(watches.map(({ key }) => key));
    if (watches.some(({ key, modRevision }) => this.#keyspace.modRevision(key) !== modRevision)) return NULL_ARRAY;
    return arrayReply(commands.map((command) => this.#runCommand(command)));
  }

  /**
   * Answers a read without changing the state.
   *
   * @param nowMs the current time, from which TTL is computed
   * @param replyBytesMax a longer reply is replaced by REPLY_TOO_LONG; scripts ignore it
   */
  read({ action, keys, definition, database }: Command, nowMs: number, replyBytesMax?: number): Reply {
    if (action.type === 'invalid') return action.reply;
    if (action.type === 'write') return NOT_A_READ;
    if (!this.#keyspace.haveType(keys, definition.valueType)) return WRONG_TYPE;
    this.#reads.answered += 1;
    const walk = new ScanBudget();
    const reply = action.run(this.#viewOf(database, nowMs, walk, this.#reads, replyBytesMax));
    this.#stepsWalked += walk.steps;
    return reply;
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

  /**
   * Whether the read involves a key that has expired by now. If so, log time must advance before the read is answered (rule S13).
   */
  mustTickFirst({ action, keys, definition }: Command, nowMs: number): boolean {
    const next = this.#keyspace.deadlineAfter(this.timeMs);
    if (next === null || next > nowMs) return false;
    if (action.type !== 'read') return false;
    // A script can read keys that it doesn't name.
    return (
      action.wholeKeyspace ||
      definition.categories.includes('scripting') ||
      keys.some((key) => this.#keyspace.expiresBefore(key, nowMs))
    );
  }

  /**
   * For WATCH: whether one of the keys has expired and wasn't removed yet. It must be removed before WATCH records the keys'
   * revisions. Otherwise its later removal would count as a change.
   */
  mustTickBeforeWatch(keys: readonly Key[], nowMs: number): boolean {
    return keys.some((key) => this.#keyspace.containsExpired(key, nowMs));
  }

  /** Whether EVALSHA can run this script like EVALSHA_RO. */
  onlyReads(sha: string): boolean {
    return onlyReads(this.#keyspace.scripts, sha);
  }

  /** The earliest deadline of all keys and blocked commands, which may be in the past. */
  nextDeadlineMs(): number | null {
    const [key, waiter] = [this.#keyspace.deadlineAfter(-1), this.#keyspace.waiters.nextDeadlineMs()];
    return key === null || waiter === null ? (key ?? waiter) : Math.min(key, waiter);
  }

  /** For WATCH: the revision of the key's last write, deletion, expiry or flush, whether or not the key exists (rule S14). */
  modRevision(key: Key): number {
    return this.#keyspace.modRevision(key);
  }

  /** All keys with their values, except those that had expired by the last entry. */
  *contents(): Generator<KeyContent, void, undefined> {
    const copy = this.#keyspace.clone();
    for (const { number } of copy.databases) {
      for (const { key, value, deadlineMs } of copy.entriesFrom(number, 0, new ScanBudget()))
        yield { database: number, key, value, deadlineMs };
    }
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
