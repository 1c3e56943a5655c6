/**
 * Calls functions. The first levels of calls run on the stack of JavaScript, which is fast, but small, and its size in frames depends
 * on the optimizer. Deeper calls and coroutines run in a loop with a stack of our own, so every member has the same limit.
 */
import { operationError } from './errors.ts';
import { allocate, charge, run } from './run-state.ts';
import type { Code, Frame, LuaFunction, PendingCall, Results, Site, Value } from './values.ts';

export const DIRECT_DEPTH_MAX = 48;
const DEPTH_MAX = 16_384;
export const NATIVE_CALLS_MAX = 200;

/**
 * The code of a library function. It finds its own depth in `run.depth`.
 * @param body may return its arguments
 */
export function nativeCode(body: (values: Value[], self: LuaFunction) => Results): Code {
  const call: Code['call'] = (self, depth, values) => {
    run.depth = depth;
    return body(values, self);
  };
  return { call, start: null, frameBytes: 0, shared: null };
}

/** `coroutine.yield`. Only the loop of a coroutine can do what it stands for. */
export const YIELD = nativeCode(() => {
  throw operationError('attempt to yield across metamethod/C-call boundary', null);
});

/** For library functions and operators. @param site of the operator; the caller has the depth `run.depth` */
export function callNested(callee: LuaFunction, values: Value[], site: Site | null = null): Results {
  const { depth } = run;
  if (run.nativeCalls + 1 >= NATIVE_CALLS_MAX) throw operationError('C stack overflow', site);
  run.sites[depth] = site;
  charge(1);
  run.nativeCalls += 1;
  const results = depth < DIRECT_DEPTH_MAX ? callee.code.call(callee, depth + 1, values) : callDeep(callee, depth + 1, values);
  run.nativeCalls -= 1;
  run.depth = depth;
  return results;
}

export function callDeep(callee: LuaFunction, depth: number, values: Value[]): Results {
  // Up to half of the levels below may be those that tail calls have left behind.
  const levelsBelow = Math.min(depth, (DIRECT_DEPTH_MAX + depth + 1) >> 1);
  return drive([], { type: 'call', callee, depth, values }, levelsBelow, false).results;
}

export function pendingCall(callee: LuaFunction, depth: number, values: Value[]): PendingCall {
  return { type: 'call', callee, depth: depth + 1, values };
}

/** The caller has ended. Only the first of several tail calls leaves a level behind, which `error` and `getfenv` count. */
export function tailCall(callee: LuaFunction, depth: number, values: Value[]): PendingCall {
  const takesOver = callee.code.start !== null && run.sites[depth - 1]?.isTailCall === true;
  return { type: 'call', callee, depth: takesOver ? depth : depth + 1, values };
}

function isPendingCall(next: Results | PendingCall): next is PendingCall {
  return typeof next === 'object' && 'callee' in next;
}

/**
 * Runs until all frames have returned, or until one yields.
 * @param start a call, or the results that the top frame waits for
 * @param levelsBelow levels that count for the limit, apart from the frames
 */
export function drive(
  frames: Frame[],
  start: Results | PendingCall,
  levelsBelow: number,
  mayYield: boolean,
): { readonly results: Results; readonly hasYielded: boolean } {
  for (let next = start, countedFrames = frames.length; ;) {
    let results: Results;
    if (!isPendingCall(next)) results = next;
    else {
      const { callee, depth, values } = next;
      const { code } = callee;
      if (code === YIELD && mayYield) {
        run.depth = depth;
        return { results: values, hasYielded: true };
      }
      if (code.start !== null && frames.length === countedFrames) {
        countedFrames += 1;
        if (frames.length > 0) allocate(code.frameBytes);
      }
      if (code.start === null) results = code.call(callee, depth, values);
      else if (levelsBelow + frames.length < DEPTH_MAX) frames.push(code.start(callee, depth, values));
      else throw operationError('stack overflow', run.sites[depth - 1] ?? null);
    }
    const top = frames.at(-1);
    if (top === undefined) return { results, hasYielded: false };
    const step = top.next(results);
    if (step.done === true) frames.pop();
    next = step.value;
  }
}
