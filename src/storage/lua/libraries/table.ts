/** Table manipulation (Reference Manual, section 5.5), with the functions of Lua 5.0 that Redis still has. */
import { checkFunction, checkInt, checkTable, checkText } from '../language/arguments.ts';
import { callNested } from '../language/calls.ts';
import { libraryError, operationError } from '../language/errors.ts';
import { TextBuilder } from '../language/memory.ts';
import { less, rawSet, toText } from '../language/operations.ts';
import { charge, chargeIfOnce, run } from '../language/run-state.ts';
import type { Table } from '../language/table.ts';
import { first, isTrue, NO_VALUES, typeName } from '../language/values.ts';
import type { Results, Value } from '../language/values.ts';
import { tableOf } from './library.ts';

function insert(values: Value[]): Results {
  const table = checkTable(values, 0);
  const end = table.border() + 1;
  if (values.length !== 2 && values.length !== 3) throw libraryError("wrong number of arguments to 'insert'");
  const position = values.length === 2 ? end : checkInt(values, 1);
  if (position < end) charge((end - position) >>> 1);
  for (let at = end; at > position; at -= 1) {
    // A negative position makes this loop far longer than the table.
    if (at < 1) chargeIfOnce(4);
    rawSet(table, at, table.get(at - 1));
  }
  rawSet(table, position, values[values.length - 1]);
  return NO_VALUES;
}

function remove(values: Value[]): Results {
  const table = checkTable(values, 0);
  const end = table.border();
  const position = checkInt(values, 1, end);
  if (position < 1 || position > end) return NO_VALUES;
  const removed = table.get(position);
  charge((end - position) >> 1);
  for (let at = position; at < end; at += 1) rawSet(table, at, table.get(at + 1));
  rawSet(table, end, undefined);
  return removed;
}

function concat(values: Value[]): Results {
  const [separator, table] = [checkText(values, 1, ''), checkTable(values, 0)];
  const [start, end] = [checkInt(values, 2, 1), checkInt(values, 3, values[3] === undefined ? table.border() : 0)];
  const result = new TextBuilder();
  for (let at = start; at <= end; at += 1) {
    const item = table.get(at);
    const text = toText(item);
    if (text === undefined) throw libraryError(`invalid value (${typeName(item)}) at index ${at} in table for 'concat'`);
    charge(1);
    result.add(at < end ? text + separator : text);
  }
  return result.text();
}

/**
 * Quicksort with the median of three as its pivot (Sedgewick 1978). It isn't stable, and scripts see the order of equal items, so
 * it has to compare and exchange exactly as Redis does.
 */
function sort(values: Value[]): Results {
  const table = checkTable(values, 0);
  const order = values[1] === undefined ? undefined : checkFunction(values, 1);
  const isBefore = (left: Value, right: Value): boolean => {
    charge(2);
    return order ? isTrue(first(callNested(order, [left, right]))) : less(left, right, false, run.depth, null);
  };
  const store = (one: number, atOne: Value, other: number, atOther: Value): void => {
    rawSet(table, one, atOne);
    rawSet(table, other, atOther);
  };
  const orderPair = (low: number, high: number): boolean => {
    const [atLow, atHigh] = [table.get(low), table.get(high)];
    const isReversed = isBefore(atHigh, atLow);
    if (isReversed) store(low, atHigh, high, atLow);
    return isReversed;
  };
  /** Returns where the pivot ends up. It waits at `high - 1`. */
  const partition = (low: number, high: number, pivot: Value): number => {
    for (let left = low, right = high - 1; ;) {
      let atLeft: Value;
      let atRight: Value;
      while (isBefore((atLeft = table.get(++left)), pivot))
        if (left > high) throw libraryError('invalid order function for sorting');
      while (isBefore(pivot, (atRight = table.get(--right))))
        if (right < low) throw libraryError('invalid order function for sorting');
      if (right < left) {
        store(high - 1, table.get(left), left, table.get(high - 1));
        return left;
      }
      store(left, atRight, right, atLeft);
    }
  };
  const ranges: (readonly [number, number])[] = [[1, table.border()]];
  for (let range = ranges.pop(); range; range = ranges.pop()) {
    const [low, high] = range;
    if (low < high) orderPair(low, high);
    if (high - low < 2) continue;
    const middle = (low + high) >>> 1;
    if (!orderPair(low, middle)) orderPair(middle, high);
    if (high - low === 2) continue;
    const pivot = table.get(middle);
    store(middle, table.get(high - 1), high - 1, pivot);
    const split = partition(low, high, pivot);
    const [lower, upper] = [[low, split - 1] as const, [split + 1, high] as const];
    // The smaller part is sorted first.
    ranges.push(...(split - low < high - split ? [upper, lower] : [lower, upper]));
  }
  return NO_VALUES;
}

function foreach(values: Value[]): Results {
  const [table, visit] = [checkTable(values, 0), checkFunction(values, 1)];
  for (let slot = table.slotAfter(0); slot !== 0;) {
    const key = table.keyAt(slot);
    const result = first(callNested(visit, [key, table.valueAt(slot)]));
    if (result !== undefined) return result;
    slot = table.slotOf(key);
    if (slot < 0) throw operationError("invalid key to 'next'", null);
    slot = table.slotAfter(slot);
  }
  return NO_VALUES;
}

function foreachi(values: Value[]): Results {
  const [table, visit] = [checkTable(values, 0), checkFunction(values, 1)];
  for (let at = 1, end = table.border(); at <= end; at += 1) {
    const result = first(callNested(visit, [at, table.get(at)]));
    if (result !== undefined) return result;
  }
  return NO_VALUES;
}

function maxn(values: Value[]): Results {
  const table = checkTable(values, 0);
  let largest = 0;
  for (let slot = table.slotAfter(0); slot !== 0; slot = table.slotAfter(slot)) {
    const key = table.keyAt(slot);
    if (typeof key === 'number' && key > largest) largest = key;
    charge(1);
  }
  return largest;
}

function setn(values: Value[]): Results {
  checkTable(values, 0);
  throw libraryError("'setn' is obsolete");
}

export function tableLibrary(): Table {
  return tableOf({
    concat,
    foreach,
    foreachi,
    getn: (values) => checkTable(values, 0).border(),
    maxn,
    insert,
    remove,
    setn,
    sort,
  });
}
