/** Coroutines (Reference Manual, section 5.2). */
import { argumentError } from '../lua/arguments.ts';
import { DIRECT_DEPTH_MAX, drive, NATIVE_CALLS_MAX, nativeCode, pendingCall, YIELD } from '../lua/calls.ts';
import { callerSite, LuaError, placeText } from '../lua/errors.ts';
import { newString } from '../lua/memory.ts';
import { append, toText } from '../lua/operations.ts';
import { charge, run } from '../lua/run-state.ts';
import type { Table } from '../lua/table.ts';
import { LuaFunction, NO_VALUES, Thread } from '../lua/values.ts';
import type { Results, Value } from '../lua/values.ts';
import { protect } from './base.ts';
import { tableOf } from './library.ts';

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

/** Returns what the coroutine has yielded or returned, or its error. */
function resume(thread: Thread, values: Value[]): Results | { readonly error: Value } {
  if (thread.status !== 'suspended') return { error: `cannot resume ${thread.status} coroutine` };
  if (run.nativeCalls >= NATIVE_CALLS_MAX) return { error: 'C stack overflow' };
  const { coroutine: resumer } = run;
  const start = thread.body ? pendingCall(thread.body, DIRECT_DEPTH_MAX, values) : values;
  charge(1);
  if (resumer) resumer.status = 'normal';
  Object.assign(thread, { body: null, status: 'running' });
  exchangeStacks(thread);
  run.nativeCalls += 1;
  let hasYielded = false as boolean;
  const outcome = protect(() => {
    const driven = drive(thread.frames, start, 1, true);
    ({ hasYielded } = driven);
    return driven.results;
  });
  run.nativeCalls -= 1;
  exchangeStacks(thread);
  if (resumer) resumer.status = 'running';
  thread.status = hasYielded ? 'suspended' : 'dead';
  if (!hasYielded) thread.frames.length = thread.stack.held.length = thread.stack.functions.length = 0;
  return outcome instanceof LuaError ? { error: outcome.value } : outcome;
}

function hasFailed(outcome: ReturnType<typeof resume>): outcome is { readonly error: Value } {
  return typeof outcome === 'object' && 'error' in outcome;
}

const WRAPPED = nativeCode((values, { upvalues }) => {
  const outcome = resume(upvalues[0] as Thread, values);
  if (!hasFailed(outcome)) return outcome;
  const text = toText(outcome.error);
  throw LuaError.of(text === undefined ? outcome.error : newString(placeText(callerSite()) + text), callerSite());
});

export function coroutineLibrary(): Table {
  return tableOf({
    create,
    resume: (values) => {
      const outcome = resume(checkThread(values), values.slice(1));
      return hasFailed(outcome) ? [false, outcome.error] : append([true], outcome);
    },
    running: () => run.coroutine ?? undefined,
    status: (values) => checkThread(values).status,
    wrap: (values) => new LuaFunction(WRAPPED, [create(values)], null),
    yield: new LuaFunction(YIELD, NO_VALUES, null),
  });
}
