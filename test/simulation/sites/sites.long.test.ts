/** A primary and its standby under load, with partitions and crashes (rule S28). `SEEDS=100` runs more; `TRACE=yes` shows one. */
import { describe, expect, test } from '@jest/globals';
import { CONFIRMATION_UNUSED_MS_MAX } from '../../../src/api/constants.ts';
import { PROTOCOL_NAMES } from '../../../src/base/protocol-name.ts';
import type { ProtocolName } from '../../../src/base/protocol-name.ts';
import type { SimulatedDisk } from '../../support/simulated-disk.ts';
import { contentsOf } from '../../support/state-contents.ts';
import { CAPACITY_BYTES } from '../machine.ts';
import { ask, Load, textOf } from './load.ts';
import { TwoSites } from './world.ts';
import type { Site } from './world.ts';

const FIRST = Number(process.env['FIRST'] ?? 1);
const SEEDS = Array.from({ length: Number(process.env['SEEDS'] ?? 4) }, (_, at) => FIRST + at);

function simulate(script: (world: TwoSites, load: Load) => Promise<void>, protocol: ProtocolName = 'Raft', seed = 1) {
  const world = new TwoSites(protocol, seed);
  return world.run(async () => {
    await Promise.all(world.sites.map((site) => site.create()));
    await connected(world, world.east);
    await script(world, new Load(world));
  });
}

function connected(world: TwoSites, primary: Site): Promise<void> {
  const is = ({ report }: Site, role: string): boolean => report.role === role && report.state === 'Connected';
  return world.until(`${primary.name} is the primary`, () => is(primary, 'Primary') && is(primary.other, 'Standby'));
}

function order(world: TwoSites, primary: Site): void {
  for (const site of world.sites) site.orders = { primary: primary.name };
}

/** Returns the IDs of the writes, once all six members have the same data. */
async function converged(world: TwoSites, load: Load): Promise<readonly string[]> {
  await load.stop();
  const states = () => world.sites.flatMap(({ machines }) => machines.map(({ node }) => node?.serving?.replica.state));
  await world.until('all members have the same hash', () => new Set(states().map((state) => state?.stateHash)).size === 1);
  const [first, ...others] = states().map((state) => contentsOf(state!));
  for (const other of others) expect(other).toEqual(first);
  const ids = await load.idsIn(world.east);
  expect(new Set(ids).size).toBe(ids.length);
  expect(ids.filter((id) => load.refused.has(id))).toEqual([]);
  return ids;
}

function expectNothingLost(ids: readonly string[], writes: Load['acknowledged']): void {
  expect(writes.length).toBeGreaterThan(20);
  expect(writes.filter(({ id, length }) => ids[length - 1] !== id).map(({ id }) => id)).toEqual([]);
}

async function write(world: TwoSites, site: Site, key: string): Promise<void> {
  while (!site.leader || textOf(await ask(world, site, ['SET', key, 'paid'])) !== 'OK') await world.scheduler.sleep(100);
}

/** The primary starts on old volumes, and writes more than it has lost before the standby sees it. */
async function goBack(world: TwoSites, primary: Site, volumes: readonly SimulatedDisk[]): Promise<void> {
  const standby = primary.other;
  primary.lose();
  standby.stopLink();
  for (const [at, machine] of primary.machines.entries()) machine.restoreVolume(volumes[at]!);
  primary.revive();
  for (let count = 0; count < 20; count += 1) await write(world, primary, `visit-${count}`);
  standby.restartLink();
  await world.until('the standby has decided', () => ['Diverged', 'Connected'].includes(standby.report.state));
}

test('with 50 ms between the sites, the standby is less than a second behind, and reports no less than that', () =>
  simulate(async (world, load) => {
    for (let round = 0; round < 50; round += 1) {
      await world.scheduler.sleep(97);
      const [{ lagMs = Infinity, throughMs = 0 }, nowMs] = [world.west.report, world.west.clock.wallMs()];
      const { length } = await load.idsIn(world.west);
      expect(lagMs).toBeLessThan(1000);
      const missing = load.acknowledged.filter((write) => write.length > length);
      expect(missing.filter(({ atMs }) => atMs <= Math.max(throughMs, nowMs - lagMs))).toEqual([]);
    }
    expect(load.acknowledged.filter(({ site }) => site === world.west)).toEqual([]);
    expect(load.standbyReads).toBeGreaterThan(10);
    expectNothingLost(await converged(world, load), load.acknowledged);
  }));

test('a switchover waits for both specs, pauses writes for less than two seconds, and needs no copy', () =>
  simulate(async (world, load) => {
    world.east.orders = { primary: 'west' };
    await world.scheduler.sleep(3000);
    expect(world.east.report).toMatchObject({ role: 'Primary', state: 'SwitchingOver' });
    const blocked = ask(world, world.east, ['BLPOP', 'empty', '0']);
    for (const primary of [world.west, world.east]) {
      order(world, primary);
      await connected(world, primary);
      await world.scheduler.sleep(1000);
    }
    expect(textOf(await blocked)).toMatch(/^UNBLOCKED /);
    const { acknowledged } = load;
    expect(acknowledged.filter(({ site }, at) => site !== acknowledged[at - 1]?.site).length).toBe(3);
    expect(Math.max(...acknowledged.slice(1).map(({ atMs }, at) => atMs - acknowledged[at]!.atMs))).toBeLessThan(2000);
    expect(world.counts['site-copied']).toBe(1);
    expectNothingLost(await converged(world, load), acknowledged);
  }));

test('during a partition, the primary keeps writing, the standby reports it, and then it copies what it has missed', () =>
  simulate(async (world, load) => {
    await world.scheduler.sleep(1000);
    world.partition(true);
    const before = load.acknowledged.length;
    await world.scheduler.sleep(15_000);
    expect(load.acknowledged.length).toBeGreaterThan(before + 200);
    expect(world.west.report).toMatchObject({ role: 'Standby', state: 'Disconnected' });
    expect(world.west.report.lagMs).toBeGreaterThanOrEqual(15_000);
    // The primary can't remove them here, and they must not be read any more.
    expect(textOf(await ask(world, world.west, ['KEYS', 'short-lived-*']))).toBe('');
    expect(world.west.state?.keysWithDeadline).toBeGreaterThan(0);
    world.partition(false);
    await connected(world, world.east);
    expect(world.counts['site-copied']).toBe(2);
    expectNothingLost(await converged(world, load), load.acknowledged);
  }));

test.each(['partition', 'disaster'])('after a %s, a promotion says what may be lost, and the old primary returns', (kind) =>
  simulate(async (world, load) => {
    const { east, west } = world;
    await world.scheduler.sleep(2000);
    if (kind === 'partition') world.partition(true);
    else east.lose();
    west.orders = { primary: 'west', promote: 'another-value' };
    await world.scheduler.sleep(8000);
    expect(west.report.role).toBe('Standby');
    west.orders = { primary: 'west', promote: west.report.confirmation };
    await world.until('west takes writes', () => load.acknowledged.at(-1)?.site === west);
    const { lostAfterMs = 0 } = west.report;
    world.partition(false);
    east.revive();
    await world.until('east is fenced', () => east.report.role === 'Fenced' && east.report.state === 'Diverged');
    expect(east.report.message).toContain(new Date(lostAfterMs).toISOString());
    const ofEast = load.acknowledged.filter(({ site }) => site === east);
    expectNothingLost(await load.idsIn(east), ofEast);
    expect(textOf(await ask(world, east, ['SET', 'a', '1']))).toMatch(/^READONLY /);
    east.orders = { primary: 'west', discard: east.report.confirmation };
    await connected(world, west);
    const kept = load.acknowledged.filter(({ site, atMs }) => site === west || atMs <= lostAfterMs);
    expectNothingLost(await converged(world, load), kept);
    expect(ofEast.filter(({ atMs }) => atMs > lostAfterMs).length).toBeGreaterThan(0);
  }),
);

test('a promotion loses nothing if the primary still answers', () =>
  simulate(async (world, load) => {
    await world.scheduler.sleep(1000);
    world.west.orders = { primary: 'west', promote: world.west.report.confirmation };
    await world.until('west takes writes', () => load.acknowledged.at(-1)?.site === world.west);
    expect(world.west.report.lostAfterMs).toBeUndefined();
    expectNothingLost(await converged(world, load), load.acknowledged);
  }));

test('a primary that was created again without its data takes no writes, and the standby keeps its own', () =>
  simulate(async (world, load) => {
    const { east, west } = world;
    await world.scheduler.sleep(2000);
    await converged(world, load);
    east.lose();
    await east.create();
    await world.scheduler.sleep(10_000);
    expect(east.report).toMatchObject({ role: 'Standby', message: expect.stringContaining('promote that one') });
    expect(west.report.message).toContain('promote this one');
    expectNothingLost(await load.idsIn(west), load.acknowledged);
    west.orders = { primary: 'west', promote: west.report.confirmation };
    east.orders = { primary: 'west' };
    await connected(world, west);
    expectNothingLost(await converged(world, load), load.acknowledged);
  }));

test.each([
  ['in the term of the lost writes', false],
  ['in an earlier term', true],
])('a primary whose volumes go back to a time %s never replaces the standby, however much it writes', (_, restarts) =>
  simulate(async (world, load) => {
    const { east, west } = world;
    await converged(world, load);
    const volumes = east.machines.map((machine) => machine.copyVolume()!);
    if (restarts) {
      east.lose();
      east.revive();
    }
    await write(world, east, 'order');
    await world.until('west has the order', () => west.state?.stateHash === east.state?.stateHash);
    await goBack(world, east, volumes);
    expect([west.report.state, textOf(await ask(world, west, ['GET', 'order']))]).toEqual(['Diverged', 'paid']);
    const { confirmation } = west.report;
    west.orders = { primary: 'east', discard: confirmation };
    await connected(world, east);
    expect(west.report.confirmation).not.toBe(confirmation);
  }),
);

test('a new primary that loses its acceptance and accepts again never replaces the writes that it has lost', () =>
  simulate(async (world, load) => {
    const { east, west } = world;
    await converged(world, load);
    order(world, west);
    await world.until('west has the handover', () => west.state?.primarySite?.site === 'west');
    expect(west.state?.primarySite?.cluster).toBeNull();
    const volumes = west.machines.map((machine) => machine.copyVolume()!);
    await connected(world, west);
    await write(world, west, 'order');
    await world.until('east has the order', () => west.state?.stateHash === east.state?.stateHash);
    await goBack(world, west, volumes);
    expect([east.report.state, textOf(await ask(world, east, ['GET', 'order']))]).toEqual(['Diverged', 'paid']);
  }));

test('a standby copies without a confirmation after it has missed restarts of the primary and of both links', () =>
  simulate(async (world, load) => {
    const { east, west } = world;
    await world.scheduler.sleep(1000);
    west.stopLink();
    for (let count = 0; count < 3; count += 1) {
      east.lose();
      east.revive();
      await world.scheduler.sleep(8000);
    }
    west.restartLink();
    await connected(world, east);
    expect(world.counts['site-copied']).toBe(2);
    expectNothingLost(await converged(world, load), load.acknowledged);
  }));

test.each(['during an outage', 'without an outage'])(
  'a promotion that was confirmed %s never forces a later switchover',
  (when) =>
    simulate(async (world, load) => {
      const { east, west } = world;
      await converged(world, load);
      const outage = async (): Promise<void> => {
        world.partition(true);
        await world.until('west reports the outage', () => west.report.state === 'Disconnected');
      };
      if (when === 'during an outage') await outage();
      const promote = west.report.confirmation;
      west.orders = { primary: 'east', promote };
      await world.scheduler.sleep(when === 'during an outage' ? 2000 : CONFIRMATION_UNUSED_MS_MAX + 3000);
      world.partition(false);
      await connected(world, east);
      await outage();
      expect(textOf(await ask(world, east, ['SET', 'order', 'paid']))).toBe('OK');
      east.orders = west.orders = { primary: 'west', promote };
      await world.scheduler.sleep(40_000);
      expect(west.report.role).toBe('Standby');
      world.partition(false);
      await connected(world, west);
      expect(textOf(await ask(world, west, ['GET', 'order']))).toBe('paid');
    }),
);

test('S17: a standby takes no entries while its disks are down to their reserve, and says so', () =>
  simulate(async (world, load) => {
    const { east, west } = world;
    await world.scheduler.sleep(1000);
    await converged(world, load);
    for (const machine of west.machines) machine.capacityBytes = machine.disk!.usedBytes + 1;
    await world.until('the disks are full', () => west.machines.every(({ node }) => node?.serving?.volume.isFull));
    expect(textOf(await ask(world, east, ['SET', 'order', 'paid']))).toBe('OK');
    await world.until('west reports it', () => west.report.message?.includes('spec.storage.size') === true);
    expect(west.state?.stateHash).not.toBe(east.state?.stateHash);
    for (const machine of west.machines) machine.capacityBytes = CAPACITY_BYTES;
    await connected(world, east);
    expectNothingLost(await converged(world, load), load.acknowledged);
  }));

test('two primaries both report it, and neither loses its data until a person discards it', async () => {
  const world = new TwoSites('Raft', 1);
  const { east, west } = world;
  await world.run(async () => {
    west.orders = { primary: 'west' };
    await Promise.all(world.sites.map((site) => site.create()));
    await world.until('both report it', () => world.sites.every(({ report }) => report.state === 'TwoPrimaries'));
    expect(east.report.message).toContain('spec.sites.primary');
    for (const site of world.sites) expect(textOf(await ask(world, site, ['SET', 'from', site.name]))).toBe('OK');
    order(world, east);
    await world.until('west waits', () => west.report.state === 'Diverged');
    expect(textOf(await ask(world, west, ['GET', 'from']))).toBe('west');
    west.orders = { primary: 'east', discard: west.report.confirmation };
    await connected(world, east);
    expect(textOf(await ask(world, west, ['GET', 'from']))).toBe('east');
  });
});

test.each(['the link of the primary', 'that of the standby'])(
  'a standby needs no copy after %s was away, although the members have restarted',
  async (away) => {
    const world = new TwoSites('Raft', 1);
    const { east, west } = world;
    world.limits = { ...world.limits, keptLogBytesMax: 2 ** 30, trailingBytesMax: 4096 };
    await world.run(async () => {
      await Promise.all(world.sites.map((site) => site.create()));
      await connected(world, east);
      await world.scheduler.sleep(6000);
      (away === 'that of the standby' ? west : east).stopLink();
      for (let count = 0; count < 20; count += 1)
        expect(textOf(await ask(world, east, ['SET', 'k', `${count}`.padEnd(30_000)]))).toBe('OK');
      await world.scheduler.sleep(2000);
      east.lose();
      east.revive();
      await write(world, east, 'last');
      for (const site of world.sites) site.restartLink();
      await connected(world, east);
      await world.until('the standby has all', () => west.state?.stateHash === east.state?.stateHash);
      expect(world.counts['site-copied']).toBe(1);
    });
  },
);

test('a restore to a time before a discard stops at its first entry', async () => {
  const world = new TwoSites('Raft', 1);
  const { east, west } = world;
  await world.run(async () => {
    await Promise.all(world.sites.map((site) => site.create()));
    west.stopLink();
    expect(textOf(await ask(world, west, ['SET', 'from', 'west']))).toBe('OK');
    west.restartLink();
    await world.until('west waits', () => west.report.state === 'Diverged');
    const { tail } = west.leader!.node!.serving!;
    const [index, beforeMs] = [tail.lastIndex, west.clock.wallMs()];
    west.orders = { primary: 'east', discard: west.report.confirmation };
    await connected(world, east);
    expect((await tail.read(index, 'link'))?.entries[0]?.timeMs).toBeGreaterThan(beforeMs);
  });
});

describe.each(SEEDS)('seed %i', (seed) => {
  const protocol = PROTOCOL_NAMES[seed % PROTOCOL_NAMES.length]!;

  test(`with ${protocol}, switchovers during partitions and crashes lose nothing, and never leave two primaries`, () =>
    simulate(
      async (world, load) => {
        const { random, scheduler } = world;
        let primary = world.east;
        for (let round = 0; round < 24; round += 1) {
          const site = world.sites[random.below(2)]!;
          const faults = [
            () => order(world, (primary = primary.other)),
            () => (site.orders = { primary: site.orders.primary === 'east' ? 'west' : 'east' }),
            () => (site.isCutOff = !site.isCutOff),
            () => site.leader?.die(random.below(2) === 0 ? 'killed' : 'power-lost'),
            () => site.restartLink(),
            () => (random.below(3) === 0 ? site.lose() : order(world, (primary = site))),
            () => world.partition(false),
          ];
          faults[random.below(faults.length)]!();
          await scheduler.sleep(random.below(2) === 0 ? random.below(300) : random.below(4000));
          for (const each of world.sites) if (random.below(3) > 0) each.revive();
        }
        world.partition(false);
        for (const site of world.sites) site.revive();
        order(world, primary);
        await scheduler.sleep(2000);
        await connected(world, primary);
        await scheduler.sleep(1000);
        expectNothingLost(await converged(world, load), load.acknowledged);
      },
      protocol,
      seed,
    ));
});
