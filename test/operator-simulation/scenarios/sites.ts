import { CLUSTER, PATHS, SPARE } from '../paths.ts';
import type { Scenario } from '../scenario.ts';
import { clusterOf, textOf } from '../scene.ts';
import type { OperatorSimulation } from '../simulation.ts';
import { BACKUP } from './restores.ts';

const SITES = [CLUSTER, SPARE] as const;

const siteStatus = (world: OperatorSimulation, site: string, what: string): string =>
  textOf(world.at(`${PATHS.clusters}/${site}`, `status.sites.${what}`));

/** Each site has the name of its cluster. */
function sitesOf(self: string, other: string) {
  return { self, primary: CLUSTER, peer: { address: `${other}-link.shop.svc:7948` }, keySecret: 'site-key' };
}

function untilConnected(world: OperatorSimulation, primary: string): Promise<void> {
  return world.untilExpectedState(`the standby follows ${primary}`, () =>
    SITES.every(
      (site) =>
        siteStatus(world, site, 'state') === 'Connected' &&
        siteStatus(world, site, 'role') === (site === primary ? 'Primary' : 'Standby') &&
        world.at(`${PATHS.clusters}/${site}`, 'status.phase') === 'Ready',
    ),
  );
}

async function twoSites(world: OperatorSimulation, spec = {}): Promise<void> {
  await world.bootstrapped(spec, 3, async () => {
    const secret = { apiVersion: 'v1', kind: 'Secret', metadata: { name: 'site-key' }, stringData: { key: 'k'.repeat(44) } };
    world.person.call('POST', '/api/v1/namespaces/shop/secrets', secret);
    world.change({ sites: sitesOf(CLUSTER, SPARE) });
    world.create({ ...spec, replicas: 1, sites: sitesOf(SPARE, CLUSTER) }, SPARE);
    world.copies.shardsOfSites = 1;
    await untilConnected(world, CLUSTER);
  });
}

/** The user changes the two specs at different times, and the sites lose their connection in between. */
async function switchTo(world: OperatorSimulation, primary: string): Promise<void> {
  for (const site of world.random.below(2) === 0 ? SITES : SITES.toReversed()) {
    world.change({ sites: { primary } }, site);
    await world.pass(world.random.below(500));
    const heal = world.companions.cutSites();
    await world.pass(2_000 + world.random.below(8_000));
    heal();
    await world.pass(world.random.below(3_000));
  }
  await untilConnected(world, primary);
}

export const switchover: Scenario = {
  name: 'switchover and back',
  about: 'two sites change their roles twice under load, with partitions between them',
  callsMost: 2_500,
  mustOccur: {
    what: 'the second site acknowledged a write',
    count: ({ writer }) =>
      writer.writes.filter(({ host, acknowledgedAtMs }) => clusterOf(host) === SPARE && acknowledgedAtMs).length,
  },
  async run(world) {
    await twoSites(world);
    await switchTo(world, SPARE);
    await world.pass(5_000);
    await switchTo(world, CLUSTER);
  },
};

export const shardsOfSites: Scenario = {
  name: 'shards in two sites',
  about: 'both sites archive, get a second shard, switch over, and remove that shard again',
  callsMost: 6_000,
  async run(world) {
    await twoSites(world, { backup: BACKUP, storage: { retention: { whenScaled: 'Delete' } } });
    const at = (site: string, path: string): unknown => world.at(`${PATHS.clusters}/${site}`, path);
    const reshard = async (shards: number, primary: string): Promise<void> => {
      for (const site of world.random.below(2) === 0 ? SITES : SITES.toReversed()) {
        world.change({ shards }, site);
        await world.pass(world.random.below(10_000));
      }
      const hasShards = (site: string): boolean =>
        at(site, 'status.observedGeneration') === at(site, 'metadata.generation') &&
        world.person.names(PATHS.shards).filter((name) => clusterOf(name) === site).length === shards - 1;
      await world.untilExpectedState(`both sites have ${shards} shards`, () => SITES.every(hasShards));
      await untilConnected(world, primary);
      const nowMs = world.wallMs;
      const isArchived = (site: string): boolean => Date.parse(textOf(at(site, 'status.backup.latestRecoverableTime'))) > nowMs;
      await world.untilExpectedState('both archives have all shards', () => SITES.every(isArchived));
    };
    world.copies.shardsOfSites = 2;
    await reshard(2, CLUSTER);
    await switchTo(world, SPARE);
    await reshard(1, SPARE);
    await switchTo(world, CLUSTER);
  },
};

/** A value expires when its link restarts, so the user reads it again. */
async function confirm(world: OperatorSimulation, site: string, annotation: string, isDone: () => boolean): Promise<void> {
  let given = '';
  await world.until(`${annotation} takes effect`, () => {
    if (isDone()) return true;
    const value = siteStatus(world, site, 'confirmation');
    if (value !== '' && value !== given) world.annotate({ [`quorate.io/${annotation}`]: (given = value) }, site);
    return false;
  });
}

export const promotion: Scenario = {
  name: 'promotion in a partition',
  about: 'the old primary keeps writing, is fenced, and discards its data only after a confirmation',
  callsMost: 2_500,
  mustOccur: {
    what: 'a write was given up',
    count: ({ writer }) => writer.writes.filter(({ droppedAtMs }) => droppedAtMs).length,
  },
  async run(world) {
    await twoSites(world);
    const heal = world.companions.cutSites();
    await world.until('the standby is disconnected', () => siteStatus(world, SPARE, 'state') === 'Disconnected');
    world.change({ sites: { primary: SPARE } }, SPARE);
    await world.pass(5_000);
    world.copies.allowsTwoPrimaries = true;
    await confirm(world, SPARE, 'promote-site', () => siteStatus(world, SPARE, 'role') === 'Primary');
    const lostAfterMs = Date.parse(siteStatus(world, SPARE, 'lostAfter'));
    heal();
    await world.until('the old primary is fenced', () => siteStatus(world, CLUSTER, 'role') === 'Fenced');
    world.copies.allowsTwoPrimaries = false;
    world.change({ sites: { primary: SPARE } });
    await world.pass(15_000);
    world.writer.forget(({ host, acknowledgedAtMs = Infinity }) => clusterOf(host) === CLUSTER && acknowledgedAtMs > lostAfterMs);
    await confirm(world, CLUSTER, 'discard-site-data', () => siteStatus(world, CLUSTER, 'role') === 'Standby');
    await untilConnected(world, SPARE);
    await switchTo(world, CLUSTER);
  },
};
