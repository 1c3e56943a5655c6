/**
 * Runs the Lua scripts of EVAL, EVALSHA and FCALL. The result depends only on the arguments of each call and on the answers
 * of its host, never on earlier scripts, the machine or the time.
 */
import { errorReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { refuse, succeed } from '../../base/result.ts';
import type { Result } from '../../base/result.ts';
import { CACHE_BYTES_MAX } from './cost.ts';
import type { CodeCost, ScriptCost } from './cost.ts';
import { sharedGlobals } from './globals.ts';
import { compile } from './language/compile.ts';
import { TOO_LARGE } from './language/parser.ts';
import { ScriptStopped } from './language/run-state.ts';
import type { RunLimits } from './language/run-state.ts';
import { enterFunction, enterScript, loadLibrary } from './programs.ts';
import type { CompiledScript, LoadedLibrary, ScriptArguments } from './programs.ts';
import type { ScriptHost } from './redis-api.ts';
import type { LibraryFunction } from './registration.ts';
import { lineOf } from './replies.ts';
import { pausableRun, runToEnd, stopCost, stopText, within } from './runs.ts';
import type { Job, PausableRun, RunOptions, RunResult } from './runs.ts';
import { readLibrary, readScript } from './shebang.ts';
import type { ScriptFlag } from './shebang.ts';

export type { RunLimits } from './language/run-state.ts';
export type { ScriptHost } from './redis-api.ts';
export type { LibraryFunction } from './registration.ts';
export type { PausedMemory } from './language/run-state.ts';
export type { PausableRun, RunOptions, RunResult } from './runs.ts';
export type { ScriptFlag } from './shebang.ts';

/** What a script takes in the cache apart from its source. */
const ENTRY_BYTES = 256;
const BYTES_PER_TOKEN = 3;
/** The values of a library take about as much memory as the code of a source that is this many times smaller. */
const VALUE_BYTES_PER_SOURCE_BYTE = 16;

export interface Script {
  readonly source: Buffer;
  /** Of the source, in lower case: the key of the cache, and the name of the script in errors. */
  readonly sha: string;
}

export interface Library {
  readonly name: string;
  readonly source: Buffer;
  readonly functions: readonly LibraryFunction[];
  /** For compiling and running its code. */
  readonly loadingSteps: number;
}

interface Prepared<Program> {
  readonly program: Program;
  readonly cost: CodeCost;
}

export class ScriptEngine {
  /** Compiled scripts by SHA-1, and loaded libraries by their object. The least recently used is first. */
  readonly #cache = new Map<string | Library, Prepared<CompiledScript | LoadedLibrary>>();
  #cachedBytes = 0;
  #latest: string | Library | null = null;
  /** The cost of the last call of `compile` or `loadLibrary`. */
  loadingCost: ScriptCost = { steps: 0 };

  constructor() {
    sharedGlobals();
  }

  /**
   * Checks a script for SCRIPT LOAD. `run` does this as well, and `readScript` finds the flags without compiling.
   * @returns the flags (null if the script has no `#!lua` line), or the error reply
   */
  compile(source: Buffer): Result<{ readonly flags: readonly ScriptFlag[] | null }, Reply> {
    this.loadingCost = { steps: 0 };
    const script = readScript(source);
    if (!script.ok) return refuse(errorReply(`ERR ${script.reason}`));
    const compiled = this.#compile(script.value.code, 'script');
    return compiled.ok ? succeed({ flags: script.value.flags }) : compiled;
  }

  /**
   * Runs a script. Errors are error replies, also if the script exceeds a limit.
   * @throws what `host` throws. After an error of the engine itself, this member can't know the result and must stop
   */
  run(
    script: Script,
    keys: readonly Uint8Array[],
    values: readonly Uint8Array[],
    host: ScriptHost,
    options: RunOptions,
  ): RunResult {
    return runToEnd(this.#scriptJob(script, [keys, values]), host, options);
  }

  /** As `run` without a limit of steps, but the script can pause. Nothing is read or run before the first `resume`. */
  start(
    script: Script,
    keys: readonly Uint8Array[],
    values: readonly Uint8Array[],
    host: ScriptHost,
    options: RunOptions,
  ): PausableRun {
    return pausableRun(() => this.#scriptJob(script, [keys, values]), host, options);
  }

  /** Runs the code of a library, which registers its functions. @returns the library, or the error reply of FUNCTION LOAD */
  loadLibrary(source: Buffer, limits: RunLimits, host: ScriptHost | null = null): Result<Library, Reply> {
    const loaded = this.#load(source, limits, host);
    if (!loaded.ok) return loaded;
    const { name, program } = loaded.value;
    const functions = [...program.functions.values()].map(({ callback: _, ...described }) => described);
    if (functions.length === 0) return refuse(errorReply('ERR No functions registered'));
    const library: Library = { name, source, functions, loadingSteps: this.loadingCost.steps };
    this.loadingCost = { steps: 0, code: this.#keepLibrary(library, program).cost };
    return succeed(library);
  }

  /** Runs a function for FCALL; otherwise as `run`. @param library that `loadLibrary` returned for the same limits */
  runFunction(
    library: Library,
    name: string,
    keys: readonly Uint8Array[],
    values: readonly Uint8Array[],
    host: ScriptHost,
    options: RunOptions,
  ): RunResult {
    return runToEnd(this.#functionJob(library, name, [keys, values], options), host, options);
  }

  /** As `start`, for a function. */
  startFunction(
    library: Library,
    name: string,
    keys: readonly Uint8Array[],
    values: readonly Uint8Array[],
    host: ScriptHost,
    options: RunOptions,
  ): PausableRun {
    return pausableRun((limits) => this.#functionJob(library, name, [keys, values], limits), host, options);
  }

  /** @returns the result if there is nothing to run */
  #scriptJob({ source, sha }: Script, given: ScriptArguments): Job | RunResult {
    let prepared = this.#cached(sha) as Prepared<CompiledScript> | undefined;
    if (!prepared) {
      const script = readScript(source);
      if (!script.ok) return { reply: errorReply(`ERR ${script.reason}`), steps: 0 };
      const compiled = this.#compile(script.value.code, 'script');
      if (!compiled.ok) return { reply: compiled.reason, ...this.loadingCost };
      prepared = this.#keep(sha, compiled.value, compiled.value.bytes);
    }
    const { program, cost } = prepared;
    return { label: sha, code: cost, enter: () => enterScript(program, given) };
  }

  #functionJob(library: Library, name: string, given: ScriptArguments, limits: RunLimits): Job | RunResult {
    let prepared = this.#cached(library) as Prepared<LoadedLibrary> | undefined;
    if (!prepared) {
      const loaded = this.#load(library.source, limits, null);
      if (!loaded.ok) return { reply: loaded.reason, ...this.loadingCost };
      prepared = this.#keepLibrary(library, loaded.value.program);
    }
    const { program, cost } = prepared;
    const callback = program.functions.get(name)?.callback;
    if (callback === undefined) return { reply: errorReply('ERR Function not found'), steps: 0, code: cost };
    return { label: name, code: cost, enter: () => enterFunction(program, callback, given) };
  }

  #compile(source: Buffer, kind: 'script' | 'function'): Result<CompiledScript, Reply> {
    const { code, functions, size, needsWatching } = compile(source.toString('latin1'), `@user_${kind}`);
    this.loadingCost = { steps: size + (source.length >> 5), isStopped: typeof code === 'string' && code.endsWith(TOO_LARGE) };
    if (typeof code !== 'string')
      return succeed({ code, functions, needsWatching, bytes: Math.max(source.length, BYTES_PER_TOKEN * size) });
    return refuse(errorReply(`ERR Error compiling ${kind === 'script' ? 'script (new function)' : kind}: ${lineOf(code)}`));
  }

  #load(source: Buffer, limits: RunLimits, host: ScriptHost | null): Result<{ name: string; program: LoadedLibrary }, Reply> {
    this.loadingCost = { steps: 0 };
    const read = readLibrary(source);
    if (!read.ok) return refuse(errorReply(`ERR ${read.reason}`));
    const compiled = this.#compile(read.value.code, 'function');
    if (!compiled.ok) return compiled;
    const { outcome, steps } = within(limits, host, () => loadLibrary(compiled.value));
    const isStopped = outcome instanceof ScriptStopped;
    this.loadingCost = { steps: this.loadingCost.steps + steps, ...(isStopped ? stopCost(outcome) : { isStopped }) };
    if (!isStopped && typeof outcome !== 'string') return succeed({ name: read.value.name, program: outcome });
    return refuse(errorReply(`ERR Error registering functions: ${isStopped ? stopText(outcome, limits) : outcome}`));
  }

  #cached(key: string | Library): Prepared<CompiledScript | LoadedLibrary> | undefined {
    const cached = this.#cache.get(key);
    if (cached && this.#latest !== key) {
      this.#cache.delete(key);
      this.#cache.set(key, cached);
      this.#latest = key;
    }
    return cached;
  }

  #keepLibrary(library: Library, program: LoadedLibrary): Prepared<LoadedLibrary> {
    return this.#keep(library, program, program.codeBytes + Math.floor(program.bytes / VALUE_BYTES_PER_SOURCE_BYTE));
  }

  #keep<Program extends CompiledScript | LoadedLibrary>(
    key: string | Library,
    program: Program,
    bytes: number,
  ): Prepared<Program> {
    const prepared = { program, cost: { key, bytes: ENTRY_BYTES + bytes, steps: this.loadingCost.steps } };
    this.#cache.set(key, prepared);
    this.#cachedBytes += prepared.cost.bytes;
    this.#latest = key;
    for (const [oldest, { cost }] of this.#cache) {
      if (this.#cachedBytes <= CACHE_BYTES_MAX) break;
      this.#cache.delete(oldest);
      this.#cachedBytes -= cost.bytes;
    }
    return prepared;
  }
}
