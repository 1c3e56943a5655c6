/**
 * Transactions, which also carry single puts and deletes. All comparisons, including nested ones, see the state before the
 * transaction. Everything that can fail is checked before the first change, so a transaction takes effect fully or not at all.
 */
import { assert, present } from '../../../base/assert.ts';
import { COMPARE_RESULT, COMPARE_TARGET, KeyValue } from '../messages/messages.ts';
import type {
  Compare,
  DeleteRangeRequest,
  PutRequest,
  RangeRequest,
  RequestOp,
  ResponseOp,
  TxnRequest,
  TxnResponse,
} from '../messages/messages.ts';
import type { Draft } from '../messages/schema.ts';
import { Budget, visitsOf } from './budget.ts';
import { KEY_NOT_FOUND, LEASE_NOT_FOUND, limitExceeded, NO_MEMORY_FOR_HISTORY, NO_SPACE } from './errors.ts';
import { overlap, rangeOf } from './key-range.ts';
import type { KeyRange } from './key-range.ts';
import { findLease, keyCountOf } from './leases.ts';
import { BYTES_PER_VISIT, DELETE_RESERVE_BYTES, KEYS_PER_WRITE_MAX, WRITE_RESPONSE_BYTES_MAX } from './limits.ts';
import { readRange } from './range.ts';
import { Store } from './store.ts';
import type { StoreView } from './store.ts';

/** The branch that the comparisons selected. */
interface Path {
  readonly succeeded: boolean;
  readonly steps: readonly { readonly operation: RequestOp; readonly nested: Path | null }[];
}

/** A change that an earlier operation of the transaction is going to make. */
interface Write {
  readonly range: KeyRange;
  readonly visits: number;
  /** Null for a delete. */
  readonly put: KeyValue | null;
}

/** Runs a transaction that has no puts or deletes. @param txn has passed `checkTxn` @throws EtcdError */
export function readTxn(store: StoreView, txn: TxnRequest, budget: Budget): Draft<TxnResponse> {
  return follow(store, choosePath(store, txn, budget), budget);
}

/**
 * If the response needs more than `reservedBytes`, this changes nothing and returns the size that it needs.
 *
 * @param txn has passed `checkTxn`
 * @throws EtcdError before it changes anything
 */
export function writeTxn(
  store: Store,
  txn: TxnRequest,
  reservedBytes: number,
): { txn: Draft<TxnResponse> } | { neededBytes: number } {
  const budget = new Budget(KEYS_PER_WRITE_MAX, WRITE_RESPONSE_BYTES_MAX);
  const path = choosePath(store, txn, budget);
  const writes: Write[] = [];
  for (const { requestRange, requestPut, requestDeleteRange } of operationsOn(path)) {
    if (requestRange) rehearseRead(store, requestRange, writes, budget);
    if (requestPut) writes.push(rehearsePut(store, requestPut, budget));
    if (requestDeleteRange) writes.push(rehearseDelete(store, requestDeleteRange, budget));
  }
  if (budget.bytes > reservedBytes) return { neededBytes: budget.bytes };
  // The rehearsal has already charged the budget.
  return { txn: { ...follow(store, path, new Budget(Infinity, Infinity)), header: { revision: store.revision } } };
}

function choosePath(store: StoreView, { compare, success, failure }: TxnRequest, budget: Budget): Path {
  const succeeded = compare.every((each) => holds(store, each, budget));
  const steps = (succeeded ? success : failure).map((operation) => ({
    operation,
    nested: operation.requestTxn && choosePath(store, operation.requestTxn, budget),
  }));
  return { succeeded, steps };
}

function operationsOn({ steps }: Path): RequestOp[] {
  return steps.flatMap(({ operation, nested }) => (nested ? operationsOn(nested) : [operation]));
}

/** A comparison must hold for every key of its range. A missing key has no value, and zero for everything else. */
function holds(store: StoreView, compare: Compare, budget: Budget): boolean {
  let isEmpty = true;
  for (const kv of store.scan(rangeOf(compare), compare.target === COMPARE_TARGET.VALUE)) {
    budget.visit(visitsOf(kv));
    if (!holdsFor(kv, compare)) return false;
    isEmpty = false;
  }
  return !isEmpty || (compare.target !== COMPARE_TARGET.VALUE && holdsFor(KeyValue.empty, compare));
}

function holdsFor(kv: KeyValue, compare: Compare): boolean {
  const difference = differenceOf(kv, compare);
  if (compare.result === COMPARE_RESULT.EQUAL) return difference === 0;
  if (compare.result === COMPARE_RESULT.GREATER) return difference > 0;
  if (compare.result === COMPARE_RESULT.LESS) return difference < 0;
  return compare.result !== COMPARE_RESULT.NOT_EQUAL || difference !== 0;
}

function differenceOf(kv: KeyValue, compare: Compare): number {
  if (compare.target === COMPARE_TARGET.VERSION) return kv.version - compare.version;
  if (compare.target === COMPARE_TARGET.CREATE) return kv.createRevision - compare.createRevision;
  if (compare.target === COMPARE_TARGET.MOD) return kv.modRevision - compare.modRevision;
  if (compare.target === COMPARE_TARGET.VALUE) return kv.value.compare(compare.value);
  return compare.target === COMPARE_TARGET.LEASE ? Number(kv.lease - compare.lease) : 0;
}

/**
 * A rehearsal throws the errors of an operation without changing anything. A rehearsed read therefore doesn't see the writes before
 * it, and is charged for the most that they could add.
 */
function rehearseRead(store: Store, request: RangeRequest, writes: readonly Write[], budget: Budget): void {
  const range = rangeOf(request);
  const overlapping = writes.filter((write) => overlap(write.range, range));
  // The writes may change which keys fall within the limit.
  readRange(store, overlapping.length > 0 ? { ...request, limit: 0 } : request, budget);
  for (const write of overlapping) if (write.put) budget.respond(write.put);
  // A read of an earlier revision scans all later changes.
  for (const { visits } of request.revision > 0 ? writes : overlapping) budget.visit(visits);
}

function rehearseDelete(store: Store, request: DeleteRangeRequest, budget: Budget): Write {
  const range = rangeOf(request);
  let visits = 0;
  for (const kv of store.scan(range, request.prevKv)) {
    visits += visitsOf(kv);
    budget.visit(visitsOf(kv));
    if (request.prevKv) budget.respond(kv);
    if (!store.reserveHistory([kv.key])) throw NO_MEMORY_FOR_HISTORY;
  }
  // Right after a compaction, deleting is the only way left to free memory, so it is always allowed then.
  const canCompact = store.compactRevision < store.revision || store.isCompacting;
  if (visits > 0 && canCompact && !store.space.hasRoom(-DELETE_RESERVE_BYTES)) throw NO_SPACE;
  return { range, visits, put: null };
}

function rehearsePut(store: Store, { key, lease, prevKv, ignoreValue, value, ignoreLease }: PutRequest, budget: Budget): Write {
  // Puts fail exactly while the NOSPACE alarm is active, so the last one that succeeds may exceed the limit.
  if (!store.space.hasRoom(1)) throw NO_SPACE;
  if (!store.reserveHistory([key])) throw NO_MEMORY_FOR_HISTORY;
  const before = prevKv || ignoreValue || ignoreLease || lease ? store.get(key) : null;
  if ((ignoreValue || ignoreLease) && !before) throw KEY_NOT_FOUND;
  if (before && prevKv) budget.respond(before);
  // The new version gets a full copy of the old value.
  if (before && ignoreValue) budget.visit(Math.ceil(before.value.length / BYTES_PER_VISIT));
  const kv = { ...KeyValue.empty, key, value: before && ignoreValue ? before.value : value };
  const write = { range: rangeOf({ key }), visits: visitsOf(kv), put: kv };
  if (lease === 0n || before?.lease === lease) return write;
  if (!findLease(store, lease)) throw LEASE_NOT_FOUND;
  if (keyCountOf(store, lease) >= KEYS_PER_WRITE_MAX) throw limitExceeded(`a lease can have at most ${KEYS_PER_WRITE_MAX} keys`);
  return write;
}

function follow(store: StoreView, { succeeded, steps }: Path, budget: Budget): Draft<TxnResponse> {
  const responses = steps.map(({ operation: { requestRange, requestPut, requestDeleteRange }, nested }): Draft<ResponseOp> => {
    if (nested) return { responseTxn: follow(store, nested, budget) };
    if (requestRange) return { responseRange: readRange(store, requestRange, budget) };
    assert(store instanceof Store, 'transactions that write go through the log');
    return requestPut ? put(store, requestPut) : deleteRange(store, present(requestDeleteRange, 'an operation has a request'));
  });
  return { header: {}, succeeded, responses };
}

function put(store: Store, { key, value, lease, prevKv, ignoreValue, ignoreLease }: PutRequest): Draft<ResponseOp> {
  const before = store.get(key);
  store.put(key, before && ignoreValue ? before.value : value, before && ignoreLease ? before.lease : lease, before);
  return { responsePut: { header: { revision: store.revision }, prevKv: prevKv ? before : null } };
}

function deleteRange(store: Store, request: DeleteRangeRequest): Draft<ResponseOp> {
  const kvs = [...store.scan(rangeOf(request), request.prevKv)];
  for (const kv of kvs) store.delete(kv);
  return {
    responseDeleteRange: { header: { revision: store.revision }, deleted: kvs.length, prevKvs: request.prevKv ? kvs : [] },
  };
}
