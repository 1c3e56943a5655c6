import { expect, test } from '@jest/globals';
import { EVENTS, PODS } from '../../../../src/system/kubernetes/resources.ts';
import { failure } from '../../../support/model-objects.ts';
import { OperatorWorld } from '../../../support/operator-world.ts';

test('S20: a dead member is replaced even if another pod is missing and events cannot be read', async () => {
  const world = new OperatorWorld();
  world.create({ version: '0.1.0', replicas: 5 });
  await world.untilReady(5);
  world.objects.refuse = ({ plural }) => (plural === EVENTS.plural ? failure('other', 'etcdserver: request timed out') : null);
  const failing = 'orders-shard-0-4';
  world.objects.remove(PODS, failing);
  world.removeMachine(world.machineOf(1));
  await world.until('the dead member is removed', () => {
    // Simulates a quota that prevents this pod from being created.
    world.objects.remove(PODS, failing);
    return world.disruptions.some((action) => action.startsWith('remove'));
  });
  expect(world.status.ready).not.toBe('5/5');
});
