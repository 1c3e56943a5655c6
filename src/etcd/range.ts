/** Reads a range of keys at any revision that isn't compacted. */
import { SORT_ORDER, SORT_TARGET } from './api/messages.ts';
import type { KeyValue, RangeRequest, RangeResponse } from './api/messages.ts';
import { NO_BYTES } from './api/schema.ts';
import type { Draft } from './api/schema.ts';
import type { Budget } from './budget.ts';
import { COMPACTED, FUTURE_REVISION } from './errors.ts';
import { rangeOf } from './key-range.ts';
import type { KeyRange } from './key-range.ts';
import type { StoreView } from './store.ts';

/** @throws EtcdError */
export function checkRevision(store: StoreView, revision: number): void {
  if (revision <= 0) return;
  if (revision > store.revision) throw FUTURE_REVISION;
  if (revision < store.compactRevision) throw COMPACTED;
}

/**
 * @param mayEndEarly whether a request with a limit gets fewer keys, and `more`, if they exceed the budget
 * @throws EtcdError
 */
export function readRange(store: StoreView, request: RangeRequest, budget: Budget, mayEndEarly = false): Draft<RangeResponse> {
  checkRevision(store, request.revision);
  const header = { revision: store.revision };
  const isPast = request.revision > 0 && request.revision < header.revision;
  const range = rangeOf(request);
  const { count, kvs } = isPast
    ? pastKeys(store, range, request.revision, budget)
    : { count: store.count(range), kvs: store.scan(range) };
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

/** The current keys, corrected by those that changed after the revision. */
function pastKeys(
  store: StoreView,
  range: KeyRange,
  revision: number,
  budget: Budget,
): { count: number; kvs: Iterable<KeyValue> } {
  const changed = store.changedAfter(range, revision, budget);
  const earlier = changed.flatMap((key) => store.getAt(key, revision) ?? []);
  const count = store.count(range) + earlier.length - changed.filter((key) => store.get(key) !== null).length;
  function* merged(): Generator<KeyValue, void, undefined> {
    const pending = earlier.toReversed();
    for (const kv of range.isSingle ? [] : store.scan(range)) {
      for (let next = pending.at(-1); next && next.key.compare(kv.key) <= 0; pending.pop(), next = pending.at(-1)) yield next;
      if (kv.modRevision <= revision) yield kv;
    }
    yield* pending.reverse();
  }
  return { count, kvs: merged() };
}

function* filtered(kvs: Iterable<KeyValue>, request: RangeRequest, budget: Budget): Generator<KeyValue, void, undefined> {
  const isWithin = (revision: number, min: number, max: number): boolean => revision >= min && (max === 0 || revision <= max);
  for (const kv of kvs) {
    budget.visit(1);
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
