import { describe, expect, test } from '@jest/globals';
import { PodDeletionNotifier } from '../../../../src/operator/observe/gone-pods.ts';
import type { KubernetesApi } from '../../../../src/system/kubernetes/api.ts';
import type { ObjectChange } from '../../../../src/system/kubernetes/object-store.ts';
import { ObjectStore } from '../../../../src/system/kubernetes/object-store.ts';
import type { Pod } from '../../../../src/system/kubernetes/objects.ts';
import type { NodeClient } from '../../../../src/operator/observe/node-client.ts';
import { present } from '../../../../src/base/assert.ts';
import { parseMemberId } from '../../../../src/base/ids.ts';
import { succeed } from '../../../../src/base/result.ts';
import { nodeStatus } from '../../../support/operator-observation.ts';
import { settle } from '../../../support/virtual-time.ts';
import { silentLog } from '../runtime/fixture.ts';

function pod(ordinal: number, phase = 'Running', version = '1'): Pod {
  return {
    metadata: {
      name: `orders-${ordinal}`,
      namespace: 'shop',
      uid: `uid-${ordinal}`,
      resourceVersion: version,
      labels: { 'quorate.io/cluster': 'orders', 'quorate.io/member-id': String(ordinal).repeat(16) },
    },
    status: { phase, podIP: `10.0.0.${ordinal}` },
  };
}

async function toldAfter(change: ObjectChange<Pod>, { leads = true, secret = true, stranger = 0 } = {}): Promise<string[]> {
  const store = new ObjectStore<Pod>();
  store.replace([pod(1), pod(2), pod(3)]);
  const told: string[] = [];
  const api: Pick<KubernetesApi, 'find'> = {
    find: async () => (secret ? ({ data: { token: Buffer.from('t0ken\n').toString('base64') } } as never) : null),
  };
  const nodes: NodeClient = {
    status: async ({ host }, { token }) => {
      const ordinal = Number(host.at(-1));
      expect(token).toBe('');
      const name = stranger === ordinal ? 'somebody-else' : `orders-${ordinal}`;
      return succeed(nodeStatus(ordinal, { name, memberId: present(parseMemberId(String(ordinal).repeat(16)), 'an id') }));
    },
    admin: async ({ host }, call, { token }) => {
      told.push(`${host} ${call.type === 'pod-gone' ? call.request.id : call.type} ${token}`);
      return succeed(null);
    },
  };
  const gone = new PodDeletionNotifier({
    api: api as KubernetesApi,
    nodes,
    pods: () => ({ synced: true, get: () => null, ofCluster: (...key) => store.ofCluster(...key), all: () => store.all() }),
    log: silentLog,
    usesTls: () => true,
    isLeader: () => leads,
  });
  gone.onChange(change);
  await settle();
  return told;
}

const OTHERS_OF_ONE = ['10.0.0.2 1111111111111111 t0ken', '10.0.0.3 1111111111111111 t0ken'];

describe('the other members are notified immediately that a pod is gone', () => {
  test('when it is deleted, or when its containers have stopped for good', async () => {
    expect(await toldAfter({ type: 'deleted', object: pod(1) })).toEqual(OTHERS_OF_ONE);
    const ended: ObjectChange<Pod> = { type: 'updated', object: pod(1, 'Failed', '2'), previous: pod(1) };
    expect(await toldAfter(ended)).toEqual(OTHERS_OF_ONE);
  });

  test('only once, and not after other changes', async () => {
    expect(await toldAfter({ type: 'added', object: pod(1) })).toEqual([]);
    expect(await toldAfter({ type: 'updated', object: pod(1, 'Running', '2'), previous: pod(1) })).toEqual([]);
    const again: ObjectChange<Pod> = { type: 'updated', object: pod(1, 'Failed', '3'), previous: pod(1, 'Failed', '2') };
    expect(await toldAfter(again)).toEqual([]);
  });

  test('only by the operator that holds the lease, and never without a token', async () => {
    expect(await toldAfter({ type: 'deleted', object: pod(1) }, { leads: false })).toEqual([]);
    expect(await toldAfter({ type: 'deleted', object: pod(1) }, { secret: false })).toEqual([]);
  });

  test('S19: the token is never sent to an address that now belongs to another member', async () => {
    expect(await toldAfter({ type: 'deleted', object: pod(1) }, { stranger: 2 })).toEqual(OTHERS_OF_ONE.slice(1));
  });

  test('not for a pod without a member id', async () => {
    const { metadata, ...rest } = pod(1);
    const unnamed = { ...rest, metadata: { ...metadata, labels: { 'quorate.io/cluster': 'orders' } } };
    expect(await toldAfter({ type: 'deleted', object: unnamed })).toEqual([]);
  });
});
