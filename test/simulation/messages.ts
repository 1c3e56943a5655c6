/**
 * Accounts for every message (rule S36). Each member has a subscriber, which only reconnects when it has lost its connection. In the end,
 * a subscriber must have all acknowledged messages that were published since it last subscribed.
 */
import type { Random } from '../../src/base/random.ts';
import type { ClientConnection } from './client-connection.ts';
import { connectTo } from './delivery-world.ts';
import type { DeliveryWorld } from './delivery-world.ts';

const CHANNEL = 'news';
const THINK_MS = 300;
/** A machine without power closes no connection. */
const PING_MS = 1000;
const SCRIPT = "return redis.call('PUBLISH', ARGV[1], ARGV[2])";

interface Subscription {
  readonly connection: ClientConnection;
  /** The number of the first message that was published after it. */
  readonly first: number;
  readonly received: ReadonlySet<number>;
}

export class Messages {
  /** The members whose subscribers have lost their connection. */
  readonly disconnected = new Set<string>();
  readonly #world: DeliveryWorld;
  readonly #random: Random;
  readonly #acknowledged: { readonly number: number; readonly isLogged: boolean; readonly host: string }[] = [];
  readonly #subscriptions = new Map<string, Subscription>();
  readonly #listened = new Set<string>();
  #published = 0;
  #isPublishing = true;
  #isListening = true;

  constructor(world: DeliveryWorld, random: Random) {
    this.#world = world;
    this.#random = random;
  }

  /** Resolves once the last message has its outcome. */
  async run(): Promise<void> {
    const open = new Set<Promise<void>>();
    while (this.#isPublishing) {
      const hosts = this.#world.machines.filter(({ isUp }) => isUp).map(({ name }) => name);
      for (const host of hosts) if (!this.#listened.has(host)) void this.#listen(host);
      const host = hosts[this.#random.below(Math.max(1, hosts.length))];
      if (host !== undefined) open.add(this.#publish(host, this.#random.below(3) === 0));
      await this.#world.network.scheduler.sleep(this.#random.fraction() * 2 * THINK_MS);
    }
    await Promise.all(open);
  }

  /** Stops publishing. */
  stop(): void {
    this.#isPublishing = false;
  }

  close(): void {
    this.#isListening = false;
    for (const { connection } of this.#subscriptions.values()) connection.close('the subscriber is done');
  }

  /** What a subscriber lacks although it is still connected; null if nothing. */
  get finding(): string | null {
    const certain = this.#acknowledged.filter(({ isLogged }) => !isLogged || !this.#world.mayLoseWrites());
    for (const [host, { connection, first, received }] of this.#subscriptions) {
      const missed = connection.isOpen ? certain.filter(({ number }) => number >= first && !received.has(number)) : [];
      if (missed.length > 0)
        return `messages: the subscriber on ${host} is still connected, but has missed ${missed.length}, such as ${JSON.stringify(missed[0])}`;
    }
    return null;
  }

  async #publish(host: string, isLogged: boolean): Promise<void> {
    const connection = connectTo(this.#world.network, 'publisher', host);
    if (!(await connection.opened)) return;
    const number = (this.#published += 1);
    const words = isLogged ? ['EVAL', SCRIPT, '1', `sender:${number}`] : ['PUBLISH'];
    const [outcome] = await Promise.all(connection.send([[...words, CHANNEL, String(number)]]));
    connection.close('the message is published');
    if (outcome?.type !== 'replied' || outcome.reply.type !== 'integer') return;
    this.#acknowledged.push({ number, isLogged, host });
    this.#world.count('messages: acknowledged');
  }

  async #listen(host: string): Promise<void> {
    this.#listened.add(host);
    const connection = connectTo(this.#world.network, 'subscriber', host);
    const received = new Set<number>();
    connection.onMessage = (message) => received.add(Number(message));
    const [outcome] = (await connection.opened) ? await Promise.all(connection.send([['SUBSCRIBE', CHANNEL]])) : [];
    if (outcome?.type === 'replied' && outcome.reply.type === 'array') {
      this.#subscriptions.set(host, { connection, first: this.#published + 1, received });
      while (connection.isOpen && this.#isListening) {
        await this.#world.network.scheduler.sleep(PING_MS);
        await Promise.all(connection.send([['PING']]));
      }
      if (this.#isListening) {
        this.disconnected.add(host);
        this.#world.count('messages: subscribers disconnected');
      }
    }
    connection.close('the subscriber is done');
    this.#listened.delete(host);
  }
}
