/** Checks that don't need the store. They throw EtcdError, and keep invalid requests out of the log (rule S15). */
import { SORT_ORDER, SORT_TARGET } from '../messages/messages.ts';
import type { PutRequest, RangeRequest, RequestOp, TxnRequest } from '../messages/messages.ts';
import {
  DUPLICATE_KEY,
  EMPTY_KEY,
  INVALID_SORT,
  KEY_NOT_FOUND,
  LEASE_PROVIDED,
  limitExceeded,
  TOO_MANY_OPERATIONS,
  VALUE_PROVIDED,
} from './errors.ts';
import { contains, rangeOf } from './key-range.ts';
import type { KeyRange } from './key-range.ts';
import { KEY_BYTES_MAX, TXN_OPERATIONS_MAX, TXN_PARTS_MAX } from './limits.ts';

export function checkRange({ key, sortOrder, sortTarget }: RangeRequest): void {
  if (key.length === 0) throw EMPTY_KEY;
  if (sortOrder < 0 || sortOrder > SORT_ORDER.DESCEND || sortTarget < 0 || sortTarget > SORT_TARGET.VALUE) throw INVALID_SORT;
}

function checkPut({ key, value, lease, ignoreValue, ignoreLease }: PutRequest): void {
  if (key.length === 0) throw EMPTY_KEY;
  if (key.length > KEY_BYTES_MAX) throw limitExceeded(`a key must have at most ${KEY_BYTES_MAX} bytes (got ${key.length})`);
  if (ignoreValue && value.length > 0) throw VALUE_PROVIDED;
  if (ignoreLease && lease !== 0n) throw LEASE_PROVIDED;
}

export function checkTxn(txn: TxnRequest): void {
  checkParts(txn, TXN_OPERATIONS_MAX, { count: 0 });
  for (const branch of [txn.success, txn.failure]) if (branch.length > 1 || branch[0]?.requestTxn) writesOf(branch);
}

/** As in etcd, a nested transaction may have only as many operations as the outer ones leave unused. */
function checkParts({ compare, success, failure }: TxnRequest, operationsMax: number, parts: { count: number }): void {
  const operations = Math.max(compare.length, success.length, failure.length);
  parts.count += compare.length + success.length + failure.length;
  if (operations > operationsMax || parts.count > TXN_PARTS_MAX) throw TOO_MANY_OPERATIONS;
  if (compare.some(({ key }) => key.length === 0)) throw EMPTY_KEY;
  for (const { requestRange, requestPut, requestDeleteRange, requestTxn } of [...success, ...failure]) {
    if ([requestRange, requestPut, requestDeleteRange, requestTxn].filter(Boolean).length !== 1) throw KEY_NOT_FOUND;
    if (requestRange) checkRange(requestRange);
    if (requestPut) checkPut(requestPut);
    if (requestDeleteRange?.key.length === 0) throw EMPTY_KEY;
    if (requestTxn) checkParts(requestTxn, operationsMax - operations, parts);
  }
}

interface Writes {
  readonly puts: Buffer[];
  readonly deletes: KeyRange[];
}

/** Throws if one operation could put a key that another one puts or deletes. The two branches of a transaction never conflict. */
function writesOf(branch: readonly RequestOp[]): Writes {
  const all: Writes = { puts: [], deletes: [] };
  for (const { requestPut, requestDeleteRange, requestTxn } of branch) {
    const nested = requestTxn ? [writesOf(requestTxn.success), writesOf(requestTxn.failure)] : [];
    const puts = requestPut ? [requestPut.key] : nested.flatMap((each) => each.puts);
    const deletes = requestDeleteRange ? [rangeOf(requestDeleteRange)] : nested.flatMap((each) => each.deletes);
    const isPut = (key: Buffer): boolean => all.puts.some((other) => other.equals(key));
    if (puts.some(isPut) || containAny(all.deletes, puts) || containAny(deletes, all.puts)) throw DUPLICATE_KEY;
    all.puts.push(...puts);
    all.deletes.push(...deletes);
  }
  return all;
}

function containAny(ranges: readonly KeyRange[], keys: readonly Buffer[]): boolean {
  return ranges.some((range) => keys.some((key) => contains(range, key)));
}

/** The transaction and all transactions nested in its branches. */
export function transactionsIn(txn: TxnRequest): TxnRequest[] {
  return [txn, ...[...txn.success, ...txn.failure].flatMap(({ requestTxn }) => (requestTxn ? transactionsIn(requestTxn) : []))];
}

export function operationsIn(txn: TxnRequest): RequestOp[] {
  return transactionsIn(txn).flatMap(({ success, failure }) => [...success, ...failure]);
}
