/** Short runs in which every member holds a lease, and clients read a few keys so often that a stale moment shows. */
import { present } from '../../src/base/assert.ts';
import type { FaultName } from './fault-table.ts';
import { drawFocusedPlan } from './plan.ts';
import type { Plan } from './plan.ts';

const MIXES: readonly (readonly FaultName[])[] = [
  ['partition', 'partition-one-way', 'partition-partial', 'leader-cut-off', 'clock-drift'],
  ['pause', 'leader-suspended', 'links-stalled', 'clog', 'clock-drift'],
  ['kill', 'power-loss', 'graceful-restart', 'links-reset', 'slow-disk', 'clock-drift'],
  ['transfer', 'scale', 'impatient-operator', 'partition-partial', 'pause', 'clock-drift'],
];
const PROTOCOLS = ['Raft', 'MultiPaxos', 'ThreePhaseCommit'] as const;

/** This many seeds combine every protocol with every mix of faults. */
export const LEASE_SEEDS = MIXES.length * PROTOCOLS.length;

export function drawLeasePlan(seed: number): Plan {
  const plan = drawFocusedPlan(seed, present(MIXES[seed % MIXES.length], 'every seed has a mix'));
  const { cold: _, ...warm } = plan;
  return {
    ...warm,
    protocol: present(PROTOCOLS[seed % PROTOCOLS.length], 'every seed has a protocol'),
    switches: (plan.switches ?? []).filter(({ protocol }) => protocol !== 'PrimaryReplica'),
    ...{ isLatest: true, bootstrapsFirst: true, leaseShare: 1, driftsToBound: true, logTimeAheadMs: 2600 },
    ...{ hasQueues: false, hasDeliveries: false, faultlessMs: 2000 },
    ...{ wireDelayMs: [0.1, 2], lossShare: plan.lossShare / 10, slowShare: plan.slowShare / 10 },
    clients: { ...plan.clients, clients: 8, thinkMs: 150, keys: 4 },
  };
}
