/**
 * Simulated workers on shared queues: some push numbers, others wait for them with BLPOP, BLMOVE or a script. Checks that nothing is
 * delivered twice, and that nothing is lost except what a client may have received without confirming it.
 */
import type { Random } from '../../src/base/random.ts';
import type { CallOutcome } from '../support/resp-client.ts';
import { ClientConnection } from './client-connection.ts';
import type { Connect, Connection } from './client-connection.ts';
import type { Endpoint, Network } from './network.ts';

const QUEUES = ['queue:0', 'queue:1'] as const;
/** BLMOVE moves elements here before they count as delivered. */
const DONE = 'queue:done';
const TIMEOUT_MS = 8000;
const THINK_MS = 700;
const POP_SCRIPT = "return redis.call('LPOP', KEYS[1])";

export interface QueuesWorld {
  readonly network: Network;
  readonly connect?: Connect;
  /** A hash tag such as `{a}` for all lists. */
  readonly tag?: string;
  /** Mean time between two actions of a worker. */
  readonly thinkMs?: number;
  hosts(): readonly string[];
  count(what: string, by?: number): void;
}

export class Queues {
  readonly #world: QueuesWorld;
  readonly #random: Random;
  #pushed = 0;
  readonly #acknowledged = new Set<string>();
  readonly #delivered = new Map<string, number>();
  /** Calls that may have taken an element without a reply. */
  #uncertain = 0;
  #isStopped = false;

  constructor(world: QueuesWorld, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  /** Resolves when all workers have stopped. */
  async run(): Promise<void> {
    const workers = [this.#work('pusher-0', true), this.#work('popper-0', false), this.#work('popper-1', false)];
    await Promise.all(workers);
  }

  stop(): void {
    this.#isStopped = true;
  }

  async #work(host: string, pushes: boolean): Promise<void> {
    const random = this.#random.split();
    const endpoint: Endpoint = { host, isAlive: true, deliver: (act) => act() };
    let connection: Connection | null = null;
    while (!this.#isStopped) {
      await this.#world.network.scheduler.sleep(random.fraction() * 2 * (this.#world.thinkMs ?? THINK_MS));
      if (!connection?.isOpen) {
        const hosts = this.#world.hosts();
        const member = hosts[random.below(Math.max(1, hosts.length))];
        connection = member === undefined ? null : this.#connect(endpoint, member);
        if (!(await connection?.opened)) continue;
      }
      if (connection) await (pushes ? this.#push(connection, random) : this.#pop(connection, random));
    }
    connection?.close('the worker is done');
  }

  #connect(worker: Endpoint, member: string): Connection {
    return (
      this.#world.connect?.(worker, member, TIMEOUT_MS) ?? new ClientConnection(this.#world.network, worker, member, TIMEOUT_MS)
    );
  }

  #tagged(list: string): string {
    return list + (this.#world.tag ?? '');
  }

  async #push(connection: Connection, random: Random): Promise<void> {
    this.#pushed += 1;
    const element = String(this.#pushed);
    const queue = QUEUES[random.below(QUEUES.length)] ?? QUEUES[0];
    const [outcome] = await Promise.all(connection.send([['RPUSH', this.#tagged(queue), element]]));
    if (outcome?.type === 'replied' && outcome.reply.type === 'integer') this.#acknowledged.add(element);
  }

  async #pop(connection: Connection, random: Random): Promise<void> {
    const kind = random.below(5);
    const seconds = String(0.1 + random.below(30) / 10);
    const moves = kind === 0;
    const [first, second] = [this.#tagged(QUEUES[0]), this.#tagged(QUEUES[1])];
    const command =
      kind === 0
        ? ['BLMOVE', first, this.#tagged(DONE), 'LEFT', 'RIGHT', seconds]
        : kind === 1
          ? ['EVAL', POP_SCRIPT, '1', second]
          : ['BLPOP', first, second, seconds];
    const [outcome] = await Promise.all(connection.send([command]));
    const element = elementOf(outcome);
    if (element === null) {
      // What was moved is still in a list.
      if (!moves && isUncertain(outcome)) this.#uncertain += 1;
      return;
    }
    this.#world.count('queues: elements delivered');
    if (!moves) this.#delivered.set(element, (this.#delivered.get(element) ?? 0) + 1);
  }

  /** The lists whose content `check` needs. */
  get lists(): readonly string[] {
    return [...QUEUES, DONE].map((list) => this.#tagged(list));
  }

  /** Returns what is wrong; null if nothing is. @param left the elements that are still in the lists */
  check(left: readonly string[]): string | null {
    const twice = [...this.#delivered].find(([, count]) => count > 1);
    if (twice) return `queues: ${twice[0]} was delivered ${twice[1]} times`;
    const remaining = new Set(left);
    if (remaining.size < left.length) return 'queues: an element is in the lists twice';
    const both = left.find((element) => this.#delivered.has(element));
    if (both !== undefined) return `queues: ${both} was delivered, but is still in a list`;
    const lost = [...this.#acknowledged].filter((element) => !this.#delivered.has(element) && !remaining.has(element));
    if (lost.length > this.#uncertain)
      return `queues: ${lost.length} elements are lost (${lost.slice(0, 5).join(', ')}), but only ${this.#uncertain} pops had no reply`;
    this.#world.count('queues: elements lost without a reply', lost.length);
    return null;
  }
}

/** Null if nothing was popped. */
function elementOf(outcome: CallOutcome | undefined): string | null {
  if (outcome?.type !== 'replied') return null;
  const { reply } = outcome;
  if (reply.type === 'bulk') return reply.bytes.toString();
  const element = reply.type === 'array' ? reply.items[1] : undefined;
  return element?.type === 'bulk' ? element.bytes.toString() : null;
}

export function isUncertain(outcome: CallOutcome | undefined): boolean {
  if (outcome?.type === 'replied') return outcome.reply.type === 'error' && outcome.reply.message.startsWith('UNKNOWNOUTCOME');
  return outcome?.type === 'lost';
}

/** Reads whole lists from a member. @throws if it doesn't answer */
export async function readLists(network: Network, host: string, lists: readonly string[]): Promise<readonly string[]> {
  const endpoint: Endpoint = { host: 'list-reader', isAlive: true, deliver: (act) => act() };
  const connection = new ClientConnection(network, endpoint, host, TIMEOUT_MS);
  if (!(await connection.opened)) throw new Error(`queues: ${host} accepts no client`);
  const outcomes = await Promise.all(connection.send(lists.map((list) => ['LRANGE', list, '0', '-1'])));
  connection.close('all is read');
  return outcomes.flatMap((outcome) => {
    if (outcome.type !== 'replied' || outcome.reply.type !== 'array') throw new Error(`queues: ${host} does not return a list`);
    return outcome.reply.items.map((item) => (item.type === 'bulk' ? item.bytes.toString() : ''));
  });
}
