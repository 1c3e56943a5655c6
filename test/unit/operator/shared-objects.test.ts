/** The steps for a cluster's own objects come before those of its shards, except that nothing delays keeping a volume. */
import { expect, test } from '@jest/globals';
import type { KubernetesApi } from '../../../src/system/kubernetes/api.ts';
import { KubernetesApiError } from '../../../src/system/kubernetes/errors.ts';
import { CLAIMS } from '../../../src/system/kubernetes/resources.ts';
import { OperatorWorld } from '../../support/operator-world.ts';

/** Creating and applying objects of this kind times out from now on. */
function timeOut(world: OperatorWorld, kind: string): void {
  const apiOf = world.objects.api.bind(world.objects);
  const timeout = () => Promise.reject(new KubernetesApiError({ kind: 'timeout', status: 0, reason: '', message: 'timeout' }));
  world.objects.api = (): KubernetesApi => {
    const api = apiOf();
    return {
      ...api,
      create: (resource, ...rest) => (resource.kind === kind ? timeout() : api.create(resource, ...rest)),
      apply: (resource, ...rest) => (resource.kind === kind ? timeout() : api.apply(resource, ...rest)),
    };
  };
  world.restartOperator();
}

async function passes(world: OperatorWorld, count: number): Promise<void> {
  for (let pass = 0; pass < count; pass += 1) {
    await world.pass();
    world.round();
  }
}

async function ready(): Promise<OperatorWorld> {
  const world = new OperatorWorld();
  world.create({ replicas: 3, version: '0.1.0' });
  await world.untilReady(3);
  return world;
}

test('no pod starts while the NetworkPolicy cannot be written', async () => {
  const world = new OperatorWorld();
  timeOut(world, 'NetworkPolicy');
  world.create({ replicas: 3, version: '0.1.0' });
  await passes(world, 8);
  expect(world.pods()).toEqual([]);
});

test('no member is updated while Secrets cannot be written, but the volume of a deleted claim is kept', async () => {
  const world = await ready();
  timeOut(world, 'Secret');
  world.change({ version: '0.2.0', users: [{ name: 'cart', rules: '+nosuchcommand' }] });
  await passes(world, 8);
  expect(world.disruptions).toEqual([]);
  world.objects.terminate(CLAIMS, 'data-orders-shard-0-1');
  await world.pass();
  expect(world.status.retainedVolumes).toContainEqual(expect.objectContaining({ member: 'orders-shard-0-1' }));
  expect(world.status.blockedBy?.map(({ gate }) => gate).slice(0, 2)).toEqual(['ClaimDeletion', 'ValidUsers']);
});
