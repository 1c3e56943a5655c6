/**
 * The patterns of KEYS and SCAN: `*`, `?`, `[abc]`, `[^a-c]`, and `\` to escape a character. As in Redis, a class without `]`
 * extends to the end of the pattern, and a trailing `\` matches itself.
 *
 * The pattern is compiled to a bit-parallel automaton (Shift-And; Baeza-Yates and Gonnet 1992), so matching never backtracks:
 * each character of a key costs one step for every 32 characters of the pattern.
 */
const CHARACTERS = 256;
const WORD_BITS = 32;

/** Approximate memory of a `Glob`: its objects, and the table with a word for each character. */
export function globBytes(pattern: string): number {
  return 1024 + 4 * CHARACTERS * Math.ceil((pattern.length + 1) / WORD_BITS);
}

export class Glob {
  readonly #words: number;
  /** One entry per word: bit i is set if part i of the pattern matches every character that it doesn't list in `#listed`. */
  readonly #others: Uint32Array;
  /** One entry per character and word: bit i is set if part i lists the character. */
  readonly #listed: Uint32Array;
  /** Bit i is set if a star precedes part i. */
  readonly #stars: Uint32Array;
  /** Bit i is set if the text read so far matches all parts before part i. */
  readonly #states: Uint32Array;
  readonly #lastWord: number;
  readonly #lastBit: number;
  readonly #endsWithStar: boolean;

  /** @param pattern with one character per byte; PATTERN_BYTES_MAX limits its length, and so the cost of a match */
  constructor(pattern: string) {
    const words = Math.ceil((pattern.length + 1) / WORD_BITS);
    this.#words = words;
    this.#others = new Uint32Array(words);
    this.#listed = new Uint32Array(CHARACTERS * words);
    this.#stars = new Uint32Array(words);
    this.#states = new Uint32Array(words);
    const parts = this.#read(pattern);
    this.#lastWord = parts >>> 5;
    this.#lastBit = 1 << (parts & 31);
    this.#endsWithStar = ((this.#stars[this.#lastWord] ?? 0) & this.#lastBit) !== 0;
  }

  matches(text: Buffer, start = 0, end = text.length): boolean {
    const others = this.#others;
    const listed = this.#listed;
    const stars = this.#stars;
    const states = this.#states;
    const words = this.#words;
    states[0] = 1;
    // The last word that has a state.
    let top = 0;
    for (let at = start; at < end; at += 1) {
      if (this.#endsWithStar && this.#isComplete(top)) return true;
      const row = (text[at] ?? 0) * words;
      let carry = 0;
      let alive = 0;
      for (let word = 0; word <= top; word += 1) {
        const before = states[word] ?? 0;
        const matched = before & ((others[word] ?? 0) ^ (listed[row + word] ?? 0));
        const after = (matched << 1) | carry | (before & (stars[word] ?? 0));
        carry = matched >>> 31;
        states[word] = after;
        alive |= after;
      }
      if (carry !== 0) {
        top += 1;
        states[top] = carry;
      } else if (alive === 0) return false;
    }
    return this.#isComplete(top);
  }

  #isComplete(top: number): boolean {
    return this.#lastWord <= top && ((this.#states[this.#lastWord] ?? 0) & this.#lastBit) !== 0;
  }

  /** Parses the pattern. Returns the number of parts that match a single character. */
  #read(pattern: string): number {
    let part = 0;
    for (let at = 0; at < pattern.length; part += 1) {
      for (; pattern[at] === '*'; at += 1) this.#stars[part >>> 5] = (this.#stars[part >>> 5] ?? 0) | (1 << (part & 31));
      if (at === pattern.length) break;
      if (pattern[at] === '?') this.#matchOthers(part);
      else if (pattern[at] === '[') {
        at = this.#readClass(pattern, at + 1, part);
        continue;
      } else {
        if (pattern[at] === '\\' && at + 1 < pattern.length) at += 1;
        this.#list(part, pattern.charCodeAt(at), pattern.charCodeAt(at));
      }
      at += 1;
    }
    return part;
  }

  /** Returns the index where the class ends. */
  #readClass(pattern: string, start: number, part: number): number {
    const isNegated = pattern[start] === '^';
    let at = isNegated ? start + 1 : start;
    while (at < pattern.length && pattern[at] !== ']') {
      if (pattern[at] === '\\' && at + 1 < pattern.length) at += 1;
      else if (pattern[at + 1] === '-' && at + 2 < pattern.length) {
        const [first, last] = [pattern.charCodeAt(at), pattern.charCodeAt(at + 2)];
        this.#list(part, Math.min(first, last), Math.max(first, last));
        at += 3;
        continue;
      }
      this.#list(part, pattern.charCodeAt(at), pattern.charCodeAt(at));
      at += 1;
    }
    if (isNegated) this.#matchOthers(part);
    return at + 1;
  }

  #list(part: number, first: number, last: number): void {
    for (let character = first; character <= last; character += 1) {
      const at = character * this.#words + (part >>> 5);
      this.#listed[at] = (this.#listed[at] ?? 0) | (1 << (part & 31));
    }
  }

  #matchOthers(part: number): void {
    this.#others[part >>> 5] = (this.#others[part >>> 5] ?? 0) | (1 << (part & 31));
  }
}

/** The part of a pattern before its first special character. Every match starts with it. */
export function literalPrefixOf(pattern: Buffer): Buffer {
  return pattern.subarray(0, pattern.toString('latin1').search(/[*?[\\]|$/));
}

/** Both strings have one character per byte. */
export function matchesGlob(pattern: string, text: string): boolean {
  return new Glob(pattern).matches(Buffer.from(text, 'latin1'));
}
