import { expect, test } from '@jest/globals';
import { drawFocusedPlan } from './plan.ts';
import type { Plan } from './plan.ts';
import { runPlan } from './run-seeds.ts';

/** Any change to the members changes which seeds have a read at the right moment, so the test takes the first one that does. */
const SEEDS_MAX = 20;

function suspendingPlan(seed: number): Plan {
  const plan = drawFocusedPlan(seed, ['leader-suspended']);
  const clients = { ...plan.clients, clients: 12, thinkMs: 200, keys: 3, deadlineShare: 0 };
  const network = { wireDelayMs: [0.1, 1], slowShare: 0, lossShare: 0 } as const;
  const quiet = { switches: [], hasEtcd: false, hasQueues: false, hasDeliveries: false, settleMs: 8000, faultlessMs: 2000 };
  return { ...plan, ...network, ...quiet, clients, protocol: 'Raft', members: 3, bootstrapsFirst: true, leaseShare: 1 };
}

test('S22: a lease gives a stale read if the clock of a suspended leader stops, and only then', async () => {
  let failure: string | null = null;
  let seed = 0;
  while (failure === null && seed < SEEDS_MAX) {
    seed += 1;
    ({ failure } = await runPlan({ ...suspendingPlan(seed), stopsClocks: true }));
  }
  expect(failure).toMatch(/linearizable/);
  expect((await runPlan(suspendingPlan(seed))).failure).toBeNull();
  expect((await runPlan({ ...suspendingPlan(seed), stopsClocks: true, leaseShare: 0 })).failure).toBeNull();
});
