/** Clients in both sites. Each write has an ID, so the checks know where and when it was acknowledged. */
import type { Reply } from '../../../src/base/reply.ts';
import { hold } from '../../support/core-checker.ts';
import type { CallOutcome } from '../../support/resp-client.ts';
import { ClientConnection } from '../client-connection.ts';
import type { Site, TwoSites } from './world.ts';

export interface Write {
  readonly id: string;
  readonly site: Site;
  /** Unix time. */
  readonly atMs: number;
  /** Its place in the list of all writes. */
  readonly length: number;
}

const itemsOf = (reply: Reply | undefined): readonly Reply[] => (reply?.type === 'array' ? reply.items : []);
export const textOf = (reply: Reply | undefined): string => {
  if (reply?.type === 'bulk') return Buffer.from(reply.bytes).toString();
  if (reply?.type === 'integer') return String(reply.value);
  if (reply?.type === 'simple') return reply.text;
  return reply?.type === 'error' ? reply.message : reply?.type === 'array' ? reply.items.map(textOf).join(' ') : '';
};

/** Sends the commands on a new connection, and returns the last reply; undefined if there is none. */
export async function ask(world: TwoSites, site: Site, ...commands: readonly (readonly string[])[]): Promise<Reply | undefined> {
  const { name } = site.machines[world.random.below(site.machines.length)]!;
  const connection = new ClientConnection(world.network, { host: 'client', isAlive: true, deliver: (act) => act() }, name, 3000);
  const outcomes: CallOutcome[] = (await connection.opened) ? await Promise.all(connection.send(commands)) : [];
  connection.close('done');
  const last = outcomes.at(-1);
  return last?.type === 'replied' ? last.reply : undefined;
}

export class Load {
  readonly acknowledged: Write[] = [];
  readonly refused = new Set<string>();
  /** Reads that a standby has answered. */
  standbyReads = 0;
  readonly #world: TwoSites;
  readonly #clients: Promise<void>[] = [];
  #isStopped = false;
  #writes = 0;

  constructor(world: TwoSites) {
    this.#world = world;
    for (const site of world.sites)
      this.#clients.push(
        this.#repeat(() => this.#write(site), 30),
        this.#repeat(() => this.#read(site), 200),
      );
    for (const client of this.#clients) world.spawn(client);
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#clients);
  }

  /** The IDs that the site has, in order. */
  async idsIn(site: Site): Promise<readonly string[]> {
    for (;;) {
      const reply = await ask(this.#world, site, ['LRANGE', 'writes', '0', '-1']);
      if (reply?.type === 'array') return reply.items.map(textOf);
      await this.#world.scheduler.sleep(100);
    }
  }

  async #repeat(act: () => Promise<void>, pauseMs: number): Promise<void> {
    while (!this.#isStopped) {
      await act();
      await this.#world.scheduler.sleep(pauseMs);
    }
  }

  async #write(site: Site): Promise<void> {
    const { random } = this.#world;
    const id = `write-${(this.#writes += 1)}`;
    const other = [
      ['SET', `short-lived-${random.below(50)}`, id, 'PX', `${1 + random.below(3000)}`],
      ['SET', `long-${random.below(3)}`, id.padEnd(random.below(40_000))],
      ['HSET', 'hash', `${random.below(2000)}`, id.padEnd(100)],
      ['XADD', 'stream', 'MAXLEN', '300', '*', 'id', id],
    ][random.below(4)]!;
    const reply = await ask(this.#world, site, ['MULTI'], ['RPUSH', 'writes', id], ['INCR', 'count'], other, ['EXEC']);
    if (textOf(reply).startsWith('READONLY')) this.refused.add(id);
    if (reply?.type === 'array')
      this.acknowledged.push({ id, site, atMs: site.clock.wallMs(), length: Number(textOf(reply.items[0])) });
  }

  async #read(site: Site): Promise<void> {
    const wasStandby = site.state?.isStandby;
    const [length, count] = itemsOf(await ask(this.#world, site, ['MULTI'], ['LLEN', 'writes'], ['GET', 'count'], ['EXEC']));
    if (length?.type !== 'integer') return;
    hold(
      length.value === Number(textOf(count)),
      `${site.name} shows half of a transaction: ${length.value} and ${textOf(count)}`,
    );
    if (wasStandby) this.standbyReads += 1;
  }
}
