/**
 * Scripts and function libraries. They are part of the replicated state, so EVALSHA also works after a failover. What SCRIPT LOAD and
 * FUNCTION LOAD stored stays until it is deleted; of the scripts that EVAL has run, only the latest are kept, because some clients
 * put arguments into the text.
 */
import { createHash } from 'node:crypto';
import { ScriptEngine } from '../../lua/engine.ts';
import type { Library } from '../../lua/engine.ts';
import { EVALUATED_SCRIPTS_MAX, SCRIPT_BYTES_MAX } from '../limits.ts';
import { CHANGE } from '../changes/kinds.ts';
import type { ChangeRecorder } from '../changes/recorder.ts';
import type { UndoLog } from '../changes/undo-log.ts';
import { SCRIPT_LIMITS } from '../budgets/old-limits.ts';

/** A stored library was loaded once already, so it gets more room than any version has given a new one. */
const RELOADING_LIMITS = { stepsMax: 10 * SCRIPT_LIMITS.stepsMax, bytesMax: 10 * SCRIPT_LIMITS.bytesMax };

let sharedEngine: ScriptEngine | null = null;

/** One engine serves all states in a process: its results don't depend on what it ran before. */
export function scriptEngine(): ScriptEngine {
  return (sharedEngine ??= new ScriptEngine());
}

interface StoredScript {
  readonly source: Buffer;
  /** Stored by SCRIPT LOAD. */
  readonly isLoaded: boolean;
  /** Higher for scripts that were stored or evaluated later. */
  readonly rank: number;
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

/** Keeps the place of a library while its removal is undone. */
const NO_LIBRARY: Library = { name: '', source: Buffer.alloc(0), functions: [], loadingSteps: 0 };

/** The order defines their codes. */
export const SCRIPT_KINDS = ['loaded', 'evaluated', 'library'] as const;

export type ScriptKind = (typeof SCRIPT_KINDS)[number];

export class Scripts {
  /** Set while the leader records its changes. */
  journal: { readonly undo: UndoLog; readonly changes: ChangeRecorder | null } | null = null;
  #lastRank = 0;
  /** An undo has put a script back at the end. */
  #isUnsorted = false;
  /** By SHA-1, the least recently evaluated first. */
  #scripts = new Map<string, StoredScript>();
  /** By name. */
  #libraries = new Map<string, Library>();
  /** By the lower-case names of their functions. */
  #byFunction = new Map<string, Library>();
  #evaluated = 0;
  #evaluatedBytes = 0;
  #bytes = 0;
  #unlogged: Scripts | null = null;

  /** What the clients of a standby have stored, which can log nothing. See member/calls/standby-scripts.ts. */
  get unlogged(): Scripts {
    return (this.#unlogged ??= new Scripts());
  }

  /** Replaces `unlogged`. Other scripts than null take over what was loaded so far. */
  useUnlogged(scripts: Scripts | null): void {
    if (scripts === this.#unlogged) return;
    for (const source of this.#unlogged?.loaded() ?? []) scripts?.load(source);
    this.#unlogged = scripts;
  }

  /** The sources that SCRIPT LOAD has stored, oldest first. */
  loaded(): readonly Buffer[] {
    return [...this.#sorted.values()].flatMap(({ source, isLoaded }) => (isLoaded ? [source] : []));
  }

  /** Size of all but the scripts of EVAL. */
  get loadedBytes(): number {
    return this.#bytes - this.#evaluatedBytes;
  }

  /** Size of all scripts and libraries. */
  get bytes(): number {
    return this.#bytes;
  }

  find(sha: string): Buffer | undefined {
    return this.#scripts.get(sha.toLowerCase())?.source ?? this.#unlogged?.find(sha);
  }

  /** False if there is no room for further scripts. */
  load(source: Buffer): boolean {
    const sha = sha1(source);
    const before = this.#scripts.get(sha);
    if (before?.isLoaded) return true;
    if (!this.#hasRoom(scriptBytes(source))) return false;
    this.drop(sha);
    this.#keep(sha, Buffer.from(source), true);
    this.#evict();
    return true;
  }

  evaluated(sha: string, source: Buffer): void {
    const before = this.#scripts.get(sha);
    if (before?.isLoaded) return;
    // Only a script that may soon be evicted is worth a change in the log.
    if (before && this.journal?.changes && before.rank > this.#lastRank - EVALUATED_SCRIPTS_MAX / 2) return;
    this.drop(sha);
    if (source.length > SCRIPT_BYTES_MAX / 2) return;
    this.#keep(sha, before?.source ?? Buffer.from(source), false);
    this.#evict();
  }

  /** The scripts of EVAL don't count, because they make room. */
  #hasRoom(bytes: number): boolean {
    return this.loadedBytes + bytes <= SCRIPT_BYTES_MAX;
  }

  #evict(): void {
    for (const [oldest, script] of this.#sorted) {
      if (this.#evaluated <= EVALUATED_SCRIPTS_MAX && this.#bytes <= SCRIPT_BYTES_MAX) return;
      if (!script.isLoaded) this.drop(oldest);
    }
  }

  get #sorted(): ReadonlyMap<string, StoredScript> {
    if (this.#isUnsorted) this.#scripts = new Map([...this.#scripts].sort(([, left], [, right]) => left.rank - right.rank));
    this.#isUnsorted = false;
    return this.#scripts;
  }

  #keep(sha: string, source: Buffer, isLoaded: boolean): void {
    this.journal?.changes?.putScript(isLoaded ? 'loaded' : 'evaluated', source);
    this.#set(sha, { source, isLoaded, rank: this.#scripts.get(sha)?.rank ?? (this.#lastRank += 1) });
  }

  drop(sha: string): void {
    if (!this.#scripts.has(sha)) return;
    this.journal?.changes?.text(CHANGE.removeScript, sha);
    this.#set(sha, undefined);
  }

  #set(sha: string, script: StoredScript | undefined): void {
    const before = this.#scripts.get(sha);
    this.journal?.undo.add(({ scripts }) => {
      scripts.#set(sha, before);
      scripts.#isUnsorted = true;
    });
    if (before) this.#count(before, -1);
    if (script) this.#count(script, 1);
    if (script) this.#scripts.set(sha, script);
    else this.#scripts.delete(sha);
  }

  #count({ source, isLoaded }: StoredScript, sign: 1 | -1): void {
    this.#bytes += sign * scriptBytes(source);
    if (isLoaded) return;
    this.#evaluated += sign;
    this.#evaluatedBytes += sign * scriptBytes(source);
  }

  flushScripts(): void {
    this.#unlogged = null;
    for (const sha of [...this.#scripts.keys()]) this.drop(sha);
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
    this.#register(library);
    this.#evict();
    return true;
  }

  #register(library: Library): void {
    this.journal?.changes?.putScript('library', library.source);
    this.#setLibrary(library.name, library);
  }

  deleteLibrary(name: string): boolean {
    if (!this.#libraries.has(name)) return false;
    this.journal?.changes?.text(CHANGE.removeLibrary, name);
    this.#setLibrary(name, undefined);
    return true;
  }

  #setLibrary(name: string, library: Library | undefined): void {
    const before = this.#libraries.get(name);
    const place = this.journal && !library ? [...this.#libraries.keys()].indexOf(name) : null;
    this.journal?.undo.add(({ scripts }) => {
      if (before && place !== null) scripts.#libraries = new Map([...scripts.#libraries].toSpliced(place, 0, [name, NO_LIBRARY]));
      scripts.#setLibrary(name, before);
    });
    for (const each of before?.functions ?? []) this.#byFunction.delete(each.name.toLowerCase());
    this.#bytes -= before ? libraryBytes(before) : 0;
    if (!library) {
      this.#libraries.delete(name);
      return;
    }
    this.#libraries.set(name, library);
    for (const each of library.functions) this.#byFunction.set(each.name.toLowerCase(), library);
    this.#bytes += libraryBytes(library);
  }

  clone(): Scripts {
    const copy = new Scripts();
    copy.#scripts = new Map(this.#sorted);
    copy.#lastRank = this.#lastRank;
    copy.#libraries = new Map(this.#libraries);
    copy.#byFunction = new Map(this.#byFunction);
    copy.#evaluated = this.#evaluated;
    copy.#evaluatedBytes = this.#evaluatedBytes;
    copy.#bytes = this.#bytes;
    copy.#unlogged = this.unlogged;
    return copy;
  }

  /** For snapshots: the sources, in the order in which `restore` needs them. */
  stored(): readonly { readonly kind: ScriptKind; readonly source: Buffer }[] {
    return [
      ...[...this.#sorted.values()].map(({ source, isLoaded }) => ({ kind: isLoaded ? 'loaded' : 'evaluated', source }) as const),
      ...this.libraries.map(({ source }) => ({ kind: 'library', source }) as const),
    ];
  }

  /** Doesn't check for room, because all of it was acknowledged. False if it is a library that can't be loaded. */
  restore(kind: ScriptKind, source: Buffer): boolean {
    if (kind !== 'library') {
      this.#keep(sha1(source), Buffer.from(source), kind === 'loaded');
      return true;
    }
    const library = scriptEngine().loadLibrary(Buffer.from(source), RELOADING_LIMITS);
    if (library.ok) this.#register(library.value);
    return library.ok;
  }
}
