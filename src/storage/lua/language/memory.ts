/**
 * Limits the memory of a script in the same way on every member. Garbage must not count, and the collector of JavaScript differs between
 * runs, so we measure what the script can still reach. Only a function itself can read its variables, so it reports them at checkpoints:
 * before calls, after concatenations, and in loops if a measurement is due. A script that runs once does so from its start, because a
 * function that waits for a call may keep a table that grows later. In old logs, scripts only began once they had allocated much (rule S16).
 *
 * Almost any operator can call a metamethod, and a checkpoint before each would make the code many times as long. So a script that could
 * define one is watched: its functions run in a slower form, whose variables can be read at any time.
 */
import { allocate, askSupervisor, charge, chargeIfOnce, run, ScriptStopped, setMemory } from './run-state.ts';
import { Table, TABLE_BYTES } from './table.ts';
import { Box, FRAME_BYTES, FUNCTION_BYTES, LuaFunction, Thread, THREAD_BYTES, Userdata } from './values.ts';
import type { CallStack, Pausing, Site } from './values.ts';

/** Shorter strings count only through what refers to them. */
const COUNTED_STRING_BYTES = 16;

/** Below this length, a script that runs once may be charged more than once for equal strings. */
const SHORT_STRING_BYTES = 1024;
/** An object with millions of properties takes seconds to grow. */
const SHORT_STRINGS_MAX = 64 * 1024;
/** A measurement can be interrupted after this many values. A string counts as one more for each few bytes. */
const VALUES_PER_PART = 4096;

/** Without these globals, a script can't give a value a metatable or change one, nor find a function that can. */
const METATABLE_GLOBALS = ['setmetatable', 'getmetatable', '_G', 'getfenv', 'load', 'loadstring'];

let measurements = 0;

/** @param globals the names of those that a source uses */
export function mayDefineMetamethods(globals: ReadonlySet<string>): boolean {
  return METATABLE_GLOBALS.some((name) => globals.has(name));
}

/** For a function that can't pause. @throws ScriptStopped */
export function checkpoint(depth: number, site: Site, variables: readonly unknown[]): void {
  if (report(depth, site, variables)) measureIfDue();
}

/** The first half of a checkpoint. Returns whether the script has to be measured or to pause. @throws ScriptStopped */
export function report(depth: number, site: Site, variables: readonly unknown[]): boolean {
  run.depth = depth + 1;
  run.sites[depth] = site;
  charge(0);
  run.held[depth] = variables;
  return run.memory === 'to-be-measured' || run.pause === 'wanted';
}

/** What a function holds between its checkpoints. */
export class LiveValues {
  readonly read: () => readonly unknown[];

  constructor(read: () => readonly unknown[]) {
    this.read = read;
  }
}

/** Counts the text that the running library function builds while it calls Lua. Old logs didn't (rule S16). */
export function hold(text: TextBuilder | null): void {
  if (run.isOnce) run.held[run.depth] = [text];
}

/** The second half of a checkpoint where the script can't pause. @throws ScriptStopped */
export function measureIfDue(): void {
  if (run.memory === 'to-be-measured') withoutPauses(measure());
}

/** The second half of a checkpoint where it can. @throws ScriptStopped */
export function* measureOrPause(): Pausing<undefined> {
  if (run.memory === 'to-be-measured') for (const _ of measure()) if (run.pause === 'wanted') yield;
  if (run.pause === 'wanted') yield;
}

function* measure(): Pausing<void> {
  run.held.length = run.functions.length = run.depth;
  const onPart = (bytes: number): void => void (run.keptBytes = Math.max(run.keptBytes, bytes));
  run.bytes = run.keptBytes = yield* countBytes(rootsOf(run), undefined, onPart);
  if (run.bytes > run.bytesMax) throw new ScriptStopped('memory');
  run.bytesAlarm = Math.max(run.bytesMax, run.bytes + run.bytesMax / 4);
  setMemory('heavy');
}

function withoutPauses<Outcome>(work: Pausing<Outcome>): Outcome {
  for (;;) {
    const step = work.next();
    if (step.done === true) return step.value;
  }
}

/** Counts a new string, and returns it. */
export function newString(text: string): string {
  if (text.length >= COUNTED_STRING_BYTES) allocate(text.length);
  return text;
}

export function substring(text: string, start: number, end: number): string {
  return newString(text.slice(start, end));
}

/**
 * V8 keeps one flat copy of each name of a property, and makes every equal string that was used as one refer to it. After that, such
 * strings are compared by their address, and a part of a string no longer keeps the whole in memory.
 */
export function interned(text: string): string {
  return Object.keys({ [text]: 0 })[0] ?? text;
}

function rootsOf({ held, functions, coroutine, globals, depth }: CallStack): unknown[] {
  return [held.slice(0, depth + 1), functions.slice(0, depth + 1), coroutine, globals];
}

/** Read-only tables belong to the libraries, so they don't count. @param onTable is called for each of the others */
export function reachableBytes(roots: readonly unknown[], onTable?: (table: Table) => void): number {
  return withoutPauses(countBytes(roots, onTable));
}

type StringSet = Record<string, true | undefined>;

/** @param onPart gets the sum so far before each possible pause */
function* countBytes(
  roots: readonly unknown[],
  onTable?: (table: Table) => void,
  onPart?: (bytes: number) => void,
): Pausing<number> {
  const measurement = ++measurements;
  const seen = new Set<unknown>();
  // Equal strings count once. As names of properties, they also share their memory from now on (see `interned`).
  const longStrings = Object.create(null) as StringSet;
  let shortStrings = Object.create(null) as StringSet;
  const pending: (object | string)[] = [];
  let [bytes, work, shortCount] = [0, 0, 0];
  const visit = (value: unknown): void => {
    if (typeof value === 'string' ? value.length >= COUNTED_STRING_BYTES : typeof value === 'object' && value !== null)
      pending.push(value as object | string);
  };
  roots.forEach(visit);
  for (let value = pending.pop(); value !== undefined; value = pending.pop()) {
    if (run.isOnce && (work += typeof value === 'string' ? 1 + (value.length >> 6) : 1) > VALUES_PER_PART) {
      work = 0;
      if (shortCount > SHORT_STRINGS_MAX) [shortStrings, shortCount] = [Object.create(null) as StringSet, 0];
      onPart?.(bytes);
      askSupervisor();
      yield;
    }
    if (typeof value === 'string') {
      const strings = value.length < SHORT_STRING_BYTES ? shortStrings : longStrings;
      if (strings[value]) continue;
      strings[value] = true;
      if (strings === shortStrings) shortCount += 1;
      bytes += value.length;
    } else if (value instanceof Table) {
      if (value.measurement === measurement || value.access === 'read-only') continue;
      value.measurement = measurement;
      onTable?.(value);
      bytes += TABLE_BYTES.table + value.items.length * TABLE_BYTES.item + value.nodeCount * TABLE_BYTES.node;
      value.items.forEach(visit);
      value.nodes.forEach(visit);
      visit(value.metatable);
    } else if (seen.size < seen.add(value).size) {
      const [own, ...inner] = partsOf(value);
      bytes += own;
      for (const list of inner) list.forEach(visit);
    }
  }
  return bytes;
}

/** Its own size, and what it refers to. */
function partsOf(value: object): readonly [number, ...(readonly unknown[])[]] {
  if (Array.isArray(value)) return [4 * value.length, value];
  if (value instanceof LuaFunction)
    return [FUNCTION_BYTES + 4 * value.upvalues.length, value.upvalues, [value.environment, value.code.shared]];
  if (value instanceof LiveValues) return [0, value.read()];
  if (value instanceof Box) return [TABLE_BYTES.item, [value.value]];
  if (value instanceof Userdata) return [TABLE_BYTES.item, [value.metatable]];
  if (!(value instanceof Thread)) return [(value as { readonly bytes: number }).bytes];
  return [THREAD_BYTES + FRAME_BYTES * value.frames.length, [value.body], rootsOf(value.stack)];
}

/** For each piece of a string that is being built. True after every 256th. @throws ScriptStopped */
export function countPiece(pieces: number, length: number): boolean {
  if (length > run.bytesMax) throw new ScriptStopped('memory');
  if ((pieces & 255) !== 0) return false;
  charge(32);
  chargeIfOnce(256);
  return true;
}

/** Builds a long string from many pieces, without keeping them all. */
export class TextBuilder {
  readonly #finished: string[] = [];
  #current = '';
  #pieces = 0;
  #length = 0;

  get bytes(): number {
    return this.#length;
  }

  /** @throws ScriptStopped */
  add(piece: string): void {
    const isBatchFull = countPiece(++this.#pieces, (this.#length += piece.length));
    this.#current += piece;
    if (!isBatchFull) return;
    // Reading it makes V8 join the pieces.
    this.#current.charCodeAt(0);
    this.#finished.push(this.#current);
    this.#current = '';
  }

  text(): string {
    return newString(this.#finished.length === 0 ? this.#current : this.#finished.join('') + this.#current);
  }
}
