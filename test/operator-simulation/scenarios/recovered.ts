import type { Scenario } from '../scenario.ts';

export const recovered: Scenario = {
  name: 'recovered from the last member',
  about: 'two disks are permanently lost, and a user recovers the third member; the operator replaces the others',
  callsMost: 1_200,
  async run(world) {
    await world.bootstrapped();
    const before = world.memberOf(2).id;
    for (const ordinal of [0, 1]) world.members.wipe(world.volumeOf(ordinal));
    // The lost members may have acknowledged writes without the survivor.
    world.writer.forget();
    await world.until('the quorum is lost', () => world.condition('QuorumAvailable').startsWith('False'));
    await world.recover(2);
    await world.until('status has the new generation', () => Number(world.status('generation.number')) === 2);
    await world.untilReady(3);
    if (world.memberOf(2).id === before) world.failed('S5: the survivor kept its id');
  },
};
