import type { Scenario } from '../scenario.ts';
import { PATHS } from '../paths.ts';

export const resized: Scenario = {
  name: 'pods are resized in place',
  about: 'other CPU requests restart no pod, but a resize that Kubernetes refuses restarts all of them',
  callsMost: 2_000,
  async run(world) {
    world.runtime.resizes = true;
    await world.bootstrapped();
    const pods = world.podUids();
    const cpuOf = (ordinal: number): unknown =>
      world.at(`${PATHS.pods}/${world.member(ordinal)}`, 'spec.containers.0.resources.requests.cpu');
    world.change({ podTemplate: { spec: { resources: { requests: { cpu: '200m' } } } } });
    await world.until('all pods have the request', () => [0, 1, 2].every((ordinal) => cpuOf(ordinal) === '200m'));
    await world.untilReady(3);
    if (world.interference === null && world.newPods(pods) > 0) world.failed('a pod restarted');
    // This makes the pods Guaranteed.
    world.change({ podTemplate: { spec: { resources: { limits: { cpu: '200m' } } } } });
    await world.until('all pods are new', () => world.newPods(pods) === 3);
    await world.untilReady(3);
  },
};
