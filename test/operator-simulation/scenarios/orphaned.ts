import type { Scenario } from '../scenario.ts';
import { PATHS } from '../paths.ts';

export const orphaned: Scenario = {
  name: 'deleted without its pods and applied again',
  about: 'the pods keep serving; with spec.adoptClusterId, the new resource adopts them without restarts',
  callsMost: 2_000,
  async run(world) {
    await world.bootstrapped();
    const clusterId = String(world.status('clusterId'));
    const before = world.podUids();
    world.person.call('DELETE', `${PATHS.orders}?propagationPolicy=Orphan`);
    await world.until('the resource is gone', () => !world.person.exists(PATHS.orders));
    await world.pass(2_000);
    world.create({ replicas: 3 });
    await world.until('the gate ForeignVolumes is closed', () => world.gates().includes('ForeignVolumes'));
    await world.pass(5_000);
    world.change({ adoptClusterId: clusterId });
    await world.untilReady(3);
    await world.until('the volumes are protected again', () => world.areAllVolumesKept());
    if (world.newPods(before) > 0) world.failed('a pod of a serving cluster was deleted');
  },
};
