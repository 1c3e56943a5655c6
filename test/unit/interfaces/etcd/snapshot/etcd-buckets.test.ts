import { expect, test } from '@jest/globals';
import { etcdBuckets } from '../../../../../src/interfaces/etcd/snapshot/etcd-buckets.ts';
import { EtcdDriver } from '../store/driver.ts';

test.each([1, 7, 100, 299])('sorting %i versions at a time gives the same rows, in the order of their keys', (sortedMax) => {
  const etcd = new EtcdDriver();
  etcd.fill(300);
  const { revision } = etcd.put('k5');
  etcd.put('k150');
  etcd.apply({ compact: { revision } });
  const rowsWith = (countMax?: number): string[] =>
    [
      ...etcdBuckets(etcd.store, countMax)
        .find(({ name }) => name === 'key')!
        .rows(),
    ].flatMap((row) => (row ? Buffer.concat([row.key, row.value]).toString('hex') : []));
  expect(rowsWith()).toHaveLength(301);
  expect(rowsWith(sortedMax)).toEqual(rowsWith().sort());
});
