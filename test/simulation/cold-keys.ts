/**
 * A client with more keys than the members' caches hold, so that most keys are in layers (rule S34). It is the only writer of its keys,
 * and so it notices when an old value or a deleted key comes back.
 */
import type { Random } from '../../src/base/random.ts';
import { hold } from '../support/core-checker.ts';
import type { CallOutcome } from '../support/resp-client.ts';
import type { CacheWorld } from './cache.ts';
import { ClientConnection } from './client-connection.ts';
import type { Machine } from './machine.ts';
import type { Endpoint } from './network.ts';

const KEYS = 240;
/** The last size is too long for a leaf. */
const VALUE_BYTES = [20, 20, 20, 100, 100, 100, 300, 300, 300, 3500];
const KEYS_PER_FILL = 40;
const PIPELINED_COMMANDS = 8;
const THINK_MS = 1500;
const TIMEOUT_MS = 8000;

/** These keys are in no history. */
export const isColdKey = (key: string): boolean => key.startsWith('cold:');

/** Null stands for a missing key. */
type Value = string | null;

interface KnownKey {
  readonly name: string;
  acknowledged: Value;
  /** A write without a clear outcome may still take effect later. */
  readonly possible: Set<Value>;
}

export class ColdKeys {
  readonly #world: CacheWorld;
  readonly #random: Random;
  readonly #mayBeStale: boolean;
  readonly #keys: KnownKey[] = Array.from({ length: KEYS }, (_, number) => ({
    name: `cold:${number}`,
    acknowledged: null,
    possible: new Set(),
  }));
  readonly #unwritten = new Set(this.#keys);
  #writes = 0;
  #isStopped = false;

  /** @param mayBeStale whether the protocol allows a read to return an earlier value */
  constructor(world: CacheWorld, random: Random, mayBeStale: boolean) {
    this.#world = world;
    this.#random = random;
    this.#mayBeStale = mayBeStale;
  }

  /** @throws if a read returns a wrong value */
  async run(): Promise<void> {
    const { network, machines } = this.#world;
    const endpoint: Endpoint = { host: 'cold-user', isAlive: true, deliver: (act) => act() };
    while (!this.#isStopped) {
      await network.scheduler.sleep(this.#random.fraction() * THINK_MS);
      const machine = machines[this.#random.below(machines.length)];
      if (machine?.node?.readiness().ready !== true) continue;
      this.#countLayers(machine);
      const connection = new ClientConnection(network, endpoint, machine.name, TIMEOUT_MS);
      if (await connection.opened) await Promise.all(this.#sendSome(connection));
      connection.close('the calls are done');
    }
  }

  stop(): void {
    this.#isStopped = true;
  }

  #sendSome(connection: ClientConnection): Promise<void>[] {
    const isFilling = this.#unwritten.size > 0;
    const keys = isFilling
      ? [...this.#unwritten].slice(0, KEYS_PER_FILL)
      : Array.from({ length: PIPELINED_COMMANDS }, () => this.#keys[this.#random.below(KEYS)]!);
    const commands = keys.map(({ name }) => {
      const die = this.#random.below(8);
      return isFilling || die < 3 ? ['SET', name, this.#nextValue()] : [die === 3 ? 'DEL' : 'GET', name];
    });
    return connection.send(commands).map(async (outcome, at) => {
      const [name, , value = null] = commands[at]!;
      if (name === 'GET') this.#checkRead(keys[at]!, await outcome);
      else this.#noteWrite(keys[at]!, value, await outcome);
    });
  }

  #nextValue(): string {
    this.#writes += 1;
    return ''.padEnd(VALUE_BYTES[this.#random.below(VALUE_BYTES.length)]!, `${this.#writes},`);
  }

  #noteWrite(key: KnownKey, value: Value, outcome: CallOutcome): void {
    if (outcome.type !== 'replied' || outcome.reply.type === 'error') {
      key.possible.add(value);
      return;
    }
    if (this.#mayBeStale) key.possible.add(key.acknowledged);
    key.acknowledged = value;
    this.#unwritten.delete(key);
  }

  #checkRead({ name, acknowledged, possible }: KnownKey, outcome: CallOutcome): void {
    if (outcome.type !== 'replied' || outcome.reply.type === 'error') return;
    const value = outcome.reply.type === 'bulk' ? outcome.reply.bytes.toString() : null;
    const [found, expected] = [value, acknowledged].map((each) => each?.slice(0, 20) ?? 'missing');
    hold(value === acknowledged || possible.has(value), `S34: ${name} is ${found}, but should be ${expected}`);
    this.#world.counters.count('cold keys: reads checked');
  }

  #countLayers({ node }: Machine): void {
    const table = node?.serving?.replica.state.tables[0];
    if (!table) return;
    const share = !table.hasLayers ? 'no' : 2 * table.top.size < table.size ? 'most' : 'some';
    this.#world.counters.count(`cold keys: members seen with ${share} keys in layers`);
  }
}
