/** The functions that `pairs` and `ipairs` return. Compiled loops recognize them, and read the table without a call. */
import { checkInt, checkTable } from './arguments.ts';
import { callNested, nativeCode } from './calls.ts';
import { LuaError, operationError } from './errors.ts';
import { callable } from './operations.ts';
import { run } from './run-state.ts';
import { Table } from './table.ts';
import { listOf, LuaFunction, NO_VALUES } from './values.ts';
import type { Site, Value } from './values.ts';

export const NEXT = nativeCode((values) => {
  const table = checkTable(values, 0);
  const slot = table.slotOf(values[1]);
  if (slot < 0) throw operationError("invalid key to 'next'", null);
  const next = table.slotAfter(slot);
  return next === 0 ? undefined : [table.keyAt(next), table.valueAt(next)];
});

export const NEXT_ITEM = nativeCode((values) => {
  const position = checkInt(values, 1) + 1;
  const value = checkTable(values, 0).get(position);
  return value === undefined ? NO_VALUES : [position, value];
});

/** A loop calls its iterator, or reads the slots or the items of a table. */
export const LOOP = { calls: 0, slots: 1, items: 2 } as const;

export function loopKind(iterator: Value, state: Value, control: Value): number {
  if (!(iterator instanceof LuaFunction && state instanceof Table)) return LOOP.calls;
  if (iterator.code === NEXT && control === undefined) return LOOP.slots;
  return iterator.code === NEXT_ITEM && control === 0 ? LOOP.items : LOOP.calls;
}

/** The slot after that of `key`, or 0. @param slot where the key was; it moves if the loop has added other keys */
export function nextSlot(table: Table, key: Value, slot: number, site: Site): number {
  const current = slot === 0 || table.keyAt(slot) === key ? slot : table.slotOf(key);
  if (current < 0) throw LuaError.of("invalid key to 'next'", site);
  return table.slotAfter(current);
}

export function callIterator(iterator: Value, state: Value, control: Value, depth: number, site: Site): readonly Value[] {
  const values = [state, control];
  const callee = iterator instanceof LuaFunction ? iterator : callable(iterator, values, depth, { ...site, operands: [] });
  run.depth = depth;
  return listOf(callNested(callee, values, site));
}
