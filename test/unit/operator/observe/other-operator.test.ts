import { expect, test } from '@jest/globals';
import { microTime } from '../../../../src/system/kubernetes/time.ts';
import { LEASES } from '../../../../src/system/kubernetes/resources.ts';
import { LEASE_ABANDONED_AFTER_MS, OPERATOR_GONE_AFTER_MS } from '../../../../src/operator/observe/other-operator.ts';
import { failure } from '../../../support/model-objects.ts';
import { OperatorWorld } from '../../../support/operator-world.ts';

/** A cluster managed by one operator installation and then watched by another. */
async function watchedByAnother(): Promise<OperatorWorld> {
  const world = new OperatorWorld();
  world.operatorName = 'a/quorate';
  world.restartOperator();
  world.create({ version: '0.1.0' });
  await world.untilReady(3);
  expect(world.status.operator).toBe('a/quorate');
  world.model.namespace('a');
  world.objects.put(LEASES, {
    metadata: { name: 'quorate', namespace: 'a' },
    ...{ spec: { holderIdentity: 'quorate-1', renewTime: microTime(world.nowMs) } },
  });
  world.operatorName = 'b/quorate';
  world.restartOperator();
  world.change({ version: '0.1.1' });
  return world;
}

const takenOver = (world: OperatorWorld) => world.status.operator === 'b/quorate' && world.status.version === '0.1.1';

test('if two installations watch a cluster, the second one waits until the first is gone', async () => {
  const world = await watchedByAnother();
  expect(await world.writesOf(20)).toEqual([]);
  expect(world.events).toContain('OperatorConflict');
  world.passTime(LEASE_ABANDONED_AFTER_MS);
  await world.until('the second takes over', () => takenOver(world));
});

test('without access to the Lease, the second waits until the cluster was not observed for ten minutes', async () => {
  const world = await watchedByAnother();
  world.objects.refuse = ({ plural }) => (plural === LEASES.plural ? failure('forbidden', 'no permission') : null);
  world.passTime(LEASE_ABANDONED_AFTER_MS);
  expect(await world.writesOf(20)).toEqual([]);
  world.passTime(OPERATOR_GONE_AFTER_MS);
  await world.until('the second takes over', () => takenOver(world));
});
