import { expect, test } from '@jest/globals';
import { revisionJumpOperation } from '../../../../../src/interfaces/etcd/store/revision-jump.ts';
import { EtcdDriver } from './driver.ts';

function restoredAfter(ageMs: number): EtcdDriver {
  const etcd = new EtcdDriver();
  for (const value of 'abc') etcd.put('key', value);
  etcd.applyBytes(revisionJumpOperation(ageMs));
  return etcd;
}

test('a later restore of the same data starts above every revision that an earlier one can have reached', () => {
  const writesPerHour = 3600 * 50_000;
  expect(restoredAfter(3_600_000).store.revision).toBeGreaterThan(restoredAfter(0).store.revision + writesPerHour);
});

test.each([-1e12, 1e15])('with a clock that is off by %d ms, the revision still rises, and leaves room for writes', (ageMs) => {
  const etcd = restoredAfter(ageMs);
  const { revision } = etcd.store;
  expect([revision > 1e9, etcd.put('key').revision]).toEqual([true, revision + 1]);
});

test('the history before a restore is freed like after any compaction', () => {
  const etcd = restoredAfter(0);
  expect(etcd.store.isCompacting).toBe(true);
  expect(etcd.apply({ continueCompaction: {} }).isCompacting).toBe(false);
  expect([etcd.store.changeCount, etcd.store.get(Buffer.from('key'))]).toMatchObject([0, { version: 3, modRevision: 4 }]);
});
