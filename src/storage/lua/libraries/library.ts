import { nativeCode } from '../language/calls.ts';
import { Table } from '../language/table.ts';
import { LuaFunction, NO_VALUES } from '../language/values.ts';
import type { Pausing, Results, Value } from '../language/values.ts';

export interface Native {
  (values: Value[]): Results;
  readonly pausing?: (values: Value[]) => Pausing<Results>;
}

/** A function with a second form, which does the same in a run that can pause. */
export function withPausing(plain: (values: Value[]) => Results, pausing: (values: Value[]) => Pausing<Results>): Native {
  return Object.assign(plain, { pausing });
}

export function native(body: Native): LuaFunction {
  return new LuaFunction(nativeCode(body, body.pausing), NO_VALUES, null);
}

/** A new table with these functions and values. */
export function tableOf(entries: Readonly<Record<string, Native | Value>>): Table {
  const table = new Table(0, Object.keys(entries).length);
  for (const [name, entry] of Object.entries(entries)) table.set(name, typeof entry === 'function' ? native(entry) : entry);
  return table;
}
