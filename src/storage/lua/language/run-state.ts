/**
 * The state of the script that is running, and its limits. Scripts run one at a time, so there is one such state. `begin` resets
 * all of it, and `suspend` takes it out while a script is paused.
 */
import type { Table } from './table.ts';
import type { Box, LuaFunction, Site, Thread } from './values.ts';

export type StopReason = 'steps' | 'memory' | 'size' | 'reply' | 'interrupt';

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
  /**
   * Operations of the script; work inside library functions counts as well. At most 2^31 - 1, for a script that every member runs.
   * Infinity for one that runs once: then its `Supervisor` ends it, and the elements of its reply count as memory.
   */
  readonly stepsMax: number;
  /** Memory for the values of the script, its arguments and its reply. At most 2^40. */
  readonly bytesMax: number;
}

export interface PausedMemory {
  /** All that the script may still hold, including garbage. */
  readonly mostBytes: number;
  /** What its last measurement has found, or the running one so far. */
  readonly keptBytes: number;
}

/** Is asked about a script that runs once, after every few milliseconds of its work. The engine itself has no clock. */
export interface Supervisor {
  /** For a script with a limit of steps: called once if it takes more than a few milliseconds. */
  onSlow?(): void;
  /** False stops the script. */
  shouldContinue?(): boolean;
  /** Only for a pausable run. After true, the script pauses at the next place where it can. */
  shouldPause?(): boolean;
  /** Asked before a pause, if much of what the script has allocated may be garbage. */
  shouldMeasure?(): boolean;
  onPause?(memory: PausedMemory): void;
  /** For `os.clock`. */
  monotonicMs?(): number;
}

/** With a limit of steps, there is a checkpoint after this many. What it reports counts as memory, so the number must not change. */
const FIRST_ALARM_STEPS = 400_000;
/** Between two questions to the supervisor. A step takes up to about 150 ns. */
const SLICE_STEPS = 40_000;
/** Until the first slice is over. Later, the supervisor is asked after each command. */
const COMMANDS_PER_QUESTION = 64;
const BYTES_PER_STEP = 32;
/** A measurement for the supervisor is only repeated after the script has allocated this much, and a quarter of what it kept. */
const UNMEASURED_BYTES_MIN = 256 * 1024;
const ALWAYS = 2 ** 31 - 1;

class RunState {
  /** Steps that are left: of the limit, or of the slice if the script runs once. */
  steps = 0;
  /** When fewer are left, `charge` has more to do than to count. */
  stepsAlarm = 0;
  /** The sum of the steps that were used and those that are left. */
  stepsGranted = 0;
  /** When fewer are left, compiled code reaches a checkpoint (memory.ts) at the end of each round of a loop. */
  loopAlarm = 0;
  /** The same for each call and concatenation. */
  callAlarm = 0;

  /** Only one member runs the script, so nothing has to be as in earlier releases. */
  isOnce = false;
  supervisor: Supervisor | null = null;
  pause: 'never' | 'possible' | 'wanted' = 'never';
  commands = 0;

  bytesMax = 0;
  /** Bytes that were in use at the last measurement, and all that were allocated since. */
  bytes = 0;
  bytesAlarm = 0;
  /** See `PausedMemory`. */
  keptBytes = 0;
  /** `light` until the script has allocated so much that its memory has to be measured. */
  memory: 'light' | 'heavy' | 'to-be-measured' = 'light';
  /** See memory.ts. Old logs were never watched (rule S16). */
  isWatched = false;
  /** Of some long keys of tables. */
  hashes = new Map<string, number>();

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
  /** The 48 bits of drand48. Most scripts draw no number, so the seed of the run is only mixed when one does. */
  random: number | { readonly seed: number } = 0;
  /** For the changes to values that outlive the script. Each function reverses one, and its next call makes the change again. */
  undo: (() => void)[] = [];
  /** While a library is loaded: the variables that its functions share. */
  boxes: Box[] | null = null;
}

export const run = new RunState();

export function begin({ stepsMax, bytesMax }: RunLimits, supervisor: Supervisor | null = null): void {
  run.isOnce = stepsMax === Infinity;
  run.steps = run.stepsGranted = run.isOnce ? SLICE_STEPS : stepsMax;
  run.stepsAlarm = run.isOnce ? 0 : Math.max(0, stepsMax - FIRST_ALARM_STEPS);
  run.supervisor = supervisor;
  run.pause = 'never';
  run.commands = 0;
  run.bytesMax = bytesMax;
  run.bytes = run.keptBytes = 0;
  run.isWatched = false;
  run.bytesAlarm = bytesMax / 4;
  run.coroutine = null;
  run.sites = [null];
  run.functions = [];
  run.held = [];
  run.depth = 0;
  run.nativeCalls = 0;
  run.lastId = 0;
  setMemory('light');
}

/** Leaves nothing of the script behind. */
export function end(): void {
  while (run.undo.length > 0) run.undo.pop()?.();
  if (run.hashes.size > 0) run.hashes.clear();
  run.coroutine = run.globals = run.boxes = run.supervisor = null;
  run.functions = [];
  run.held = [];
  run.isOnce = false;
}

/** Like `end`, but returns a function that brings the script back in place of `begin`. */
export function suspend(): () => void {
  const saved = Object.assign(new RunState(), run);
  run.undo = [...saved.undo];
  run.hashes = new Map();
  end();
  return () => {
    Object.assign(run, saved);
    for (const redo of run.undo) redo();
    run.pause = 'possible';
    setMemory(run.memory);
  };
}

export function stepsUsed(): number {
  return run.stepsGranted - (run.isOnce ? run.steps : Math.max(0, run.steps));
}

export function setMemory(memory: RunState['memory']): void {
  run.memory = memory;
  const wantsPause = run.pause === 'wanted';
  run.loopAlarm = wantsPause || memory === 'to-be-measured' ? ALWAYS : run.stepsAlarm;
  run.callAlarm = run.isOnce || wantsPause || memory !== 'light' ? ALWAYS : run.stepsAlarm;
}

/** Counts work. @throws ScriptStopped */
export function charge(steps: number): void {
  if ((run.steps -= steps) < run.stepsAlarm) onStepsAlarm();
}

/** For work that takes much longer than its steps say. Scripts with a limit of steps must not pay more than they did in old logs. */
export function chargeIfOnce(steps: number): void {
  if (run.isOnce) charge(steps);
}

function onStepsAlarm(): void {
  if (run.isOnce) {
    run.stepsGranted += SLICE_STEPS - run.steps;
    run.steps = SLICE_STEPS;
    askSupervisor();
    return;
  }
  if (run.steps < 0) throw new ScriptStopped('steps');
  run.stepsAlarm = 0;
  setMemory(run.memory);
  run.supervisor?.onSlow?.();
}

/** Steps don't tell how long a command has taken. @throws ScriptStopped */
export function afterCommand(): void {
  if (run.isOnce && (run.stepsGranted > SLICE_STEPS || ++run.commands % COMMANDS_PER_QUESTION === 0)) askSupervisor();
}

/** @throws ScriptStopped */
export function askSupervisor(): void {
  if (run.supervisor?.shouldContinue?.() === false) throw new ScriptStopped('interrupt');
  if (run.pause !== 'possible' || run.supervisor?.shouldPause?.() !== true) return;
  run.pause = 'wanted';
  const isUnknown = run.memory !== 'to-be-measured' && run.bytes > 1.25 * run.keptBytes + UNMEASURED_BYTES_MIN;
  const measures = isUnknown && run.supervisor.shouldMeasure?.() === true;
  if (measures) run.bytesAlarm = run.bytes + run.bytesMax;
  setMemory(measures ? 'to-be-measured' : run.memory);
}

/** Counts memory before it is allocated, and the work of filling it. @throws ScriptStopped */
export function allocate(bytes: number): void {
  if ((run.bytes += bytes) > run.bytesAlarm) onBytesAlarm(bytes);
  if (bytes >= BYTES_PER_STEP) charge(Math.floor(bytes / BYTES_PER_STEP));
}

/** The memory is measured at the next checkpoint. What one operation allocates until then can't be garbage. */
function onBytesAlarm(bytes: number): void {
  if (bytes > run.bytesMax || run.memory === 'to-be-measured') throw new ScriptStopped('memory');
  // Measuring takes long, and can't find too much before that much was allocated.
  const canWait = run.isOnce && run.bytes <= run.bytesMax;
  run.bytesAlarm = canWait ? run.bytesMax : run.bytes + run.bytesMax;
  setMemory(canWait ? 'heavy' : 'to-be-measured');
}
