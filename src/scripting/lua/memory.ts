/**
 * Limits the memory of a script in the same way on every member. Garbage must not count, and the collector of JavaScript differs between
 * runs, so we measure what the script can still reach. Only a function itself can read its variables. Therefore, once a script has
 * allocated much, each function reports them at checkpoints: before calls, after concatenations, and in loops if a measurement is due.
 */
import { allocate, charge, run, ScriptStopped, setMemory } from './run-state.ts';
import { Table, TABLE_BYTES } from './table.ts';
import { Box, FRAME_BYTES, FUNCTION_BYTES, LuaFunction, Thread, THREAD_BYTES, Userdata } from './values.ts';
import type { CallStack, Site } from './values.ts';

/** Shorter strings count only through what refers to them. */
const COUNTED_STRING_BYTES = 16;

let measurements = 0;

/** @throws ScriptStopped */
export function checkpoint(depth: number, site: Site, variables: readonly unknown[]): void {
  run.depth = depth + 1;
  run.sites[depth] = site;
  charge(0);
  run.held[depth] = variables;
  if (run.memory !== 'to-be-measured') return;
  run.held.length = run.functions.length = depth + 1;

  run.bytes = reachableBytes(rootsOf(run));
  if (run.bytes > run.bytesMax) throw new ScriptStopped('memory');
  run.bytesAlarm = Math.max(run.bytesMax, run.bytes + run.bytesMax / 4);
  setMemory('heavy');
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
  const measurement = ++measurements;
  const seen = new Set<unknown>();
  // Equal strings count once. As names of properties, they also share their memory from now on (see `interned`).
  const strings = Object.create(null) as Record<string, true | undefined>;
  const pending: object[] = [];
  let bytes = 0;
  const visit = (value: unknown): void => {
    if (typeof value === 'object' && value !== null) pending.push(value);
    else if (typeof value === 'string' && value.length >= COUNTED_STRING_BYTES && strings[value] === undefined) {
      strings[value] = true;
      bytes += value.length;
    }
  };
  roots.forEach(visit);
  for (let value = pending.pop(); value; value = pending.pop()) {
    if (value instanceof Table) {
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
  if (value instanceof Box) return [TABLE_BYTES.item, [value.value]];
  if (value instanceof Userdata) return [TABLE_BYTES.item, [value.metatable]];
  if (!(value instanceof Thread)) return [(value as { readonly bytes: number }).bytes];
  return [THREAD_BYTES + FRAME_BYTES * value.frames.length, [value.body], rootsOf(value.stack)];
}

/** Builds a long string from many pieces, without keeping them all. */
export class TextBuilder {
  readonly #finished: string[] = [];
  #current = '';
  #pieces = 0;
  #length = 0;

  /** @throws ScriptStopped */
  add(piece: string): void {
    if ((this.#length += piece.length) > run.bytesMax) throw new ScriptStopped('memory');
    this.#current += piece;
    if (++this.#pieces % 256 !== 0) return;
    // Reading it makes V8 join the pieces.
    this.#current.charCodeAt(0);
    this.#finished.push(this.#current);
    this.#current = '';
    charge(32);
  }

  text(): string {
    return newString(this.#finished.length === 0 ? this.#current : this.#finished.join('') + this.#current);
  }
}
