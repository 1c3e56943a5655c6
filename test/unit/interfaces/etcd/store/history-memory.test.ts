/** Rule S17: overwriting or deleting a key copies its value into the history. Long values are shared. */
import { expect, test } from '@jest/globals';
import type { Draft } from '../../../../../src/interfaces/etcd/messages/schema.ts';
import type { Operation } from '../../../../../src/interfaces/etcd/store/machine.ts';
import { UNSUPERVISED } from '../../../../../src/storage/keyspace/budgets/pace.ts';
import { restore, snapshotOf } from '../../../storage/keyspace/driver.ts';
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

const LARGE_REQUESTS: [string, Draft<Operation>][] = [
  ['a range', { txn: { success: [deleteUpTo('k4')] } }],
  ['puts', { txn: { success: ['k0', 'k1', 'k2', 'k3'].map((key) => ({ requestPut: { key: Buffer.from(key) } })) } }],
  ['revoking a lease', { revoke: { id: LEASE } }],
];

test.each(LARGE_REQUESTS)('the log holds no replaced value, and a follower has them all: %s', (_name, operation) => {
  const etcd = storeWithLargeValues();
  const { driver } = etcd;
  const { revision } = etcd.store;
  const follower = restore(snapshotOf(driver.state));
  expect(etcd.apply(operation)).toMatchObject({ errorCode: 0, revision: revision + 1 });
  expect(Buffer.concat(driver.lastPayloads).length).toBeLessThan(2000);
  for (const payload of driver.lastPayloads) follower.apply(driver.index, payload);
  expect(snapshotOf(follower).equals(snapshotOf(driver.state))).toBe(true);
  etcd.restart();
  expect(etcd.driver.state.dataBytes).toBe(follower.dataBytes);
  expect(etcd.store.getAt(Buffer.from('k3'), revision)?.value.toString()).toBe('v'.repeat(100_000));
});

test('a lease with large values expires in one revision', () => {
  const etcd = storeWithLargeValues();
  etcd.driver.timeMs += 60_000;
  etcd.apply({ expire: { leadership: 1 } });
  expect(etcd.store.keyCount).toBe(0);
});

test('S17: short values still need working memory', () => {
  const etcd = storeWithLargeValues();
  for (let key = 0; key < 1200; key += 1) etcd.put(`l${key}`, 'v'.repeat(900));
  expect(etcd.apply({ txn: { success: [deleteUpTo('m')] } }).errorMessage).toContain('exceed the available memory');
});
