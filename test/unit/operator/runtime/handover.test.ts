import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { pause } from '../../../../src/base/timing.ts';
import type { KubernetesTransport } from '../../../../src/system/kubernetes/api.ts';
import { LEASE_LIMITS } from '../../../../src/system/kubernetes/lease.ts';
import { LEASES, SECRETS } from '../../../../src/system/kubernetes/resources.ts';
import { LAST_WRITES_MS_MAX, WritesInFlight } from '../../../../src/operator/writes-in-flight.ts';
import { field } from '../../../support/model-api.ts';
import { clusters, OperatorModel } from '../../../support/operator-model.ts';
import { VirtualTime } from '../../../support/virtual-time.ts';

const lease = '/apis/coordination.k8s.io/v1/namespaces/quorate/leases/operator';

describe('an operator that stops while a write is on its way', () => {
  let model: OperatorModel;
  beforeEach(() => void (model = new OperatorModel()));
  afterEach(() => model.stop());

  const holder = (): unknown => field(model.get(lease), 'spec.holderIdentity');

  /** Returns who held the lease when each write arrived. As on a network, a write arrives even if its sender has given up. */
  async function stopDuringWrite(delayMs: number): Promise<readonly unknown[]> {
    const holders: unknown[] = [];
    let sent = 0;
    const slow = (inner: KubernetesTransport): KubernetesTransport => ({
      watch: (request) => inner.watch(request),
      request: async (request) => {
        if (request.resource.kind !== 'Secret' || request.verb !== 'create' || request.signal.aborted)
          return inner.request(request);
        sent += 1;
        model.clock.schedule(delayMs, () => holders.push(holder()));
        await pause(model.clock, delayMs, request.signal);
        return inner.request(request);
      },
    });
    const old = model.run('old', slow);
    const spec = { version: '0.2.0' };
    model.call('POST', clusters, {
      apiVersion: 'quorate.io/v1alpha1',
      kind: 'StorageCluster',
      metadata: { name: 'orders' },
      spec,
    });
    await model.until('a write is on its way', () => sent > 0);
    model.run('next');
    await old.stop();
    await model.until('the write arrives', () => holders.length > 0);
    expect(sent).toBe(1);
    return holders;
  }

  test('waits for the answer, starts no other write, and then releases the lease', async () => {
    expect(await stopDuringWrite(LAST_WRITES_MS_MAX - 1000)).toEqual(['old']);
    await model.until('the next one leads', () => holder() === 'next', 2 * LEASE_LIMITS.retryMs);
  });

  test('lets the lease expire if the answer takes too long', async () => {
    expect(await stopDuringWrite(LAST_WRITES_MS_MAX + 4000)).toEqual(['old']);
    await model.until('the next one leads', () => holder() === 'next', 2 * LEASE_LIMITS.durationMs);
  });
});

test('an operator without the lease still reads and competes for the lease, but changes nothing', async () => {
  const sent: string[] = [];
  const writes = new WritesInFlight(new VirtualTime(), () => false);
  const inner = {
    request: async ({ verb, resource, signal }: Parameters<KubernetesTransport['request']>[0]) =>
      signal.aborted || sent.push(`${verb} ${resource.kind}`),
  };
  const transport = writes.transport(inner as unknown as KubernetesTransport);
  for (const resource of [SECRETS, LEASES])
    for (const verb of ['get', 'patch'])
      await transport.request({ verb, resource, signal: new AbortController().signal } as never);
  const nodes = writes.nodes({ admin: async () => sent.push('admin') } as never);
  expect(await nodes.admin({} as never, { type: 'pod-gone' } as never, { token: '' })).toMatchObject({ ok: false });
  expect(sent).toEqual(['get Secret', 'get Lease', 'patch Lease']);
});
