/** Matches Lua's patterns (Reference Manual, section 5.4.1) by backtracking. A mistake in a pattern is found when matching reaches it. */
import { libraryError } from '../language/errors.ts';
import { substring } from '../language/memory.ts';
import { beforeZeroByte } from '../language/numbers.ts';
import { charge } from '../language/run-state.ts';
import type { Value } from '../language/values.ts';

const CAPTURES_MAX = 32;
const DEPTH_MAX = 200;
export const NO_MATCH = -1;
/** In place of the end of a capture. */
const [OPEN, POSITION] = [-1, -2];

const CLASSES = { a: /[A-Za-z]/, c: /[^ -~\x80-\xff]/, d: /\d/, l: /[a-z]/, p: /[!-/:-@[-`{-~]/, s: /[ \t-\r]/, u: /[A-Z]/ };
const MORE_CLASSES = { w: /[A-Za-z\d]/, x: /[\dA-Fa-f]/, z: { test: (character: string) => character === '\0' } };

/** At `256 * letter + byte`: whether `%letter` matches the byte. */
const ESCAPED = new Uint8Array(256 * 256);
for (let byte = 0; byte < 256; byte += 1) ESCAPED[257 * byte] = 1;
for (const [letter, members] of Object.entries({ ...CLASSES, ...MORE_CLASSES })) {
  for (let byte = 0; byte < 256; byte += 1) {
    const isMember = members.test(String.fromCharCode(byte));
    ESCAPED[256 * letter.charCodeAt(0) + byte] = Number(isMember);
    ESCAPED[256 * letter.toUpperCase().charCodeAt(0) + byte] = Number(!isMember);
  }
}

export class Matcher {
  readonly text: string;
  readonly pattern: string;
  readonly #starts: number[] = [];
  readonly #ends: number[] = [];
  #captures = 0;

  /** A pattern ends at a zero byte. */
  constructor(text: string, pattern: string) {
    this.text = text;
    this.pattern = beforeZeroByte(pattern);
  }

  /** Returns the end of a match that begins at `start`, or NO_MATCH. @param from where the pattern begins */
  matchAt(start: number, from: number): number {
    this.#captures = 0;
    return this.#match(start, from, 1);
  }

  /** A capture of the last match, from 0. Without captures, the whole match is the first one. */
  capture(number: number, start: number, end: number): string | number {
    if (number >= this.#captures) {
      if (number > 0) throw libraryError('invalid capture index');
      return substring(this.text, start, end);
    }
    const [from = 0, to = 0] = [this.#starts[number], this.#ends[number]];
    if (to === OPEN) throw libraryError('unfinished capture');
    return to === POSITION ? from + 1 : substring(this.text, from, to);
  }

  /** @param countMin 1 to get the whole match if there are no captures */
  captures(start: number, end: number, countMin: number): Value[] {
    const values: Value[] = [];
    for (let number = 0; number < Math.max(countMin, this.#captures); number += 1) values.push(this.capture(number, start, end));
    return values;
  }

  #match(start: number, from: number, depth: number): number {
    const { text, pattern } = this;
    if (depth > DEPTH_MAX) throw libraryError('pattern too complex');
    for (let at = start, item = from; at !== NO_MATCH;) {
      if (item === pattern.length) return at;
      charge(1);
      const symbol = pattern.charAt(item);
      const next = pattern.charAt(item + 1);
      if (symbol === '(') return this.#open(at, next === ')' ? item + 2 : item + 1, next === ')' ? POSITION : OPEN, depth);
      if (symbol === ')') return this.#close(at, item + 1, depth);
      if (symbol === '$' && next === '') return at === text.length ? at : NO_MATCH;
      if (symbol === '%' && next === 'b') [at, item] = [this.#balanced(at, item + 2), item + 4];
      else if (symbol === '%' && next >= '0' && next <= '9') [at, item] = [this.#repeated(at, Number(next) - 1), item + 2];
      else if (symbol === '%' && next === 'f') {
        if (pattern[item + 2] !== '[') throw libraryError("missing '[' after '%f' in pattern");
        const end = this.#classEnd(item + 2);
        const isMember = (position: number): boolean => this.#isInSet(text.charCodeAt(position) || 0, item + 2, end);
        if (isMember(at - 1) || !isMember(at)) return NO_MATCH;
        item = end;
      } else {
        const end = this.#classEnd(item);
        const repetition = pattern.charAt(end);
        if (repetition === '*' || repetition === '+') return this.#longest(at, repetition === '+' ? 1 : 0, item, end, depth);
        if (repetition === '-') return this.#shortest(at, item, end, depth);
        const isMatch = this.#isInClass(at, item, end);
        if (repetition === '?') {
          const found = isMatch ? this.#match(at + 1, end + 1, depth + 1) : NO_MATCH;
          if (found !== NO_MATCH) return found;
        } else at = isMatch ? at + 1 : NO_MATCH;
        item = repetition === '?' ? end + 1 : end;
      }
    }
    return NO_MATCH;
  }

  #longest(start: number, countMin: number, item: number, end: number, depth: number): number {
    let at = start;
    while (this.#isInClass(at, item, end)) at += 1;
    charge((at - start) >> 1);
    for (; at >= start + countMin; at -= 1) {
      const found = this.#match(at, end + 1, depth + 1);
      if (found !== NO_MATCH) return found;
    }
    return NO_MATCH;
  }

  #shortest(start: number, item: number, end: number, depth: number): number {
    for (let at = start; ; at += 1) {
      const found = this.#match(at, end + 1, depth + 1);
      if (found !== NO_MATCH || !this.#isInClass(at, item, end)) return found;
    }
  }

  #open(at: number, item: number, end: number, depth: number): number {
    if (this.#captures === CAPTURES_MAX) throw libraryError('too many captures');
    this.#starts[this.#captures] = at;
    this.#ends[this.#captures++] = end;
    const found = this.#match(at, item, depth + 1);
    if (found === NO_MATCH) this.#captures -= 1;
    return found;
  }

  #close(at: number, item: number, depth: number): number {
    const number = this.#captures === 0 ? -1 : this.#ends.lastIndexOf(OPEN, this.#captures - 1);
    if (number < 0) throw libraryError('invalid pattern capture');
    this.#ends[number] = at;
    const found = this.#match(at, item, depth + 1);
    if (found === NO_MATCH) this.#ends[number] = OPEN;
    return found;
  }

  #repeated(at: number, number: number): number {
    const [from = 0, to = OPEN] = number < this.#captures ? [this.#starts[number], this.#ends[number]] : [];
    if (to === OPEN) throw libraryError('invalid capture index');
    if (to === POSITION) return NO_MATCH;
    charge((to - from) >> 6);
    return this.text.startsWith(this.text.slice(from, to), at) ? at + to - from : NO_MATCH;
  }

  #balanced(start: number, item: number): number {
    const { text } = this;
    const [opening, closing] = [this.pattern[item], this.pattern[item + 1]];
    if (closing === undefined) throw libraryError('unbalanced pattern');
    if (text[start] !== opening) return NO_MATCH;
    let at = start;
    for (let open = 1; open > 0 && ++at < text.length;) open += text[at] === closing ? -1 : text[at] === opening ? 1 : 0;
    charge((at - start) >> 2);
    return at < text.length ? at + 1 : NO_MATCH;
  }

  /** The position after the single character, class or set at `item`. */
  #classEnd(item: number): number {
    const { pattern } = this;
    if (pattern[item] === '%' && item + 1 === pattern.length) throw libraryError("malformed pattern (ends with '%')");
    if (pattern[item] !== '[') return pattern[item] === '%' ? item + 2 : item + 1;
    // The first member can be a closing bracket.
    let at = pattern[item + 1] === '^' ? item + 2 : item + 1;
    do {
      if (at >= pattern.length) throw libraryError("malformed pattern (missing ']')");
      at += pattern[at] === '%' ? 2 : 1;
    } while (pattern[at] !== ']');
    if (at - item > 32) charge((at - item) >> 4);
    return at + 1;
  }

  #isInClass(at: number, item: number, end: number): boolean {
    if (at >= this.text.length) return false;
    const byte = this.text.charCodeAt(at);
    const symbol = this.pattern.charAt(item);
    if (symbol === '%') return ESCAPED[256 * this.pattern.charCodeAt(item + 1) + byte] === 1;
    return symbol === '[' ? this.#isInSet(byte, item, end) : symbol === '.' || symbol.charCodeAt(0) === byte;
  }

  #isInSet(byte: number, item: number, end: number): boolean {
    const { pattern } = this;
    const isNegated = pattern[item + 1] === '^';
    for (let at = isNegated ? item + 2 : item + 1; at < end - 1; at += 1) {
      const code = pattern.charCodeAt(at);
      let isMember = code === byte;
      if (pattern[at] === '%') isMember = ESCAPED[256 * pattern.charCodeAt(++at) + byte] === 1;
      else if (pattern[at + 1] === '-' && at + 2 < end - 1) {
        at += 2;
        isMember = code <= byte && byte <= pattern.charCodeAt(at);
      }
      if (isMember) return !isNegated;
      if ((at - item) % 32 === 0) charge(1);
    }
    return isNegated;
  }
}
