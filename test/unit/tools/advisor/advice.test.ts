import { describe, expect, test } from '@jest/globals';
import { bestImprovement, choiceOf, rank } from '../../../../src/tools/advisor/advice.ts';
import type { Needs } from '../../../../src/tools/advisor/advice.ts';
import { forecast, TICK_MS } from '../../../../src/tools/advisor/forecast.ts';
import type { Setup, Site, Workload } from '../../../../src/tools/advisor/forecast.ts';
import { TICK_MS as NODE_TICK_MS } from '../../../../src/member/settings/limits.ts';
import { present } from '../../../../src/base/assert.ts';
import type { ProtocolName } from '../../../../src/base/protocol-name.ts';

const [MINUTE_MS, DAY_MS] = [60_000, 24 * 3_600_000];
const COUNTS = [1, 3, 5, 7];

function needs(workload: Partial<Workload> = {}, site: Partial<Site> = {}, limits: Partial<Needs['limits']> = {}): Needs {
  const failures = { betweenMs: 30 * DAY_MS, repairMs: 10 * MINUTE_MS };
  return {
    workload: { readsPerSecond: 1_000, writesPerSecond: 100, valueBytes: 256, ...workload },
    site: { zones: 3, roundTripMs: 1, syncMs: 1, failures, ...site },
    limits: { lossMs: 0, stalenessMs: 0, blockedMsPerYear: 5 * MINUTE_MS, ...limits },
  };
}

function setup(protocol: ProtocolName, members: number): Setup {
  return { protocol, members, minReplicasToAck: 0 };
}

function best(wanted: Needs) {
  return present(rank(wanted, COUNTS)[0], 'there is a choice');
}

test('the models use the ticks of the node', () => {
  expect(TICK_MS).toBe(NODE_TICK_MS);
});

describe('the best choice', () => {
  test('has as few members as the limits allow', () => {
    expect(best(needs())).toMatchObject({ protocol: 'Raft', members: 3, exceeds: [] });
    const slowRepair = { failures: { betweenMs: 30 * DAY_MS, repairMs: 240 * MINUTE_MS } };
    expect(best(needs({}, slowRepair))).toMatchObject({ members: 5, exceeds: [] });
  });

  test('is the one that comes closest if nothing fits, without members that hardly help', () => {
    expect(best(needs({}, { zones: 1 }))).toMatchObject({ members: 3, exceeds: ['downtime'] });
  });

  test('keeps the protocol of a running cluster if another one is not better', () => {
    expect(rank(needs(), COUNTS, 'MultiPaxos')[0]).toMatchObject({ protocol: 'MultiPaxos', members: 3 });
  });

  test('a single member is never enough if no data may be lost', () => {
    expect(choiceOf(setup('Raft', 1), needs())).toMatchObject({ loss: { type: 'everything' }, exceeds: ['loss', 'downtime'] });
  });

  test('a workload that is too large for one cluster exceeds its capacity', () => {
    expect(best(needs({ writesPerSecond: 50_000 })).exceeds).toContain('load');
    expect(best(needs({ writesPerSecond: 1_000, valueBytes: 65_536 })).exceeds).toContain('load');
  });
});

test('asynchronous replication is fast over any distance, but can lose the last writes and returns old data', () => {
  const { workload, site } = needs({}, { roundTripMs: 50 });
  const asynchronous = forecast(setup('PrimaryReplica', 3), workload, site);
  const raft = forecast(setup('Raft', 3), workload, site);
  expect(asynchronous.writeMs).toBeLessThan(raft.writeMs / 10);
  expect(asynchronous.loss).toMatchObject({ type: 'recent-writes' });
  expect(asynchronous.stalenessMsMax).toBeGreaterThan(raft.stalenessMsMax);
});

test('if old data is acceptable, replicas answer reads by themselves', () => {
  const far = { roundTripMs: 50 };
  const limits = { stalenessMs: 2_000 };
  expect(best(needs({}, far, limits))).toMatchObject({
    protocol: 'PrimaryReplica',
    minReplicasToAck: 1,
    loss: { type: 'nothing' },
  });
  expect(best(needs({}, far, { ...limits, lossMs: 2_000 }))).toMatchObject({ protocol: 'PrimaryReplica', minReplicasToAck: 0 });
});

test.each([
  ['zones', 'downtime', {}, { zones: 1 }],
  ['members', 'downtime', {}, { failures: { betweenMs: 30 * DAY_MS, repairMs: 240 * MINUTE_MS } }],
  ['disks', 'latency', {}, { syncMs: 20 }],
  ['distance', 'latency', {}, { roundTripMs: 50 }],
  ['protocol', 'latency', { lossMs: 2_000, stalenessMs: 2_000 }, { roundTripMs: 50 }],
] as const)('the setting that helps most: %s, against %s', (setting, goal, limits, site) => {
  const wanted = needs({}, site, limits);
  expect(bestImprovement(choiceOf(setup('Raft', 3), wanted), wanted)).toMatchObject({ setting, goal });
});
