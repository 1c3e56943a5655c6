/**
 * Runs the Lua scripts of EVAL, EVALSHA and FCALL. The result depends only on the arguments of each call, never on earlier scripts, the
 * machine or the time, because every member runs every script and must get the same result. For this, each run starts from a saved image
 * of Lua's memory, in which the script is already compiled.
 */
import { assertNever } from '../shared/assert.ts';
import { errorReply } from '../shared/reply.ts';
import type { Reply } from '../shared/reply.ts';
import { refuse, succeed } from '../shared/result.ts';
import type { Result } from '../shared/result.ts';
import { CACHE_BYTES_MAX } from './cost.ts';
import type { ImageCost, ScriptCost } from './cost.ts';
import { Machine } from './machine.ts';
import type { Image, ScriptHost, ScriptStopped } from './machine.ts';
import { SCRIPT_FLAGS, readLibrary, readScript } from './shebang.ts';
import type { ScriptFlag } from './shebang.ts';

export type { ScriptHost } from './machine.ts';
export type { ScriptFlag } from './shebang.ts';

/** The value of `redis.REDIS_VERSION`. */
const REDIS_VERSION = '7.2.6';
/** A machine that has grown beyond this is replaced, because its memory never shrinks. */
const MACHINE_BYTES_MAX = 32 * 1024 * 1024;
/** Enough for a few megabytes of source. */
const COMPILE_BYTES_MAX = 64 * 1024 * 1024;
const COMPILE_STEPS_MAX = 20_000_000;

export interface RunLimits {
  /** Instructions of Lua's virtual machine; work inside library functions counts as well. At most 2^31 - 1. */
  readonly stepsMax: number;
  /** Memory for the values of the script, its arguments and its reply. At most 512 MiB. */
  readonly bytesMax: number;
}

export interface RunOptions extends RunLimits {
  /** For `math.random`: an integer from 0 to 2^53 - 1 that all members agree on. */
  readonly seed: number;
}

export interface RunResult extends ScriptCost {
  readonly reply: Reply;
}

export interface LibraryFunction {
  readonly name: string;
  readonly description: string | null;
  readonly flags: readonly ScriptFlag[];
}

export interface Library {
  readonly name: string;
  readonly source: Buffer;
  readonly functions: readonly LibraryFunction[];
  /** For compiling and running its code. */
  readonly loadingSteps: number;
}

const NO_HOST: ScriptHost = {
  call: () => errorReply('ERR redis.call can only be called inside a script'),
  log: () => {},
};

export class ScriptEngine {
  #machine = new Machine(REDIS_VERSION);
  readonly #base = this.#machine.save();
  /** Compiled scripts by SHA-1, and libraries by their object. The least recently used is first. */
  readonly #images = new Map<string | Library, { readonly image: ImageCost; readonly memory: Image }>();
  #imageBytes = 0;
  #latest: string | Library | null = null;
  /** The cost of compiling and loading what the machine holds. */
  #preparing = { steps: 0, isStopped: false };
  /** The cost of the last call of `compile` or `loadLibrary`. */
  loadingCost: ScriptCost = { steps: 0 };

  /**
   * Checks a script for SCRIPT LOAD. `run` does this as well, and `readScript` finds the flags without compiling.
   * @returns the flags (null if the script has no `#!lua` line), or the error reply
   */
  compile(source: Buffer): Result<{ readonly flags: readonly ScriptFlag[] | null }, Reply> {
    this.loadingCost = { steps: 0 };
    const script = readScript(source);
    if (!script.ok) return refuse(errorReply(`ERR ${script.reason}`));
    const error = this.#compile(script.value.code, false);
    this.loadingCost = this.#preparing;
    return error === null ? succeed({ flags: script.value.flags }) : refuse(error);
  }

  /**
   * Runs a script. Errors are error replies, also if the script exceeds a limit.
   * @param script.sha of the source, in lower case: the key of the cache, and the name of the script in errors
   * @throws what `host` throws. After an error of the engine itself, this member can't know the result and must stop
   */
  run(
    script: { readonly source: Buffer; readonly sha: string },
    keys: readonly Uint8Array[],
    values: readonly Uint8Array[],
    host: ScriptHost,
    options: RunOptions,
  ): RunResult {
    const image = this.#restore(script.sha, () => {
      const read = readScript(script.source);
      return read.ok ? this.#compile(read.value.code, false) : errorReply(`ERR ${read.reason}`);
    });
    if ('type' in image) return { reply: image, ...this.#preparing };
    return this.#run(image, '', script.sha, keys, values, host, options);
  }

  /** Runs the code of a library, which registers its functions. @returns the library, or the error reply of FUNCTION LOAD */
  loadLibrary(source: Buffer, limits: RunLimits, host: ScriptHost = NO_HOST): Result<Library, Reply> {
    this.loadingCost = { steps: 0 };
    const read = readLibrary(source);
    if (!read.ok) return refuse(errorReply(`ERR ${read.reason}`));
    const registered = this.#load(read.value.code, limits, host);
    this.loadingCost = this.#preparing;
    if (!Buffer.isBuffer(registered)) return refuse(registered);
    const functions = readFunctions(registered);
    if (functions.length === 0) return refuse(errorReply('ERR No functions registered'));
    const library: Library = { name: read.value.name, source, functions, loadingSteps: this.#preparing.steps };
    this.loadingCost = { steps: 0, image: this.#keep(library) };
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
    const image = this.#restore(library, () => {
      const read = readLibrary(library.source);
      const registered = read.ok ? this.#load(read.value.code, options, NO_HOST) : errorReply(`ERR ${read.reason}`);
      return Buffer.isBuffer(registered) ? null : registered;
    });
    if ('type' in image) return { reply: image, ...this.#preparing };
    return this.#run(image, name, name, keys, values, host, options);
  }

  #run(
    image: ImageCost,
    name: string,
    label: string,
    keys: readonly Uint8Array[],
    values: readonly Uint8Array[],
    host: ScriptHost,
    { stepsMax, bytesMax, seed }: RunOptions,
  ): RunResult {
    const machine = this.#machine;
    machine.limit(stepsMax, bytesMax);
    try {
      const reply = machine.run(name, label, keys, values, seed, host);
      return { reply, steps: machine.steps, image };
    } catch (error) {
      const stop = machine.stopOf(error);
      const place = stop.line === 0 ? '' : ` script: ${label}, on @user_${name === '' ? 'script' : 'function'}:${stop.line}.`;
      return {
        reply: errorReply(`${stopText(stop, { stepsMax, bytesMax })}${place}`),
        steps: machine.steps,
        image,
        isStopped: true,
      };
    } finally {
      if (machine.memoryBytes > MACHINE_BYTES_MAX) this.#machine = new Machine(REDIS_VERSION);
    }
  }

  /** Restores the memory image of a compiled script, or compiles the script. */
  #restore(key: string | Library, compile: () => Reply | null): ImageCost | Reply {
    const cached = this.#images.get(key);
    if (cached === undefined) {
      this.#preparing = { steps: 0, isStopped: false };
      return compile() ?? this.#keep(key);
    }
    if (this.#latest !== key) {
      this.#images.delete(key);
      this.#images.set(key, cached);
      this.#latest = key;
    }
    this.#machine.restore(cached.memory);
    return cached.image;
  }

  /** Saves the current memory in the cache. */
  #keep(key: string | Library): ImageCost {
    const memory = this.#machine.save();
    const image = { key, bytes: memory.length, steps: this.#preparing.steps };
    this.#images.set(key, { image, memory });
    this.#imageBytes += image.bytes;
    this.#latest = key;
    for (const [oldest, cached] of this.#images) {
      if (this.#imageBytes <= CACHE_BYTES_MAX) break;
      this.#images.delete(oldest);
      this.#imageBytes -= cached.image.bytes;
    }
    return image;
  }

  #compile(code: Buffer, library: boolean): Reply | null {
    this.#preparing = { steps: 0, isStopped: false };
    this.#machine.restore(this.#base);
    this.#machine.limit(COMPILE_STEPS_MAX, COMPILE_BYTES_MAX);
    const what = library ? 'function' : 'script (new function)';
    try {
      const error = this.#machine.compile(code, library);
      return error === null ? null : errorReply(`ERR Error compiling ${what}: ${error}`);
    } catch (error) {
      this.#preparing.isStopped = true;
      const reason = this.#machine.stopOf(error).reason === 'steps' ? 'too many steps' : 'not enough memory';
      return errorReply(`ERR Error compiling ${what}: ${reason}`);
    } finally {
      this.#preparing.steps = this.#machine.steps;
    }
  }

  /** @returns the registered functions, or an error reply */
  #load(code: Buffer, limits: RunLimits, host: ScriptHost): Buffer | Reply {
    const error = this.#compile(code, true);
    if (error !== null) return error;
    this.#machine.limit(limits.stepsMax, limits.bytesMax);
    try {
      const registered = this.#machine.load(host);
      return typeof registered === 'string' ? errorReply(`ERR Error registering functions: ${registered}`) : registered;
    } catch (error) {
      this.#preparing.isStopped = true;
      return errorReply(`ERR Error registering functions: ${stopText(this.#machine.stopOf(error), limits)}`);
    } finally {
      this.#preparing.steps += this.#machine.steps;
    }
  }
}

function stopText({ reason }: ScriptStopped, { stepsMax, bytesMax }: RunLimits): string {
  switch (reason) {
    case 'steps':
      return `ERR the script exceeded its limit of ${stepsMax} steps`;
    case 'memory':
      return `ERR the script exceeded its limit of ${bytesMax} bytes of memory`;
    case 'failure':
      return 'ERR the script engine failed';
    case 'reply':
      return 'ERR the script has run, but its reply has too many elements; return less data at a time';
    default:
      return assertNever(reason);
  }
}

/** Reads what redis_register_function in engine.c wrote. */
function readFunctions(bytes: Buffer): readonly LibraryFunction[] {
  const functions: LibraryFunction[] = [];
  for (let at = 0; at < bytes.length;) {
    const nameEnd = at + 4 + bytes.readUInt32LE(at);
    const bits = bytes.readUInt32LE(nameEnd);
    const described = bytes[nameEnd + 4] === 1;
    const start = nameEnd + 9;
    const end = start + bytes.readUInt32LE(start - 4);
    functions.push({
      name: bytes.toString('latin1', at + 4, nameEnd),
      description: described ? bytes.toString('utf8', start, end) : null,
      flags: SCRIPT_FLAGS.filter((_, bit) => (bits & (1 << bit)) !== 0),
    });
    at = end;
  }
  return functions;
}
