/**
 * MULTI, EXEC, DISCARD, WATCH and UNWATCH of one session. A transaction is one operation that contains the index of each watched
 * key's last change, so that the result depends only on the log (rule S14). If the state of a watched key is uncertain, the
 * transaction aborts.
 */
import type { Command } from '../../../storage/keyspace/commands/command.ts';
import { Key } from '../../../storage/keyspace/keys/key.ts';
import type { WatchedKey } from '../../../storage/keyspace/commands/operation.ts';
import { assert } from '../../../base/assert.ts';
import { NULL_ARRAY, OK, arrayReply, errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { CommandService, Outcome, OutcomeCallback } from '../../../member/calls/command-service.ts';
import { ARGUMENT_MS, BUSY_NOTICE_MS } from '../../../member/settings/limits.ts';
import { COMMANDS_BETWEEN_REPORTS, reportVisits } from '../../../storage/keyspace/commands/queued-commands.ts';
import type { ClientState } from './client-state.ts';
import type { SessionEnvironment } from '../server-commands/local-command.ts';
import { outcomeReply } from '../../../member/calls/outcome-reply.ts';
import type { Phase } from './pipeline-window.ts';
import { Transaction, WatchSet, WATCHED_KEYS_MAX } from './transaction.ts';
import { commandBytes } from '../../../storage/keyspace/commands/command.ts';
import type { QueuedCommands } from '../../../storage/keyspace/commands/queued-commands.ts';

/** A transaction of this size needs no free memory. */
const GRANTED_BYTES = 256 * 1024;

export const QUEUED: Reply = { type: 'simple', text: 'QUEUED' };
const WRONG_EXEC = errorReply("EXECABORT Transaction discarded because of: wrong number of arguments for 'exec' command");
const ABORTED = errorReply('EXECABORT Transaction discarded because of previous errors.');
const NESTED_MULTI = errorReply('ERR MULTI calls can not be nested');
const WATCH_INSIDE_MULTI = errorReply('ERR WATCH inside MULTI is not allowed');
const EXEC_WITHOUT_MULTI = errorReply('ERR EXEC without MULTI');
const DISCARD_WITHOUT_MULTI = errorReply('ERR DISCARD without MULTI');
const QUEUES_FULL = errorReply('ERR too much data in the queued transactions of all clients; retry later');
const WATCH_FULL = errorReply(`ERR a connection can watch at most ${WATCHED_KEYS_MAX} keys with a total size of 1 MiB`);

/** The session's functions for replies and calls in the order of the connection's commands. */
export interface OrderedCalls {
  answer(reply: Reply): void;
  /** @param copiedBytes see `copiedBytesMax` */
  inOrder(phase: Phase, bytes: number, copiedBytes: number, begin: () => void): void;
  /** Returns the callback to pass to the service; `reply` converts the outcome to a reply. */
  begin(phase: Phase, bytes: number, copiedBytes: number, reply: (outcome: Outcome) => Reply): OutcomeCallback;
  /** For a transaction that has just begun: tracks its keys for client-side caching. Returns what to use instead. */
  track(
    commands: QueuedCommands,
    mayChangeTracking: boolean,
    done: OutcomeCallback,
  ): { readonly commands: QueuedCommands; readonly done: OutcomeCallback };
  /** Parses no further command until the returned function is called. */
  pause(): () => void;
  /** Closes the connection once the open commands are answered. */
  end(): void;
  /** Counts a queued command that was executed. */
  ranQueued(name: string, words: readonly Buffer[], reply: Reply): void;
}

export class SessionTransactions {
  readonly #client: ClientState;
  readonly #environment: SessionEnvironment;
  readonly #service: CommandService;
  readonly #calls: OrderedCalls;
  readonly #watches = new WatchSet();
  #transaction: Transaction | null = null;
  /** What the budget counts for the watched keys. */
  #watchedBytes = 0;

  constructor(client: ClientState, environment: SessionEnvironment, calls: OrderedCalls) {
    this.#client = client;
    this.#environment = environment;
    this.#service = environment.service;
    this.#calls = calls;
  }

  /** True between MULTI and EXEC. */
  get isOpen(): boolean {
    return this.#transaction !== null;
  }

  get hasWrites(): boolean {
    return this.#transaction?.hasWrites === true;
  }

  /** The number of the database that the next command will run in. */
  get database(): number {
    return this.#transaction?.database ?? this.#client.database;
  }

  /** Call when a command is rejected: aborts the transaction that is being queued, if any. */
  abort(): void {
    if (!this.#transaction) return;
    this.#environment.registry.queuedBytes -= this.#transaction.bytes;
    this.#transaction.abort();
    this.#client.queuedBytes = 0;
  }

  /** Ends the transaction and removes all watches. */
  leave(): void {
    this.#environment.registry.queuedBytes -= this.#transaction?.bytes ?? 0;
    this.#transaction = null;
    this.#client.queuedCommands = -1;
    this.#client.queuedBytes = 0;
    this.#forgetWatches();
  }

  multi(): void {
    if (this.#transaction) {
      this.#calls.answer(NESTED_MULTI);
      return;
    }
    this.#transaction = new Transaction(this.#client.database);
    this.#client.queuedCommands = 0;
    this.#calls.answer(OK);
  }

  queueData(command: Command): void {
    this.#queue((transaction) => transaction.queueData(command));
  }

  /** `run` is called at EXEC, after the data commands have taken effect. */
  queueLocal(run: () => Reply, words: readonly Buffer[]): void {
    this.#queue((transaction) => transaction.queueLocal(run, words, this.#service.capabilities()));
  }

  /** For EXEC with arguments. */
  refuseExec(): void {
    this.leave();
    this.#calls.answer(WRONG_EXEC);
  }

  discard(): void {
    if (!this.#transaction) {
      this.#calls.answer(DISCARD_WITHOUT_MULTI);
      return;
    }
    this.leave();
    this.#calls.answer(OK);
  }

  unwatch(words: readonly Buffer[]): void {
    if (this.#transaction) {
      this.queueLocal(() => OK, words);
      return;
    }
    this.#forgetWatches();
    this.#calls.answer(OK);
  }

  watch(keys: readonly Buffer[]): void {
    if (this.#transaction) this.#calls.answer(WATCH_INSIDE_MULTI);
    else if (!this.#watches.hasRoom(keys)) this.#doubt(WATCH_FULL);
    else this.#calls.inOrder('alone', commandBytes(keys), 0, () => this.#readRevisions(keys));
  }

  /** Waits for earlier reads, including those of WATCH: only then are the watched indexes known. */
  exec(): void {
    const transaction = this.#transaction;
    if (!transaction) this.#calls.answer(EXEC_WITHOUT_MULTI);
    else if (transaction.aborted) {
      this.leave();
      this.#calls.answer(ABORTED);
    } else {
      const { dataBytes: bytes, copiedBytes } = transaction;
      this.#calls.inOrder('write', bytes, copiedBytes, () => this.#commit(transaction, bytes, copiedBytes));
    }
  }

  #queue(take: (transaction: Transaction) => void): void {
    const transaction = this.#transaction;
    assert(transaction !== null, 'commands are queued between MULTI and EXEC');
    const { registry, limits } = this.#environment;
    const before = transaction.bytes;
    take(transaction);
    registry.queuedBytes += transaction.bytes - before;
    const hasRoom = transaction.bytes <= GRANTED_BYTES || this.#fits(transaction);
    if (hasRoom && registry.queuedBytes <= limits.requestBytesMax) {
      this.#client.queuedCommands = transaction.length;
      this.#client.queuedBytes = transaction.bytes;
      this.#calls.answer(QUEUED);
    } else {
      this.abort();
      this.#calls.answer(QUEUES_FULL);
    }
  }

  #fits({ runningBytes }: Transaction): boolean {
    const { freeBytes, spareBytes, othersSpareBytes } = this.#environment.registry.memory;
    return freeBytes >= 0 && runningBytes <= Math.min(spareBytes, othersSpareBytes);
  }

  get watchedBytes(): number {
    return this.#watchedBytes;
  }

  #countWatches(): void {
    const { memoryBytes } = this.#watches;
    this.#environment.registry.memory.add('connections', memoryBytes - this.#watchedBytes);
    this.#watchedBytes = memoryBytes;
  }

  #forgetWatches(): void {
    this.#watches.clear();
    this.#countWatches();
    this.#client.watchedKeys = 0;
  }

  #doubt(reply: Reply): void {
    this.#watches.inDoubt = true;
    this.#calls.answer(reply);
  }

  #readRevisions(words: readonly Buffer[]): void {
    const keys = words.map((word) => new Key(word, this.#client.database));
    const { epoch } = this.#watches;
    if (this.#watches.size === 0) this.#service.forgetWatches();
    const reply = (outcome: Outcome): Reply => this.#watched(keys, epoch, outcome);
    this.#service.lastTouches(keys, this.#calls.begin('read', commandBytes(words), 0, reply));
  }

  #watched(keys: readonly Key[], epoch: number, outcome: Outcome): Reply {
    const isForgotten = epoch !== this.#watches.epoch;
    const touches = outcome.type === 'replied' && outcome.reply.type === 'array' ? outcome.reply.items : null;
    if (touches === null) {
      if (!isForgotten) this.#watches.inDoubt = true;
      return outcomeReply(outcome);
    }
    if (isForgotten) return OK;
    for (const [position, key] of keys.entries()) {
      const touch = touches[position];
      assert(touch?.type === 'integer', 'the last touch of a key is an integer');
      this.#watches.add(key, Number(touch.value));
    }
    this.#client.watchedKeys = this.#watches.size;
    this.#countWatches();
    return OK;
  }

  #commit(transaction: Transaction, bytes: number, copiedBytes: number): void {
    const { watches, inDoubt } = this.#watches;
    this.#expectWork(transaction);
    this.leave();
    // The user's rules may have changed while EXEC waited for earlier commands.
    if (transaction.aborted) this.#calls.answer(ABORTED);
    else if (inDoubt) this.#calls.answer(NULL_ARRAY);
    else if (transaction.words === 0 && watches.length === 0) this.#calls.answer(this.#merge(transaction, []));
    else this.#submit(transaction, watches, bytes, copiedBytes);
  }

  /** Unpacking or counting many commands takes long enough for an election (rule S18). */
  #expectWork({ words }: Transaction): void {
    if (words * ARGUMENT_MS >= BUSY_NOTICE_MS) this.#environment.expectWork?.(words * ARGUMENT_MS);
  }

  #merge(transaction: Transaction, dataReplies: readonly Reply[]): Reply {
    this.#expectWork(transaction);
    const replies = transaction.merge(dataReplies);
    transaction.forEachQueued((name, words, position) => {
      if ((position + 1) % COMMANDS_BETWEEN_REPORTS === 0) this.#environment.expectWork?.(0);
      this.#calls.ranQueued(name, words, replies[position] ?? OK);
    });
    return arrayReply(replies);
  }

  #submit(transaction: Transaction, watches: readonly WatchedKey[], bytes: number, copiedBytes: number): void {
    const done = this.#calls.begin('write', bytes, copiedBytes, (outcome) => {
      if (outcome.type !== 'replied' || outcome.reply.type !== 'array') return outcomeReply(outcome);
      return this.#merge(transaction, outcome.reply.items);
    });
    const operation = { type: 'transaction', watches, commands: transaction.commands } as const;
    reportVisits(operation.commands, () => this.#environment.expectWork?.(0));
    this.#environment.registry.commands.note(operation, this.#client);
    // Queued commands such as SELECT or SUBSCRIBE only run when the outcome arrives, and later commands depend on them.
    const proceed = transaction.hasLocal ? this.#calls.pause() : null;
    const finish: OutcomeCallback = (outcome) => {
      // Neither the session nor its client knows which database or user applies now.
      if (proceed && outcome.type === 'unknown') this.#calls.end();
      done(outcome);
      proceed?.();
    };
    const tracked = this.#calls.track(operation.commands, transaction.mayChangeTracking, finish);
    this.#service.write({ ...operation, commands: tracked.commands }, tracked.done);
  }
}
