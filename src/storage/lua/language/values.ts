/**
 * Lua's values. Nil is `undefined`, and booleans and numbers are those of JavaScript. A string is a JavaScript string with one
 * character for each byte. No other object of the host is ever a value.
 */
import { allocate, run } from './run-state.ts';
import type { Table } from './table.ts';

export type Value = undefined | boolean | number | string | Table | LuaFunction | Thread | Userdata;

/** What a function returns: one value, or a list of any length, which nobody may change. */
export type Results = Value | readonly Value[];

export const NO_VALUES: readonly Value[] = [];

export function isList(results: Results): results is readonly Value[] {
  return Array.isArray(results);
}

export function first(results: Results): Value {
  return isList(results) ? results[0] : results;
}

export function listOf(results: Results): readonly Value[] {
  return isList(results) ? results : [results];
}

export function isTrue(value: Value): boolean {
  return value !== undefined && value !== false;
}

export function typeName(value: Value): string {
  return value === undefined ? 'nil' : typeof value === 'object' ? value.type : typeof value;
}

/** A place in the source, for error messages. */
export interface Site {
  /** The name of the source, such as `@user_script`. */
  readonly source: string;
  readonly line: number;
  /** What the operands or the called function are in the source, such as `local 'count'`. */
  readonly operands: readonly (Operand | undefined)[];
  readonly isTailCall: boolean;
}

export interface Operand {
  readonly kind: 'local' | 'upvalue' | 'global' | 'field' | 'method';
  readonly name: string;
}

/** A variable that functions share, and that changes. */
export class Box {
  value: Value;

  constructor(value: Value) {
    this.value = value;
    run.boxes?.push(this);
  }
}

/** A call that a resumable function asks for. */
export interface PendingCall {
  readonly type: 'call';
  readonly callee: LuaFunction;
  readonly depth: number;
  readonly values: Value[];
}

/** A function that was called and has not returned. It yields its calls, or null at a checkpoint, and returns its results or a tail call. */
export type Frame = Generator<PendingCall | null, Results | PendingCall, Results>;

/** Work that yields whenever the script pauses. */
export type Pausing<Outcome> = Generator<void, Outcome, void>;

/** The code of a function. All forms own the list of arguments. */
export interface Code {
  /** Runs on the stack of JavaScript. */
  call: (self: LuaFunction, depth: number, values: Value[]) => Results;
  /** Runs on a stack of our own, so that it can be suspended and can recurse deeply. Library functions don't have it. */
  start: ((self: LuaFunction, depth: number, values: Value[]) => Frame) | null;
  /** The same for a script that is watched (memory.ts). */
  startWatched: Code['start'];
  /** Of a library function that calls Lua, and lets it pause. */
  readonly pausing: ((self: LuaFunction, depth: number, values: Value[]) => Pausing<Results>) | null;
  readonly frameBytes: number;
  /** What it keeps in memory together with the other functions of its source, if that counts for the script. */
  readonly shared: { bytes: number } | null;
}

export const FUNCTION_BYTES = 24;

export class LuaFunction {
  readonly id = ++run.lastId;
  readonly code: Code;
  readonly upvalues: readonly (Value | Box)[];
  /** Its globals; null for a library function. */
  environment: Table | null;

  constructor(code: Code, upvalues: readonly (Value | Box)[], environment: Table | null) {
    allocate(FUNCTION_BYTES + 4 * upvalues.length);
    this.code = code;
    this.upvalues = upvalues;
    this.environment = environment;
  }

  get type(): 'function' {
    return 'function';
  }
}

export class Userdata {
  readonly id: number;
  metatable: Table | null = null;

  constructor(id = ++run.lastId) {
    this.id = id;
  }

  get type(): 'userdata' {
    return 'userdata';
  }
}

/** What only the running coroutine has in the run state. */
export type CallStack = Pick<typeof run, 'coroutine' | 'globals' | 'sites' | 'functions' | 'held' | 'depth'>;

/** Of a frame, apart from its variables. */
export const FRAME_BYTES = 64;
export const THREAD_BYTES = 800;

export class Thread {
  readonly id = ++run.lastId;
  status: 'suspended' | 'running' | 'normal' | 'dead' = 'suspended';
  /** Until it is first resumed. */
  body: LuaFunction | null;
  readonly frames: Frame[] = [];
  /** Its own while it is suspended, and that of its resumer while it runs. */
  stack: CallStack;

  constructor(body: LuaFunction, depth: number) {
    allocate(THREAD_BYTES);
    this.body = body;
    this.stack = { coroutine: this, globals: run.globals, sites: [], functions: [], held: [], depth };
  }

  get type(): 'thread' {
    return 'thread';
  }
}
