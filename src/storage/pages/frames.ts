/**
 * The memory of the cache: frames of one page each, and a table that finds the frame of a page. Frames lie in arenas, so that the cache
 * can grow and shrink, and the garbage collector has no object to visit for a page.
 */
import { freeMemory } from '../../base/free-memory.ts';
import { NO_PAGE, PAGE_BYTES } from './layout.ts';

export const NO_FRAME = -1;

/** The content is newer than the disk's. */
export const DIRTY = 1;
/** The disk may have this content with this stamp, so a change needs another stamp. */
export const SEALED = 2;
/** Only a pin still needs the page. */
export const RETIRED = 4;
/** A scan has read it, and nobody else has. */
export const PASSING = 8;

/** What is known of a frame, in 32 bytes: four words, and two numbers with 53 bits. */
const WORDS = 8;
const NUMBER = 0;
const NEXT = 1;
const FLAGS = 2;
const MARK = 3;
const FLOATS = 4;
const STAMP = 2;
const USED_AT = 3;

/** An arena has 4 MiB, from which size on the C library returns it to the kernel. In smaller caches, it has 1 MiB or 64 KiB. */
const LARGE_CACHE_FRAMES = 16_384;
const SMALL_CACHE_FRAMES = 2048;

interface Arena {
  readonly bytes: Buffer;
  readonly words: Uint32Array;
  readonly floats: Float64Array;
}

const NO_ARENA = arenaOf(0);

function arenaOf(frames: number): Arena {
  const memory = new ArrayBuffer(frames * PAGE_BYTES);
  return { bytes: Buffer.from(memory), words: new Uint32Array(memory), floats: new Float64Array(memory) };
}

/** A view of one frame. It can be moved to another one, so reading a page creates no object. Rule S30 says how long it is valid. */
export class Page {
  bytes = NO_ARENA.bytes;
  words = NO_ARENA.words;
  floats = NO_ARENA.floats;
  /** Where the page begins in `bytes`. */
  base = 0;
  frame = NO_FRAME;
  number = NO_PAGE;
  stamp = 0;

  /** For a page outside the cache. */
  static withMemory(): Page {
    return Object.assign(new Page(), arenaOf(1));
  }

  get whole(): Buffer {
    return this.bytes.subarray(this.base, this.base + PAGE_BYTES);
  }

  copyFrom(other: Page): void {
    if (other.bytes === this.bytes) this.bytes.copyWithin(this.base, other.base, other.base + PAGE_BYTES);
    else other.bytes.copy(this.bytes, this.base, other.base, other.base + PAGE_BYTES);
  }

  moveTo(other: Page): void {
    this.bytes = other.bytes;
    this.words = other.words;
    this.floats = other.floats;
    this.base = other.base;
    this.frame = other.frame;
    this.number = other.number;
    this.stamp = other.stamp;
  }

  /** Otherwise a view would keep an arena in memory. */
  clear(): void {
    Object.assign(this, NO_ARENA);
    this.frame = NO_FRAME;
  }
}

export class Frames {
  /** The frames that hold a page. */
  used = 0;
  readonly #arenaBits: number;
  readonly #arenas: Arena[] = [];
  #words = new Int32Array(0);
  #floats = new Float64Array(0);
  /** The first frame of each chain. Page numbers are dense, so their low bits are a good hash. */
  #buckets = new Int32Array(1).fill(NO_FRAME);
  #firstFree = NO_FRAME;

  constructor(framesMax: number) {
    this.#arenaBits = framesMax < SMALL_CACHE_FRAMES ? 4 : framesMax < LARGE_CACHE_FRAMES ? 8 : 10;
  }

  get arenaFrames(): number {
    return 1 << this.#arenaBits;
  }

  /** All frames, whether or not they hold a page. */
  get count(): number {
    return this.#arenas.length << this.#arenaBits;
  }

  get hasFree(): boolean {
    return this.#firstFree !== NO_FRAME;
  }

  find(number: number): number {
    const words = this.#words;
    const wanted = number | 0;
    let frame = this.#buckets[wanted & (this.#buckets.length - 1)] ?? NO_FRAME;
    while (frame !== NO_FRAME && words[frame * WORDS + NUMBER] !== wanted) frame = words[frame * WORDS + NEXT] ?? NO_FRAME;
    return frame;
  }

  /** NO_PAGE if the frame is free, or no longer exists. */
  numberOf(frame: number): number {
    return (this.#words[frame * WORDS + NUMBER] ?? NO_PAGE) >>> 0;
  }

  stampOf(frame: number): number {
    return this.#floats[frame * FLOATS + STAMP] ?? 0;
  }

  setStamp(frame: number, stamp: number): void {
    this.#floats[frame * FLOATS + STAMP] = stamp;
  }

  flagsOf(frame: number): number {
    return this.#words[frame * WORDS + FLAGS] ?? 0;
  }

  setFlags(frame: number, flags: number): void {
    this.#words[frame * WORDS + FLAGS] = flags;
  }

  /** False if the frame had this mark already. */
  mark(frame: number, mark: number): boolean {
    if (this.#words[frame * WORDS + MARK] === (mark | 0)) return false;
    this.#words[frame * WORDS + MARK] = mark;
    return true;
  }

  /** Its place in the cache's list of passing frames. It shares a word with the mark: a page that changes is no longer passing. */
  passingAt(frame: number): number {
    return ~(this.#words[frame * WORDS + MARK] ?? 0);
  }

  setPassingAt(frame: number, at: number): void {
    this.#words[frame * WORDS + MARK] = ~at;
  }

  usedAt(frame: number): number {
    return this.#floats[frame * FLOATS + USED_AT] ?? 0;
  }

  setUsedAt(frame: number, step: number): void {
    this.#floats[frame * FLOATS + USED_AT] = step;
  }

  show(frame: number, page: Page): void {
    const arena = this.#arenas[frame >>> this.#arenaBits] ?? NO_ARENA;
    if (page.bytes !== arena.bytes) {
      page.bytes = arena.bytes;
      page.words = arena.words;
      page.floats = arena.floats;
    }
    page.base = (frame & ((1 << this.#arenaBits) - 1)) * PAGE_BYTES;
    page.frame = frame;
  }

  bytesOf(frame: number): Buffer {
    const base = (frame & (this.arenaFrames - 1)) * PAGE_BYTES;
    return (this.#arenas[frame >>> this.#arenaBits] ?? NO_ARENA).bytes.subarray(base, base + PAGE_BYTES);
  }

  /** Gives a free frame to a page that has none. */
  assign(number: number, stamp: number): number {
    const frame = this.#firstFree;
    this.#firstFree = this.#words[frame * WORDS + NEXT] ?? NO_FRAME;
    this.used += 1;
    this.#link(frame, number);
    this.setStamp(frame, stamp);
    return frame;
  }

  renumber(frame: number, number: number): void {
    this.#unlink(frame);
    this.#link(frame, number);
  }

  release(frame: number): void {
    this.#unlink(frame);
    this.used -= 1;
    this.#words[frame * WORDS + NUMBER] = NO_PAGE;
    this.setStamp(frame, 0);
    this.setFlags(frame, 0);
    this.#words[frame * WORDS + NEXT] = this.#firstFree;
    this.#firstFree = frame;
  }

  addArena(): void {
    const first = this.count;
    this.#arenas.push(arenaOf(this.arenaFrames));
    if (this.count * WORDS > this.#words.length) this.#resizeTables(2 ** Math.ceil(Math.log2(this.count)), first);
    for (let frame = this.count - 1; frame >= first; frame -= 1) {
      this.#words[frame * WORDS + NEXT] = this.#firstFree;
      this.#firstFree = frame;
    }
  }

  /** Its frames must be free. */
  removeArena(): void {
    const arena = this.#arenas.pop();
    if (arena) freeMemory(arena.bytes);
    let last = NO_FRAME;
    for (let frame = this.#firstFree; frame !== NO_FRAME; frame = this.#words[frame * WORDS + NEXT] ?? NO_FRAME) {
      const next = this.#words[frame * WORDS + NEXT] ?? NO_FRAME;
      if (frame < this.count) last = frame;
      else if (last === NO_FRAME) this.#firstFree = next;
      else this.#words[last * WORDS + NEXT] = next;
    }
  }

  #resizeTables(frames: number, oldCount: number): void {
    const words = new Int32Array(frames * WORDS);
    words.set(this.#words);
    [this.#words, this.#floats] = [words, new Float64Array(words.buffer)];
    this.#buckets = new Int32Array(2 * frames).fill(NO_FRAME);
    for (let frame = 0; frame < oldCount; frame += 1)
      if (this.numberOf(frame) !== NO_PAGE) this.#link(frame, this.numberOf(frame));
  }

  #link(frame: number, number: number): void {
    const bucket = number & (this.#buckets.length - 1);
    this.#words[frame * WORDS + NUMBER] = number;
    this.#words[frame * WORDS + NEXT] = this.#buckets[bucket] ?? NO_FRAME;
    this.#buckets[bucket] = frame;
  }

  #unlink(frame: number): void {
    const words = this.#words;
    const bucket = this.numberOf(frame) & (this.#buckets.length - 1);
    const next = words[frame * WORDS + NEXT] ?? NO_FRAME;
    let earlier = this.#buckets[bucket] ?? NO_FRAME;
    if (earlier === frame) {
      this.#buckets[bucket] = next;
      return;
    }
    while (words[earlier * WORDS + NEXT] !== frame) earlier = words[earlier * WORDS + NEXT] ?? NO_FRAME;
    words[earlier * WORDS + NEXT] = next;
  }
}
