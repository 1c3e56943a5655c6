/**
 * The simulated clients. They send pipelines, time out, retry rejected commands, switch to other members, and record all replies
 * (rule S14). All written values are different, so that the checks can tell which command wrote a value.
 */
import type { Random } from '../../src/base/random.ts';
import type { RecordedCall } from '../support/history/history.ts';
import type { CallOutcome } from '../support/resp-client.ts';
import { ClientConnection } from './client-connection.ts';
import type { Connect, Connection } from './client-connection.ts';
import type { History, OutcomeKind } from './history.ts';
import type { Endpoint, Network } from './network.ts';

export interface ClientsOptions {
  readonly clients: number;
  /** Mean time between two actions of a client. */
  readonly thinkMs: number;
  readonly keys: number;
  /** How often a client sends several commands together. */
  readonly pipelineShare: number;
  readonly transactionShare: number;
  readonly deadlineShare: number;
  readonly timeoutMs: number;
  /** A hash tag such as `{a}` for the keys of transactions. */
  readonly tag?: string;
}

export interface ClientsWorld {
  readonly network: Network;
  readonly history: History;
  readonly connect?: Connect;
  /** The hosts that clients can connect to now. */
  hosts(): readonly string[];
  /** Called for each command that a client sends to a member. The returned function is called with the outcome. */
  asked(client: string, host: string): (acknowledged: boolean) => void;
  count(what: string, by?: number): void;
}

const RETRY_PAUSE_MS = 300;
const RETRIES_MAX = 3;
/** The keys used in transactions. Only two, because they must be checked together. */
const PAIR = ['t0', 't1'] as const;
/** Far apart, so that an INCR of one value never results in another one. */
const VALUE_STEP = 100_000;

export class Client implements Endpoint {
  readonly host: string;
  readonly isAlive = true;
  readonly #world: ClientsWorld;
  readonly #number: number;
  readonly #options: ClientsOptions;
  readonly #random: Random;
  readonly #nextValue: () => string;
  readonly #pair: readonly [string, string];
  #connection: Connection | null = null;
  #isStopped = false;

  constructor(world: ClientsWorld, number: number, options: ClientsOptions, random: Random, nextValue: () => string) {
    this.host = `client-${number}`;
    this.#world = world;
    this.#number = number;
    this.#options = options;
    this.#random = random;
    this.#nextValue = nextValue;
    this.#pair = [PAIR[0] + (options.tag ?? ''), PAIR[1] + (options.tag ?? '')];
  }

  deliver(act: () => void): void {
    act();
  }

  stop(): void {
    this.#isStopped = true;
  }

  async run(): Promise<void> {
    const { scheduler } = this.#world.network;
    while (!this.#isStopped) {
      await scheduler.sleep(this.#random.fraction() * 2 * this.#options.thinkMs);
      const connection = await this.#connect();
      if (connection) await this.#act(connection);
    }
    this.#connection?.close('the client is done');
  }

  async #connect(): Promise<Connection | null> {
    if (this.#connection?.isOpen === true && this.#random.below(40) > 0) return this.#connection;
    this.#connection?.close('the client switches to another member');
    const hosts = this.#world.hosts();
    const host = hosts[this.#random.below(Math.max(1, hosts.length))];
    if (host === undefined) return null;
    const { timeoutMs } = this.#options;
    const connection =
      this.#world.connect?.(this, host, timeoutMs) ?? new ClientConnection(this.#world.network, this, host, timeoutMs);
    this.#connection = connection;
    return (await connection.opened) ? connection : null;
  }

  async #act(connection: Connection): Promise<void> {
    if (this.#random.fraction() < this.#options.transactionShare) {
      await this.#transact(connection);
      return;
    }
    const length = this.#random.fraction() < this.#options.pipelineShare ? 2 + this.#random.below(5) : 1;
    const commands = Array.from({ length }, () => this.#drawCommand());
    if (length > 1) this.#world.count('clients: commands pipelined', length);
    const firstWrite = commands.findIndex(([name]) => name !== 'GET');
    const readsBehind = commands.filter(([name], at) => name === 'GET' && at > firstWrite && firstWrite !== -1);
    if (readsBehind.length > 0) this.#world.count('clients: reads pipelined behind writes', readsBehind.length);
    if (length > 1 && this.#random.below(3) === 0) await this.#sendInParts(connection, commands);
    else await this.#send(connection, commands, RETRIES_MAX);
  }

  /** The remaining commands follow while the first ones may still be running. */
  async #sendInParts(connection: Connection, commands: readonly (readonly string[])[]): Promise<void> {
    const first = 1 + this.#random.below(commands.length - 1);
    const sent = this.#send(connection, commands.slice(0, first), 0);
    await this.#world.network.scheduler.sleep(this.#random.fraction() * 10 ** this.#random.below(4));
    await Promise.all([sent, this.#send(connection, commands.slice(first), 0)]);
  }

  /** Rejected commands can safely be retried (rule S14). They are sent to another member after a while. */
  async #send(connection: Connection, commands: readonly (readonly string[])[], retries: number): Promise<void> {
    const ends = commands.map((words) => this.#begin(connection, { type: 'command', words }).ended);
    const outcomes = await Promise.all(connection.send(commands).map((outcome, at) => outcome.then(ends[at])));
    const refused = commands.filter((_, at) => outcomes[at] === 'refused');
    if (refused.length === 0 || retries === 0 || this.#isStopped) return;
    connection.close('refused');
    await this.#world.network.scheduler.sleep(RETRY_PAUSE_MS * (0.5 + this.#random.fraction()));
    const next = await this.#connect();
    if (!next) return;
    this.#world.count('clients: rejected commands retried', refused.length);
    await this.#send(next, refused, retries - 1);
  }

  /** Reads keys, decides, and writes only if nobody changed them in the meantime. */
  async #transact(connection: Connection): Promise<void> {
    const [first, second] = this.#pair;
    const keys = this.#random.below(2) === 0 ? [first, second] : [this.#random.below(2) === 0 ? first : second];
    const watches: number[] = [];
    if (this.#random.below(3) > 0) {
      const { invoked, ended } = this.#begin(connection, { type: 'watch', keys });
      watches.push(invoked);
      const outcome = await connection.send([['WATCH', ...keys]])[0]!.then(ended);
      if (outcome !== 'ok') return;
      await this.#send(connection, [['GET', keys[0] ?? first]], 0);
      if (this.#random.below(3) === 0) await this.#world.network.scheduler.sleep(this.#random.fraction() * 500);
    }
    const commands = keys.map((key) => (this.#random.below(2) === 0 ? ['SET', key, this.#nextValue()] : ['INCR', key]));
    const { ended } = this.#begin(connection, { type: 'transaction', commands, watches });
    const outcomes = connection.send([['MULTI'], ...commands, ['EXEC']]);
    const last = await outcomes.at(-1)!.then(ended);
    if (last !== 'ok') connection.close('a transaction with an error');
  }

  #begin(
    connection: Connection,
    call: RecordedCall,
  ): { readonly invoked: number; readonly ended: (outcome: CallOutcome) => OutcomeKind } {
    const open = this.#world.history.invoke(this.#number, call);
    const told = this.#world.asked(this.host, connection.host);
    const ended = (outcome: CallOutcome): OutcomeKind => {
      const kind = this.#world.history.return(open, outcome);
      told(kind === 'ok');
      if (outcome.type === 'lost' && connection.missedDeadline) this.#world.count('clients: timeouts');
      return kind;
    };
    return { invoked: open.invoked, ended };
  }

  #drawKey(): string {
    const number = this.#random.below(this.#options.keys + 1);
    return number === this.#options.keys ? this.#pair[this.#random.below(2)]! : `k${number}`;
  }

  #drawCommand(): string[] {
    const key = this.#drawKey();
    if (this.#random.fraction() < this.#options.deadlineShare) return this.#drawDeadline(key);
    if (this.#random.below(12) === 0) return this.#drawLong();
    const die = this.#random.below(20);
    if (die < 8) return ['GET', key];
    if (die < 11) return ['INCR', key];
    // Keys of transactions are deleted more often, because WATCH must notice that as well.
    const deletes = key.startsWith('t') ? 3 : 1;
    if (die < 11 + deletes) return ['DEL', key];
    if (die < 16) return ['SET', key, this.#nextValue()];
    return ['SET', key, this.#nextValue(), 'NX'];
  }

  /** Values that fill several sectors, so that a batch can be torn. */
  #drawLong(): string[] {
    const key = `long${this.#random.below(2)}`;
    if (this.#random.below(3) === 0) return ['GET', key];
    return ['SET', key, `${this.#nextValue()}-`.padEnd(500 + this.#random.below(3000), 'x')];
  }

  #drawDeadline(key: string): string[] {
    const milliseconds = String(200 + this.#random.below(4000));
    const die = this.#random.below(6);
    if (die < 2) return ['SET', key, this.#nextValue(), 'PX', milliseconds];
    if (die < 4) return ['PEXPIRE', key, milliseconds];
    if (die < 5) return ['PERSIST', key];
    return ['GET', key];
  }
}

export function startClients(world: ClientsWorld, options: ClientsOptions, random: Random): Client[] {
  let values = 0;
  const nextValue = (): string => String((values += VALUE_STEP));
  const clients = Array.from(
    { length: options.clients },
    (_, number) => new Client(world, number, options, random.split(), nextValue),
  );
  return clients;
}
