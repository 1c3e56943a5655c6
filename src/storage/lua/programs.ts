/** Runs compiled scripts and libraries, and turns their results and errors into replies. */
import { errorReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { LAST_BUILT_IN_ID, sharedGlobals } from './globals.ts';
import { protect, protectPausing, toDisplayed } from './libraries/base.ts';
import { tableOf } from './libraries/library.ts';
import { callNested, callNestedPausing } from './language/calls.ts';
import { LuaError } from './language/errors.ts';
import { reachableBytes } from './language/memory.ts';
import { beforeZeroByte } from './language/numbers.ts';
import { toText } from './language/operations.ts';
import { run } from './language/run-state.ts';
import { Table } from './language/table.ts';
import { first, LuaFunction, NO_VALUES } from './language/values.ts';
import type { Box, Code, Pausing, Results, Value } from './language/values.ts';
import { session } from './redis-api.ts';
import { registration } from './registration.ts';
import type { Registered } from './registration.ts';
import { lineOf, ReplyBuilder, stringOfBytes } from './replies.ts';

export interface CompiledScript {
  readonly code: Code;
  /** How many functions its source has. */
  readonly functions: number;
  readonly needsWatching: boolean;
  /** Its share of the cache. */
  readonly bytes: number;
}

/** A library after its code has run. Each call of a function finds it in this state. */
export interface LoadedLibrary {
  readonly functions: ReadonlyMap<string, Registered>;
  readonly environment: Table;
  readonly variables: readonly Box[];
  readonly lastId: number;
  readonly needsWatching: boolean;
  readonly codeBytes: number;
  /** Of its values. */
  readonly bytes: number;
}

export type ScriptArguments = readonly [keys: readonly Uint8Array[], values: readonly Uint8Array[]];

function tablesOf(lists: ScriptArguments): Table[] {
  return lists.map((list) => Table.of(list.map(stringOfBytes)));
}

/** The call with which a run begins. */
export interface MainCall {
  readonly main: LuaFunction;
  readonly values: Value[];
}

export function enterScript({ code, functions, needsWatching }: CompiledScript, given: ScriptArguments): MainCall {
  run.isWatched = run.isOnce && needsWatching;
  const globals = (run.globals = sharedGlobals().ofScripts);
  run.lastId = LAST_BUILT_IN_ID + functions;
  const main = new LuaFunction(code, NO_VALUES, globals);
  const tables = (run.held[0] = tablesOf(given));
  let isSet = false;
  const toggle = (): void => {
    isSet = !isSet;
    globals.set('KEYS', isSet ? tables[0] : undefined);
    globals.set('ARGV', isSet ? tables[1] : undefined);
  };
  toggle();
  run.undo.push(toggle);
  return { main, values: [] };
}

/** @returns the library, or the message of its error */
export function loadLibrary({ code, functions, needsWatching, bytes: codeBytes }: CompiledScript): LoadedLibrary | string {
  run.lastId = LAST_BUILT_IN_ID;
  // It has globals of its own, so that they can lead to those of scripts after loading.
  const environment = (run.globals = new Table());
  const metatable = (environment.metatable = tableOf({ __index: sharedGlobals().ofLoading }));
  environment.access = metatable.access = 'read-only';
  run.lastId += functions;
  const [registered, boxes] = [(registration.functions = new Map<string, Registered>()), (run.boxes = [])];
  try {
    const outcome = protect(() => callNested(new LuaFunction(code, NO_VALUES, environment), []));
    if (outcome instanceof LuaError) {
      const { value } = outcome;
      return lineOf(value instanceof Table ? (toText(value.get('err')) ?? '') : `ERR ${toText(value) ?? ''}`);
    }
  } finally {
    registration.functions = null;
  }
  metatable.set('__index', sharedGlobals().ofScripts);

  const bytes = reachableBytes(
    [...registered.values()].map(({ callback }) => callback),
    (table) => (table.access = 'lasting'),
  );
  return {
    functions: registered,
    environment,
    variables: boxes,
    lastId: run.lastId,
    needsWatching,
    codeBytes,
    bytes,
  };
}

export function enterFunction(library: LoadedLibrary, main: LuaFunction, given: ScriptArguments): MainCall {
  run.isWatched = run.isOnce && library.needsWatching;
  run.globals = library.environment;
  run.lastId = library.lastId;
  // What the library itself holds doesn't count for the limit.
  run.bytesMax += library.bytes;
  const others = library.variables.map((box) => box.value);
  run.undo.push(() => {
    library.variables.forEach((box, at) => ([box.value, others[at]] = [others[at], box.value]));
  });
  return { main, values: tablesOf(given) };
}

export function runMain({ main, values }: MainCall, label: string): Reply {
  return replyOf(
    protect(() => callNested(main, values)),
    label,
  );
}

export function* runMainPausing({ main, values }: MainCall, label: string): Pausing<Reply> {
  return replyOf(yield* protectPausing(() => callNestedPausing(main, values)), label);
}

function replyOf(outcome: Results | LuaError, label: string): Reply {
  return outcome instanceof LuaError ? errorReplyOf(outcome, label) : new ReplyBuilder(session.protocol).replyOf(first(outcome));
}

function errorReplyOf({ value, site }: LuaError, label: string): Reply {
  const shown = value instanceof Table ? undefined : protect(() => toDisplayed(value));
  if (shown instanceof LuaError) return errorReply(`ERR Error running script ${label}, error in error handling`);
  const message =
    value instanceof Table ? (toText(value.get('err')) ?? 'ERR unknown error') : `ERR ${toText(first(shown)) ?? '(null)'}`;
  const place = site ? `${lineOf(beforeZeroByte(site.source))}:${site.line}` : '=[C]:-1';
  return errorReply(`${lineOf(message)} script: ${label}, on ${place}.`);
}
