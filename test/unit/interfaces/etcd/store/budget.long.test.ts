/** What one request may cost. A member with the smallest memory limit must survive the most expensive one. */
import { expect, test } from '@jest/globals';
import * as api from '../../../../../src/interfaces/etcd/messages/messages.ts';
import { Budget } from '../../../../../src/interfaces/etcd/store/budget.ts';
import { NO_SPACE } from '../../../../../src/interfaces/etcd/store/errors.ts';
import {
  DELETE_RESERVE_BYTES,
  KEY_BYTES_MAX,
  KEYS_PER_WRITE_MAX,
  WRITE_RESPONSE_BYTES_MAX,
} from '../../../../../src/interfaces/etcd/store/limits.ts';
import { readRange } from '../../../../../src/interfaces/etcd/store/range.ts';
import { EtcdDriver } from './driver.ts';

const [a, b, zero] = [Buffer.from('a'), Buffer.from('b'), Buffer.alloc(1)];
const all = { key: zero, rangeEnd: zero };
const deleteAll = { requestDeleteRange: all };
const times = <Item>(length: number, item: Item): Item[] => Array.from({ length }, () => item);

test('a transaction is charged for reading its own puts', () => {
  const success = [{ requestPut: { key: a, value: Buffer.alloc(1_000_000) } }, ...times(9, { requestRange: all })];
  expect(new EtcdDriver().apply({ txn: { success } })).toMatchObject({
    errorMessage: expect.stringContaining(`exceed ${WRITE_RESPONSE_BYTES_MAX} bytes`),
    revision: 1,
  });
});

test('a transaction is charged for the keys that its reads scan after its own delete', () => {
  const etcd = new EtcdDriver();
  for (const key of ['a', 'aa']) etcd.put(key);
  etcd.fill(1000);
  const reads = times(100, { requestRange: { ...all, limit: 1, maxModRevision: 3 } });
  const { errorMessage } = etcd.apply({ txn: { success: [{ requestDeleteRange: { key: a, rangeEnd: b } }, ...reads] } });
  expect(errorMessage).toMatch(/more than 50000 keys/);
});

test('a transaction that covers too many keys changes nothing', () => {
  const etcd = new EtcdDriver();
  etcd.fill(500);
  const reads = times(KEYS_PER_WRITE_MAX / 500, { requestRange: { ...all, keysOnly: true } });
  expect(etcd.apply({ txn: { success: [deleteAll, ...reads] } }).errorMessage).toMatch(/more than 50000 keys/);
  expect(etcd.store.keyCount).toBe(500);
});

test('a write whose response exceeds its reservation changes nothing, and reports the size', () => {
  const etcd = new EtcdDriver();
  etcd.put('a', 'x'.repeat(5000));
  const txn = { success: [{ requestDeleteRange: { ...all, prevKv: true } }] };
  const { neededBytes, revision } = etcd.apply({ txn, reservedBytes: 1000 });
  expect([neededBytes > 5000, revision, etcd.store.keyCount]).toEqual([true, 2, 1]);
  expect(etcd.apply({ txn, reservedBytes: neededBytes })).toMatchObject({ neededBytes: 0, revision: 3 });
});

test('a delete moves a long value into the history without writing it to the log again', () => {
  const etcd = new EtcdDriver();
  const value = 'x'.repeat(100_000);
  etcd.put('a', value);
  etcd.apply({ txn: { success: [deleteAll] } });
  expect(Buffer.concat(etcd.driver.lastPayloads).length).toBeLessThan(1000);
  expect([etcd.store.get(a), etcd.store.getAt(a, 2)!.value.toString()]).toEqual([null, value]);
});

test('long keys count several times, because deleting them adds two copies to the history', () => {
  const etcd = new EtcdDriver();
  for (let count = 0; count < 800; count += 1) etcd.put(String(count).padEnd(KEY_BYTES_MAX, '-'));
  expect(etcd.apply({ txn: { success: [deleteAll] } }).errorMessage).toMatch(/more than 50000 keys/);
});

test('far above the memory limit, each delete requires a compaction first', () => {
  const etcd = new EtcdDriver();
  for (const key of 'abcdefghijkl') etcd.put(key, 'x'.repeat(DELETE_RESERVE_BYTES / 8));
  etcd.driver.dataBytesMax = 1000;
  const remove = (key: Buffer): string => etcd.apply({ txn: { success: [{ requestDeleteRange: { key } }] } }).errorMessage;
  expect(remove(a)).toBe(NO_SPACE.message);
  etcd.apply({ compact: { revision: etcd.store.revision } });
  expect([remove(a), remove(b)]).toEqual(['', NO_SPACE.message]);
});

test('a range is charged for the values that it reads, even if it returns only one', () => {
  const etcd = new EtcdDriver();
  for (const key of 'abcd') etcd.put(key, 'x'.repeat(1000));
  const request = { ...api.RangeRequest.empty, ...all, limit: 1, sortOrder: api.SORT_ORDER.DESCEND };
  expect(() => readRange(etcd.store, request, new Budget(10))).toThrow(/more than 10 keys/);
  expect(readRange(etcd.store, { ...request, keysOnly: true }, new Budget(10)).kvs).toHaveLength(1);
});

test('a range with a limit ends early instead of exceeding the size of a response', () => {
  const etcd = new EtcdDriver();
  for (const key of 'abcd') etcd.put(key, 'x'.repeat(400));
  const read = (limit: number) =>
    readRange(etcd.store, { ...api.RangeRequest.empty, ...all, limit }, new Budget(100, 1000), true);
  expect(read(10)).toMatchObject({ count: 4, more: true, kvs: [{ key: a }, { key: b }] });
  expect(() => read(0)).toThrow(/exceed 1000 bytes/);
});
