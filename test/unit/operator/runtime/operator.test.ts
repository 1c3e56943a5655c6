import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { Registry } from 'prom-client';
import { runOperator } from '../../../../src/operator/main.ts';
import type { Reconciler } from '../../../../src/operator/reconcile.ts';
import type { OperatorSettings } from '../../../../src/operator/settings.ts';
import type { ReconcilerParts } from '../../../../src/operator/world.ts';
import { LEASE_LIMITS } from '../../../../src/system/kubernetes/lease.ts';
import { QUEUE_LIMITS } from '../../../../src/system/kubernetes/work-queue.ts';
import { SeededRandom } from '../../../../src/base/random.ts';
import { FakeApiServer } from '../../../support/fake-api-server.ts';
import { VirtualTime, eventually, settle } from '../../../support/virtual-time.ts';
import { kubeConfigFor, silentLog } from './fixture.ts';

const clusters = 'quorate.io/v1alpha1/storageclusters';
const leases = 'coordination.k8s.io/v1/leases';
const ordersLabels = { 'quorate.io/cluster': 'orders' };
const watchesPerNamespace = 7;

interface Operating {
  readonly port: number;
  readonly parts: ReconcilerParts;
  readonly reconciled: string[];
  readonly stop: () => Promise<void>;
}

describe('the operator', () => {
  let server: FakeApiServer;
  let clock: VirtualTime;
  let folder: string;
  let operating: Operating[];

  beforeEach(async () => {
    server = new FakeApiServer();
    await server.start();
    clock = new VirtualTime();
    folder = await mkdtemp(join(tmpdir(), 'quorate-operator-'));
    await writeFile(join(folder, 'kubeconfig'), kubeConfigFor(server.url).exportConfig());
    operating = [];
  });

  afterEach(async () => {
    for (const { stop } of operating) await stop();
    await server.stop();
    await rm(folder, { recursive: true });
    expect(clock.timerCount).toBe(0);
  });

  type Work = Reconciler['reconcile'];
  const restful: Work = async () => ({ requeueAfterMs: 10_000 });

  const settings = (): OperatorSettings => ({
    namespace: 'quorate',
    watchNamespaces: null,
    imageRepository: 'quorate',
    leaseName: 'operator',
    identity: 'one',
    kubeconfigPath: join(folder, 'kubeconfig'),
    host: null,
    port: 0,
    logLevel: 'fatal',
  });

  async function operate(
    options: { readonly identity?: string; readonly watchNamespaces?: readonly string[]; readonly work?: Work } = {},
  ): Promise<Operating> {
    const { identity = 'one', watchNamespaces = null, work = restful } = options;
    const aborter = new AbortController();
    const reconciled: string[] = [];
    const given: ReconcilerParts[] = [];
    let port = 0;
    const running = runOperator({
      settings: { ...settings(), identity, watchNamespaces },
      log: silentLog,
      clock,
      random: new SeededRandom(identity.length),
      registry: new Registry(),
      createReconciler: (parts) => {
        given.push(parts);
        return {
          reconcile: (key, signal) => {
            reconciled.push(`${key.namespace}/${key.name}`);
            return work(key, signal);
          },
          retainVolumes: restful,
          giveVolumesBack: () => Promise.resolve(),
        };
      },
      signal: aborter.signal,
      onListening: (open) => (port = open),
    });
    await eventually('the port', () => port !== 0);
    const [parts] = given;
    if (parts === undefined) throw new Error('no reconciler was created');
    const stop = async (): Promise<void> => {
      aborter.abort();
      await running;
    };
    const made = { port, parts, reconciled, stop };
    operating.push(made);
    return made;
  }

  async function leads(): Promise<void> {
    await eventually('the watches', () => server.openWatchCount >= watchesPerNamespace);
    await eventually('the lease', () => server.objects.get(leases, 'quorate', 'operator') !== undefined);
    await settle();
  }

  async function read(port: number, path: string): Promise<[number, string]> {
    const response = await fetch(`http://127.0.0.1:${port}${path}`);
    return [response.status, await response.text()];
  }

  const orders = { metadata: { namespace: 'shop', name: 'orders' } };
  const child = (name: string): { metadata: { namespace: string; name: string; labels: Record<string, string> } } => ({
    metadata: { namespace: 'shop', name, labels: ordersLabels },
  });

  test('reconciles start when all caches are complete, and the readiness check names the missing ones', async () => {
    server.objects.put(clusters, orders);
    server.fail(
      { type: 'answer', status: 403 },
      ({ place, isWatch }) => place.collection === 'v1/persistentvolumeclaims' && !isWatch,
      2,
    );
    const { reconciled, port, parts } = await operate();
    await eventually(
      'the other caches',
      () => parts.caches.clusters.synced && parts.caches.pods.synced && parts.caches.statefulSets.synced,
    );
    await eventually('the lease', () => server.objects.get(leases, 'quorate', 'operator') !== undefined);
    await settle();
    expect(reconciled).toEqual([]);
    expect(await read(port, '/readyz')).toEqual([503, expect.stringContaining('persistentvolumeclaims')]);
    expect((await read(port, '/healthz'))[0]).toBe(200);
    for (let passedMs = 0; passedMs < 5_000 && !parts.caches.claims.synced; passedMs += 250) await clock.advance(250);
    await eventually('the first reconcile', () => reconciled.length === 1);
    expect(await read(port, '/readyz')).toEqual([200, 'active\n']);
  });

  test('a change of a pod, claim or StatefulSet causes a reconcile of its cluster; others are not cached', async () => {
    server.objects.put(clusters, orders);
    const { reconciled, parts } = await operate();
    await leads();
    await eventually('the first reconcile', () => reconciled.length === 1);
    for (const collection of ['v1/pods', 'v1/persistentvolumeclaims', 'apps/v1/statefulsets']) {
      const before = reconciled.length;
      server.objects.put(collection, child('orders-shard-0'));
      await eventually(collection, () => reconciled.length > before);
    }
    server.objects.put('v1/pods', { metadata: { namespace: 'shop', name: 'stranger' } });
    server.objects.remove('v1/pods', 'shop', 'orders-shard-0');
    const before = reconciled.length;
    await eventually('the deletion', () => reconciled.length > before);
    expect(new Set(reconciled)).toEqual(new Set(['shop/orders']));
    expect(parts.caches.pods.all()).toEqual([]);
    expect(parts.caches.claims.ofCluster('shop', 'orders')).toHaveLength(1);
    const selectors = server.watchRequests.map(({ place, query }) => [place.collection, query.labelSelector]);
    expect(Object.fromEntries(selectors)).toEqual({
      [clusters]: undefined,
      'quorate.io/v1alpha1/backups': undefined,
      'quorate.io/v1alpha1/scheduledbackups': undefined,
      'apps/v1/deployments': 'quorate.io/cluster',
      'v1/pods': 'quorate.io/cluster',
      'v1/persistentvolumeclaims': 'quorate.io/cluster',
      'apps/v1/statefulsets': 'quorate.io/cluster',
      'v1/services': 'quorate.io/cluster',
      'networking.k8s.io/v1/networkpolicies': 'quorate.io/cluster',
      'policy/v1/poddisruptionbudgets': 'quorate.io/cluster',
    });
  });

  test('a child whose cluster label changes causes a reconcile of both clusters', async () => {
    server.objects.put('v1/pods', child('moved'));
    const { reconciled } = await operate();
    await leads();
    server.objects.put('v1/pods', { metadata: { namespace: 'shop', name: 'moved', labels: { 'quorate.io/cluster': 'ledger' } } });
    await eventually('both', () => reconciled.includes('shop/orders') && reconciled.includes('shop/ledger'));
  });

  test('a reconcile is repeated when it asks for that, until the cluster is deleted', async () => {
    server.objects.put(clusters, orders);
    const { reconciled } = await operate();
    await leads();
    await eventually('the first reconcile', () => reconciled.length === 1);
    await clock.advance(30_000);
    expect(reconciled).toHaveLength(4);
    server.objects.remove(clusters, 'shop', 'orders');
    await eventually('the last reconcile', () => reconciled.length === 5);
    await clock.advance(60_000);
    expect(reconciled).toHaveLength(5);
  });

  test('S20: when idle, it writes nothing but the lease', async () => {
    server.objects.put(clusters, orders);
    await operate();
    await leads();
    await clock.advance(1_000);
    const before = server.requests.length;
    for (let second = 0; second < 60; second += 1) await clock.advance(1_000);
    const since = server.requests.slice(before);
    const writes = since.filter(({ method }) => method !== 'GET');
    expect(new Set(writes.map(({ place }) => place.collection))).toEqual(new Set([leases]));
    expect(writes.length).toBeLessThanOrEqual(30);
    expect(since.length).toBe(writes.length);
  });

  test('of two operators, one works, and the other takes over with complete caches when the first stops', async () => {
    server.objects.put(clusters, orders);
    const one = await operate({ identity: 'one' });
    await leads();
    const two = await operate({ identity: 'two-b' });
    await eventually('both watch', () => server.openWatchCount === 2 * watchesPerNamespace);
    await clock.advance(20_000);
    expect(one.reconciled.length).toBeGreaterThan(1);
    expect(two.reconciled).toEqual([]);
    expect(await read(two.port, '/readyz')).toEqual([200, 'standby\n']);
    await one.stop();
    const listsBefore = server.listRequests.length;
    await clock.advance(3_000);
    await eventually('the takeover', () => two.reconciled.length > 0);
    expect(server.listRequests.length).toBe(listsBefore);
  });

  test('losing the lease aborts running work; the process continues when it has the lease again', async () => {
    server.objects.put(clusters, orders);
    const signals: AbortSignal[] = [];
    const work: Work = (_key, signal) =>
      new Promise((_resolve, reject) => {
        signals.push(signal);
        signal.addEventListener('abort', () => reject(new Error('aborted')), { once: true });
      });
    const { port } = await operate({ work });
    await leads();
    await eventually('the work', () => signals.length === 1);
    server.fail({ type: 'answer', status: 500 }, ({ place }) => place.collection === leases, 1_000);
    for (let second = 0; second < LEASE_LIMITS.renewDeadlineMs / 1_000; second += 1) await clock.advance(1_000);
    expect(signals[0]?.aborted).toBe(true);
    expect(await read(port, '/readyz')).toEqual([200, 'standby\n']);
    expect(signals).toHaveLength(1);
    server.forgive();
    for (let second = 0; second < 20 && signals.length === 1; second += 1) await clock.advance(1_000);
    await eventually('the work again', () => signals.length === 2);
    expect(await read(port, '/readyz')).toEqual([200, 'active\n']);
  });

  test('on SIGTERM, running work is aborted, then the lease is released, and then the process exits', async () => {
    server.objects.put(clusters, orders);
    let aborted = false;
    let holderAtEnd: unknown = null;
    const holder = (): unknown =>
      (server.objects.get(leases, 'quorate', 'operator')?.spec as { holderIdentity?: string } | undefined)?.holderIdentity;
    const work: Work = (_key, signal) =>
      new Promise((resolve) => {
        signal.addEventListener('abort', () => {
          aborted = true;
          holderAtEnd = holder();
          resolve({ requeueAfterMs: 0 });
        });
      });
    const { stop, reconciled } = await operate({ work });
    await leads();
    await eventually('the work', () => reconciled.length === 1);
    await stop();
    expect([aborted, holderAtEnd, holder()]).toEqual([true, 'one', '']);
  });

  test('with a list of namespaces, only those are watched', async () => {
    server.objects.put(clusters, orders);
    server.objects.put(clusters, { metadata: { namespace: 'bank', name: 'ledger' } });
    server.objects.put(clusters, { metadata: { namespace: 'elsewhere', name: 'unseen' } });
    const { reconciled, parts } = await operate({ watchNamespaces: ['shop', 'bank'] });
    await eventually('the reconciles', () => reconciled.length === 2);
    expect([...reconciled].sort()).toEqual(['bank/ledger', 'shop/orders']);
    expect(parts.caches.clusters.get('bank', 'ledger')).not.toBeNull();
    expect(new Set(server.listRequests.map(({ place }) => place.namespace))).toEqual(new Set(['shop', 'bank']));
    await eventually('the watches', () => server.openWatchCount === 2 * watchesPerNamespace);
  });

  test('metrics cover calls, watches, the queue and the lease, in base units', async () => {
    server.objects.put(clusters, orders);
    const { port, reconciled } = await operate();
    await leads();
    await eventually('the first reconcile', () => reconciled.length === 1);
    await settle();
    const [status, text] = await read(port, '/metrics');
    expect(status).toBe(200);
    for (const line of [
      'quorate_operator_kubernetes_requests_total{verb="list",resource="pods",code="2xx"} 1',
      'quorate_operator_kubernetes_request_duration_seconds_count{verb="list",resource="pods"} 1',
      'quorate_operator_leader 1',
      'quorate_operator_reconciles_total{outcome="done"} 1',
      'quorate_operator_queue_keys{state="waiting"} 1',
      'quorate_operator_watch_synced{resource="storageclusters",namespace=""} 1',
      'quorate_operator_cached_objects{resource="storageclusters",namespace=""} 1',
      'quorate_operator_watch_opens_total{resource="pods",namespace=""} 1',
      'quorate_operator_events_dropped_total 0',
    ]) {
      expect(text.split('\n')).toContain(line);
    }
    expect((await read(port, '/elsewhere'))[0]).toBe(404);
  });

  test('a connection that pipelines requests is closed, so that clients cannot keep the operator busy', async () => {
    const { port } = await operate();
    const socket = connect(port, '127.0.0.1').on('error', () => undefined);
    let received = '';
    socket.on('data', (bytes) => (received += String(bytes)));
    socket.write('GET /metrics HTTP/1.1\r\nHost: a\r\n\r\n'.repeat(1000));
    await once(socket, 'close');
    expect(received.split('HTTP/1.1 200').length - 1).toBeLessThanOrEqual(1);
  });

  test('work that ignores its deadline fails the health check, so that the process is restarted', async () => {
    server.objects.put(clusters, orders);
    let release = (): void => undefined;
    const work: Work = () => new Promise((resolve) => (release = () => resolve({ requeueAfterMs: null })));
    const { port, reconciled } = await operate({ work });
    await leads();
    await eventually('the work', () => reconciled.length === 1);
    const limitMs = QUEUE_LIMITS.workDeadlineMs + QUEUE_LIMITS.stuckAfterMs;
    for (let passedMs = 0; passedMs < limitMs; passedMs += 1_000) await clock.advance(1_000);
    expect((await read(port, '/healthz'))[0]).toBe(200);
    await clock.advance(1_000);
    expect((await read(port, '/healthz'))[0]).toBe(503);
    release();
    await settle();
    expect((await read(port, '/healthz'))[0]).toBe(200);
  });

  test('the error for a port that is in use names it', async () => {
    const { port } = await operate();
    const registry = new Registry();
    const refused = runOperator({
      settings: { ...settings(), identity: 'late', port },
      log: silentLog,
      clock,
      random: new SeededRandom(9),
      registry,
      createReconciler: () => ({ reconcile: restful, retainVolumes: restful, giveVolumesBack: () => Promise.resolve() }),
      signal: new AbortController().signal,
    });
    await expect(refused).rejects.toMatchObject({ code: 'EADDRINUSE' });
  });
});
