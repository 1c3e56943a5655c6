/** `redis.register_function`, with which a library declares its functions while it is loaded. */
import { index, toText } from './language/operations.ts';
import { allocate, charge, run } from './language/run-state.ts';
import { Table } from './language/table.ts';
import { LuaFunction, NO_VALUES } from './language/values.ts';
import type { Results, Value } from './language/values.ts';
import { apiError } from './redis-api.ts';
import { slotsOf, textOfString } from './replies.ts';
import { NAME_RULE, SCRIPT_FLAGS } from './shebang.ts';
import type { ScriptFlag } from './shebang.ts';

export interface LibraryFunction {
  readonly name: string;
  readonly description: string | null;
  readonly flags: readonly ScriptFlag[];
}

export interface Registered extends LibraryFunction {
  readonly callback: LuaFunction;
}

/** The functions of the library that is being loaded, by name. */
export const registration: { functions: Map<string, Registered> | null } = { functions: null };

const CALLED = 'redis.register_function';

export function registerFunction(values: Value[]): Results {
  const { functions } = registration;
  if (functions === null) throw apiError(`${CALLED} can only be called on FUNCTION LOAD command`);
  if (values.length < 1 || values.length > 2) throw apiError(`wrong number of arguments to ${CALLED}`);
  const registered = values.length === 1 ? readNamed(values[0]) : readPositional(values);
  const { name, description } = registered;
  if (!/^\w+$/.test(name)) throw apiError(NAME_RULE);
  if (functions.has(name)) throw apiError('Function already exists in the library');
  allocate(32 + name.length + (description?.length ?? 0));
  functions.set(name, registered);
  return NO_VALUES;
}

function readPositional([given, callback]: readonly Value[]): Registered {
  const name = toText(given);
  if (name === undefined) throw apiError(`first argument to ${CALLED} must be a string`);
  if (!(callback instanceof LuaFunction)) throw apiError(`second argument to ${CALLED} must be a function`);
  return { name, callback, description: null, flags: [] };
}

function readNamed(table: Value): Registered {
  if (!(table instanceof Table))
    throw apiError(`calling ${CALLED} with a single argument is only applicable to Lua table (representing named arguments).`);
  const texts = new Map<string, string>();
  const flags = new Set<ScriptFlag>();
  let callback: LuaFunction | undefined;
  for (const slot of slotsOf(table)) {
    const [key, value] = [toText(table.keyAt(slot))?.toLowerCase(), table.valueAt(slot)];
    if (key === undefined) throw apiError(`named argument key given to ${CALLED} is not a string`);
    if (key === 'flags') readFlags(value, flags);
    else if (key === 'callback') {
      if (!(value instanceof LuaFunction)) throw apiError(`callback argument given to ${CALLED} must be a function`);
      callback = value;
    } else if (key === 'function_name' || key === 'description') {
      const text = toText(value);
      if (text === undefined) throw apiError(`${key} argument given to ${CALLED} must be a string`);
      texts.set(key, text);
    } else throw apiError(`unknown argument given to ${CALLED}`);
  }
  const [name, description] = [texts.get('function_name'), texts.get('description')];
  if (name === undefined) throw apiError(`${CALLED} must get a function name argument`);
  if (callback === undefined) throw apiError(`${CALLED} must get a callback argument`);
  const described = description === undefined ? null : textOfString(description);
  return { name, callback, description: described, flags: SCRIPT_FLAGS.filter((flag) => flags.has(flag)) };
}

function readFlags(list: Value, flags: Set<ScriptFlag>): void {
  if (!(list instanceof Table)) throw apiError(`flags argument to ${CALLED} must be a table representing function flags`);
  for (let at = 1; ; at += 1) {
    const item = index(list, at, run.depth, null);
    if (item === undefined) return;
    const flag = SCRIPT_FLAGS.find((known) => known === toText(item)?.toLowerCase());
    if (flag === undefined) throw apiError('unknown flag given');
    charge(1);
    flags.add(flag);
  }
}
