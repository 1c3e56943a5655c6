import type { Scenario } from '../scenario.ts';

export const rollToNextLevel: Scenario = {
  name: 'rolling update to the next feature level',
  about: '0.1.0 to 0.2.0; the level is raised once all members support it',
  callsMost: 1_200,
  async run(world) {
    await world.bootstrapped();
    world.change({ version: '0.2.0', update: { featureLevel: { soakSeconds: 30 } } });
    await world.untilReady(3);
    if (world.status('featureLevel') !== 5) world.failed('S16: the feature level rose at once');
    await world.until('level 6', () => world.status('featureLevel') === 6);
  },
};
