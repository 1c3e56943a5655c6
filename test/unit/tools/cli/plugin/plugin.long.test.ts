/** The plugin against an API server over HTTP: what it reads and writes, and its errors when something is missing. */
import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { API_VERSION, KIND } from '../../../../../src/api/storage-cluster.ts';
import { systemClock } from '../../../../../src/system/clock.ts';
import { KubeconfigFile, runQuorate } from '../../../../support/command-line.ts';
import type { Ran, RunOptions } from '../../../../support/command-line.ts';
import { FakeApiServer } from '../../../../support/fake-api-server.ts';
import type { FakeRequest } from '../../../../support/fake-api-server.ts';
import { RESTARTED_ANNOTATION } from '../../../../../src/tools/inspect/actions.ts';

const CLUSTERS = 'quorate.io/v1alpha1/storageclusters';
const nowMs = Date.parse('2026-03-01T12:00:00Z');
const clock = { ...systemClock, wallMs: () => nowMs };

let server: FakeApiServer;
let kubeconfig: KubeconfigFile;

beforeEach(async () => {
  server = new FakeApiServer();
  await server.start();
  kubeconfig = new KubeconfigFile(server.url);
});

afterEach(async () => {
  await server.stop();
  kubeconfig.remove();
});

function run(words: readonly string[], options: RunOptions = {}): Promise<Ran> {
  return runQuorate(words, { env: kubeconfig.env, clock, ...options });
}

function putCluster(name: string, spec: object = {}, status: object = {}, namespace = 'shop'): void {
  const seen = { observedAt: new Date(nowMs - 5_000).toISOString(), phase: 'Ready', ready: '3/3', ...status };
  server.objects.put(CLUSTERS, {
    apiVersion: API_VERSION,
    kind: KIND,
    metadata: { name, namespace, ...{ generation: 1 } },
    spec: { version: '0.1.0', ...spec },
    status: seen,
  });
}

function deny(matches: (request: FakeRequest) => boolean, status = 403): void {
  server.fail(
    { type: 'answer', status, reason: status === 403 ? 'Forbidden' : 'Unauthorized' },
    matches,
    Number.MAX_SAFE_INTEGER,
  );
}

describe('status', () => {
  test('shows one cluster, all clusters of a namespace, or all clusters', async () => {
    putCluster('orders');
    putCluster('stock');
    putCluster('ledger', {}, {}, 'bank');
    const heads = ({ out }: Ran) =>
      out
        .split('\n')
        .filter((line) => /^\w+\/\w+ {2}/.test(line))
        .map((line) => line.split(' ')[0]);
    expect(heads(await run(['status', 'stock']))).toEqual(['shop/stock']);
    expect(heads(await run(['status', 'stc/stock']))).toEqual(['shop/stock']);
    expect(heads(await run(['status']))).toEqual(['shop/orders', 'shop/stock']);
    expect(heads(await run(['status', '-n', 'bank']))).toEqual(['bank/ledger']);
    expect(heads(await run(['status', '-A']))).toEqual(['bank/ledger', 'shop/orders', 'shop/stock']);
  });

  test('-o json prints an object for a name and a list without one; yaml has the same content', async () => {
    putCluster('orders');
    const { out } = await run(['status', 'orders', '-o', 'json']);
    expect(JSON.parse(out)).toMatchObject({ namespace: 'shop', name: 'orders', phase: 'Ready', ready: '3/3', stale: false });
    expect(JSON.parse((await run(['status', '-o', 'json'])).out)).toHaveLength(1);
    expect((await run(['status', 'orders', '-o', 'yaml'])).out).toContain('phase: Ready\nready: 3/3\n');
  });

  test('--watch prints the status after each change until it is stopped', async () => {
    putCluster('orders');
    const end = new AbortController();
    let looks = 0;
    const schedule: typeof clock.schedule = (delayMs, callback) => {
      // Speed up only the 2 s pause between polls; other timers are request timeouts.
      if (delayMs !== 2_000) return systemClock.schedule(delayMs, callback);
      looks += 1;
      if (looks === 2) putCluster('orders', {}, { phase: 'Degraded' });
      if (looks === 3) end.abort();
      return systemClock.schedule(0, callback);
    };
    const { code, out } = await run(['status', 'orders', '--watch'], { clock: { ...clock, schedule }, signal: end.signal });
    expect(code).toBe(0);
    expect(out.match(/shop\/orders {2}\w+/g)).toEqual(['shop/orders  Ready', 'shop/orders  Degraded']);
  });

  test.each([
    [['status', 'order'], 3, 'there is no StorageCluster order in namespace shop, did you mean orders?'],
    [['status', '-n', 'empty'], 3, 'no StorageCluster found in namespace empty'],
    [['status', '-o', 'xml'], 2, 'Allowed choices are json, yaml'],
    [['status', '-A', 'orders'], 2, '--all-namespaces cannot be combined with a name'],
    [['status', '--context', 'other'], 2, '--context other not found in the kubeconfig; available: fake'],
    [['status', '--kubeconfig', '/nowhere/config'], 2, '--kubeconfig /nowhere/config: file not found'],
    [['events'], 1, 'namespace shop has several StorageClusters; choose one: orders, stock'],
  ])('%j', async (words, code, message) => {
    putCluster('orders');
    putCluster('stock');
    const ran = await run(words);
    expect({ code: ran.code, out: ran.out }).toEqual({ code, out: '' });
    expect(ran.err).toContain(message);
  });

  test('a missing permission is named in RBAC terms, with exit code 4', async () => {
    putCluster('orders');
    deny(() => true);
    expect(await run(['status', 'orders'])).toEqual({
      code: 4,
      out: '',
      err: 'error: missing permission: `get` on `storageclusters.quorate.io` in namespace shop\n',
    });
    expect((await run(['status', '-A'])).err).toContain(
      'missing permission: `list` on `storageclusters.quorate.io` in all namespaces',
    );
  });

  test('rejected credentials are not reported as missing permissions', async () => {
    deny(() => true, 401);
    const { code, err } = await run(['status']);
    expect(code).toBe(4);
    expect(err).toContain('rejected your credentials (401); log in again');
  });

  test('an unreachable API server gives exit code 5; a missing kubeconfig is named', async () => {
    await server.stop();
    const { code, err } = await run(['status', 'orders']);
    expect(code).toBe(5);
    expect(err).toMatch(/the API server at http:\S+ cannot be reached/);
    const without = await run(['status'], { env: { HOME: '/nowhere' } });
    expect(without.code).toBe(1);
    expect(without.err).toContain('no kubeconfig found; pass --kubeconfig FILE');
    await server.start();
  });
});

describe('restore-in-place', () => {
  const backup = { storage: { volume: { claimName: 'archive' } } };
  const status = { generation: { number: 2, id: '0'.repeat(16) } };

  test.each([
    [{ backup }, ['--latest'], '--confirm uid-1/2'],
    [{ backup }, ['--latest', '--confirm=uid-1/1'], '--confirm is not meant'],
    [{ backup }, ['--confirm=uid-1/2'], '--time, --backup or --latest'],
    [{ backup }, ['--time=yesterday', '--confirm=uid-1/2'], '--time'],
    [{}, ['--latest', '--confirm=uid-1/2'], 'spec.backup'],
  ])('changes nothing without a target, an archive and the current confirmation (case %#)', async (spec, words, message) => {
    putCluster('orders', spec, status);
    const { code, err } = await run(['restore-in-place', 'orders', ...words]);
    expect([code === 0, err]).toEqual([false, expect.stringContaining(message)]);
    expect(server.requests.every(({ method }) => method === 'GET')).toBe(true);
  });
});

describe('restart', () => {
  test('changes the pod template and leaves the restart to the operator', async () => {
    putCluster('orders', { podTemplate: { metadata: { annotations: { mine: 'stays' } } } });
    const { code } = await run(['restart', 'orders']);
    expect(code).toBe(0);
    expect(server.objects.get(CLUSTERS, 'shop', 'orders')?.spec).toMatchObject({
      podTemplate: { metadata: { annotations: { mine: 'stays', [RESTARTED_ANNOTATION]: '2026-03-01T12:00:00.000Z' } } },
    });
    const writes = server.requests.filter(({ method }) => method !== 'GET');
    expect(writes.map(({ method, place, query }) => [method, place.name, query.fieldManager])).toEqual([
      ['PATCH', 'orders', 'kubectl-quorate'],
    ]);
  });

  test.each([
    [{ paused: true }, 'spec.paused stops the operator from changing orders'],
    [{ hibernate: true }, 'orders is hibernating and has no pods'],
    [{ update: { strategy: 'Paused' } }, 'updates of orders are paused; set spec.update.strategy to Rolling first'],
    [{ update: { strategy: 'OnDelete' } }, 'delete its pods one by one, the leader last'],
  ])('is rejected if the operator would not restart the members: %j', async (spec, message) => {
    putCluster('orders', spec);
    const { code, err } = await run(['restart', 'orders']);
    expect(code).toBe(1);
    expect(err).toContain(message);
    expect(server.requests.every(({ method }) => method === 'GET')).toBe(true);
  });

  test('--wait ends when every member is updated and ready', async () => {
    putCluster('orders');
    let looks = 0;
    const condition = (type: string, status: string, message: string) => ({
      type,
      status,
      reason: type === 'Ready' ? 'AllMembersReady' : status === 'True' ? 'AllMembersUpdated' : 'UpdateInProgress',
      message,
      lastTransitionTime: new Date(nowMs).toISOString(),
    });
    const schedule: typeof clock.schedule = (delayMs, callback) => {
      if (delayMs !== 2_000) return systemClock.schedule(delayMs, callback);
      looks += 1;
      const isDone = looks === 2;
      const conditions = [
        condition('Ready', 'True', 'All 3 members are ready.'),
        condition(
          'Updated',
          isDone ? 'True' : 'False',
          isDone ? 'Every pod runs the current template.' : 'orders-shard-0-0 still runs the previous template.',
        ),
      ];
      putCluster('orders', {}, { observedGeneration: 1, conditions });
      return systemClock.schedule(0, callback);
    };
    const { code, out } = await run(['restart', 'orders', '--wait'], { clock: { ...clock, schedule } });
    expect(code).toBe(0);
    expect(out).toContain('orders-shard-0-0 still runs the previous template.');
    expect(out.trimEnd().split('\n').at(-1)).toBe('every member of orders has restarted and is ready');
  });

  test('without permission for `patch`, the error names it', async () => {
    putCluster('orders');
    deny(({ method }) => method === 'PATCH');
    expect((await run(['restart', 'orders'])).err).toContain(
      'missing permission: `patch` on `storageclusters.quorate.io` in namespace shop',
    );
  });
});

test('events of the cluster and its children, from both event APIs, are sorted by time', async () => {
  putCluster('orders');
  const put = (name: string, kind: string, object: string, more: object): void => {
    const event = { metadata: { name, namespace: 'shop' }, regarding: { kind, name: object }, ...more };
    server.objects.put('events.k8s.io/v1/events', event);
  };
  const at = (secondsAgo: number): string => new Date(nowMs - secondsAgo * 1000).toISOString();
  put('a', 'StorageCluster', 'orders', {
    reason: 'EvictPod',
    type: 'Normal',
    note: 'orders-shard-0-1 is outdated',
    eventTime: at(30),
  });
  put('b', 'Pod', 'orders-shard-0-1', {
    reason: 'BackOff',
    type: 'Warning',
    note: 'again\nand again',
    deprecatedLastTimestamp: at(5),
    deprecatedCount: 4,
  });
  put('c', 'Pod', 'orders-shard-0-1-backup', { reason: 'NotOurs', eventTime: at(1) });
  put('d', 'StorageCluster', 'orders-eu', { reason: 'NotOurs', eventTime: at(1) });
  put('e', 'PersistentVolumeClaim', 'data-orders-shard-0-2', {
    reason: 'Resizing',
    series: { count: 7, lastObservedTime: at(12) },
    eventTime: at(90),
  });
  const { code, out } = await run(['events', 'orders']);
  expect(code).toBe(0);
  expect(out).toBe(
    [
      'LAST SEEN  TYPE     REASON    OBJECT                                       COUNT  MESSAGE',
      '30s        Normal   EvictPod  StorageCluster/orders                        1      orders-shard-0-1 is outdated',
      '12s        Normal   Resizing  PersistentVolumeClaim/data-orders-shard-0-2  7',
      '5s         Warning  BackOff   Pod/orders-shard-0-1                         4      again and again',
      '',
    ].join('\n'),
  );
});

describe('logs', () => {
  const line = (secondsAgo: number, msg: string, more: object = {}): string =>
    JSON.stringify({
      level: 30,
      time: new Date(nowMs - secondsAgo * 1000).toISOString(),
      version: '0.1.0',
      member: 'm',
      ...more,
      msg,
    });

  beforeEach(() => {
    putCluster('orders');
    for (const ordinal of [0, 1, 2]) {
      const labels = { 'quorate.io/cluster': 'orders', 'quorate.io/shard': '0', 'app.kubernetes.io/component': 'storage' };
      server.objects.put('v1/pods', { metadata: { name: `orders-shard-0-${ordinal}`, namespace: 'shop', labels } });
    }
    server.podLogs.set(
      'orders-shard-0-0',
      `${line(9, 'role changed', { event: 'role-changed', role: 'leader', term: 3 })}\nno JSON\n`,
    );
    server.podLogs.set('orders-shard-0-1', `${line(10, 'started', { level: 40, path: 'a b' })}\n${line(1, 'ready')}`);
  });

  test('of all members are merged by time, and a member without a log is mentioned', async () => {
    const { code, out, err } = await run(['logs', 'orders']);
    expect(code).toBe(0);
    expect(out).toBe(
      [
        'orders-shard-0-1 2026-03-01T11:59:50.000Z warn  started path="a b"',
        'orders-shard-0-0 2026-03-01T11:59:51.000Z info  role changed role=leader term=3',
        'orders-shard-0-0 no JSON',
        'orders-shard-0-1 2026-03-01T11:59:59.000Z info  ready',
        '',
      ].join('\n'),
    );
    expect(err).toMatch(/^orders-shard-0-2: .*not found\n$/);
  });

  test('of one member have no prefix, and can be raw', async () => {
    expect((await run(['logs', 'orders-shard-0-0', '--raw'])).out).toBe(
      `${line(9, 'role changed', { event: 'role-changed', role: 'leader', term: 3 })}\nno JSON\n`,
    );
    const queries = server.requests.filter(({ place }) => place.subresource === 'log').map(({ query }) => query);
    expect(queries).toEqual([{ container: 'node', tailLines: '100' }]);
  });

  test('options are passed to the API', async () => {
    await run(['logs', 'orders-shard-0-0', '--since', '2h', '-p', '-f']);
    await run(['logs', 'orders-shard-0-0', '--tail', 'all']);
    const queries = server.requests.filter(({ place }) => place.subresource === 'log').map(({ query }) => query);
    expect(queries).toEqual([
      { container: 'node', follow: 'true', sinceSeconds: '7200', previous: 'true' },
      { container: 'node' },
    ]);
    expect((await run(['logs', 'orders', '--since', 'yesterday'])).err).toContain('Expected a duration such as 90s');
  });

  test('without `get` on `pods/log`, the error names the missing permission', async () => {
    deny(({ place }) => place.subresource === 'log');
    const { code, err } = await run(['logs', 'orders-shard-0-0']);
    expect({ code, err }).toEqual({ code: 4, err: 'error: missing permission: `get` on `pods/log` in namespace shop\n' });
  });
});

test('completion offers existing names', async () => {
  putCluster('orders', {}, { members: [{ name: 'orders-shard-0-0', role: 'Leader', ready: true }] });
  server.objects.put('v1/namespaces', { metadata: { name: 'bank' } });
  expect((await run(['__complete', 'status', 'o'])).out).toBe('orders\tStorageCluster\n:4\n');
  expect((await run(['__complete', 'promote', ''])).out).toBe('orders-shard-0-0\tmember of orders\n:4\n');
  expect((await run(['__complete', 'status', '-n', ''])).out).toBe('bank\n:4\n');
  expect((await run(['__complete', 'status', '--context', ''])).out).toBe('fake\n:4\n');
});
