import type { Scenario } from '../scenario.ts';
import { PATHS } from '../paths.ts';

export const deletedWithVolumes: Scenario = {
  name: 'deleted with its volumes while it hibernates',
  about: 'whenDeleted was changed to Delete while no pod ran: no volume stays, even if the children are deleted first',
  callsMost: 1_000,
  async run(world) {
    await world.bootstrapped();
    world.change({ hibernate: true });
    await world.until('asleep', () => world.pods().length === 0 && world.status('phase') === 'Hibernated');
    world.change({ storage: { retention: { whenDeleted: 'Delete' } } });
    const owners = (): readonly boolean[] =>
      world.person.get(PATHS.claims).items.map(({ metadata }) => metadata.ownerReferences !== undefined);
    await world.until('the claims are owned', () => owners().every((isOwned) => isOwned));
    // Without a finalizer, an operator that is down at the deletion can't catch up on this (S4).
    await world.until('the volumes have their policy back', () => world.status('retainedVolumes') === undefined);
    world.writer.forget();
    world.person.call('DELETE', `${PATHS.orders}?propagationPolicy=Foreground`);
    await world.untilExpectedState(
      'nothing is left',
      () => !world.person.exists(PATHS.orders) && world.person.names(PATHS.volumes).length === 0,
    );
  },
};
