/** Begins, pauses and ends the run of a script, and turns a stop into its result. */
import { assert, assertNever } from '../../base/assert.ts';
import { errorReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import type { CodeCost, ScriptCost } from './cost.ts';
import { begin, end, run, ScriptStopped, stepsUsed, suspend } from './language/run-state.ts';
import type { RunLimits } from './language/run-state.ts';
import type { Pausing } from './language/values.ts';
import { runMain, runMainPausing } from './programs.ts';
import type { MainCall } from './programs.ts';
import { session } from './redis-api.ts';
import type { ScriptHost } from './redis-api.ts';
import { lineOf } from './replies.ts';

/** What V8 and Node.js throw for a value that is larger than they can represent, whatever the limit of memory allows. */
const TOO_LARGE = /^(?:Invalid (?:string|array) length|Cannot create a string longer|Set maximum size)/;

export interface RunOptions extends RunLimits {
  /** For `math.random`: an integer from 0 to 2^53 - 1. */
  readonly seed: number;
}

export interface RunResult extends ScriptCost {
  readonly reply: Reply;
}

/** While it is paused, the engine has nothing of it: other scripts may run, and it may be dropped. */
export interface PausableRun {
  /** Runs until the script ends, or pauses (null). Don't call it after the end, or from inside a script. @throws as `run` */
  resume(): RunResult | null;
}

export interface Job {
  /** The name of the script in errors. */
  readonly label: string;
  readonly code: CodeCost;
  /** Is called after the run has begun. */
  enter(): MainCall;
}

export function within<Value>(
  limits: RunLimits,
  host: ScriptHost | null,
  action: () => Value,
): { readonly outcome: Value | ScriptStopped; readonly steps: number } {
  open(limits, host);
  try {
    return { outcome: action(), steps: stepsUsed() };
  } catch (error) {
    return { outcome: stopOf(error), steps: stepsUsed() };
  } finally {
    close();
  }
}

export function runToEnd(job: Job | RunResult, host: ScriptHost, options: RunOptions): RunResult {
  if ('reply' in job) return job;
  run.random = { seed: options.seed };
  const { outcome, steps } = within(options, host, () => runMain(job.enter(), job.label));
  return resultOf(job, outcome, steps, options);
}

export function pausableRun(prepare: (limits: RunLimits) => Job | RunResult, host: ScriptHost, options: RunOptions): PausableRun {
  const work = runWithPauses(prepare, host, { ...options, stepsMax: Infinity });
  return {
    resume: () => {
      const step: IteratorResult<void, RunResult | undefined> = work.next();
      if (step.done !== true) return null;
      assert(step.value !== undefined, 'a run is not resumed after its end');
      return step.value;
    },
  };
}

function* runWithPauses(
  prepare: (limits: RunLimits) => Job | RunResult,
  host: ScriptHost,
  options: RunOptions,
): Pausing<RunResult> {
  const job = prepare(options);
  if ('reply' in job) return job;
  open(options, host);
  run.random = { seed: options.seed };
  run.pause = 'possible';
  try {
    const work = runMainPausing(job.enter(), job.label);
    for (;;) {
      const step = work.next();
      if (step.done === true) return resultOf(job, step.value, stepsUsed(), options);
      host.onPause?.({ mostBytes: run.bytes, keptBytes: run.keptBytes });
      const [{ protocol }, restore] = [session, suspend()];
      session.host = null;
      yield;
      restore();
      session.host = host;
      session.protocol = protocol;
    }
  } catch (error) {
    return resultOf(job, stopOf(error), stepsUsed(), options);
  } finally {
    close();
  }
}

function open(limits: RunLimits, host: ScriptHost | null): void {
  session.host = host;
  session.protocol = 2;
  begin(limits, host);
}

function close(): void {
  session.host = null;
  end();
}

/** @throws the error if it isn't a stop */
function stopOf(error: unknown): ScriptStopped {
  if (error instanceof ScriptStopped) return error;
  if (run.isOnce && TOO_LARGE.test((error as Partial<Error> | null)?.message ?? '')) return new ScriptStopped('size');
  throw error;
}

function resultOf({ label, code }: Job, outcome: Reply | ScriptStopped, steps: number, limits: RunLimits): RunResult {
  if (!(outcome instanceof ScriptStopped)) return { reply: outcome, steps, code };
  const { site, reason } = outcome;
  const place = site && reason !== 'reply' ? ` script: ${label}, on ${lineOf(site.source)}:${site.line}.` : '';
  return { reply: errorReply(stopText(outcome, limits) + place), steps, code, ...stopCost(outcome) };
}

export function stopCost({ reason }: ScriptStopped): Pick<ScriptCost, 'isStopped' | 'isInterrupted'> {
  return reason === 'interrupt' ? { isStopped: true, isInterrupted: true } : { isStopped: true };
}

export function stopText({ reason }: ScriptStopped, { stepsMax, bytesMax }: RunLimits): string {
  switch (reason) {
    case 'steps':
      return `ERR the script exceeded its limit of ${stepsMax} steps`;
    case 'memory':
      return `ERR the script exceeded its limit of ${Math.floor(bytesMax)} bytes of memory`;
    case 'size':
      return 'ERR the script needs too large a value; a string must be shorter than 512 MiB';
    case 'reply':
      return 'ERR the script has run, but its reply has too many elements; return less data at a time';
    case 'interrupt':
      return 'ERR the script was interrupted';
    default:
      return assertNever(reason);
  }
}
