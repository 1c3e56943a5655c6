/** Reads a range of keys at any revision that isn't compacted. */
import { present } from '../../../base/assert.ts';
import { SORT_ORDER, SORT_TARGET } from '../messages/messages.ts';
import type { KeyValue, RangeRequest, RangeResponse } from '../messages/messages.ts';
import { NO_BYTES } from '../messages/schema.ts';
import type { Draft } from '../messages/schema.ts';
import { visitsOf } from './budget.ts';
import type { Budget } from './budget.ts';
import { COMPACTED, FUTURE_REVISION } from './errors.ts';
import { rangeOf } from './key-range.ts';
import type { StoreView } from './store.ts';

/** @throws EtcdError */
function checkRevision(store: StoreView, revision: number): void {
  if (revision <= 0) return;
  if (revision > store.revision) throw FUTURE_REVISION;
  if (revision < store.compactRevision) throw COMPACTED;
}

/**
 * @param mayEndEarly if true, a request with a limit that exceeds the budget returns fewer keys and sets `more`
 * @throws EtcdError
 */
export function readRange(store: StoreView, request: RangeRequest, budget: Budget, mayEndEarly = false): Draft<RangeResponse> {
  checkRevision(store, request.revision);
  const header = { revision: store.revision };
  const isPast = request.revision > 0 && request.revision < header.revision;
  const range = rangeOf(request);
  const withValues = !request.keysOnly || request.sortTarget === SORT_TARGET.VALUE;
  const current = { count: store.count(range), kvs: store.scan(range, withValues) };
  const { count, kvs } = isPast
    ? rolledBack(store, current, store.changedAfter(range, request.revision, budget), request.revision)
    : current;
  if (request.countOnly) return { header, count };
  const isInKeyOrder = request.sortTarget === SORT_TARGET.KEY && request.sortOrder !== SORT_ORDER.DESCEND;
  const matching = filtered(kvs, request, budget);
  const found: KeyValue[] = [];
  for (const whole of isInKeyOrder ? matching : sorted([...matching], request)) {
    const kv = request.keysOnly ? { ...whole, value: NO_BYTES } : whole;
    const isFull = found.length === request.limit || (mayEndEarly && found.length > 0 && !budget.hasRoomFor(kv));
    if (request.limit > 0 && isFull) return { header, count, kvs: found, more: true };
    budget.respond(kv);
    found.push(kv);
  }
  return { header, count, kvs: found };
}

interface Keys {
  readonly count: number;
  readonly kvs: Iterable<KeyValue>;
}

/** Turns the current keys of a range into those at an earlier revision. @param changed the keys that changed since then, in order */
function rolledBack(store: StoreView, current: Keys, changed: readonly Buffer[], revision: number): Keys {
  const pending = changed.filter((key) => store.getAt(key, revision) !== null).reverse();
  const count = current.count + pending.length - changed.filter((key) => store.get(key) !== null).length;
  const earlier = (key: Buffer | undefined): KeyValue => present(key && store.getAt(key, revision), 'the key existed');
  function* merged(): Generator<KeyValue, void, undefined> {
    for (const kv of current.kvs) {
      while ((pending.at(-1)?.compare(kv.key) ?? 1) <= 0) yield earlier(pending.pop());
      if (kv.modRevision <= revision) yield kv;
    }
    while (pending.length > 0) yield earlier(pending.pop());
  }
  return { count, kvs: merged() };
}

function* filtered(kvs: Iterable<KeyValue>, request: RangeRequest, budget: Budget): Generator<KeyValue, void, undefined> {
  const isWithin = (revision: number, min: number, max: number): boolean => revision >= min && (max === 0 || revision <= max);
  for (const kv of kvs) {
    budget.visit(visitsOf(kv));
    if (!isWithin(kv.modRevision, request.minModRevision, request.maxModRevision)) continue;
    if (isWithin(kv.createRevision, request.minCreateRevision, request.maxCreateRevision)) yield kv;
  }
}

/** Indexed by SORT_TARGET. */
const COMPARATORS: readonly ((left: KeyValue, right: KeyValue) => number)[] = [
  (left, right) => left.key.compare(right.key),
  (left, right) => left.version - right.version,
  (left, right) => left.createRevision - right.createRevision,
  (left, right) => left.modRevision - right.modRevision,
  (left, right) => left.value.compare(right.value),
];

function sorted(kvs: KeyValue[], { sortTarget, sortOrder }: RangeRequest): KeyValue[] {
  const compare = COMPARATORS[sortTarget];
  if (!compare) return kvs;
  return kvs.sort(sortOrder === SORT_ORDER.DESCEND ? (left, right) => compare(right, left) : compare);
}
