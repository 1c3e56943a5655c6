/** Coroutines (Reference Manual, section 5.2). */
import { argumentError } from '../language/arguments.ts';
import {
  DIRECT_DEPTH_MAX,
  drive,
  drivePausing,
  Driver,
  NATIVE_CALLS_MAX,
  nativeCode,
  pendingCall,
  YIELD,
} from '../language/calls.ts';
import { callerSite, LuaError, placeText } from '../language/errors.ts';
import { newString } from '../language/memory.ts';
import { append, toText } from '../language/operations.ts';
import { charge, chargeIfOnce, run } from '../language/run-state.ts';
import type { Table } from '../language/table.ts';
import { LuaFunction, NO_VALUES, Thread } from '../language/values.ts';
import type { Pausing, PendingCall, Results, Value } from '../language/values.ts';
import { protect, protectPausing } from './base.ts';
import { tableOf, withPausing } from './library.ts';

function create(values: readonly Value[]): Thread {
  const [body] = values;
  if (!(body instanceof LuaFunction && body.environment)) throw argumentError(0, 'Lua function expected');
  // It starts so deep that nothing in it runs on the stack of JavaScript.
  return new Thread(body, DIRECT_DEPTH_MAX);
}

function checkThread(values: readonly Value[]): Thread {
  if (values[0] instanceof Thread) return values[0];
  throw argumentError(0, 'coroutine expected');
}

function exchangeStacks(thread: Thread): void {
  const { coroutine, globals, sites, functions, held, depth } = run;
  Object.assign(run, thread.stack);
  thread.stack = { coroutine, globals, sites, functions, held, depth };
}

/** What the coroutine has yielded or returned, or its error. */
type Outcome = Results | { readonly error: Value };

function resume(thread: Thread, values: Value[]): Outcome {
  const refusal = refusalOf(thread);
  if (refusal) return refusal;
  const [driver, start] = [new Driver(thread.frames, 1, true), enter(thread, values)];
  return leave(
    thread,
    driver,
    protect(() => drive(driver, start)),
  );
}

function* resumePausing(thread: Thread, values: Value[]): Pausing<Outcome> {
  const refusal = refusalOf(thread);
  if (refusal) return refusal;
  const [driver, start] = [new Driver(thread.frames, 1, true), enter(thread, values)];
  return leave(thread, driver, yield* protectPausing(() => drivePausing(driver, start)));
}

function refusalOf(thread: Thread): { readonly error: Value } | null {
  if (thread.status !== 'suspended') return { error: `cannot resume ${thread.status} coroutine` };
  return run.nativeCalls >= NATIVE_CALLS_MAX ? { error: 'C stack overflow' } : null;
}

/** Returns the coroutine's first call, or the values that its `yield` returns. */
function enter(thread: Thread, values: Value[]): Results | PendingCall {
  const start = thread.body ? pendingCall(thread.body, DIRECT_DEPTH_MAX, values) : values;
  charge(1);
  chargeIfOnce(16);
  if (run.coroutine) run.coroutine.status = 'normal';
  Object.assign(thread, { body: null, status: 'running' });
  exchangeStacks(thread);
  run.nativeCalls += 1;
  return start;
}

function leave(thread: Thread, { hasYielded }: Driver, outcome: Results | LuaError): Outcome {
  run.nativeCalls -= 1;
  exchangeStacks(thread);
  if (run.coroutine) run.coroutine.status = 'running';
  thread.status = hasYielded ? 'suspended' : 'dead';
  if (!hasYielded) thread.frames.length = thread.stack.held.length = thread.stack.functions.length = 0;
  return outcome instanceof LuaError ? { error: outcome.value } : outcome;
}

function hasFailed(outcome: Outcome): outcome is { readonly error: Value } {
  return typeof outcome === 'object' && 'error' in outcome;
}

function resumeResults(outcome: Outcome): Results {
  return hasFailed(outcome) ? [false, outcome.error] : append([true], outcome);
}

function wrappedResults(outcome: Outcome): Results {
  if (!hasFailed(outcome)) return outcome;
  const text = toText(outcome.error);
  throw LuaError.of(text === undefined ? outcome.error : newString(placeText(callerSite()) + text), callerSite());
}

const WRAPPED = nativeCode(
  (values, { upvalues }) => wrappedResults(resume(upvalues[0] as Thread, values)),
  function* (values, { upvalues }) {
    return wrappedResults(yield* resumePausing(upvalues[0] as Thread, values));
  },
);

export function coroutineLibrary(): Table {
  return tableOf({
    create,
    resume: withPausing(
      (values) => resumeResults(resume(checkThread(values), values.slice(1))),
      function* (values) {
        return resumeResults(yield* resumePausing(checkThread(values), values.slice(1)));
      },
    ),
    running: () => run.coroutine ?? undefined,
    status: (values) => checkThread(values).status,
    wrap: (values) => new LuaFunction(WRAPPED, [create(values)], null),
    yield: new LuaFunction(YIELD, NO_VALUES, null),
  });
}
