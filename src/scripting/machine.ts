/** Runs the compiled Lua (scripts/lua/engine.c): its memory, and the values that go in and out. */
import { createHash } from 'node:crypto';
import { brotliDecompressSync } from 'node:zlib';
import { assert, present } from '../shared/assert.ts';
import { BufferView } from '../shared/bytes.ts';
import { freeMemory } from '../shared/free-memory.ts';
import type { Reply } from '../shared/reply.ts';
import { PROGRAM, VARIABLES_FROM } from './program.ts';
import { readReply, replyBytes, writeReply } from './values.ts';

/** What a running script can reach. */
export interface ScriptHost {
  /**
   * Runs a command for `redis.call` and `redis.pcall`. Every error is an error reply, also those that Redis only gives to scripts, such
   * as `ERR Unknown Redis command called from script`. The command may be kept; it isn't changed later.
   */
  call(command: readonly Buffer[]): Reply;
  /** For `redis.log`: 0 is debug, 1 verbose, 2 notice, 3 warning. */
  log(level: number, message: string): void;
  /** For `redis.acl_check_cmd`: null if there is no such command. Without this method, everything is permitted. */
  permits?(command: readonly Buffer[]): boolean | null;
  /** Called once if the script has used SLOW_SCRIPT_FUEL. */
  onSlow?(): void;
}

/** The memory of the program at some moment, from the first variable to the end of what is in use. */
export type Image = Uint8Array;

/** `failure` is an error in the engine that every member has. */
export type StopReason = 'steps' | 'memory' | 'failure' | 'reply';

/** Thrown through the script, so `pcall` can't catch it. */
export class ScriptStopped extends Error {
  override readonly name = 'ScriptStopped';
  readonly code = 'SCRIPT_STOPPED';
  readonly reason: StopReason;
  /** 0 if unknown. */
  readonly line: number;

  constructor(reason: StopReason, line: number) {
    super(`the script was stopped: ${reason}`);
    this.reason = reason;
    this.line = line;
  }
}

/** The exports of engine.c. Addresses and lengths are in bytes. */
interface Program {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  readonly __stack_pointer: { value: number };
  /** Added by scripts/lua/meter.mjs. */
  readonly fuel: { value: number };
  _initialize(): void;
  start(): void;
  open(): void;
  reserve(length: number): number;
  limit(steps: number, bytes: number): void;
  compile(library: 0 | 1): 0 | 1;
  load(): 0 | 1;
  run(seed: number): 0 | 1 | 2;
  steps(): number;
  line(): number;
  image_end(): number;
  output_bytes(): number;
  output_length(): number;
}

/** WebAssembly is a global of Node.js, but not of TypeScript's library for it. */
interface WebAssemblyApi {
  readonly Module: (new (bytes: Uint8Array) => object) & {
    imports(module: object): readonly { readonly module: string; readonly name: string }[];
  };
  readonly Instance: new (
    module: object,
    imports: Record<string, Record<string, (...values: number[]) => unknown>>,
  ) => { readonly exports: Program };
}

/** Page size of WebAssembly memory. */
const PAGE_BYTES = 65_536;
/** As in engine.c, from 1. */
const STOP_REASONS: readonly StopReason[] = ['steps', 'memory', 'failure', 'reply'];
/** Room for the tags and lengths of a call. */
const LENGTH_BYTES = 4;

/** Ordinary code uses less fuel than this for a step, so only slow library functions run out of it. */
const FUEL_PER_STEP = 8;
/** Enough for about 20 ms. */
const SLOW_SCRIPT_FUEL = 3_000_000;
const LINE_SEARCH_FUEL = 100_000;

let compiled: object | null = null;

export class Machine {
  readonly #program: Program;
  readonly #stackTop: number;
  #memory: Buffer;
  #fuelMax = 0;
  /** The part of `#fuelMax` that the program hasn't got yet. */
  #spareFuel = 0;
  #host: ScriptHost | null = null;

  /** @param version of Redis that scripts see, such as `7.2.6` */
  constructor(version: string) {
    const { Module, Instance } = (globalThis as { WebAssembly?: WebAssemblyApi }).WebAssembly ?? missing();
    compiled ??= new Module(brotliDecompressSync(Buffer.from(PROGRAM, 'base64')));
    const imports: Record<string, Record<string, (...values: number[]) => unknown>> = {};
    // The C library imports functions for files, which Lua only calls to report a fatal error.
    for (const { module, name } of Module.imports(compiled)) (imports[module] ??= {})[name] = fail;
    imports['host'] = {
      refuel: () => this.#refuel(),
      stop: (reason = 0, line = 0) => stop(reason, line),
      call: (at = 0, length = 0) => this.#call(at, length),
      permits: (at = 0, length = 0) => this.#permits(at, length),
      log: (level = 0, at = 0, length = 0) => this.#host?.log(level, this.#view().toString('utf8', at, at + length)),
      sha1: (at = 0, length = 0, digest = 0) => this.#sha1(at, length, digest),
    };
    this.#program = new Instance(compiled, imports).exports;
    this.#memory = Buffer.from(this.#program.memory.buffer);
    this.#stackTop = this.#program.__stack_pointer.value;
    this.#program._initialize();
    this.#program.start();
    this.#writeText(Buffer.from(version));
    this.#program.open();
  }

  get memoryBytes(): number {
    return this.#view().length;
  }

  save(): Image {
    return Uint8Array.prototype.slice.call(this.#view(), VARIABLES_FROM, this.#program.image_end());
  }

  /** Resets the memory to an image, without any traces of earlier runs. */
  restore(image: Image): void {
    this.#program.__stack_pointer.value = this.#stackTop;
    // The image may be larger than this memory if it was saved by an earlier machine.
    const missingBytes = VARIABLES_FROM + image.length - this.#view().length;
    if (missingBytes > 0) this.#program.memory.grow(Math.ceil(missingBytes / PAGE_BYTES));
    this.#view().set(image, VARIABLES_FROM);
  }

  limit(stepsMax: number, bytesMax: number): void {
    this.#program.limit(stepsMax, bytesMax);
    this.#fuelMax = Math.min(2 ** 31 - 1, stepsMax * FUEL_PER_STEP);
    this.#spareFuel = Math.max(0, this.#fuelMax - SLOW_SCRIPT_FUEL);
    this.#program.fuel.value = this.#fuelMax - this.#spareFuel;
  }

  get #fuelLeft(): number {
    return this.#program.fuel.value + this.#spareFuel;
  }

  #refuel(): void {
    if (this.#spareFuel === 0) return;
    this.#program.fuel.value = this.#fuelLeft;
    this.#spareFuel = 0;
    this.#host?.onSlow?.();
  }

  /** Steps since `limit`. */
  get steps(): number {
    const usedFuel = this.#fuelMax - Math.max(0, this.#fuelLeft);
    return Math.max(this.#program.steps(), Math.floor(usedFuel / FUEL_PER_STEP));
  }

  /**
   * Every member stops the script in the same way, unless the error comes from the host or from this machine.
   * @throws such an error
   */
  stopOf(error: unknown): ScriptStopped {
    if (error instanceof ScriptStopped) return error;
    if (!isTrap(error)) throw error;
    return this.#fuelLeft < 0 ? new ScriptStopped('steps', this.#lineWithoutFuel()) : new ScriptStopped('failure', 0);
  }

  /** 0 if the search traps, because Lua was stopped while it changed its stack. */
  #lineWithoutFuel(): number {
    this.#spareFuel = 0;
    this.#program.fuel.value = LINE_SEARCH_FUEL;
    try {
      return this.#program.line();
    } catch (error) {
      if (!isTrap(error)) throw error;
      return 0;
    } finally {
      this.#program.fuel.value = 0;
    }
  }

  /** @returns an error message, or null */
  compile(source: Uint8Array, library: boolean): string | null {
    this.#writeText(source);
    return this.#program.compile(library ? 1 : 0) === 0 ? null : this.#errorText();
  }

  /** Runs a compiled library. @returns an error message, or what its functions registered (see engine.c) */
  load(host: ScriptHost): string | Buffer {
    this.#host = host;
    try {
      return this.#program.load() === 0 ? Buffer.from(this.#output()) : this.#errorText();
    } finally {
      this.#host = null;
    }
  }

  /**
   * Runs what was compiled.
   * @param name of the function of a library; empty for a script
   * @param label replaces the name of the script in errors
   */
  run(
    name: string,
    label: string,
    keys: readonly Uint8Array[],
    values: readonly Uint8Array[],
    seed: number,
    host: ScriptHost,
  ): Reply {
    this.#writeArguments(name, keys, values);
    this.#host = host;
    try {
      const outcome = this.#program.run(seed);
      const output = { bytes: Buffer.from(this.#output()), at: 0 };
      const reply = readReply(output);
      if (outcome === 0 || reply.type !== 'error') return reply;
      if (outcome === 2) return { type: 'error', message: `ERR Error running script ${label}, ${reply.message.slice(0, 100)}` };
      if (output.bytes[output.at++] === 0) return reply;
      const source = readText(output);
      return { type: 'error', message: `${reply.message} script: ${label}, on ${source}:${readText(output)}.` };
    } finally {
      this.#host = null;
    }
  }

  /** The memory of the program; growing replaces it. */
  #view(): Buffer {
    if (this.#memory.length === 0) this.#memory = Buffer.from(this.#program.memory.buffer);
    return this.#memory;
  }

  #output(): Buffer {
    const at = this.#program.output_bytes();
    return this.#view().subarray(at, at + this.#program.output_length());
  }

  #errorText(): string {
    const reply = readReply({ bytes: this.#output(), at: 0 });
    assert(reply.type === 'error', 'a failed compilation has a message');
    return reply.message;
  }

  #writeText(text: Uint8Array): void {
    const at = this.#program.reserve(LENGTH_BYTES + text.length);
    const memory = this.#view();
    memory.writeUInt32LE(text.length, at);
    memory.set(text, at + LENGTH_BYTES);
  }

  #writeArguments(name: string, keys: readonly Uint8Array[], values: readonly Uint8Array[]): void {
    let length = 3 * LENGTH_BYTES + name.length;
    for (const key of keys) length += LENGTH_BYTES + key.length;
    for (const value of values) length += LENGTH_BYTES + value.length;
    let at = this.#program.reserve(length);
    const memory = this.#view();
    memory.writeUInt32LE(name.length, at);
    if (name !== '') memory.write(name, at + LENGTH_BYTES, 'latin1');
    at += LENGTH_BYTES + name.length;
    for (const list of [keys, values]) {
      memory.writeUInt32LE(list.length, at);
      at += LENGTH_BYTES;
      for (const item of list) {
        memory.writeUInt32LE(item.length, at);
        memory.set(item, at + LENGTH_BYTES);
        at += LENGTH_BYTES + item.length;
      }
    }
  }

  #command(from: number, length: number): readonly Buffer[] {
    const bytes = Buffer.allocUnsafe(length);
    this.#view().copy(bytes, 0, from, from + length);
    const { buffer, byteOffset } = bytes;
    const command: Buffer[] = [];
    for (let at = LENGTH_BYTES; at < length;) {
      const wordBytes = bytes.readUInt32LE(at);
      command.push(new BufferView(buffer, byteOffset + at + LENGTH_BYTES, wordBytes));
      at += LENGTH_BYTES + wordBytes;
    }
    return command;
  }

  #call(from: number, length: number): number {
    const reply = present(this.#host, 'a command runs inside a script').call(this.#command(from, length));
    const at = this.#program.reserve(replyBytes(reply));
    writeReply(reply, this.#view(), at);
    if (reply.type === 'array') reply.memory?.forEach(freeMemory);
    return at;
  }

  #permits(from: number, length: number): number {
    const host = present(this.#host, 'a command is checked inside a script');
    const answer = host.permits === undefined ? true : host.permits(this.#command(from, length));
    return answer === null ? 2 : Number(answer);
  }

  #sha1(from: number, length: number, digest: number): void {
    const memory = this.#view();
    const hex = createHash('sha1')
      .update(memory.subarray(from, from + length))
      .digest('hex');
    memory.write(hex, digest, 'latin1');
  }
}

function stop(reason: number, line: number): never {
  const known = STOP_REASONS[reason - 1];
  // Other members may have enough memory, so the script must not end differently here.
  if (known === undefined) throw new Error('the system has no memory for the script engine');
  throw new ScriptStopped(known, line);
}

/** A trap happens on every member. A RangeError would be a JavaScript stack overflow, which depends on the machine. */
function isTrap(error: unknown): boolean {
  return error instanceof Error && error.name === 'RuntimeError';
}

function fail(): never {
  throw new ScriptStopped('failure', 0);
}

function missing(): never {
  throw new Error('the script engine needs WebAssembly');
}

function readText(input: { readonly bytes: Buffer; at: number }): string {
  const start = input.at + LENGTH_BYTES;
  input.at = start + input.bytes.readUInt32LE(input.at);
  return input.bytes.toString('utf8', start, input.at);
}
