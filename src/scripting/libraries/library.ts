import { nativeCode } from '../lua/calls.ts';
import { Table } from '../lua/table.ts';
import { LuaFunction, NO_VALUES } from '../lua/values.ts';
import type { Results, Value } from '../lua/values.ts';

export type Native = (values: Value[]) => Results;

export function native(body: Native): LuaFunction {
  return new LuaFunction(nativeCode(body), NO_VALUES, null);
}

/** A new table with these functions and values. */
export function tableOf(entries: Readonly<Record<string, Native | Value>>): Table {
  const table = new Table(0, Object.keys(entries).length);
  for (const [name, entry] of Object.entries(entries)) table.set(name, typeof entry === 'function' ? native(entry) : entry);
  return table;
}
