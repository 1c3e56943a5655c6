/** Sets of page numbers. They are all that grows in memory with the data. */
import type { Steps } from '../../base/steps.ts';

/** A chunk stands for 512 MiB of pages. A clone shares the chunks until they change, so it takes no time that matters. */
const CHUNK_BITS = 12;
export const CHUNK_WORDS = 1 << CHUNK_BITS;
const NO_CHUNK: Uint32Array = new Uint32Array(CHUNK_WORDS);

export class Bitmap {
  #chunks: Uint32Array[] = [];
  /** Which chunks may be changed in place. */
  #isOwn: boolean[] = [];
  #count = 0;
  /** No later word has a number. */
  #lastWord = -1;

  /** It yields after each chunk. */
  static *decode(bytes: Uint8Array): Steps<Bitmap> {
    const bitmap = new Bitmap();
    for (let start = 0; start < bytes.length; start += NO_CHUNK.byteLength) {
      const chunk = bitmap.#ownChunk(start / NO_CHUNK.byteLength);
      new Uint8Array(chunk.buffer).set(bytes.subarray(start, start + chunk.byteLength));
      for (const word of chunk) bitmap.#count += bitsIn(word);
      yield;
    }
    bitmap.#lastWord = Math.ceil(bytes.length / 4) - 1;
    return bitmap;
  }

  get count(): number {
    return this.#count;
  }

  /** One more than the highest number; 0 if there is none. */
  get end(): number {
    while (this.#lastWord >= 0 && this.wordAt(this.#lastWord) === 0) this.#lastWord -= 1;
    const last = this.#lastWord;
    return last < 0 ? 0 : 32 * last + 32 - Math.clz32(this.wordAt(last));
  }

  /** The first word of each chunk that may have a number. */
  get chunkStarts(): number[] {
    return this.#chunks.flatMap((chunk, index) => (chunk === NO_CHUNK ? [] : index * CHUNK_WORDS));
  }

  /** The numbers from 32 × `at` on. */
  wordAt(at: number): number {
    return at > this.#lastWord ? 0 : (this.#chunks[at >>> CHUNK_BITS]?.[at & (CHUNK_WORDS - 1)] ?? 0);
  }

  has(number: number): boolean {
    return (this.wordAt(number >>> 5) & (1 << number)) !== 0;
  }

  /** False if it was there already. */
  add(number: number): boolean {
    const word = this.wordAt(number >>> 5);
    if ((word & (1 << number)) !== 0) return false;
    this.#store(number >>> 5, word | (1 << number), 1);
    return true;
  }

  /** False if it wasn't there. */
  delete(number: number): boolean {
    const word = this.wordAt(number >>> 5);
    if ((word & (1 << number)) === 0) return false;
    this.#store(number >>> 5, word & ~(1 << number), -1);
    return true;
  }

  setWord(at: number, word: number): void {
    this.#store(at, word, bitsIn(word) - bitsIn(this.wordAt(at)));
  }

  #store(at: number, word: number, addedCount: number): void {
    this.#ownChunk(at >>> CHUNK_BITS)[at & (CHUNK_WORDS - 1)] = word;
    this.#count += addedCount;
    if (at > this.#lastWord) this.#lastWord = at;
  }

  #ownChunk(index: number): Uint32Array {
    while (this.#chunks.length <= index) this.#chunks.push(NO_CHUNK);
    const chunk = this.#chunks[index] ?? NO_CHUNK;
    if (this.#isOwn[index]) return chunk;
    this.#isOwn[index] = true;
    return (this.#chunks[index] = chunk.slice());
  }

  /** In ascending order. */
  forEach(visit: (number: number) => void): void {
    for (const start of this.chunkStarts) {
      for (let at = start; at < start + CHUNK_WORDS && at <= this.#lastWord; at += 1)
        for (let word = this.wordAt(at) | 0; word !== 0; word &= word - 1) visit(32 * at + lowestBit(word));
    }
  }

  clone(): Bitmap {
    const copy = new Bitmap();
    [copy.#chunks, copy.#count, copy.#lastWord] = [this.#chunks.slice(), this.#count, this.#lastWord];
    this.#isOwn = [];
    return copy;
  }

  /** Without the zeros at the end. */
  get byteLength(): number {
    return Math.ceil(this.end / 8);
  }

  /** Views of those bytes. */
  pieces(): Uint8Array[] {
    const { byteLength } = this;
    return this.#chunks
      .slice(0, Math.ceil(byteLength / NO_CHUNK.byteLength))
      .map(({ buffer }, index) => new Uint8Array(buffer).subarray(0, byteLength - index * NO_CHUNK.byteLength));
  }
}

export function lowestBit(word: number): number {
  return 31 - Math.clz32(word & -word);
}

export function bitsIn(word: number): number {
  const pairs = word - ((word >>> 1) & 0x5555_5555);
  const nibbles = (pairs & 0x3333_3333) + ((pairs >>> 2) & 0x3333_3333);
  return Math.imul((nibbles + (nibbles >>> 4)) & 0x0f0f_0f0f, 0x0101_0101) >>> 24;
}

/** A number in a list takes the memory of this many in a bitmap. */
const BITS_PER_LISTED = 64;
const LISTED_MIN = 256;

/** A list while that is smaller than a bitmap. There can be one for each pin. */
export class PageSet {
  #list: number[] = [];
  #bitmap: Bitmap | null = null;
  #highest = 0;

  get count(): number {
    return this.#list.length + (this.#bitmap?.count ?? 0);
  }

  /** The number must be new. */
  add(number: number): void {
    if (this.#bitmap) {
      this.#bitmap.add(number);
      return;
    }
    this.#highest = Math.max(this.#highest, number);
    if (this.#list.push(number) < Math.max(LISTED_MIN, this.#highest / BITS_PER_LISTED)) return;
    this.#bitmap = new Bitmap();
    for (const listed of this.#list) this.#bitmap.add(listed);
    this.#list = [];
  }

  forEach(visit: (number: number) => void): void {
    for (const number of this.#list) visit(number);
    this.#bitmap?.forEach(visit);
  }
}
