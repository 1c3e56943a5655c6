/**
 * Tests the lifecycle of one StorageCluster in order: what a user does, under a write load that must not lose anything. Each test
 * continues with the result of the previous one.
 */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals';
import { Redis } from 'ioredis';
import { present } from '../../src/base/assert.ts';
import { FEATURE_LEVEL_MAX } from '../../src/base/build.ts';
import { compareCheckers, deleteHistories, storeHistory, storedHistories } from '../support/history/porcupine.ts';
import { Workload } from '../support/history/workload.ts';
import { summarize, verifyWorkload } from '../support/history/verification.ts';
import type { WorkloadReport } from '../support/history/workload.ts';
import { CLIENT_SESSIONS } from '../support/real-clients.ts';
import type { RespAddress } from '../support/resp-client.ts';
import { createNamespace, deleteNamespace, OPERATOR_NAMESPACE, waitFor } from './kubernetes.ts';
import type { Kubernetes } from './kubernetes.ts';
import { TestCluster } from './test-cluster.ts';
import { NEXT_VERSION, VERSION } from '../support/versions.ts';

export interface LifecycleOptions {
  /** The minimum number of acknowledged writes for a meaningful result. */
  readonly writesMin: number;
  /** The folder in which histories are stored for both checkers. */
  readonly histories: string;
}

const NAMESPACE = 'e2e-lifecycle';
/** Only reached if something hangs. */
const GAP_MS_MAX = 30_000;

interface StatefulSet {
  readonly spec: { readonly replicas: number };
}

const spec = {
  replicas: 3,
  version: VERSION,
  storage: { size: '1Gi' },
  podTemplate: { spec: { resources: { requests: { cpu: '20m', memory: '128Mi' } } } },
};

/** Defines the tests. Call this in a test file. */
export function lifecycle(kubernetes: Kubernetes, { writesMin, histories: folder }: LifecycleOptions): void {
  const orders = new TestCluster(kubernetes, NAMESPACE, 'orders');
  const reports: WorkloadReport[] = [];
  let addresses: readonly RespAddress[] = [];
  let password = '';

  /** Runs `act` under load, then checks that no write is lost and that the history is linearizable. */
  const underLoad = async (name: string, act: (load: Workload) => Promise<void>): Promise<WorkloadReport> => {
    const load = Workload.start({ name, addresses, password, seed: 7 });
    await load.acknowledge(100);
    let report: WorkloadReport;
    try {
      await act(load);
      await load.acknowledge(writesMin, 300_000);
    } finally {
      report = await load.stop();
    }
    console.log(summarize(report));
    reports.push(report);
    await storeHistory({ name, initial: {}, logTimeErrorMs: null, operations: report.operations }, folder);
    expect(await verifyWorkload(report, { addresses, password })).toEqual([]);
    expect(report.acknowledged).toBeGreaterThanOrEqual(writesMin);
    expect(report.longestWriteGapMs).toBeLessThan(GAP_MS_MAX);
    return report;
  };

  describe('a StorageCluster from creation to deletion', () => {
    beforeAll(async () => {
      await deleteHistories(folder);
      await kubernetes.kubectl('delete', 'namespace', NAMESPACE, '--ignore-not-found', '--wait=true');
      await kubernetes.installOperator();
      await createNamespace(kubernetes, NAMESPACE);
      await orders.create(spec);
    });

    afterAll(async () => {
      for (const report of reports) console.log(summarize(report));
      await deleteNamespace(kubernetes, NAMESPACE);
    });

    test('becomes ready, and kubectl shows READY 3/3, LEADER, TERM, QUORUM, VERSION and PHASE Ready', async () => {
      const { status } = await orders.ready(3, VERSION);
      const table = (await orders.kubectl('get', 'stc', 'orders')).trim().split('\n');
      expect(table[0]?.split(/\s+/)).toEqual([
        'NAME',
        'READY',
        'LEADER',
        'TERM',
        'QUORUM',
        'VERSION',
        'PHASE',
        'OBSERVED',
        'AGE',
      ]);
      const row = present(table[1], 'a row').split(/\s+/);
      expect(row.slice(0, 2)).toEqual(['orders', '3/3']);
      expect(row.slice(4, 7)).toEqual(['3/3', VERSION, 'Ready']);
      expect(row[2]).toMatch(/^orders-shard-0-[012]$/);
      await waitFor('the usage is reported', async () => (await orders.get()).status?.storage ?? null);
      const wide = await orders.kubectl('get', 'stc', 'orders', '-o', 'wide');
      expect(wide.trim()).toMatch(/AGE +VOLUME% +DATA% +HITS% +WAIT%\n.*( +\d+){4}$/);
      expect(status?.clusterId).toBe((await orders.get()).metadata.uid);
      password = await orders.password();
      addresses = await orders.expose();
    });

    test('any Redis client can use any member, because followers forward to the leader', async () => {
      for (const ordinal of [0, 1, 2]) {
        const [address] = await orders.expose(`orders-shard-0-${ordinal}`);
        const { host, port } = present(address, 'an address');
        const client = new Redis({ host, port, password, retryStrategy: () => 200 });
        client.on('error', () => undefined);
        expect(await client.set(`greeting:${ordinal}`, 'hello')).toBe('OK');
        expect(await client.get(`greeting:${ordinal}`)).toBe('hello');
        client.disconnect();
      }
    });

    test.each(CLIENT_SESSIONS)('clients work through a NodePort: $name', ({ play }) =>
      play({ ...present(addresses[0], 'an address'), password }),
    );

    test('S19: a client without the right password cannot read anything', async () => {
      const { host, port } = present(addresses[0], 'an address');
      const stranger = new Redis({ host, port, password: 'wrong', retryStrategy: () => null, lazyConnect: true });
      stranger.on('error', () => undefined);
      await expect(stranger.connect().then(() => stranger.get('greeting:1'))).rejects.toThrow(/WRONGPASS|NOAUTH|closed/);
      stranger.disconnect();
    });

    test("deleting the leader's pod under load stops writes only during an election, and loses none", async () => {
      await underLoad('leader-kill', async (load) => {
        const leader = await orders.leader();
        await orders.kubectl('delete', 'pod', leader, '--grace-period=0', '--force');
        await load.acknowledgeMore(300);
        await orders.ready(3, VERSION);
      });
    });

    test('S1, S3: 3 → 5 → 3 → 5 under load; members that return have new ids', async () => {
      await underLoad('scale', async (load) => {
        await orders.kubectl('scale', 'stc/orders', '--replicas=5');
        const five = await orders.ready(5, VERSION);
        const idsBefore = present(five.status?.members, 'members')
          .filter(({ name }) => /-[34]$/.test(name))
          .map(({ memberId }) => memberId);
        await load.acknowledgeMore(100);
        await orders.kubectl('scale', 'stc/orders', '--replicas=3');
        await orders.ready(3, VERSION);
        await orders.kubectl('scale', 'stc/orders', '--replicas=5');
        const again = await orders.ready(5, VERSION);
        const idsAfter = present(again.status?.members, 'members').map(({ memberId }) => memberId);
        expect(idsAfter).toHaveLength(5);
        for (const id of idsBefore) expect(idsAfter).not.toContain(id);
        await orders.kubectl('scale', 'stc/orders', '--replicas=3');
        await orders.ready(3, VERSION);
      });
    });

    test('S8, S16: a rolling update can be reverted midway and repeated; mixed versions keep serving', async () => {
      await underLoad('roll', async (load) => {
        await orders.patch({ version: NEXT_VERSION });
        await waitFor('the first member of the second build is ready', async () => {
          const members = (await orders.get()).status?.members ?? [];
          return members.some(({ version, ready }) => version === NEXT_VERSION && ready) ? true : null;
        });
        await load.acknowledgeMore(50);
        await orders.patch({ version: VERSION });
        const back = await orders.ready(3, VERSION);
        expect(back.status?.featureLevel).toBe(FEATURE_LEVEL_MAX);
        const next = FEATURE_LEVEL_MAX + 1;
        await orders.patch({ version: NEXT_VERSION, update: { featureLevel: { soakSeconds: 5 } } });
        await orders.ready(3, NEXT_VERSION);
        await waitFor('the level is raised', async () => ((await orders.get()).status?.featureLevel === next ? true : null));
        for (const ordinal of [0, 1, 2]) {
          // Status has the leader's level. A follower applies that entry later.
          const status = await waitFor(`member ${ordinal} has applied the level`, async () => {
            const seen = await orders.nodeStatus(`orders-shard-0-${ordinal}`);
            return seen.featureLevel === FEATURE_LEVEL_MAX ? null : seen;
          });
          expect(status).toMatchObject({ version: NEXT_VERSION, featureLevelMax: next, featureLevel: next });
        }
      });
    });

    test('failover needs no operator: writes continue if the leader is killed while none is running', async () => {
      await kubernetes.kubectl('--namespace', OPERATOR_NAMESPACE, 'scale', 'deployment/quorate', '--replicas=0');
      await waitFor('no operator runs', async () =>
        (await kubernetes.kubectl('--namespace', OPERATOR_NAMESPACE, 'get', 'pods', '--output=name')).trim() === '' ? true : null,
      );
      try {
        await underLoad('no-operator', async (load) => {
          await orders.kubectl('delete', 'pod', await orders.leader(), '--grace-period=0', '--force');
          await load.acknowledgeMore(300);
        });
      } finally {
        await kubernetes.kubectl('--namespace', OPERATOR_NAMESPACE, 'scale', 'deployment/quorate', '--replicas=1');
      }
      await orders.ready(3, NEXT_VERSION);
    });

    test('S4, S7: a StatefulSet scaled to 0 by hand is scaled up at once, and no volume is deleted', async () => {
      const claims = await orders.kubectl('get', 'pvc', '--output=name');
      await orders.kubectl('scale', 'statefulset/orders-shard-0', '--replicas=0');
      await waitFor('it is scaled up again', async () =>
        (await orders.object<StatefulSet>('statefulset', 'orders-shard-0')).spec.replicas === 3 ? true : null,
      );
      await orders.ready(3, NEXT_VERSION);
      expect(await orders.kubectl('get', 'pvc', '--output=name')).toBe(claims);
    });

    test('the cluster keeps serving without an operator, and a new installation takes over without restarts', async () => {
      const uids = await orders.uids('pods');
      await kubernetes.uninstallOperator();
      await orders.get();
      const { host, port } = present(addresses[0], 'an address');
      const client = new Redis({ host, port, password, retryStrategy: () => 200 });
      client.on('error', () => undefined);
      expect(await client.set('without', 'an operator')).toBe('OK');
      client.disconnect();
      await kubernetes.installOperator();
      await kubernetes.testOperator();
      await orders.ready(3, NEXT_VERSION);
      expect(await orders.uids('pods')).toEqual(uids);
    });

    test('S4, S5: volumes outlive a deleted cluster, and a new one opens them only with spec.adoptClusterId', async () => {
      const { host, port } = present(addresses[0], 'an address');
      const clusterId = present((await orders.get()).status?.clusterId, 'an id');
      await orders.remove();
      await waitFor('its pods are gone', async () =>
        (await orders.kubectl('get', 'pods', '--output=name')).trim() === '' ? true : null,
      );
      expect((await orders.kubectl('get', 'pvc', '--output=name')).trim().split('\n').length).toBeGreaterThanOrEqual(3);

      await orders.create({ ...spec, version: NEXT_VERSION });
      const blocked = await waitFor('status names the cluster id of the existing volumes', async () => {
        const { status } = await orders.get();
        return status?.blockedBy?.find(({ unblock }) => unblock.includes('adoptClusterId')) ?? null;
      });
      expect(`${blocked.message} ${blocked.unblock}`).toContain(clusterId);
      await orders.patch({ adoptClusterId: clusterId });
      const adopted = await orders.ready(3, NEXT_VERSION, 300_000);
      expect(adopted.status?.clusterId).toBe(clusterId);
      password = await orders.password();
      const client = new Redis({ host, port, password, retryStrategy: () => 200 });
      client.on('error', () => undefined);
      expect(await client.get('without')).toBe('an operator');
      client.disconnect();
      for (const report of reports) expect(await verifyWorkload(report, { addresses, password })).toEqual([]);
    });

    test('porcupine, an independent checker, also finds every recorded history linearizable', async () => {
      const histories = await storedHistories(folder);
      expect(histories.map(({ name }) => name)).toEqual(['leader-kill', 'no-operator', 'roll', 'scale']);
      for (const { operations } of histories) expect(operations.length).toBeGreaterThan(500);
      expect(await compareCheckers(histories)).toEqual({ linearizable: histories.length, notLinearizable: 0, disagreements: [] });
    });
  });
}
