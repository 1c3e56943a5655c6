/** Two sites with several shards and objects, while slots move (rule S28). `SEEDS=100` runs more; `TRACE=yes` shows one. */
import { describe, expect, test } from '@jest/globals';
import { PROTOCOL_NAMES } from '../../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../../src/base/protocol-name.ts';
import { PRUNE_PAUSE_MS } from '../../../src/interfaces/s3/content/site-files.ts';
import { locationOfBlob } from '../../../src/interfaces/s3/objects/locations.ts';
import { blobsIn, objectOf } from '../../../src/interfaces/s3/objects/records.ts';
import type { Blob } from '../../../src/interfaces/s3/objects/records.ts';
import { hold } from '../../support/core-checker.ts';
import { contentsOf } from '../../support/state-contents.ts';
import type { Machine } from '../machine.ts';
import { CutChecker } from './cut-checker.ts';
import { ask, textOf } from './load.ts';
import { BUCKET, change, copiesOf, drop, reconcile, upload } from './sharded-site.ts';
import { contentOf, TwoSites } from './world.ts';
import type { Site } from './world.ts';

const FIRST = Number(process.env['FIRST'] ?? 1);
const SEEDS = Array.from({ length: Number(process.env['SEEDS'] ?? 2) }, (_, at) => FIRST + at);
const LISTS = Array.from({ length: 24 }, (_, at) => `list-${at}`);
const OBJECTS = ['a', 'b', 'c', 'd'];

interface Acknowledged {
  readonly key: string;
  /** Increases with each write. */
  readonly number: number;
  readonly site: Site;
  readonly atMs: number;
}

/** The sites, with clients and an operator in each. */
class Pair {
  readonly world: TwoSites;
  readonly acknowledged: Acknowledged[] = [];
  readonly checkers: readonly CutChecker[];
  /** `spec.shards` in both sites. */
  shards = 2;
  mayHaveTwoPrimaries = false;
  isBalanced = false;
  #isStopped = false;
  #writes = 0;
  readonly #clients: Promise<void>[] = [];

  constructor(protocol: ProtocolName, seed: number) {
    this.world = new TwoSites(protocol, seed);
    this.checkers = this.world.sites.map((site) => new CutChecker(site));
    this.world.check = () => {
      for (const checker of this.checkers) checker.observe();
      hold(this.mayHaveTwoPrimaries || !this.checkers.every(({ isWritable }) => isWritable), 'both sites take writes');
    };
  }

  async start(): Promise<void> {
    const { world } = this;
    await Promise.all(world.sites.map((site) => site.create().then(() => site.addShard(1))));
    await this.connected(world.east);
    await change(world.east, 0, { type: 'create-bucket', bucket: BUCKET });
    for (const site of world.sites) {
      const operate = async (): Promise<void> => {
        const [{ shards }, plan] = [this, await reconcile(world, site, this.shards)];
        if (plan && shards === this.shards) this.isBalanced = plan.isDone;
        const unused = plan?.removable ?? site.report.unusedShards ?? [];
        for (const shard of unused) if (shard >= this.shards) site.removeShard(shard);
      };
      this.#repeat(operate, 200);
      this.#repeat(() => this.#push(site), 40);
      if (world.protocol === 'PrimaryReplica') continue;
      this.#repeat(() => this.#put(site).catch(() => undefined), 150);
      this.#repeat(() => drop(site).catch(() => undefined), 100);
    }
    await this.balanced();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#clients);
  }

  connected(primary: Site): Promise<void> {
    const is = ({ report }: Site, role: string): boolean => report.role === role && report.state === 'Connected';
    return this.world.until(`${primary.name} is the primary`, () => is(primary, 'Primary') && is(primary.other, 'Standby'));
  }

  order(primary: Site): void {
    for (const site of this.world.sites) site.orders = { primary: primary.name };
  }

  balanced(): Promise<void> {
    this.isBalanced = false;
    return this.world.until('the slots are balanced', () => this.isBalanced);
  }

  async grow(sites = this.world.sites): Promise<void> {
    this.shards = 3;
    await Promise.all(sites.map((site) => site.addShard(2)));
  }

  /** Reads through any member, so this also checks the routes between the shards. */
  async expectWrites(site: Site, writes: readonly Acknowledged[]): Promise<void> {
    expect(writes.length).toBeGreaterThan(20);
    const missing: string[] = [];
    for (const key of LISTS) {
      let reply = await ask(this.world, site, ['LRANGE', key, '0', '-1']);
      for (let count = 0; reply?.type !== 'array' && count < 20; count += 1) {
        await this.world.scheduler.sleep(200);
        reply = await ask(this.world, site, ['LRANGE', key, '0', '-1']);
      }
      const numbers = textOf(reply).split(' ');
      expect(new Set(numbers).size).toBe(numbers.length);
      missing.push(
        ...writes
          .filter((each) => each.key === key && !numbers.includes(`${each.number}`))
          .map(({ number }) => `${key} ${number}`),
      );
    }
    for (const key of OBJECTS) {
      const view = site.state!.spaces.view('objects');
      const [blob] = blobsIn(objectOf(view, { bucket: BUCKET, key })?.content);
      const newest = writes.findLast((each) => each.key === key)?.number ?? 0;
      if (Number.parseInt(blob?.id ?? '0', 16) < newest) missing.push(`${key} ${newest}`);
      if (blob && (await copiesOf(site, locationOfBlob(view, blob.id)?.shard ?? 0, blob)) < 2)
        missing.push(`the content of ${key}`);
    }
    expect(missing).toEqual([]);
  }

  /** Stops the clients, and waits until both sites have the same data. */
  async expectConverged(writes: readonly Acknowledged[] = this.acknowledged): Promise<void> {
    await this.stop();
    const { east, sites } = this.world;
    for (const shard of east.shards) {
      const states = () => sites.flatMap((site) => site.membersOf(shard).map(({ node }) => node?.serving?.replica.state));
      await this.world.until(`shard ${shard} has one hash`, () => new Set(states().map((state) => state?.stateHash)).size === 1);
      const [first, ...others] = states().map((state) => contentsOf(state!));
      for (const other of others) expect(other).toEqual(first);
    }
    for (const site of sites) await this.expectWrites(site, writes);
  }

  #repeat(act: () => Promise<void>, pauseMs: number): void {
    const run = async (): Promise<void> => {
      while (!this.#isStopped) await act().then(() => this.world.scheduler.sleep(pauseMs));
    };
    this.#clients.push(run());
    this.world.spawn(this.#clients.at(-1)!);
  }

  async #push(site: Site): Promise<void> {
    const { random } = this.world;
    const [key, number] = [LISTS[random.below(LISTS.length)]!, (this.#writes += 1)];
    const filler = ['SET', `{${key}}filler`, `${number}`.padEnd(random.below(20_000))];
    const reply = await ask(this.world, site, filler, ['RPUSH', key, `${number}`]);
    if (reply?.type === 'integer') this.acknowledged.push({ key, number, site, atMs: site.clock.wallMs() });
  }

  async #put(site: Site): Promise<void> {
    const { random } = this.world;
    const [key, number] = [OBJECTS[random.below(OBJECTS.length)]!, (this.#writes += 1)];
    await upload(site, random.below(this.shards), key, blobNumbered(number));
    this.acknowledged.push({ key, number, site, atMs: site.clock.wallMs() });
  }
}

function blobNumbered(number: number): Blob {
  return { id: number.toString(16).padStart(32, '0'), size: 2000 };
}

function simulate(
  script: (pair: Pair, world: TwoSites) => Promise<void>,
  protocol: ProtocolName = 'Raft',
  seed = 1,
): Promise<void> {
  const pair = new Pair(protocol, seed);
  return pair.world.run(() => pair.start().then(() => script(pair, pair.world)));
}

function isMoving(site: Site): boolean {
  return site.shards.some((shard) => site.leaderOf(shard)?.node?.serving?.shards.committed?.outgoing);
}

async function removeFiles(site: Site, machines: readonly Machine[], blob: Blob): Promise<void> {
  for (const machine of machines) await site.call(machine, async (_, node) => (await contentOf(node).store()).remove(blob));
}

test('a shard is added, the sites switch over and back, and the shard is removed, with one copy for each shard', () =>
  simulate(async (pair, { east, west, scheduler, counts }) => {
    await pair.grow();
    await pair.balanced();
    for (const primary of [west, east]) {
      pair.order(primary);
      await pair.connected(primary);
      await scheduler.sleep(1000);
    }
    // Nothing here moves content, so the shard has to lose it to newer objects.
    pair.shards = 2;
    await pair.world.until('both sites have removed it', () => east.shards.length + west.shards.length === 4);
    await pair.connected(east);
    await pair.expectConverged();
    expect(pair.acknowledged.filter(({ site }) => site === west).length).toBeGreaterThan(10);
    expect([counts['site-copied'], pair.checkers[1]!.counts.moving > 0]).toEqual([3, true]);
  }));

test('a standby that lacks a shard of the primary says so, stays complete, and follows once it has that shard', () =>
  simulate(async (pair, world) => {
    const { east, west } = world;
    world.partition(true);
    await world.until('east has noticed', () => east.report.state === 'Disconnected');
    await pair.grow([east]);
    await world.until('slots move', () => isMoving(east));
    world.partition(false);
    await world.until('west says what it lacks', () => west.report.message?.includes('spec.shards must be at least 3') === true);
    await pair.balanced();
    await world.scheduler.sleep(8000);
    expect(west.report).toMatchObject({ state: 'Failing', confirmation: expect.any(String), throughMs: expect.any(Number) });
    await west.addShard(2);
    await pair.connected(east);
    await pair.expectConverged();
  }));

test('a standby whose copies do not fit together yet cannot be promoted, and says so', () =>
  simulate(async (pair, world) => {
    const { east, west } = world;
    world.partition(true);
    await world.scheduler.sleep(15_000);
    const promote = west.report.confirmation;
    world.partition(false);
    await world.until('one shard is copied', () => world.counts['site-copied'] === 3);
    world.partition(true);
    west.restartLink();
    west.orders = { primary: 'west', promote };
    await world.scheduler.sleep(12_000);
    expect(west.report).toEqual({
      role: 'Standby',
      epoch: 0,
      state: 'Disconnected',
      message: expect.stringContaining('cannot be promoted now, because shard 0 has not caught up with the copy of shard 1'),
    });
    pair.order(east);
    world.partition(false);
    await pair.connected(east);
    await pair.expectConverged();
  }));

test('a standby copies a shard if the primary has deleted content that an entry names', () =>
  simulate(async (pair, world) => {
    const { east, west } = world;
    await pair.stop();
    west.stopLink();
    const [gone, kept] = [blobNumbered(1e6), blobNumbered(1e6 + 1)];
    for (const blob of [gone, kept]) await upload(east, 0, 'a', blob);
    await removeFiles(east, east.membersOf(0), gone);
    west.restartLink();
    await world.until('west has copied the shard', () => world.counts['site-copied'] === 3);
    expect([west.state?.stateHash, await copiesOf(west, 0, kept)]).toEqual([east.state?.stateHash, 3]);
  }));

test('a copy of a shard that the primary has emptied waits for the shard that got its keys', () =>
  simulate(async (pair, world) => {
    const { east, west } = world;
    world.partition(true);
    await world.scheduler.sleep(15_000);
    await pair.stop();
    while ((await reconcile(world, east, 1))?.removable.length !== 1) await world.scheduler.sleep(200);
    world.partition(false);
    await world.until('one shard is copied', () => world.counts['site-copied'] === 3);
    world.partition(true);
    west.restartLink();
    await world.until('west reports it', () => west.report.state === 'Disconnected');
    expect(west.report.confirmation).toBeUndefined();
    expect(west.report.message).toContain('shard 0 has not caught up with the copy of shard 1');
  }, 'PrimaryReplica'));

test('a copy waits for content whose only holder in the primary is down', () =>
  simulate(async (pair, world) => {
    const { east, west } = world;
    await pair.stop();
    west.stopLink();
    const [blob, holder] = [blobNumbered(1e6), east.membersOf(0).find((each) => each !== east.leader)!];
    await upload(east, 0, 'a', blob);
    const others = east.membersOf(0).filter((each) => each !== holder);
    await removeFiles(east, others, blob);
    holder.die('killed');
    west.restartLink();
    await world.until('west has tried it', () => west.report.state === 'Failing' || world.counts['site-copied'] === 3);
    east.revive();
    await world.until('west has the object', () => west.state?.stateHash === east.state?.stateHash);
    expect(await copiesOf(west, 0, blob)).toBe(3);
  }));

test('a copy that has paused for minutes brings the content again that the members have deleted', () =>
  simulate(async (pair, world) => {
    const { east, west, scheduler } = world;
    await pair.stop();
    west.stopLink();
    const [gone, first] = [blobNumbered(1e6), blobNumbered(1e6 + 1)];
    for (const blob of [gone, first]) await upload(east, 1, 'a', blob);
    await drop(east);
    await removeFiles(east, east.membersOf(1), gone);
    await Promise.all(Array.from({ length: 200 }, (_, at) => upload(east, 1, `more-${at}`, blobNumbered(2e6 + at))));
    west.restartLink();
    await world.until('west begins to copy', () => west.report.message === 'reading all data of the other site');
    for (const machine of west.membersOf(0)) machine.die('killed');
    await world.until('the link fails', () => west.report.state === 'Failing');
    west.time.drift(PRUNE_PAUSE_MS);
    await scheduler.sleep(1);
    west.time.drift(1);
    await removeFiles(west, west.membersOf(1), first);
    west.revive();
    await world.until('west has copied the shard', () => world.counts['site-copied'] === 3);
    expect(await copiesOf(west, 1, first)).toBe(3);
  }));

test('a member of a standby deletes only the chunks that neither its state nor its link has named for a while', () =>
  simulate(async (pair, world) => {
    const { east, west } = world;
    await pair.stop();
    const [swept, garbage, stored, announced] = [0, 1, 2, 3].map((at) => blobNumbered(1e6 + at)) as [Blob, Blob, Blob, Blob];
    for (const blob of [swept, announced]) await upload(east, 0, 'a', blob);
    await upload(east, 0, 'a', garbage);
    const member = east.leader!.memberId!;
    await change(east, 0, { type: 'swept', member, through: 1e6, members: [member] });
    await upload(east, 0, 'a', stored);
    await world.until('west has it', () => west.state?.stateHash === east.state?.stateHash);
    const machine = west.membersOf(0).find((each) => each !== west.leader)!;
    const prune = () => west.call(machine, async (_, node) => contentOf(node).files.prune(await contentOf(node).store()));
    expect(await prune()).toBe(0);
    await west.call(machine, (backend) =>
      backend.siteChunks({ chunks: [{ blob: announced.id, index: 0, size: 2000 }], isForCopy: false }),
    );
    machine.time.drift(PRUNE_PAUSE_MS);
    await world.scheduler.sleep(1);
    machine.time.drift(1);
    await world.scheduler.sleep(1000);
    await prune();
    expect(await Promise.all([swept, garbage, stored, announced].map((blob) => copiesOf(west, 0, blob)))).toEqual([2, 3, 3, 3]);
  }));

test('the leader of a standby keeps deleted content until its archiver has passed that time', () =>
  simulate(async (pair, world) => {
    const { east, west, scheduler } = world;
    await pair.stop();
    const [blob, member] = [blobNumbered(1e6), east.leader!.memberId!];
    const caughtUp = () => world.until('west has it', () => west.state?.stateHash === east.state?.stateHash);
    await upload(east, 0, 'a', blob);
    await caughtUp();
    const machine = west.leader!;
    const keep = (sinceMs: number) => west.call(machine, (backend) => backend.keepGarbage({ sinceMs }));
    await keep(west.state!.timeMs);
    await upload(east, 0, 'a', blobNumbered(1e6 + 1));
    await change(east, 0, { type: 'swept', member, through: 1e6, members: [member] });
    await caughtUp();
    const copiesAfterPass = async (): Promise<number> => {
      machine.time.drift(PRUNE_PAUSE_MS);
      await scheduler.sleep(1);
      machine.time.drift(1);
      await scheduler.sleep(3000);
      await west.call(machine, async (_, node) => contentOf(node).files.prune(await contentOf(node).store()));
      return copiesOf(west, 0, blob);
    };
    expect([await copiesAfterPass(), await copiesAfterPass()]).toEqual([3, 3]);
    await keep(west.state!.timeMs + 1);
    expect(await copiesAfterPass()).toBe(2);
  }));

describe.each(SEEDS)('seed %i', (seed) => {
  const protocol = PROTOCOL_NAMES[seed % PROTOCOL_NAMES.length]!;

  test(`with ${protocol}, a promotion during a slot move keeps every write up to its time, and the primary returns`, () =>
    simulate(
      async (pair, world) => {
        const { east, west, random, scheduler } = world;
        await pair.grow();
        await world.until('the standby has a part of a move', () => isMoving(west));
        await scheduler.sleep(random.below(600));
        pair.mayHaveTwoPrimaries = true;
        if (random.below(2) === 0) east.lose();
        world.partition(true);
        if (random.below(2) === 0) west.restartLink();
        await world.until('west reports it', () => west.report.state === 'Disconnected');
        const { confirmation, throughMs } = west.report;
        west.orders = { primary: 'west', promote: confirmation };
        await world.until('west is promoted', () => west.report.role === 'Primary');
        west.restartLink();
        east.lose();
        await pair.balanced();
        const { lostAfterMs = 0 } = west.report;
        expect(lostAfterMs).toBe(throughMs);
        const kept = () => pair.acknowledged.filter(({ site, atMs }) => site === west || atMs <= lostAfterMs);
        await pair.expectWrites(west, kept());
        world.partition(false);
        east.revive();
        await world.until('east is fenced', () => east.report.role === 'Fenced' && east.report.state === 'Diverged');
        pair.mayHaveTwoPrimaries = false;
        east.orders = { primary: 'west', discard: east.report.confirmation };
        await pair.connected(west);
        await pair.expectConverged(kept());
      },
      protocol,
      seed,
    ));

  test(`with ${protocol}, switchovers during moves, partitions and crashes lose nothing, and never leave two primaries`, () =>
    simulate(
      async (pair, world) => {
        const { random, scheduler } = world;
        let primary = world.east;
        await pair.grow();
        for (let round = 0; round < 20; round += 1) {
          const site = world.sites[random.below(2)]!;
          const move = async (): Promise<void> => {
            const [source, target] = [random.below(3), random.below(3)];
            const slots = site.leaderOf(source)?.node?.serving?.shards.committed?.owned.slice(0, 1) ?? [];
            if (!isMoving(site))
              await site.call(site.leaderOf(source), (backend) => backend.moveSlots({ target, slots })).catch(() => null);
          };
          const faults = [
            () => pair.order((primary = primary.other)),
            () => (site.isCutOff = !site.isCutOff),
            () => site.leaderOf(random.below(3))?.die(random.below(2) === 0 ? 'killed' : 'power-lost'),
            () => site.restartLink(),
            () => (random.below(3) === 0 ? site.lose() : pair.order((primary = site))),
            () => world.partition(false),
          ];
          await move();
          faults[random.below(faults.length)]!();
          await scheduler.sleep(random.below(2) === 0 ? random.below(300) : random.below(3000));
          for (const each of world.sites) if (random.below(3) > 0) each.revive();
        }
        world.partition(false);
        for (const site of world.sites) site.revive();
        pair.order(primary);
        await scheduler.sleep(2000);
        await pair.connected(primary);
        await pair.balanced();
        await pair.expectConverged();
      },
      protocol,
      seed,
    ));
});
