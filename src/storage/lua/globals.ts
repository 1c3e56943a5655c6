/** What scripts find in their globals. All scripts share these tables, so none can change them. */
import { baseFunctions } from './libraries/base.ts';
import { bitLibrary } from './libraries/bit.ts';
import { cjsonLibrary } from './libraries/cjson.ts';
import { cmsgpackLibrary } from './libraries/cmsgpack.ts';
import { coroutineLibrary } from './libraries/coroutine.ts';
import { tableOf } from './libraries/library.ts';
import { mathLibrary } from './libraries/math.ts';
import { osLibrary } from './libraries/os.ts';
import { stringLibrary } from './libraries/string.ts';
import { structLibrary } from './libraries/struct.ts';
import { tableLibrary } from './libraries/table.ts';
import { libraryError } from './language/errors.ts';
import { beforeZeroByte } from './language/numbers.ts';
import { stringType, toText } from './language/operations.ts';
import { begin, end, run } from './language/run-state.ts';
import { Table } from './language/table.ts';
import type { Value } from './language/values.ts';
import { BASIC_API, SCRIPT_API } from './redis-api.ts';
import { registerFunction } from './registration.ts';
import { slotsOf } from './replies.ts';

/** The numbers of a script's own objects begin after this one. They decide the order of `pairs`, so it must never change. */
export const LAST_BUILT_IN_ID = 167;

export interface Globals {
  readonly ofScripts: Table;
  /** What a library sees while it is loaded. */
  readonly ofLoading: Table;
}

function missingGlobal(values: Value[]): never {
  if (values.length !== 2) throw libraryError('Wrong number of arguments to luaProtectedTableError');
  const name = toText(values[1]);
  if (name === undefined) throw libraryError('Second argument to luaProtectedTableError must be a string or number');
  throw libraryError(`Script attempted to access nonexistent global variable '${beforeZeroByte(name)}'`);
}

/** @param newer globals that release 0.2.0 lacks. Scripts in old logs must not find them, not even with `pairs` (rule S16) */
function withoutMissing(table: Table, newer?: ReadonlyMap<Value, Table>): Table {
  const find = (values: Value[]): Value => (run.isOnce ? newer?.get(values[1]) : undefined) ?? missingGlobal(values);
  table.metatable = tableOf({ __index: find });
  return table;
}

function makeReadOnly(table: Value | null): void {
  if (!(table instanceof Table) || table.access === 'read-only') return;
  table.access = 'read-only';
  for (const slot of slotsOf(table)) makeReadOnly(table.valueAt(slot));
  makeReadOnly(table.metatable);
}

let globals: Globals | undefined;

/** Call it between runs. */
export function sharedGlobals(): Globals {
  if (globals) return globals;
  begin({ stepsMax: 1_000_000, bytesMax: 1_000_000 });
  const [string, redis] = [stringLibrary(), tableOf(SCRIPT_API)];
  const ofScripts = tableOf({
    ...baseFunctions(),
    ...{ string, table: tableLibrary(), math: mathLibrary(), coroutine: coroutineLibrary() },
    ...{ bit: bitLibrary(), cjson: cjsonLibrary(), cmsgpack: cmsgpackLibrary(), struct: structLibrary() },
    // These keys have their nodes from the start, so that no run moves the others.
    ...{ redis, server: redis, _G: false, KEYS: false, ARGV: false },
  });
  ofScripts.set('_G', ofScripts);
  for (const name of ['KEYS', 'ARGV']) ofScripts.set(name, undefined);
  const loading = withoutMissing(tableOf({ ...BASIC_API, register_function: registerFunction }));
  const newer = new Map<Value, Table>();
  globals = {
    ofScripts: withoutMissing(ofScripts, newer),
    ofLoading: withoutMissing(tableOf({ redis: loading, server: loading })),
  };
  stringType.metatable = tableOf({ __index: string });
  // They come last, so that all other objects keep their numbers.
  newer.set('os', osLibrary());
  for (const table of [globals.ofScripts, globals.ofLoading, stringType.metatable, ...newer.values()]) makeReadOnly(table);
  end();
  return globals;
}
