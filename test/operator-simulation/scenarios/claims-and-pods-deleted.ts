import type { Scenario } from '../scenario.ts';
import { PATHS } from '../paths.ts';

export const claimsAndPodsDeleted: Scenario = {
  name: 'claims deleted, and then two pods',
  about: 'the new pods have empty volumes, so the quorum is lost until they get their old volumes back',
  callsMost: 4_000,
  async run(world) {
    await world.bootstrapped();
    // The operator does not replace members that are under maintenance.
    world.annotate({ 'quorate.io/maintenance': [0, 1, 2].map((ordinal) => world.member(ordinal)).join(',') });
    const ids = [0, 1, 2].map((ordinal) => world.memberOf(ordinal).id);
    for (const claim of world.person.names(PATHS.claims)) world.person.call('DELETE', `${PATHS.claims}/${claim}`);
    await world.moment('all volumes are kept', () => world.areAllVolumesKept());
    for (const ordinal of [0, 1]) {
      world.members.kill(world.volumeOf(ordinal));
      world.person.call('DELETE', `${PATHS.pods}/${world.member(ordinal)}`);
    }
    world.trace('claims deleted, and two pods');
    await world.until('the quorum is lost', () => world.condition('QuorumAvailable').startsWith('False'));
    world.annotate({ 'quorate.io/maintenance': null });
    await world.untilReady(3);
    const back = [0, 1].filter((ordinal) => world.memberOf(ordinal).id === ids[ordinal]);
    if (back.length === 0) world.failed('S9: no member returned on its old volume');
    await world.until('all volumes are released', () => world.hasReleasedVolumes());
  },
};
