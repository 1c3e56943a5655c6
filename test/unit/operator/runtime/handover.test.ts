import { afterEach, beforeEach, describe, expect, test } from '@jest/globals';
import { pause } from '../../../../src/base/timing.ts';
import type { KubernetesTransport } from '../../../../src/kubernetes/api.ts';
import { LEASE_LIMITS } from '../../../../src/kubernetes/lease.ts';
import { LAST_WRITES_MS_MAX } from '../../../../src/operator/writes-in-flight.ts';
import { field } from '../../../support/model-api.ts';
import { clusters, OperatorModel } from '../../../support/operator-model.ts';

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
