/** A connection that reconnects and repeats commands. Only use it for commands that are safe to run twice. */
import { setMaxListeners } from 'node:events';
import type { Clock } from '../../base/clock.ts';
import { pause } from '../../base/timing.ts';
import type { Words } from '../../interfaces/redis/rdb/restore.ts';
import type { ReceivedReply } from '../../interfaces/redis/client/reply-parser.ts';
import { ConnectionLostError } from '../../interfaces/redis/client/connection.ts';
import type { RespConnection } from '../../interfaces/redis/client/connection.ts';
import { CommandError, EXIT_UNREACHABLE } from '../../system/command.ts';
import { connectTo } from './endpoint.ts';
import type { Endpoint } from './endpoint.ts';

const TRIES_MAX = 60;
const RETRY_MS = 1_000;

/** Temporary errors, for example during a failover or a long script. */
export const TRANSIENT = /^(LOADING|UNKNOWNOUTCOME|CLUSTERDOWN|TRYAGAIN|MASTERDOWN|READONLY|BUSY|NOREPLICAS) /;

export class SteadyConnection {
  readonly #endpoint: Endpoint;
  readonly #clock: Clock;
  readonly #closing = new AbortController();
  #connection: RespConnection | null = null;
  /** Shared by all commands that wait for a connection. */
  #connecting: Promise<RespConnection> | null = null;
  /** The last successful SELECT, which a new connection repeats. */
  #select: Words | null = null;

  constructor(endpoint: Endpoint, clock: Clock) {
    this.#endpoint = endpoint;
    this.#clock = clock;
    // Every command that waits for its next attempt is a listener.
    setMaxListeners(0, this.#closing.signal);
  }

  get label(): string {
    return this.#endpoint.label;
  }

  /** @throws CommandError if the server is unavailable for a minute, or if the first attempt to connect fails */
  async ask(words: Words): Promise<ReceivedReply> {
    for (let tries = 1; ; tries += 1) {
      try {
        const connection = this.#connection?.isOpen === true ? this.#connection : await this.#reconnected();
        const reply = await connection.ask(words);
        if (reply.type === 'error' && TRANSIENT.test(reply.message)) throw new ConnectionLostError(reply.message, false);
        if (words[0] === 'SELECT' && reply.type !== 'error') this.#select = words;
        return reply;
      } catch (error) {
        const mayRetry = this.#connection !== null && tries < TRIES_MAX && isLost(error);
        if (mayRetry && (await pause(this.#clock, RETRY_MS, this.#closing.signal))) continue;
        if (!(error instanceof ConnectionLostError)) throw error;
        throw new CommandError(EXIT_UNREACHABLE, `${this.label}: ${error.reason}`, { cause: error });
      }
    }
  }

  close(): void {
    this.#closing.abort();
    this.#connection?.close();
  }

  #reconnected(): Promise<RespConnection> {
    this.#connecting ??= this.#connect().finally(() => (this.#connecting = null));
    return this.#connecting;
  }

  async #connect(): Promise<RespConnection> {
    const connection = await connectTo(this.#endpoint);
    const reply = this.#select === null ? null : await connection.ask(this.#select);
    if (reply?.type === 'error' || this.#closing.signal.aborted) {
      connection.close();
      throw new ConnectionLostError(reply?.type === 'error' ? reply.message : 'closed by this client', false);
    }
    this.#connection = connection;
    return connection;
  }
}

/** Also true for an unreachable server, which may be restarting. */
export function isLost(error: unknown): error is Error {
  return error instanceof ConnectionLostError || (error instanceof CommandError && error.exitCode === EXIT_UNREACHABLE);
}
