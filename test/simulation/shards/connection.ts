/** What an application uses to reach a sharded cluster: a plain connection, or a client of Redis Cluster. It notes every error. */
import { slotOf } from '../../../src/storage/keyspace/keys/key.ts';
import { describeOutcome } from '../../support/resp-client.ts';
import type { CallOutcome } from '../../support/resp-client.ts';
import type { Words } from '../../support/history/history.ts';
import { ClientConnection } from '../client-connection.ts';
import type { ClientPort, Connection } from '../client-connection.ts';
import type { Endpoint } from '../network.ts';
import type { ShardedCluster } from './cluster.ts';

export interface ClientError {
  /** The member that the command was sent to. */
  readonly host: string;
  readonly text: string;
  /** A failure may cause it. */
  readonly isOutage: boolean;
}

/** As in ioredis. */
const REDIRECTS_MAX = 16;
/** A move may abort a transaction although its watched keys are unchanged. So the history only claims that it had no effect. */
const ABORTED: CallOutcome = { type: 'unsent', reason: 'the transaction was aborted' };

export class ShardConnection implements Connection {
  readonly host: string;
  readonly opened: Promise<boolean>;
  readonly missedDeadline = false;
  readonly #cluster: ShardedCluster;
  readonly #port: ClientPort;
  readonly #errors: ClientError[];
  readonly #open: (host: string) => ClientConnection;
  readonly #connections = new Map<string, ClientConnection>();
  readonly #owners = new Map<number, string>();
  /** By slot. Redirected commands would overtake each other, so each waits for the one before. */
  readonly #last = new Map<number, Promise<unknown>>();
  #watchedOn: string | null = null;

  constructor(
    cluster: ShardedCluster,
    port: ClientPort,
    errors: ClientError[],
    client: Endpoint,
    host: string,
    timeoutMs: number,
  ) {
    this.host = host;
    this.#cluster = cluster;
    this.#port = port;
    this.#errors = errors;
    this.#open = (member) => new ClientConnection(cluster.network, client, member, timeoutMs, port);
    this.opened = this.#connectionTo(host).opened;
  }

  get isOpen(): boolean {
    return [...this.#connections.values()].every(({ isOpen }) => isOpen);
  }

  close(reason: string): void {
    for (const connection of this.#connections.values()) connection.close(reason);
  }

  /** A transaction must be sent on its own. */
  send(commands: readonly Words[]): Promise<CallOutcome>[] {
    if (this.#port === 'client')
      return this.#connectionTo(this.host)
        .send(commands)
        .map(async (outcome, at) => this.#noted(this.host, commands[at]!, await outcome));
    const units = commands[0]?.[0] === 'MULTI' ? [commands] : commands.map((words) => [words]);
    return units.flatMap((unit) => {
      const words = unit[unit.length > 1 ? 1 : 0]!;
      const slot = slotOf(Buffer.from(words[words[0] === 'EVAL' ? 3 : 1]!));
      const outcome = (this.#last.get(slot) ?? Promise.resolve()).then(() => this.#follow(slot, unit));
      this.#last.set(slot, outcome);
      return unit.map(() => outcome);
    });
  }

  /** Returns the outcome of the last command. */
  async #follow(slot: number, unit: readonly Words[]): Promise<CallOutcome> {
    const words = unit.at(-1)!;
    const watchedOn = words[0] === 'EXEC' ? this.#watchedOn : null;
    if (watchedOn !== null) this.#watchedOn = null;
    for (let redirects = 0; ; redirects += 1) {
      const host = watchedOn ?? this.#owners.get(slot) ?? this.host;
      const connection = this.#connectionTo(host);
      if (!(await connection.opened)) connection.close('failed to connect');
      const outcome = (await Promise.all(connection.send(unit))).at(-1)!;
      const owner = /^MOVED \d+ (.+):6380$/.exec(errorOf(outcome) ?? '')?.[1];
      if (owner === undefined || redirects === REDIRECTS_MAX) {
        if (words[0] === 'WATCH' && errorOf(outcome) === null) this.#watchedOn = host;
        const noted = this.#noted(host, words, outcome);
        return owner === undefined ? noted : { type: 'unsent', reason: 'too many redirections' };
      }
      this.#cluster.count('redirections');
      this.#owners.set(slot, owner);
      if (watchedOn !== null) return ABORTED;
    }
  }

  #connectionTo(host: string): ClientConnection {
    const connection = this.#connections.get(host) ?? this.#open(host);
    this.#connections.set(host, connection);
    return connection;
  }

  #noted(host: string, words: Words, outcome: CallOutcome): CallOutcome {
    const error = errorOf(outcome);
    const call = words.join(' ').slice(0, 60);
    this.#cluster.trace(host, `${this.#port}: ${call}`, [describeOutcome(outcome).slice(0, 100)]);
    if (error === null) this.#cluster.count(`${this.#port} ${words[0]}`);
    else {
      const isOutage = outcome.type !== 'replied' || /^(LOADING|UNKNOWNOUTCOME|MOVED) /.test(error);
      this.#errors.push({
        host,
        isOutage,
        text: `${call} on ${host} (${this.#port}) at ${this.#cluster.nowMs.toFixed(1)} ms: ${error}`,
      });
    }
    return words[0] === 'EXEC' && outcome.type === 'replied' && outcome.reply.type === 'null' ? ABORTED : outcome;
  }
}

function errorOf(outcome: CallOutcome): string | null {
  if (outcome.type !== 'replied') return outcome.reason;
  return outcome.reply.type === 'error' ? outcome.reply.message : null;
}
