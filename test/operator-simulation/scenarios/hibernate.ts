import type { Scenario } from '../scenario.ts';
import { BACKUP } from './restores.ts';

export const hibernate: Scenario = {
  name: 'hibernate with 3 members, resume with 5',
  about: 'all pods are deleted; later, all members return and two are added',
  callsMost: 2_000,
  async run(world) {
    await world.bootstrapped();
    world.change({ hibernate: true });
    await world.until('asleep', () => world.pods().length === 0 && world.status('phase') === 'Hibernated');
    world.change({ hibernate: false, replicas: 5 });
    await world.untilReady(5);
  },
};

export const hibernateWithArchive: Scenario = {
  name: 'hibernate two shards with an archive',
  about: 'the members stop under load, and only after the archive has all their writes',
  callsMost: 3_000,
  mustOccur: { what: 'the archive was finished', count: ({ copies }) => copies.finishedArchives },
  async run(world) {
    await world.bootstrapped({ backup: BACKUP }, 3, async () => {
      world.change({ shards: 2 });
      await world.untilShards(2);
    });
    world.change({ hibernate: true });
    await world.until('asleep', () => world.pods().length === 0 && world.status('phase') === 'Hibernated');
    world.copies.hibernated();
    world.change({ hibernate: false });
    await world.untilShards(2);
    const { nowMs } = world;
    await world.until('writes are accepted again', () => world.writer.lastAtMs > nowMs);
  },
};
