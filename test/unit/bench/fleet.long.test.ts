/** The call counts that `make bench NAME=operator` measures with 500 clusters, tested with 20. Durations are not tested. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { ChildrenCache } from '../../../src/operator/observe/children.ts';
import { OBSERVED_AT_REFRESH_MS } from '../../../src/operator/status/derive.ts';
import { Fleet, MEMBERS_PER_CLUSTER, writesOf } from '../../bench/fleet/fleet.ts';
import type { Calls } from '../../bench/fleet/fleet.ts';
import { measure } from '../../bench/fleet/measure.ts';
import { describeMeasurements } from '../../bench/fleet/report.ts';
import { field } from '../../support/model-api.ts';

const few = 4;
const clusters = 20;
const restMinutes = 11;
const lookMs = 10_000;
const renewMs = 2_000;

const sum = (calls: Calls): number => [...calls.values()].reduce((total, count) => total + count, 0);

async function bootstrapped(size: number): Promise<{ readonly fleet: Fleet; readonly calls: Calls }> {
  const fleet = new Fleet(size);
  fleet.apply();
  fleet.startOperator();
  await fleet.untilReady(300_000);
  return { fleet, calls: fleet.takeCalls() };
}

describe('one operator and twenty clusters', () => {
  let fleet: Fleet;
  let bootstrap: Calls;
  let rest: Calls;
  /** When each cluster's status was written while idle. */
  const written = new Map<string, number[]>();

  beforeAll(async () => {
    ({ fleet, calls: bootstrap } = await bootstrapped(clusters));
    await fleet.advance(60_000);
    fleet.takeCalls();
    const stop = fleet.model.api.store.onChange(({ collection, object }) => {
      if (collection !== 'quorate.io/storageclusters') return;
      const { namespace = '', name } = object.metadata;
      const times = written.get(`${namespace}/${name}`) ?? [];
      written.set(`${namespace}/${name}`, [...times, fleet.model.clock.monotonicMs()]);
    });
    await fleet.advance(restMinutes * 60_000);
    stop();
    rest = fleet.takeCalls();
  });
  afterAll(() => fleet.stop());

  test('every cluster is Ready with all members, and the queue is empty', () => {
    const found = fleet.model.api.store.list('quorate.io/storageclusters', null);
    expect(found.map((cluster) => field(cluster, 'status.ready'))).toEqual(
      Array.from({ length: clusters }, () => `${MEMBERS_PER_CLUSTER}/${MEMBERS_PER_CLUSTER}`),
    );
    expect(fleet.takeQueue().at(-1)).toEqual({ ready: 0, running: 0 });
  });

  test('creating a cluster takes at most 180 calls, 42 of them writes, however many clusters there are', async () => {
    expect(sum(bootstrap) / clusters).toBeLessThanOrEqual(180);
    expect(sum(writesOf(bootstrap)) / clusters).toBeLessThanOrEqual(42);
    const small = await bootstrapped(few);
    await small.fleet.stop();
    expect(sum(bootstrap) / clusters).toBeLessThanOrEqual(1.2 * (sum(small.calls) / few));
  });

  test('each child is written once; other writes only concern pods, claims, status and events', () => {
    const each = (what: string): number => (bootstrap.get(what) ?? 0) / clusters;
    expect(each('apply statefulsets')).toBe(1);
    expect(each('apply services')).toBe(3);
    expect(each('apply networkpolicies')).toBe(1);
    expect(each('apply poddisruptionbudgets')).toBe(1);
    expect(each('create secrets')).toBe(8);
    const others = [...writesOf(bootstrap).keys()].filter((what) => !what.endsWith('leases')).sort();
    expect(others).toEqual([
      'apply networkpolicies',
      'apply persistentvolumeclaims',
      'apply poddisruptionbudgets',
      'apply services',
      'apply statefulsets',
      'create events',
      'create secrets',
      'patch persistentvolumes',
      'patch pods',
      'patch storageclusters/status',
    ]);
  });

  test('S20: while clusters are idle, only the Lease and, every 5 minutes, each status are written', () => {
    expect([...writesOf(rest).keys()].sort()).toEqual(['patch leases', 'patch storageclusters/status']);
    expect(rest.get('patch leases')).toBeLessThanOrEqual((restMinutes * 60_000) / renewMs + 1);
    expect(written.size).toBe(clusters);
    for (const times of written.values()) {
      expect(times.length).toBeGreaterThanOrEqual(2);
      for (const [at, time] of times.entries()) {
        const sinceMs = at === 0 ? OBSERVED_AT_REFRESH_MS : time - (times[at - 1] ?? 0);
        expect(sinceMs).toBeGreaterThanOrEqual(OBSERVED_AT_REFRESH_MS);
        expect(sinceMs).toBeLessThanOrEqual(300_000);
      }
    }
  });

  test('a reconcile of an idle cluster reads only one Secret; everything else is read less often', () => {
    const looks = (restMinutes * 60_000) / lookMs;
    // At each check: a budget, a policy, 3 Services and 9 Secrets. Every 5 minutes: 3 volumes.
    const { intervalMs } = new ChildrenCache(() => clusters);
    const checks = Math.ceil((restMinutes * 60_000) / intervalMs) * 14 + Math.ceil(restMinutes / 5) * 3;
    expect((clusters * 14 * 1000) / intervalMs).toBeLessThan(25);
    const reads = [...rest].filter(([what]) => what.startsWith('get ') && !what.endsWith('leases'));
    expect(sum(new Map(reads)) / clusters).toBeLessThanOrEqual(looks + checks);
  });
});

test('the report contains every call and every phase', async () => {
  let heapBytes = 300 << 20;
  const world = { say: () => undefined, heapBytes: () => Promise.resolve((heapBytes -= 16 << 20)), cpuMs: () => 0 };
  const report = describeMeasurements([await measure({ clusters: 2, shards: 1 }, world, 10)]);
  const [, creation, idle] = report.split('| API calls for each');
  expect(creation).toContain('| apply statefulsets | 1 |');
  expect(idle).not.toContain('apply statefulsets');
  expect(idle).toMatch(/\| patch storageclusters\/status \| 1[0-5] \|/);
  expect(report).toContain('| Clusters × shards | 2 × 1 |');
  expect(report).toContain('| Idle: seconds | 600 |');
  expect(report).toContain('| Heap, MiB | 16 |');
  expect(report).not.toMatch(/NaN|undefined|Infinity/);
});

test('six shards keep their leaders and their members while a zone is down, and every status shows it', async () => {
  const world = { say: () => undefined, heapBytes: () => Promise.resolve(0), cpuMs: () => 0 };
  const measured = await measure({ clusters: 1, shards: 6 }, world);
  expect(measured).toMatchObject({ availableShards: 6, membershipChanges: 0 });
  expect(measured.reportedAfterMs).toBeLessThanOrEqual(2 * lookMs);
});
