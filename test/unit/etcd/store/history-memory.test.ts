/** Rule S17: overwriting or deleting a key copies its value into the history, and every member needs memory for that. */
import { expect, test } from '@jest/globals';
import { UNSUPERVISED } from '../../../../src/store/pace.ts';
import { EtcdDriver } from './driver.ts';

const LEASE = 7n;

/** It has ten values, and memory for copying three. */
function storeWithLargeValues(): EtcdDriver {
  const etcd = new EtcdDriver();
  etcd.driver.state.superviseBy({ ...UNSUPERVISED, commandBytes: () => 1_000_000 }, Number.MAX_SAFE_INTEGER);
  etcd.apply({ expire: { leadership: 1 } });
  etcd.apply({ grant: { id: LEASE, ttl: 10 } });
  for (let key = 0; key < 10; key += 1) etcd.put(`k${key}`, 'v'.repeat(100_000), LEASE);
  return etcd;
}

const deleteUpTo = (end: string) => ({ requestDeleteRange: { key: Buffer.from('k'), rangeEnd: Buffer.from(end) } });

test.each([
  ['a range', { txn: { success: [deleteUpTo('k4')] } }],
  ['puts', { txn: { success: ['k0', 'k1', 'k2', 'k3'].map((key) => ({ requestPut: { key: Buffer.from(key) } })) } }],
  ['revoking a lease', { revoke: { id: LEASE } }],
])('S17: a request that replaces too much fails, and changes nothing: %s', (_name, operation) => {
  const etcd = storeWithLargeValues();
  const { revision } = etcd.store;
  expect(etcd.apply(operation).errorMessage).toContain('exceed the available memory');
  expect(etcd.store.revision).toBe(revision);
  expect(etcd.apply({ txn: { success: [deleteUpTo('k3')] } }).errorCode).toBe(0);
  expect(etcd.store.keyCount).toBe(7);
});

test('S17: such a lease expires in steps, and cannot be renewed between them', () => {
  const etcd = storeWithLargeValues();
  etcd.driver.timeMs += 60_000;
  const left = [1, 2, 3].map(() => {
    etcd.apply({ expire: { leadership: 1 } });
    expect(etcd.apply({ renew: { id: LEASE } }).ttlSeconds).toBe(0);
    return etcd.store.keyCount;
  });
  expect(left).toEqual([6, 2, 0]);
});
