/** Updates that break the first updated member, run to convergence on the model of Kubernetes (operator-world.ts). */
import { describe, expect, test } from '@jest/globals';
import { CONTROLLER_REVISIONS, PODS, STATEFUL_SETS } from '../../../src/system/kubernetes/resources.ts';
import { OperatorWorld } from '../../support/operator-world.ts';

const update = { canary: { steadySeconds: 5, deadlineSeconds: 60 } };
const base = { version: '0.1.0', storage: { size: '10Gi' }, update } as const;

async function bootstrapped(spec: object = {}): Promise<OperatorWorld> {
  const world = new OperatorWorld();
  world.create({ ...base, ...spec });
  await world.untilReady('replicas' in spec ? Number(spec.replicas) : 3);
  return world;
}

const isBack = (world: OperatorWorld) => world.condition('Updated') === 'False RolledBack';
const imageOf = (world: OperatorWorld) =>
  world.objects.find(STATEFUL_SETS, 'orders-shard-0')?.spec.template.spec?.containers[0]?.image ?? '';

async function rolledBack(world: OperatorWorld): Promise<void> {
  world.change({ version: '9.9.9' });
  await world.until('rolled back and ready again', () => isBack(world) && world.status.ready === '3/3');
}

describe('a failed update is rolled back', () => {
  test('for the first member alone; the spec and the other members stay as they were', async () => {
    const world = await bootstrapped();
    await rolledBack(world);
    expect(world.disruptions).toEqual(['evict Pod orders-shard-0-2', 'delete Pod orders-shard-0-2']);
    expect(world.events).toContain('RolledBack');
    expect(imageOf(world)).toBe('registry.example/quorate:0.1.0');
    expect(world.status).toMatchObject({ version: '0.1.0', phase: 'Degraded', updatedReplicas: 3 });
    expect(world.status.blockedBy).toMatchObject([{ gate: 'RolledBack', message: expect.stringContaining('ImagePullBackOff') }]);
    expect(await world.writesOf(30)).toEqual([]);
  });

  test('and a new generation tries again: it is rolled back if it fails, otherwise all members follow', async () => {
    const world = await bootstrapped();
    await rolledBack(world);
    world.change({ podTemplate: { metadata: { annotations: { again: 'yes' } } } });
    await world.until('tried again', () => world.disruptions.length === 3);
    await world.until('rolled back again', () => isBack(world) && world.status.ready === '3/3');
    world.change({ version: '0.1.1' });
    await world.untilReady(3);
    expect(world.status.version).toBe('0.1.1');
    expect(world.status.blockedBy).toEqual([]);
  });

  test('changing the spec back to the running version restarts nothing', async () => {
    const world = await bootstrapped();
    await rolledBack(world);
    const disruptions = world.disruptions.length;
    world.change({ version: '0.1.0' });
    await world.untilReady(3);
    expect(world.disruptions).toHaveLength(disruptions);
  });

  test('S7: a StatefulSet scaled down by hand is scaled up again, still with the previous template', async () => {
    const world = await bootstrapped();
    await rolledBack(world);
    world.isChecked = false;
    world.objects.change(STATEFUL_SETS, 'orders-shard-0', { spec: { replicas: 0 } });
    await world.until('scaled up again', () => world.pods().length === 3 && world.status.ready === '3/3');
    expect(imageOf(world)).toBe('registry.example/quorate:0.1.0');
    expect(isBack(world)).toBe(true);
  });

  test('a StatefulSet that is deleted is created again with the previous template', async () => {
    const world = await bootstrapped();
    await rolledBack(world);
    world.isChecked = false;
    world.round();
    world.objects.remove(STATEFUL_SETS, 'orders-shard-0');
    await world.until('created again', () => world.objects.find(STATEFUL_SETS, 'orders-shard-0') !== null);
    expect(imageOf(world)).toBe('registry.example/quorate:0.1.0');
  });

  test('if a member responds but never becomes ready', async () => {
    const world = await bootstrapped();
    world.change({ version: '0.1.1' });
    await world.until('the first is evicted', () => world.disruptions.length === 1);
    world.round();
    for (let round = 0; round < 70 && !isBack(world); round += 1) {
      for (const node of world.nodes.running.values()) if (node.version === '0.1.1') node.age = 0;
      await world.pass();
      world.round();
    }
    await world.until('rolled back and ready again', () => isBack(world) && world.status.ready === '3/3');
    expect(world.status.version).toBe('0.1.0');
  });
});

describe('the template with which members are known to work', () => {
  test('a cluster that was rolled back hibernates and wakes up with the previous template', async () => {
    const world = await bootstrapped();
    await rolledBack(world);
    world.isChecked = false;
    world.change({ hibernate: true });
    await world.until('asleep', () => world.pods().length === 0);
    world.change({ hibernate: false });
    await world.until('awake', () => world.status.ready === '3/3');
    expect(world.status.version).toBe('0.1.0');
    expect(isBack(world)).toBe(true);
  });

  test('if updated while hibernated, a broken template only reaches the canary, and is rolled back', async () => {
    const world = await bootstrapped();
    world.isChecked = false;
    world.change({ hibernate: true });
    await world.until('asleep', () => world.pods().length === 0);
    world.change({ hibernate: false, version: '9.9.9' });
    await world.until('rolled back and ready again', () => isBack(world) && world.status.ready === '3/3');
    expect(world.status.version).toBe('0.1.0');
    expect(world.disruptions.slice(1)).toEqual(['evict Pod orders-shard-0-2', 'delete Pod orders-shard-0-2']);
  });

  test('if the previous template was deleted, a gate and Degraded say so, and a corrected spec still works', async () => {
    const world = await bootstrapped();
    world.isChecked = false;
    world.change({ hibernate: true });
    await world.until('asleep', () => world.pods().length === 0);
    world.objects.remove(STATEFUL_SETS, 'orders-shard-0');
    for (const { metadata } of world.objects.all(CONTROLLER_REVISIONS)) world.objects.remove(CONTROLLER_REVISIONS, metadata.name);
    world.change({ hibernate: false, version: '9.9.9' });
    const isSaid = () =>
      world.status.blockedBy?.some(({ gate, message }) => gate === 'Canary' && message.includes('ControllerRevision'));
    await world.until('said', () => isSaid() === true, 100);
    expect(world.condition('Degraded')).toMatch(/^True/);
    expect(world.events).not.toContain('RolledBack');
    await world.writesOf(10);
    expect(isSaid()).toBe(true);
    world.change({ version: '0.1.1' });
    await world.untilReady(3);
  });

  test('a second pod deleted during the trial comes back with the previous template', async () => {
    const world = await bootstrapped({ update: { canary: { deadlineSeconds: 600 } } });
    world.isChecked = false;
    world.change({ version: '9.9.9' });
    await world.until('the trial runs', () => world.disruptions.length === 1);
    await world.writesOf(5);
    world.objects.terminate(PODS, 'orders-shard-0-1');
    await world.writesOf(20);
    expect([world.status.ready, world.status.canary?.member]).toEqual(['2/3', 'orders-shard-0-2']);
    world.passTime(600_000);
    await world.until('rolled back and ready again', () => isBack(world) && world.status.ready === '3/3', 100);
  });

  test('a new image repository of the operator restarts no member, and is used for new versions', async () => {
    const world = await bootstrapped();
    await world.until('all volumes are kept', () => world.status.retainedVolumes?.length === 3);
    await world.pass();
    world.restartOperator('empty.example/quorate');
    expect((await world.writesOf(30)).filter((write) => !write.startsWith('status'))).toEqual([]);
    world.change({ version: '0.1.1' });
    await world.until('rolled back', () => isBack(world) && world.status.ready === '3/3');
    world.restartOperator('mirror.example/quorate');
    await world.untilReady(3);
    expect(imageOf(world)).toBe('mirror.example/quorate:0.1.1');
  });
});

test('a working update passes its trial, and the other members follow', async () => {
  const world = await bootstrapped({ replicas: 5 });
  world.change({ version: '0.1.1' });
  await world.until('status names the canary', () => world.status.blockedBy?.some(({ gate }) => gate === 'Canary') === true);
  expect(world.disruptions).toEqual(['evict Pod orders-shard-0-4']);
  await world.untilReady(5);
  expect(world.events).not.toContain('RolledBack');
});
