/**
 * The state of the script that is running, and its limits. Scripts run one at a time and to their end, so there is one such state,
 * and `begin` resets all of it.
 */
import type { Table } from './table.ts';
import type { Box, LuaFunction, Site, Thread } from './values.ts';

export type StopReason = 'steps' | 'memory' | 'reply';

/** Ends a script. Lua's `pcall` doesn't catch it. */
export class ScriptStopped extends Error {
  override readonly name = 'ScriptStopped';
  readonly code = 'SCRIPT_STOPPED';
  readonly reason: StopReason;
  /** The last place where the script was seen. */
  readonly site = run.sites.slice(0, run.depth).findLast(Boolean);

  constructor(reason: StopReason) {
    super(`the script was stopped: ${reason}`);
    this.reason = reason;
  }
}

export interface RunLimits {
  /** Operations of the script; work inside library functions counts as well. At most 2^31 - 1. */
  readonly stepsMax: number;
  /** Memory for the values of the script, its arguments and its reply. */
  readonly bytesMax: number;
}

/** Enough for about 10 ms. */
const SLOW_SCRIPT_STEPS = 400_000;
const BYTES_PER_STEP = 32;
const ALWAYS = 2 ** 31 - 1;

class RunState {
  /** Steps that are left. */
  steps = 0;
  /** When fewer are left, the script is slow or has to stop. */
  stepsAlarm = 0;
  /** When fewer are left, compiled code reaches a checkpoint (memory.ts) at the end of each round of a loop. */
  loopAlarm = 0;
  /** The same for each call and concatenation. */
  callAlarm = 0;

  bytesMax = 0;
  /** Bytes that were in use at the last measurement, and all that were allocated since. */
  bytes = 0;
  bytesAlarm = 0;
  /** `light` until the script has allocated so much that its memory has to be measured. */
  memory: 'light' | 'heavy' | 'to-be-measured' = 'light';
  /** Of some long keys of tables. */
  readonly hashes = new Map<string, number>();

  /** Null outside of coroutines. */
  coroutine: Thread | null = null;
  /** The environment of the functions that `loadstring` creates. */
  globals: Table | null = null;
  /** By depth: where each running function has called the next one; null for a library function. */
  sites: (Site | null)[] = [];
  /** By depth: the Lua functions that are running. */
  functions: LuaFunction[] = [];
  /** By depth: what each had in its variables at its last checkpoint. */
  held: (readonly unknown[])[] = [];
  /** Of the library function that is running, or of the Lua function that needs the help of one. */
  depth = 0;
  /** Nested calls that come from library functions and operators. Each takes room on the stack of JavaScript. */
  nativeCalls = 0;

  /** Tables, functions, coroutines and userdata are numbered. A number replaces the address in texts and hashes. */
  lastId = 0;
  /** Reverses the changes to values that outlive the script. */
  readonly undo: (() => void)[] = [];
  /** While a library is loaded: the variables that its functions share. */
  boxes: Box[] | null = null;
  onSlow: (() => void) | undefined;
}

export const run = new RunState();

export function begin({ stepsMax, bytesMax }: RunLimits, lastId: number, onSlow?: () => void): void {
  run.steps = stepsMax;
  run.stepsAlarm = Math.max(0, stepsMax - SLOW_SCRIPT_STEPS);
  run.bytesMax = bytesMax;
  run.bytes = 0;
  run.bytesAlarm = bytesMax / 4;
  run.coroutine = null;
  run.sites = [null];
  run.functions = [];
  run.held = [];
  run.depth = 0;
  run.nativeCalls = 0;
  run.lastId = lastId;
  run.onSlow = onSlow;
  setMemory('light');
}

/** Leaves nothing of the script behind. */
export function end(): void {
  while (run.undo.length > 0) run.undo.pop()?.();
  if (run.hashes.size > 0) run.hashes.clear();
  run.coroutine = run.globals = run.boxes = null;
  run.functions = [];
  run.held = [];
  run.onSlow = undefined;
}

export function setMemory(memory: RunState['memory']): void {
  run.memory = memory;
  run.loopAlarm = memory === 'to-be-measured' ? ALWAYS : run.stepsAlarm;
  run.callAlarm = memory === 'light' ? run.stepsAlarm : ALWAYS;
}

/** Counts work. @throws ScriptStopped */
export function charge(steps: number): void {
  if ((run.steps -= steps) < run.stepsAlarm) onStepsAlarm();
}

function onStepsAlarm(): void {
  if (run.steps < 0) throw new ScriptStopped('steps');
  run.stepsAlarm = 0;
  setMemory(run.memory);
  run.onSlow?.();
}

/** Counts memory before it is allocated, and the work of filling it. @throws ScriptStopped */
export function allocate(bytes: number): void {
  if ((run.bytes += bytes) > run.bytesAlarm) onBytesAlarm(bytes);
  if (bytes >= BYTES_PER_STEP) charge(Math.floor(bytes / BYTES_PER_STEP));
}

/** The memory is measured at the next checkpoint. What one operation allocates until then can't be garbage. */
function onBytesAlarm(bytes: number): void {
  if (bytes > run.bytesMax || run.memory === 'to-be-measured') throw new ScriptStopped('memory');
  run.bytesAlarm = run.bytes + run.bytesMax;
  setMemory('to-be-measured');
}
