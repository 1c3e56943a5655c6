import { describe, expect, test } from '@jest/globals';
import * as api from '../../../../../src/interfaces/etcd/messages/messages.ts';
import type { Draft } from '../../../../../src/interfaces/etcd/messages/schema.ts';
import * as errors from '../../../../../src/interfaces/etcd/store/errors.ts';
import { findLease } from '../../../../../src/interfaces/etcd/store/leases.ts';
import {
  COMPACTION_STEP_CHANGES,
  EXPIRY_STEP_ROWS,
  LEASE_GRACE_MS_MAX,
} from '../../../../../src/interfaces/etcd/store/limits.ts';
import { Watches, WatchStream } from '../../../../../src/interfaces/etcd/store/watches.ts';
import { SeededRandom } from '../../../../../src/base/random.ts';
import { EtcdDriver } from './driver.ts';

const [a, b, zero] = [Buffer.from('a'), Buffer.from('b'), Buffer.alloc(1)];
const all = { key: zero, rangeEnd: zero };
const putA = { requestPut: { key: a } };

describe('a transaction', () => {
  test.each<[string, Draft<api.RequestOp>[], { message: string } | null]>([
    ['puts a key twice', [putA, putA], errors.DUPLICATE_KEY],
    ['puts and deletes a key', [putA, { requestDeleteRange: all }], errors.DUPLICATE_KEY],
    ['puts a key again in a nested one', [{ requestTxn: { failure: [putA] } }, putA], errors.DUPLICATE_KEY],
    ['puts a key in both branches of a nested one', [{ requestTxn: { success: [putA], failure: [putA] } }], null],
    ['has 129 operations', Array.from({ length: 129 }, () => ({ requestRange: all })), errors.TOO_MANY_OPERATIONS],
    ['has an empty key', [putA, { requestPut: {} }], errors.EMPTY_KEY],
    ['has an empty operation', [putA, {}], errors.KEY_NOT_FOUND],
    ['has a key that is too long', [putA, { requestPut: { key: Buffer.alloc(70_000) } }], { message: 'at most 16384 bytes' }],
    ['names a missing lease after a put', [putA, { requestPut: { key: b, lease: 7n } }], errors.LEASE_NOT_FOUND],
  ])('that %s', (_title, success, error) => {
    const { errorMessage, revision } = new EtcdDriver().apply({ txn: { success } });
    expect([errorMessage, revision]).toEqual(error ? [expect.stringContaining(error.message), 1] : ['', 2]);
  });
});

test('no payload makes apply throw', () => {
  const [etcd, random] = [new EtcdDriver(), new SeededRandom(1)];
  const codes = new Set<number>();
  for (let count = 0; count < 3000; count += 1) {
    const rest = Array.from({ length: random.below(12) }, () => [0, 1, 2, 8, 10, 16, 18, 255][random.below(8)]!);
    codes.add(etcd.applyBytes(Buffer.from([8 * (1 + random.below(9)) + 2, rest.length, ...rest])).errorCode);
  }
  expect([...codes]).toEqual(expect.arrayContaining([0, errors.CODES.invalidArgument, errors.CODES.unimplemented]));
});

test('a compaction frees history in bounded steps, and then only the current keys take memory', () => {
  const etcd = new EtcdDriver();
  const sizes = [1, 3].map((rounds) => {
    for (let round = 0; round < rounds; round += 1) etcd.fill(COMPACTION_STEP_CHANGES);
    const { revision } = etcd.put('last');
    const before = etcd.store.changeCount;
    let { isCompacting } = etcd.apply({ compact: { revision } });
    expect(before - etcd.store.changeCount).toBe(COMPACTION_STEP_CHANGES);
    while (isCompacting) ({ isCompacting } = etcd.apply({ continueCompaction: {} }));
    return etcd.driver.state.dataBytes;
  });
  expect(etcd.store.changeCount).toBe(1);
  expect(sizes[1]! - sizes[0]!).toBeLessThan(100);
});

test('a full store rejects puts and leases until a delete and a compaction make room', () => {
  const etcd = new EtcdDriver();
  etcd.driver.dataBytesMax = 5000;
  etcd.put('a', 'x'.repeat(5000));
  for (const outcome of [etcd.put('b'), etcd.apply({ grant: { id: 1n } })])
    expect(outcome.errorMessage).toBe(errors.NO_SPACE.message);
  const { revision } = etcd.apply({ txn: { success: [{ requestDeleteRange: { key: a } }] } });
  expect(etcd.put('b').errorMessage).toBe(errors.NO_SPACE.message);
  etcd.apply({ compact: { revision } });
  expect(etcd.put('b').errorMessage).toBe('');
});

describe('a lease', () => {
  function withLease(ttl: number) {
    const etcd = new EtcdDriver();
    etcd.apply({ expire: { leadership: 1 } });
    etcd.apply({ grant: { id: 5n, ttl } });
    etcd.put('a', 'v', 5n);
    const existsAfter = (ms: number, leadership: number): boolean => {
      etcd.driver.timeMs += ms;
      etcd.apply({ expire: { leadership } });
      return etcd.store.get(a) !== null;
    };
    return { etcd, existsAfter };
  }

  test('expires with its keys one TTL after its last renewal', () => {
    const { etcd, existsAfter } = withLease(10);
    expect(existsAfter(9000, 1)).toBe(true);
    expect(etcd.apply({ renew: { id: 5n } }).ttlSeconds).toBe(10);
    etcd.restart();
    expect([existsAfter(9999, 1), existsAfter(1, 1)]).toEqual([true, false]);
    expect(etcd.apply({ renew: { id: 5n } })).toMatchObject({ ttlSeconds: 0, revision: 3 });
  });

  test('gets its full TTL again from a new leader, however long the election took', () => {
    const { existsAfter } = withLease(10);
    expect([existsAfter(60_000, 2), existsAfter(9999, 2), existsAfter(1, 2)]).toEqual([true, true, false]);
  });

  test('of an hour gets only five minutes from a new leader', () => {
    const { existsAfter } = withLease(3600);
    expect([existsAfter(3_599_000, 2), existsAfter(LEASE_GRACE_MS_MAX - 1, 2), existsAfter(1, 2)]).toEqual([true, true, false]);
  });

  test('waits for the next step if earlier ones had many keys', () => {
    const { etcd, existsAfter } = withLease(10);
    etcd.apply({ grant: { id: 4n, ttl: 9 } });
    etcd.fill(EXPIRY_STEP_ROWS, 4n);
    expect([existsAfter(10_000, 1), findLease(etcd.store, 4n), existsAfter(0, 1)]).toEqual([true, null, false]);
  });
});

describe('a watch', () => {
  function watching(etcd: EtcdDriver) {
    const [watches, responses] = [new Watches(), [] as Draft<api.WatchResponse>[]];
    const stream = new WatchStream({ isBlocked: false, send: (response) => void responses.push(response) });
    const create = (request: Partial<api.WatchCreateRequest>): void =>
      watches.create(etcd.store, stream, { ...api.WatchCreateRequest.empty, ...all, ...request });
    return { watches, stream, responses, create };
  }

  test('gets a large revision in a turn of its own if there are many watches', () => {
    const etcd = new EtcdDriver();
    etcd.fill(5000);
    const { watches, responses, create } = watching(etcd);
    for (let count = 0; count < 101; count += 1) create({});
    etcd.apply({ txn: { success: [{ requestDeleteRange: all }] } });
    expect(watches.advance(etcd.store)).toBe(true);
    expect(responses.flatMap(({ events }) => (events ? [events.length] : []))).toEqual([5000]);
  });

  test('of a popular key gets a long backlog in several passes', () => {
    const etcd = new EtcdDriver();
    const { watches, responses, create } = watching(etcd);
    for (let count = 0; count < 1000; count += 1) create({ key: a, rangeEnd: Buffer.alloc(0) });
    for (let count = 0; count < 60; count += 1) etcd.put('a');
    expect([watches.sendNew(etcd.store), responses.at(-1)?.events?.length]).toEqual([true, 50]);
  });

  test('is cancelled if one revision does not fit into a response, and others continue', () => {
    const etcd = new EtcdDriver();
    for (let count = 0; count < 51; count += 1) etcd.put(`k${count}`, 'x'.repeat(1_000_000));
    const { watches, responses, create } = watching(etcd);
    for (const prevKv of [true, false]) create({ prevKv });
    etcd.apply({ txn: { success: [{ requestDeleteRange: all }] } });
    while (watches.advance(etcd.store));
    expect(responses.slice(2).map(({ cancelReason, events }) => cancelReason ?? events?.length)).toEqual([
      expect.stringContaining('exceed'),
      51,
    ]);
  });

  test('is rejected if the keys of all watches are too long', () => {
    const { responses, create } = watching(new EtcdDriver());
    for (let count = 0; count < 17; count += 1) create({ key: Buffer.alloc(1_000_000, 1) });
    expect(responses.map(({ canceled }) => canceled).indexOf(true)).toBe(16);
  });

  test('of a long history gets whole revisions in several turns, and progress only after them', () => {
    const etcd = new EtcdDriver();
    etcd.fill(6000);
    const { watches, stream, responses, create } = watching(etcd);
    create({ startRevision: 1 });
    watches.requestProgress(stream);
    expect(watches.advance(etcd.store)).toBe(true);
    while (watches.advance(etcd.store));
    expect(responses.map(({ events }) => events?.length)).toEqual([undefined, 1000, 1000, 1000, 1000, 1000, 1000, undefined]);
    expect(responses.at(-1)).toEqual({ header: { revision: 61 }, watchId: -1n });
  });

  test('gets a large revision in fragments if it asks for that', () => {
    const etcd = new EtcdDriver();
    for (const key of 'ab') etcd.put(key, 'x'.repeat(1_000_000));
    const { watches, responses, create } = watching(etcd);
    create({ prevKv: true, fragment: true });
    etcd.apply({ txn: { success: [{ requestDeleteRange: all }] } });
    watches.advance(etcd.store);
    expect(responses.slice(1).map(({ events, fragment }) => [events?.length, fragment])).toEqual([
      [1, true],
      [1, false],
    ]);
  });

  test('has a unique ID, and gets nothing after it is cancelled', () => {
    const etcd = new EtcdDriver();
    const { watches, stream, responses, create } = watching(etcd);
    for (const watchId of [1n, 1n, 0n, 0n]) create({ watchId });
    expect(responses.splice(0).map(({ watchId }) => watchId)).toEqual([1n, -1n, 0n, 2n]);
    for (const id of [0n, 1n, 7n]) watches.cancel(etcd.store, stream, id);
    etcd.put('a');
    watches.advance(etcd.store);
    expect(responses.map(({ watchId, canceled }) => [watchId, canceled])).toEqual([
      [0n, true],
      [1n, true],
      [2n, undefined],
    ]);
  });
});
