/**
 * Scripts and function libraries. They are part of the replicated state, so EVALSHA also works after a failover. What SCRIPT LOAD and
 * FUNCTION LOAD stored stays until it is deleted; of the scripts that EVAL has run, only the latest are kept, because some clients
 * put arguments into the text.
 */
import { createHash } from 'node:crypto';
import { ScriptEngine } from '../scripting/engine.ts';
import type { Library } from '../scripting/engine.ts';
import { EVALUATED_SCRIPTS_MAX, SCRIPT_BYTES_MAX, SCRIPT_MEMORY_BYTES_MAX, SCRIPT_STEPS_MAX } from './limits.ts';

export const SCRIPT_LIMITS = { stepsMax: SCRIPT_STEPS_MAX, bytesMax: SCRIPT_MEMORY_BYTES_MAX } as const;

let sharedEngine: ScriptEngine | null = null;

/** One engine serves all states in a process: its results don't depend on what it ran before. */
export function scriptEngine(): ScriptEngine {
  return (sharedEngine ??= new ScriptEngine());
}

interface StoredScript {
  readonly source: Buffer;
  /** Stored by SCRIPT LOAD. */
  readonly isLoaded: boolean;
}

const REMEMBERED_SOURCE_BYTES_MAX = 64 * 1024;
/** Clients send the same script again and again, and comparing it is much faster than hashing it. */
let lastHashed: { readonly source: Buffer; readonly sha: string } | null = null;

export function sha1(source: Buffer): string {
  if (lastHashed?.source.equals(source)) return lastHashed.sha;
  const sha = createHash('sha1').update(source).digest('hex');
  if (source.length <= REMEMBERED_SOURCE_BYTES_MAX) lastHashed = { source: Buffer.from(source), sha };
  return sha;
}

/** Approximate memory for a script or a registered function, apart from its texts. */
const OVERHEAD_BYTES = 256;

function scriptBytes(source: Buffer): number {
  return source.length + OVERHEAD_BYTES;
}

/** Each restore of a snapshot loads all libraries again. This limits it to about 130 million steps. */
const LOADING_STEPS_PER_BYTE = 8;

/** A short source can register any number of functions with long descriptions, so they count, too. */
export function libraryBytes({ source, functions, loadingSteps }: Library): number {
  return functions.reduce(
    (sum, { name, description }) => sum + OVERHEAD_BYTES + name.length + (description?.length ?? 0),
    source.length + Math.floor(loadingSteps / LOADING_STEPS_PER_BYTE),
  );
}

/** The order defines their codes. */
export const SCRIPT_KINDS = ['loaded', 'evaluated', 'library'] as const;

export class Scripts {
  /** By SHA-1, the least recently evaluated first. */
  #scripts = new Map<string, StoredScript>();
  /** By name. */
  #libraries = new Map<string, Library>();
  /** By the lower-case names of their functions. */
  #byFunction = new Map<string, Library>();
  #evaluated = 0;
  #evaluatedBytes = 0;
  #bytes = 0;

  /** Size of all scripts and libraries. */
  get bytes(): number {
    return this.#bytes;
  }

  find(sha: string): Buffer | undefined {
    return this.#scripts.get(sha.toLowerCase())?.source;
  }

  /** False if there is no room for further scripts. */
  load(source: Buffer): boolean {
    const sha = sha1(source);
    const before = this.#scripts.get(sha);
    if (before?.isLoaded) return true;
    if (!this.#hasRoom(scriptBytes(source))) return false;
    if (before) this.#drop(sha, before);
    this.#keep(sha, { source: Buffer.from(source), isLoaded: true });
    this.#evict();
    return true;
  }

  evaluated(sha: string, source: Buffer): void {
    const before = this.#scripts.get(sha);
    if (before?.isLoaded) return;
    if (before) this.#drop(sha, before);
    if (source.length > SCRIPT_BYTES_MAX / 2) return;
    this.#keep(sha, before ?? { source: Buffer.from(source), isLoaded: false });
    this.#evict();
  }

  /** The scripts of EVAL don't count, because they make room. */
  #hasRoom(bytes: number): boolean {
    return this.#bytes - this.#evaluatedBytes + bytes <= SCRIPT_BYTES_MAX;
  }

  #evict(): void {
    for (const [oldest, script] of this.#scripts) {
      if (this.#evaluated <= EVALUATED_SCRIPTS_MAX && this.#bytes <= SCRIPT_BYTES_MAX) return;
      if (!script.isLoaded) this.#drop(oldest, script);
    }
  }

  #keep(sha: string, script: StoredScript): void {
    this.#scripts.set(sha, script);
    this.#bytes += scriptBytes(script.source);
    if (script.isLoaded) return;
    this.#evaluated += 1;
    this.#evaluatedBytes += scriptBytes(script.source);
  }

  #drop(sha: string, script: StoredScript): void {
    this.#scripts.delete(sha);
    this.#bytes -= scriptBytes(script.source);
    if (script.isLoaded) return;
    this.#evaluated -= 1;
    this.#evaluatedBytes -= scriptBytes(script.source);
  }

  flushScripts(): void {
    for (const [sha, script] of [...this.#scripts]) this.#drop(sha, script);
  }

  get libraries(): readonly Library[] {
    return [...this.#libraries.values()];
  }

  library(name: string): Library | undefined {
    return this.#libraries.get(name);
  }

  /** The library that has registered a function. As in Redis, the case of function names doesn't matter. */
  libraryOf(functionName: string): Library | undefined {
    return this.#byFunction.get(functionName.toLowerCase());
  }

  /** Replaces a library of the same name. False if there is no room for further libraries. */
  addLibrary(library: Library): boolean {
    const before = this.#libraries.get(library.name);
    if (!this.#hasRoom(libraryBytes(library) - (before ? libraryBytes(before) : 0))) return false;
    if (before) this.#unregister(before);
    this.#register(library);
    this.#evict();
    return true;
  }

  #register(library: Library): void {
    this.#bytes += libraryBytes(library);
    this.#libraries.set(library.name, library);
    for (const { name } of library.functions) this.#byFunction.set(name.toLowerCase(), library);
  }

  deleteLibrary(name: string): boolean {
    const library = this.#libraries.get(name);
    if (library) this.#unregister(library);
    return this.#libraries.delete(name);
  }

  #unregister(library: Library): void {
    this.#bytes -= libraryBytes(library);
    for (const { name } of library.functions) this.#byFunction.delete(name.toLowerCase());
  }

  clone(): Scripts {
    const copy = new Scripts();
    copy.#scripts = new Map(this.#scripts);
    copy.#libraries = new Map(this.#libraries);
    copy.#byFunction = new Map(this.#byFunction);
    copy.#evaluated = this.#evaluated;
    copy.#evaluatedBytes = this.#evaluatedBytes;
    copy.#bytes = this.#bytes;
    return copy;
  }

  /** For snapshots: the sources, in the order in which `restore` needs them. */
  stored(): readonly { readonly kind: 'loaded' | 'evaluated' | 'library'; readonly source: Buffer }[] {
    return [
      ...[...this.#scripts.values()].map(
        ({ source, isLoaded }) => ({ kind: isLoaded ? 'loaded' : 'evaluated', source }) as const,
      ),
      ...this.libraries.map(({ source }) => ({ kind: 'library', source }) as const),
    ];
  }

  /** Doesn't check for room, because all of it was acknowledged. */
  restore(kind: 'loaded' | 'evaluated' | 'library', source: Buffer): void {
    if (kind !== 'library') this.#keep(sha1(source), { source: Buffer.from(source), isLoaded: kind === 'loaded' });
    else {
      const library = scriptEngine().loadLibrary(Buffer.from(source), SCRIPT_LIMITS);
      if (library.ok) this.#register(library.value);
    }
  }
}
