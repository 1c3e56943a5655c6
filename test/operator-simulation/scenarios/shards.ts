import type { Scenario } from '../scenario.ts';

export const shardsAndBack: Scenario = {
  name: 'shards 1 → 3 → 2',
  about: 'adds two shards, and removes one of them with its volumes',
  callsMost: 2_000,
  async run(world) {
    await world.bootstrapped({ storage: { retention: { whenScaled: 'Delete' } } });
    world.change({ shards: 3 });
    await world.untilShards(3);
    world.change({ shards: 2 });
    await world.untilShards(2);
  },
};

export const rollOfShards: Scenario = {
  name: 'rolling update of two shards',
  about: 'restarts the members of one shard after the other',
  callsMost: 3_000,
  async run(world) {
    await world.bootstrapped({}, 3, async () => {
      world.change({ shards: 2 });
      await world.untilShards(2);
    });
    const before = world.podUids();
    world.change({ podTemplate: { metadata: { annotations: { restarted: 'once' } } } });
    await world.until('all pods are new', () => world.newPods(before) === before.length);
    await world.untilShards(2);
  },
};
