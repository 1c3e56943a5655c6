/** Sets of page numbers. They are all that grows in memory with the data. */

const NO_WORDS = new Uint32Array(0);
const WORDS_MIN = 32;

export class Bitmap {
  #words: Uint32Array = NO_WORDS;
  #count = 0;
  /** No later word has a number. */
  #lastWord = -1;

  static fromBytes(bytes: Uint8Array): Bitmap {
    const bitmap = new Bitmap();
    bitmap.#words = new Uint32Array(Math.ceil(bytes.length / 4));
    new Uint8Array(bitmap.#words.buffer).set(bytes);
    for (const word of bitmap.#words) bitmap.#count += bitsIn(word);
    bitmap.#lastWord = bitmap.#words.length - 1;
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

  /** The numbers from 32 × `at` on. */
  wordAt(at: number): number {
    return at < this.#words.length ? (this.#words[at] ?? 0) : 0;
  }

  has(number: number): boolean {
    return (this.wordAt(number >>> 5) & (1 << number)) !== 0;
  }

  /** False if it was there already. */
  add(number: number): boolean {
    const at = number >>> 5;
    if (at >= this.#words.length) this.#growFor(at);
    const word = this.#words[at] ?? 0;
    if ((word & (1 << number)) !== 0) return false;
    this.#words[at] = word | (1 << number);
    this.#count += 1;
    if (at > this.#lastWord) this.#lastWord = at;
    return true;
  }

  #growFor(at: number): void {
    const grown = new Uint32Array(Math.max(WORDS_MIN, at + (at >>> 2) + 1));
    grown.set(this.#words);
    this.#words = grown;
  }

  setWord(at: number, word: number): void {
    if (at >= this.#words.length) this.#growFor(at);
    this.#count += bitsIn(word) - bitsIn(this.wordAt(at));
    this.#words[at] = word;
    if (at > this.#lastWord) this.#lastWord = at;
  }

  /** False if it wasn't there. */
  delete(number: number): boolean {
    const word = this.wordAt(number >>> 5);
    if ((word & (1 << number)) === 0) return false;
    this.#words[number >>> 5] = word & ~(1 << number);
    this.#count -= 1;
    return true;
  }

  /** In ascending order. */
  forEach(visit: (number: number) => void): void {
    const words = this.#words;
    for (let at = 0; at < words.length; at += 1)
      for (let word = (words[at] ?? 0) | 0; word !== 0; word &= word - 1) visit(32 * at + lowestBit(word));
  }

  clone(): Bitmap {
    const copy = new Bitmap();
    [copy.#words, copy.#count, copy.#lastWord] = [this.#words.slice(), this.#count, this.#lastWord];
    return copy;
  }

  /** A view, without the zeros at the end. */
  bytes(): Uint8Array {
    return new Uint8Array(this.#words.buffer, 0, Math.ceil(this.end / 8));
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

/** For a few pages of a large file, whose bitmap would take longer to create than they do. */
export class FewPages extends Set<number> {
  get count(): number {
    return this.size;
  }
}
