/**
 * Calls functions. The first levels of calls run on the stack of JavaScript, which is fast, but small, and its size in frames depends
 * on the optimizer. Deeper calls and coroutines run in a loop with a stack of our own, so every member has the same limit.
 * A run that can pause uses that loop from the first level on, and counts its levels as if it didn't.
 */
import { operationError } from './errors.ts';
import { measureIfDue, measureOrPause } from './memory.ts';
import { allocate, charge, run } from './run-state.ts';
import type { Code, Frame, LuaFunction, Pausing, PendingCall, Results, Site, Value } from './values.ts';

export const DIRECT_DEPTH_MAX = 48;
const DEPTH_MAX = 16_384;
export const NATIVE_CALLS_MAX = 200;

/**
 * The code of a library function. It finds its own depth in `run.depth`.
 * @param body may return its arguments
 * @param pausingBody does the same, and lets the functions that it calls pause
 */
export function nativeCode(
  body: (values: Value[], self: LuaFunction) => Results,
  pausingBody?: (values: Value[], self: LuaFunction) => Pausing<Results>,
): Code {
  const call: Code['call'] = (self, depth, values) => {
    run.depth = depth;
    return body(values, self);
  };
  const pausing: Code['pausing'] = pausingBody
    ? (self, depth, values) => {
        run.depth = depth;
        return pausingBody(values, self);
      }
    : null;
  return { call, start: null, startWatched: null, pausing, frameBytes: 0, shared: null };
}

/** `coroutine.yield`. Only the loop of a coroutine can do what it stands for. */
export const YIELD = nativeCode(() => {
  throw operationError('attempt to yield across metamethod/C-call boundary', null);
});

/** For library functions and operators. @param site of the operator; the caller has the depth `run.depth` */
export function callNested(callee: LuaFunction, values: Value[], site: Site | null = null): Results {
  const depth = enterNested(site);
  const isLua = callee.code.start !== null;
  const isDirect = depth < DIRECT_DEPTH_MAX && !(isLua && run.isWatched);
  const results = isDirect ? callee.code.call(callee, depth + 1, values) : callDeep(callee, depth + 1, values);
  run.nativeCalls -= 1;
  run.depth = depth;
  return results;
}

export function* callNestedPausing(callee: LuaFunction, values: Value[]): Pausing<Results> {
  const depth = enterNested(null);
  const results = yield* drivePausing(new Driver([], levelsBelow(depth + 1), false), pendingCall(callee, depth, values));
  run.nativeCalls -= 1;
  run.depth = depth;
  return results;
}

/** Returns the depth of the caller. */
function enterNested(site: Site | null): number {
  if (run.nativeCalls + 1 >= NATIVE_CALLS_MAX) throw operationError('C stack overflow', site);
  run.sites[run.depth] = site;
  charge(1);
  run.nativeCalls += 1;
  return run.depth;
}

export function callDeep(callee: LuaFunction, depth: number, values: Value[]): Results {
  return drive(new Driver([], levelsBelow(depth), false), { type: 'call', callee, depth, values });
}

/** Up to half of the levels below may be those that tail calls have left behind. */
function levelsBelow(depth: number): number {
  return depth <= DIRECT_DEPTH_MAX ? 0 : (DIRECT_DEPTH_MAX + depth + 1) >> 1;
}

export function pendingCall(callee: LuaFunction, depth: number, values: Value[]): PendingCall {
  return { type: 'call', callee, depth: depth + 1, values };
}

/** The caller has ended. Only the first of several tail calls leaves a level behind, which `error` and `getfenv` count. */
export function tailCall(callee: LuaFunction, depth: number, values: Value[]): PendingCall {
  const takesOver = depth > DIRECT_DEPTH_MAX && callee.code.start !== null && run.sites[depth - 1]?.isTailCall === true;
  return { type: 'call', callee, depth: takesOver ? depth : depth + 1, values };
}

function isPendingCall(next: Results | PendingCall): next is PendingCall {
  return typeof next === 'object' && 'callee' in next;
}

/** A stack of our own. */
export class Driver {
  readonly frames: Frame[];
  /** Levels that count for the limit, apart from the frames. 0 if these stand in for the levels on the stack of JavaScript. */
  readonly levelsBelow: number;
  readonly mayYield: boolean;
  hasYielded = false;
  /** The memory of this many frames has been counted. */
  countedFrames: number;
  mayPause = false;
  /** If it may pause: what `drive` has left to `drivePausing`. Its outcome goes to the top frame. */
  handedOver: Pausing<Results> | null = null;

  constructor(frames: Frame[], levels: number, mayYield: boolean) {
    this.frames = frames;
    this.levelsBelow = levels;
    this.mayYield = mayYield;
    this.countedFrames = levels === 0 ? -1 : frames.length;
  }
}

/**
 * Runs until all frames have returned, or until one yields.
 * @param start a call, or the results that the top frame waits for
 */
export function drive(driver: Driver, start: Results | PendingCall): Results {
  const { frames } = driver;
  for (let next: Results | PendingCall | null = start; ;) {
    let results: Results;
    if (driver.mayPause && (driver.handedOver = pausingWorkOf(driver, next))) return undefined;
    if (next === null) measureIfDue();
    else if (!isPendingCall(next)) results = next;
    else {
      const { callee, depth, values } = next;
      const { code } = callee;
      if (code === YIELD && driver.mayYield) {
        run.depth = depth;
        driver.hasYielded = true;
        return values;
      }
      if (code.start !== null && frames.length === driver.countedFrames) {
        driver.countedFrames += 1;
        if (frames.length > 0) allocate(code.frameBytes);
      }
      const begin = run.isWatched ? code.startWatched : code.start;
      if (begin === null) results = code.call(callee, depth, values);
      else if (driver.levelsBelow + frames.length < DEPTH_MAX) frames.push(begin(callee, depth, values));
      else throw operationError('stack overflow', run.sites[depth - 1] ?? null);
    }
    const top = frames.at(-1);
    if (top === undefined) return results;
    const step = top.next(results);
    if (step.done === true) frames.pop();
    next = step.value;
  }
}

function pausingWorkOf(driver: Driver, next: Results | PendingCall | null): Driver['handedOver'] {
  if (next === null) return measureOrPause();
  if (!isPendingCall(next)) return null;
  const { callee, depth, values } = next;
  if (callee.code.start === null) return callee.code.pausing?.(callee, depth, values) ?? null;
  const goesDeep = driver.levelsBelow === 0 && depth > DIRECT_DEPTH_MAX;
  return goesDeep ? drivePausing(new Driver([], levelsBelow(depth), false), next) : null;
}

export function* drivePausing(driver: Driver, start: Results | PendingCall): Pausing<Results> {
  driver.mayPause = true;
  let results = drive(driver, start);
  while (driver.handedOver) results = drive(driver, yield* driver.handedOver);
  return results;
}
