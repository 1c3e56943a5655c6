/**
 * Implements the built-in writer, a client that increments one key, one command at a time, on any member. It retries rejected
 * writes, but never writes that may have been executed. This way, the tally can distinguish lost writes from duplicates.
 */
import type { Duplex } from 'node:stream';
import type { Clock } from '../../base/clock.ts';
import { pause } from '../../base/timing.ts';
import { CommandError } from '../../system/command.ts';
import { ConnectionLostError } from '../../interfaces/redis/client/connection.ts';
import type { RespConnection } from '../../interfaces/redis/client/connection.ts';
import { connectAndAuthenticate } from '../../interfaces/redis/client/server.ts';
import type { RedisServer } from '../../interfaces/redis/client/server.ts';
import type { WriteTally } from './write-tally.ts';

export const WRITER_LIMITS = {
  /** If there is no reply within this time, the writer counts the outcome as unknown and switches to another member. */
  replyMs: 1_500,
  /** Delay after a failed attempt. */
  retryMs: 25,
  /** After this many rejected writes in a row, the writer switches to another member. */
  rejectionsMax: 20,
} as const;

export interface WriteTarget {
  /** The id of the cluster. If it changes, the counter restarts. */
  readonly id: string;
  /** The writer tries these members in turn. */
  readonly servers: readonly RedisServer[];
  readonly password: string | null;
}

export interface WriterOptions {
  readonly clock: Clock;
  readonly tally: WriteTally;
  readonly writesPerSecond: number;
  /** A key that no other client writes to. */
  readonly key: string;
  /** Returns null while there is no cluster to write to. */
  readonly target: () => WriteTarget | null;
}

export class Writer {
  readonly #options: WriterOptions;
  #connection: RespConnection | null = null;
  /** Index of the current server. */
  #turn = 0;
  /** Number of writes in a row that were rejected on this connection. */
  #rejections = 0;
  #id: string | null = null;

  constructor(options: WriterOptions) {
    this.#options = options;
  }

  /** Writes until `signal` is aborted, then waits for the last reply and closes the connection. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, writesPerSecond } = this.#options;
    const intervalMs = 1000 / writesPerSecond;
    let dueAtMs = clock.monotonicMs();
    while (!signal.aborted) {
      const isDone = await this.#write();
      const nowMs = clock.monotonicMs();
      // After a gap, continue at the normal rate instead of catching up.
      if (isDone) dueAtMs = Math.max(dueAtMs + intervalMs, nowMs - intervalMs);
      const waitMs = isDone ? dueAtMs - nowMs : WRITER_LIMITS.retryMs;
      if (waitMs >= 1) await pause(clock, waitMs, signal);
    }
    if (this.#isClusterGone) this.#options.tally.pause();
    else this.#options.tally.end(clock.monotonicMs());
    this.#drop();
  }

  /** Reads the counter after the last write. Returns null if no member answers within `withinMs`. */
  async readBack(withinMs: number): Promise<number | null> {
    const { clock, tally } = this.#options;
    const endMs = clock.monotonicMs() + withinMs;
    while (clock.monotonicMs() < endMs) {
      const value = await this.#read();
      if (value !== null) {
        tally.read(value);
        this.#drop();
        return value;
      }
      await pause(clock, WRITER_LIMITS.retryMs, new AbortController().signal);
    }
    this.#drop();
    return null;
  }

  async #read(): Promise<number | null> {
    const connection = await this.#connected();
    if (connection === null) return null;
    try {
      const reply = await this.#timed(connection, connection.ask(['GET', this.#options.key]));
      if (reply.type === 'bulk') return Number(reply.bytes.toString('latin1'));
      if (reply.type === 'null') return 0;
    } catch (error) {
      if (!(error instanceof ConnectionLostError)) throw error;
    }
    this.#drop();
    return null;
  }

  /** Returns true if the write was acknowledged. */
  async #write(): Promise<boolean> {
    const connection = await this.#connected();
    if (connection === null) return false;
    const { clock, tally, key } = this.#options;
    try {
      const reply = await this.#timed(connection, connection.ask(['INCR', key]));
      if (reply.type === 'integer') {
        tally.acknowledge(Number(reply.value), clock.monotonicMs());
        this.#rejections = 0;
        return true;
      }
      if (reply.type === 'error' && reply.message.startsWith('UNKNOWNOUTCOME')) tally.recordUnknown();
      else {
        // During an election, every member rejects writes, so switching to another member would not help yet.
        this.#rejections += 1;
        if (this.#rejections < WRITER_LIMITS.rejectionsMax) return false;
      }
    } catch (error) {
      if (!(error instanceof ConnectionLostError)) throw error;
      // If the cluster was deleted, the outcome of the write does not matter.
      if (error.sent && !this.#isClusterGone) tally.recordUnknown();
    }
    // Try another member next.
    this.#drop();
    return false;
  }

  get #isClusterGone(): boolean {
    return this.#options.target() === null;
  }

  async #connected(): Promise<RespConnection | null> {
    const target = this.#options.target();
    if (target === null) this.#options.tally.pause();
    if (target?.id !== this.#id) {
      this.#drop();
      if (this.#id !== null && target !== null) this.#options.tally.restart();
      if (target !== null) this.#id = target.id;
    }
    if (target === null || target.servers.length === 0) return null;
    if (this.#connection?.isOpen === true) return this.#connection;
    this.#turn += 1;
    const server = target.servers[this.#turn % target.servers.length];
    if (server === undefined) return null;
    let stream: Duplex | null = null;
    const cancel = this.#options.clock.schedule(WRITER_LIMITS.replyMs, () => stream?.destroy());
    const watched: RedisServer = { label: server.label, open: async () => (stream = await server.open()) };
    try {
      this.#connection = await connectAndAuthenticate(watched, { password: target.password, protocol: 2 });
      return this.#connection;
    } catch (error) {
      if (!(error instanceof CommandError) && !(error instanceof ConnectionLostError)) throw error;
      return null;
    } finally {
      cancel();
    }
  }

  /** If the reply takes too long, closes the connection, which rejects `asked`. */
  async #timed<Value>(connection: RespConnection, asked: Promise<Value>): Promise<Value> {
    const cancel = this.#options.clock.schedule(WRITER_LIMITS.replyMs, () => connection.close());
    try {
      return await asked;
    } finally {
      cancel();
    }
  }

  #drop(): void {
    this.#rejections = 0;
    this.#connection?.close();
    this.#connection = null;
  }
}
