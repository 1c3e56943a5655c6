import { LOCAL_PROVISIONER } from '../../../src/devcluster/model/cluster.ts';
import { PATHS } from '../paths.ts';
import type { Scenario } from '../scenario.ts';
import type { OperatorSimulation } from '../simulation.ts';

const MOVE_MS_MAX = 900_000;

async function untilMoved(world: OperatorSimulation, field: string, wanted: string): Promise<void> {
  const isMoved = (): boolean => {
    const claims = world.person.names(PATHS.claims);
    return claims.length === 3 && claims.every((name) => world.at(`${PATHS.claims}/${name}`, field) === wanted);
  };
  await world.until('the members have moved', () => isMoved() && world.status('volumeChange') === undefined, MOVE_MS_MAX);
  await world.untilReady(3);
  await world.until('the old volumes are released', () => world.hasReleasedVolumes());
}

export const classChanged: Scenario = {
  name: 'another StorageClass',
  about: 'an extra member joins, the others are replaced one at a time, and it leaves again',
  callsMost: 4_000,
  async run(world) {
    const fast = { metadata: { name: 'fast' }, provisioner: LOCAL_PROVISIONER, volumeBindingMode: 'WaitForFirstConsumer' };
    world.person.call('POST', '/apis/storage.k8s.io/v1/storageclasses', fast);
    await world.bootstrapped();
    world.change({ storage: { storageClassName: 'fast' } });
    await untilMoved(world, 'spec.storageClassName', 'fast');
  },
};

export const shrunkAndTakenBack: Scenario = {
  name: 'smaller volumes, taken back',
  about: 'the size is lowered, and raised again after the first member has moved',
  callsMost: 3_000,
  async run(world) {
    await world.bootstrapped({ storage: { size: '4Gi' } });
    const ids = [0, 1, 2].map((ordinal) => world.memberOf(ordinal).id);
    world.change({ storage: { size: '2Gi' } });
    await world.until('a member has moved', () => ids.some((id, ordinal) => world.isReplaced(ordinal, id)), MOVE_MS_MAX);
    world.change({ storage: { size: '4Gi' } });
    await untilMoved(world, 'status.capacity.storage', '4Gi');
  },
};
