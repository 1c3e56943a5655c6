/** The store as the buckets of etcd's database. It names no storage version and no members, so etcd 3.4 and later can restore it. */
import { present } from '../../../base/assert.ts';
import { EVENT_TYPE, KeyValue } from '../messages/messages.ts';
import { encode } from '../messages/protobuf.ts';
import { integer, message, signedId } from '../messages/schema.ts';
import { findLease } from '../store/leases.ts';
import type { StoreView } from '../store/store.ts';
import type { BoltBucket, BoltRow, Steps } from './bolt-file.ts';
import { isBefore, LowestPairs } from './lowest-pairs.ts';
import type { Pair } from './lowest-pairs.ts';

/** Versions that are sorted at once, with 16 bytes each. More take further passes over the keys. */
export const SORTED_VERSIONS_MAX = 512 * 1024;

const StoredLease = message({ id: signedId(1), ttl: integer(2) });
const EMPTY_BUCKETS = ['alarm', 'auth', 'authRoles', 'authUsers', 'cluster', 'members', 'members_removed'];

/** @param store must not change */
export function etcdBuckets(store: StoreView, sortedMax = SORTED_VERSIONS_MAX): readonly BoltBucket[] {
  const buckets: BoltBucket[] = [
    ...EMPTY_BUCKETS.map((name) => ({ name, rows: () => [] })),
    { name: 'key', rows: () => keyRows(store, sortedMax) },
    { name: 'lease', rows: () => leaseRows(store) },
    { name: 'meta', rows: () => metaRows(store) },
  ];
  return buckets.sort((left, right) => (left.name < right.name ? -1 : 1));
}

/** `position` orders the changes of one revision. Clients never see it. */
function revisionKey(revision: number, position: number, isDelete = false): Buffer {
  const key = Buffer.alloc(isDelete ? 18 : 17, isDelete ? 't' : 0);
  key.writeBigUInt64BE(BigInt(position), key.writeUInt8('_'.charCodeAt(0), key.writeBigUInt64BE(BigInt(revision))));
  return key;
}

function* keyRows(store: StoreView, sortedMax: number): Steps<BoltRow> {
  if (store.compactRevision > 0 && store.versionCount > 0) yield* rowsBeforeHistory(store, sortedMax);
  let [revision, position] = [0, 0];
  for (const change of store.changesFrom(store.compactRevision)) {
    [revision, position] = [change.revision, change.revision === revision ? position + 1 : 0];
    const isDelete = change.type === EVENT_TYPE.DELETE;
    const kv = isDelete ? { key: change.key } : present(store.getAt(change.key, revision), 'a change has its version');
    yield { key: revisionKey(revision, position, isDelete), value: encode(KeyValue, kv) };
  }
}

/** The versions that outlived the compaction of their change. etcd orders them by revision, but the store only by key. */
function* rowsBeforeHistory(store: StoreView, sortedMax: number): Steps<BoltRow> {
  const { compactRevision } = store;
  const lowest = new LowestPairs(Math.min(sortedMax, store.versionCount + 1));
  let last: Pair = [0, 0];
  for (let hasMore = true; hasMore;) {
    let number = 0;
    for (const [from, until] of store.lifetimes()) {
      const pair = [from, number++] as const;
      if (from < compactRevision && until > compactRevision && isBefore(last, pair)) lowest.offer(pair);
      if (number % 64 === 0) yield null;
    }
    hasMore = lowest.isFull;
    for (const pair of lowest.drain()) {
      last = pair ?? last;
      yield pair && { key: revisionKey(...pair), value: encode(KeyValue, store.versionAt(pair[1])) };
    }
  }
}

/** As after any restart of etcd, each lease gets its full TTL again. */
function* leaseRows(store: StoreView): Steps<BoltRow> {
  for (const { key } of store.space.table('leases').range(null, null)) {
    const { id, ttlSeconds } = present(findLease(store, key.readBigInt64BE()), 'the lease was just listed');
    yield { key, value: encode(StoredLease, { id, ttl: ttlSeconds }) };
  }
}

function metaRows({ compactRevision }: StoreView): readonly BoltRow[] {
  const names = compactRevision === 0 ? [] : ['finishedCompactRev', 'scheduledCompactRev'];
  // Without this row, etcd 3.6 can't tell the version of the schema, and keeps logging an error. A restore sets its own members.
  const members = { key: Buffer.from('confState'), value: Buffer.from('{}') };
  return [members, ...names.map((name) => ({ key: Buffer.from(name), value: revisionKey(compactRevision, 0) }))];
}
