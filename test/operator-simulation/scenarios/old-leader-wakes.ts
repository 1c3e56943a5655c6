import type { Scenario } from '../scenario.ts';

export const oldLeaderWakes: Scenario = {
  name: 'a suspended operator resumes after another one has taken over',
  about: 'it is suspended during a rolling update until the other one holds the Lease',
  callsMost: 2_500,
  async run(world) {
    await world.bootstrapped();
    world.startOperator();
    await world.pass(3_000);
    const pods = world.podUids();
    world.change({ version: '0.1.1' });
    await world.until('a pod is replaced', () => world.newPods(pods) >= 1);
    const first = await world.untilOperatorLeads();
    // Most passes write nothing, so they could do no harm when they continue. This change gives the next one work.
    await world.moment('it is between two passes', () => first.passBeganAtMs.size === 0 || !first.isAlive);
    world.change({ podTemplate: { metadata: { annotations: { 'example.com/roll': '2' } } } });
    await world.moment('it is in the middle of a pass', () => first.passBeganAtMs.size > 0 || !first.isAlive);
    first.suspend();
    await world.until('the other has taken over', () => !world.isHolder(first) || !first.isAlive || !first.isSuspended, 120_000);
    await world.until('the rolling update continues', () => world.newPods(pods) > 1, 120_000);
    // The pass plans again with live objects, and must still find work.
    world.change({ podTemplate: { metadata: { annotations: { 'example.com/roll': '3' } } } });
    first.wake();
    await world.untilReady(3);
  },
};
