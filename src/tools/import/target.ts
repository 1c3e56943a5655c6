/**
 * Writes commands to the target, each exactly once. They are sent in transactions, and each transaction also writes its number to a
 * marker key. If the connection is lost before the reply, the marker shows whether the transaction was executed.
 */
import type { Clock } from '../../base/clock.ts';
import { IMPORT_KEY_PREFIX } from '../../base/import-keys.ts';
import { pause } from '../../base/timing.ts';
import type { ReceivedReply } from '../../interfaces/redis/client/reply-parser.ts';
import { emptyReplyReason } from '../../interfaces/redis/rdb/restore.ts';
import type { Words } from '../../interfaces/redis/rdb/restore.ts';
import { CommandError, EXIT_FAILED } from '../../system/command.ts';
import { ConnectionLostError } from '../../interfaces/redis/client/connection.ts';
import type { RespConnection } from '../../interfaces/redis/client/connection.ts';
import { connectTo } from './endpoint.ts';
import type { Endpoint } from './endpoint.ts';
import type { Problems } from './problems.ts';
import { MARKER_MS } from './slot-markers.ts';
import { isLost, TRANSIENT } from './steady-connection.ts';
import type { SteadyConnection } from './steady-connection.ts';

/** Maximum size of one transaction. A single command can be larger. */
const BATCH_COMMANDS_MAX = 1_000;
const BATCH_BYTES_MAX = 1024 * 1024;
/** At every feature level, Quorate accepts transactions of 16 MiB, counting 96 extra bytes for each argument. */
export const TRANSACTION_BYTES_MAX = 12 * 1024 * 1024;
const ARGUMENT_OVERHEAD_BYTES = 100;
/** Together, the attempts take longer than a failover. */
const TRIES_MAX = 60;
const RETRY_MS = 1_000;
const MARKER_RULES = `~${IMPORT_KEY_PREFIX}* +@transaction +get +set +del +sadd +srem`;

/** Errors that would affect all further commands. */
const FATAL = /^(MISCONF|NOAUTH) /;
const FULL_ADVICE =
  'The target is full and has only a part of the data. Raise its limit for data, usually with a larger volume, and import again.';

export interface TargetCommand {
  readonly words: Words;
  /** The key to report if the command fails. */
  readonly key: Buffer | null;
}

export interface TargetParts {
  readonly endpoint: Endpoint;
  readonly clock: Clock;
  readonly problems: Problems;
  /** Identifies this import among others. */
  readonly id: string;
  /** Commands to add to every transaction. */
  readonly trailer: () => readonly Words[];
  readonly warn: (text: string) => void;
}

export class TargetWriter {
  /** Commands that were executed, but whose replies were lost. Some of them may have failed. */
  lostReplies = 0;
  protected readonly parts: TargetParts;
  protected readonly batchScale: number = 1;
  protected database = 0;
  readonly #marker: string;
  readonly #stop = new AbortController();
  readonly #databases = new Set<number>();
  #connection: RespConnection | null = null;
  #selected = 0;
  #queue: TargetCommand[] = [];
  #queueBytes = 0;
  #batch = 0;
  #flushed: Promise<void> = Promise.resolve();

  constructor(parts: TargetParts) {
    this.parts = parts;
    this.#marker = IMPORT_KEY_PREFIX + parts.id;
  }

  get queuedBytes(): number {
    return this.#queueBytes;
  }

  /** Call `flush` now, unless a transaction of the source isn't complete yet. */
  get isFull(): boolean {
    return this.#queue.length >= this.batchScale * BATCH_COMMANDS_MAX || this.#queueBytes >= this.batchScale * BATCH_BYTES_MAX;
  }

  add(words: Words, key: Buffer | null): void {
    this.#queue.push({ words, key });
    for (const word of words) this.#queueBytes += word.length + ARGUMENT_OVERHEAD_BYTES;
  }

  /** The following commands are for this database. */
  async select(database: number): Promise<void> {
    if (database === this.database) return;
    await this.flush();
    this.database = database;
  }

  /** Returns when everything was executed. @throws CommandError if the target is full, or can't be reached for a minute */
  flush(): Promise<void> {
    // One at a time: otherwise, `select` could change the database of commands that are still waiting for the connection.
    const flushed = this.#flushed.then(() => this.#flushQueue());
    this.#flushed = flushed.catch(() => undefined);
    return flushed;
  }

  async #flushQueue(): Promise<void> {
    const commands = this.#queue;
    this.discard();
    if (commands.length > 0) await this.write(commands);
  }

  protected async write(all: readonly TargetCommand[]): Promise<void> {
    let commands = all;
    this.#batch += 1;
    await this.retrying(
      () => commands,
      async (connection, mayHaveRun) => {
        const outcome = await this.#sendTransaction(connection, commands, mayHaveRun);
        if (outcome.type === 'rejected') commands = outcome.others;
        return commands.length === 0 ? { type: 'done' } : outcome;
      },
    );
  }

  /** Repeats the attempt until it is done. @param pending what it has not written yet */
  protected async retrying(pending: () => readonly TargetCommand[], attempt: Attempt): Promise<void> {
    let mayHaveRun = false;
    for (let tries = 1; ; tries += 1) {
      const outcome = await this.#try(pending, attempt, mayHaveRun);
      if (outcome.type === 'done') return;
      if (outcome.type === 'rejected') continue;
      mayHaveRun = true;
      if (tries === 1) this.parts.warn(`${this.parts.endpoint.label}: ${outcome.reason}; retrying`);
      if (tries >= TRIES_MAX) throw this.failure(outcome.reason);
      await pause(this.parts.clock, RETRY_MS, this.#stop.signal);
    }
  }

  /** Runs a command that changes nothing, in the selected database. @throws CommandError if it fails for good */
  async ask(words: Words): Promise<ReceivedReply> {
    const [reply] = await this.askAll([words]);
    return reply ?? { type: 'null' };
  }

  /** @param expectedError such errors are returned */
  async askAll(commands: readonly Words[], expectedError?: RegExp): Promise<readonly ReceivedReply[]> {
    for (let tries = 1; ; tries += 1) {
      try {
        const connection = await this.#ready();
        const replies = (await connection?.askAll(commands)) ?? [];
        for (const reply of replies)
          if (reply.type === 'error' && !expectedError?.test(reply.message)) throw this.errorOf(reply.message);
        return replies;
      } catch (error) {
        if (!isLost(error) || tries === TRIES_MAX) throw error;
        await pause(this.parts.clock, RETRY_MS, this.#stop.signal);
      }
    }
  }

  /** Forgets what was added since the last `flush`. */
  discard(): void {
    this.#queue = [];
    this.#queueBytes = 0;
  }

  /** Resolves when all transactions that were started have succeeded or failed. */
  idle(): Promise<void> {
    return this.#flushed;
  }

  /** Deletes the markers between two transactions, when they aren't needed. */
  deleteMarkers(connection: SteadyConnection): Promise<void> {
    const deleted = this.#flushed.then(() => this.removeMarkers(connection));
    this.#flushed = deleted.catch(() => undefined);
    return deleted;
  }

  protected async removeMarkers(connection: SteadyConnection): Promise<void> {
    for (const database of this.#databases) {
      await connection.ask(['SELECT', String(database)]);
      await connection.ask(['DEL', this.#marker]);
      this.#databases.delete(database);
    }
  }

  close(): void {
    this.#stop.abort();
    this.#connection?.close();
    this.#connection = null;
  }

  async #try(pending: () => readonly TargetCommand[], attempt: Attempt, mayHaveRun: boolean): Promise<Outcome> {
    try {
      const connection = await this.#ready();
      if (connection === null) {
        for (const { key } of pending())
          this.#report(key, `the target has no database ${this.database}; raise spec.databases or --databases`);
        return { type: 'done' };
      }
      return await attempt(connection, mayHaveRun);
    } catch (error) {
      if (!isLost(error)) throw error;
      this.#connection?.close();
      this.#connection = null;
      return { type: 'retry', reason: error.message };
    }
  }

  async #sendTransaction(connection: RespConnection, commands: readonly TargetCommand[], mayHaveRun: boolean): Promise<Outcome> {
    await this.#watchMarker(connection);
    if (mayHaveRun && (await this.#hasRun(connection))) {
      this.lostReplies += commands.length;
      return { type: 'done' };
    }
    this.#databases.add(this.database);
    const marker = ['SET', this.#marker, String(this.#batch), 'PX', String(MARKER_MS)];
    // The marker is last, because a command of the source may delete all keys.
    const end = [...this.parts.trailer(), marker, ['EXEC']];
    const replies = await connection.askAll([['MULTI'], ...commands.map(({ words }) => words), ...end]);
    return this.judge(commands, replies);
  }

  /**
   * An attempt whose connection broke can still arrive, before or after the next one. With WATCH, only the first to arrive is executed.
   * It must be answered before the transaction is sent, because otherwise it could be delayed with it.
   */
  async #watchMarker(connection: RespConnection): Promise<void> {
    const reply = await connection.ask(['WATCH', this.#marker]);
    if (reply.type === 'error') throw this.errorOf(withAdvice(reply.message));
  }

  async #hasRun(connection: RespConnection): Promise<boolean> {
    const marker = await connection.ask(['GET', this.#marker]);
    if (marker.type === 'error') throw this.errorOf(withAdvice(marker.message));
    const hasRun = marker.type === 'bulk' && marker.bytes.toString() === String(this.#batch);
    if (hasRun) await connection.ask(['UNWATCH']);
    return hasRun;
  }

  /** Connects and selects the database. Null if it doesn't exist. */
  async #ready(): Promise<RespConnection | null> {
    if (this.#connection?.isOpen !== true) {
      this.#connection = await connectTo(this.parts.endpoint);
      this.#selected = 0;
    }
    if (this.#selected === this.database) return this.#connection;
    const reply = await this.#connection.ask(['SELECT', String(this.database)]);
    if (reply.type === 'error') {
      if (TRANSIENT.test(reply.message)) throw new ConnectionLostError(reply.message, false);
      return null;
    }
    this.#selected = this.database;
    return this.#connection;
  }

  protected judge(commands: readonly TargetCommand[], replies: readonly ReceivedReply[]): Outcome {
    const result = replies.at(-1);
    const transient = replies.find((reply) => reply.type === 'error' && TRANSIENT.test(reply.message));
    if (result?.type === 'array') {
      for (const [index, { key, words }] of commands.entries()) {
        const reply = result.items[index];
        if (reply?.type === 'error') this.rejected(words, key, reply.message);
        const reason = reply?.type === 'array' && reply.items.length === 0 ? emptyReplyReason(words) : null;
        if (reason !== null) this.#report(key, reason);
      }
      return { type: 'done' };
    }
    if (transient?.type === 'error') return { type: 'retry', reason: transient.message };
    // A watched marker has changed.
    if (result?.type !== 'error') return { type: 'retry', reason: 'a transaction was interrupted' };
    const others = commands.filter(({ words, key }, index) => {
      const reply = replies[index + 1];
      if (reply?.type !== 'error') return true;
      this.rejected(words, key, reply.message);
      return false;
    });
    if (others.length < commands.length) return { type: 'rejected', others };
    if (result.message.includes(' OOM ')) throw this.failure(`${result.message} ${FULL_ADVICE}`);
    const [first] = replies.flatMap((reply) => (reply.type === 'error' ? [reply.message] : []));
    throw this.failure(withAdvice(first ?? result.message));
  }

  /** A temporary error is retried like a lost connection. */
  protected errorOf(message: string): Error {
    return TRANSIENT.test(message) ? new ConnectionLostError(message, false) : this.failure(message);
  }

  protected rejected(words: Words, key: Buffer | null, message: string): void {
    if (message.startsWith('OOM ')) throw this.failure(`${message} ${FULL_ADVICE}`);
    if (FATAL.test(message)) throw this.failure(message);
    this.#report(key, `${String(words[0])}: ${message}`);
  }

  #report(key: Buffer | null, reason: string): void {
    this.parts.problems.add({ database: this.database, key, reason });
  }

  protected failure(reason: string): CommandError {
    return new CommandError(EXIT_FAILED, `${this.parts.endpoint.label}: ${reason}`);
  }
}

export function withAdvice(error: string): string {
  if (error.startsWith('NOPERM'))
    return `${error}; to record its progress, the import needs the rules ${MARKER_RULES}, and with several shards +incrby +pexpire`;
  return error.startsWith('CROSSSLOT')
    ? `${error}; a target with several shards needs version 0.4.0, and must have them before the import starts`
    : error;
}

/** @param mayHaveRun an earlier attempt has failed, and its result is unknown */
type Attempt = (connection: RespConnection, mayHaveRun: boolean) => Promise<Outcome>;

export type Outcome =
  | { readonly type: 'done' }
  /** The target rejected some commands, which are in the list of problems. Nothing was executed. */
  | { readonly type: 'rejected'; readonly others: readonly TargetCommand[] }
  | { readonly type: 'retry'; readonly reason: string };
