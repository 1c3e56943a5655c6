/** Matches Lua's patterns (Reference Manual, section 5.4.1) by backtracking. A mistake in a pattern is found when matching reaches it. */
import { libraryError } from '../language/errors.ts';
import { interned, substring } from '../language/memory.ts';
import { beforeZeroByte } from '../language/numbers.ts';
import { charge } from '../language/run-state.ts';
import type { Value } from '../language/values.ts';
import { CARET, codeAt, DIGIT_0, DOLLAR, DOT, isDigit, LEFT_BRACKET, LEFT_PARENTHESIS, LETTER_B, LETTER_F } from './codes.ts';
import { MINUS, PERCENT, PLUS, QUESTION_MARK, RIGHT_BRACKET, RIGHT_PARENTHESIS, STAR } from './codes.ts';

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

/** Where each capture of the last match begins and ends. Matching calls no Lua, and its captures are read before the next one. */
const [starts, ends] = [new Int32Array(CAPTURES_MAX), new Int32Array(CAPTURES_MAX)];

const [CACHED_PATTERNS_MAX, CACHED_PATTERN_BYTES_MAX] = [256, 256];
const cachedPatterns = new Map<string, Pattern>();
/** Sets up to this length cost no steps of their own, so a table can stand in for them (rule S16). */
const SHORT_SET_BYTES = 32;
/** Filling a table takes as long as this many tests. */
const TESTS_PER_TABLE = 256;
const TABLE_POSITION_MAX = 64;

/** Loops mostly repeat one. */
let last: Pattern | undefined;

interface Pattern {
  readonly text: string;
  /** Up to a zero byte, and then that byte. V8 reads them much faster than those of a string. */
  readonly bytes: Uint8Array;
  /** By the position of a set that is often repeated: whether it has each byte. */
  readonly tables: (Uint8Array | undefined)[];
  /** Of bytes against sets, since the last table was filled. */
  tests: number;
}

function patternOf(pattern: string): Pattern {
  if (pattern === last?.text) return last;
  const isShort = pattern.length <= CACHED_PATTERN_BYTES_MAX;
  const known = isShort ? cachedPatterns.get(pattern) : undefined;
  if (known) return (last = known);
  // A part of a longer string would keep that in memory.
  const text = isShort ? interned(pattern) : pattern;
  const parsed = { text, bytes: Buffer.from(`${beforeZeroByte(pattern)}\0`, 'latin1'), tables: [], tests: 0 };
  if (cachedPatterns.size === CACHED_PATTERNS_MAX) cachedPatterns.clear();
  if (isShort) cachedPatterns.set(text, parsed);
  return parsed;
}

export class Matcher {
  readonly text: string;
  readonly #pattern: Uint8Array;
  readonly #parsed: Pattern;
  #captures = 0;

  constructor(text: string, pattern: string) {
    this.text = text;
    this.#parsed = patternOf(pattern);
    this.#pattern = this.#parsed.bytes;
  }

  /** The first position from `start` on at which a match may begin. It costs the steps of trying each position before. */
  skipFrom(start: number): number {
    const { text } = this;
    const pattern = this.#pattern;
    const letter = pattern[0] === PERCENT ? (pattern[1] ?? 0) : 0;
    if (letter === 0 || letter === LETTER_B || letter === LETTER_F || isDigit(letter)) return start;
    const repetition = pattern[2];
    if (repetition === STAR || repetition === MINUS || repetition === QUESTION_MARK) return start;
    let at = start;
    while (at < text.length && ESCAPED[256 * letter + text.charCodeAt(at)] === 0) at += 1;
    charge(at - start);
    return at;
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
    const from = starts[number] ?? 0;
    const to = ends[number] ?? 0;
    if (to === OPEN) throw libraryError('unfinished capture');
    return to === POSITION ? from + 1 : substring(this.text, from, to);
  }

  /** @param countMin 1 to get the whole match if there are no captures */
  captures(start: number, end: number, countMin: number): Value[] {
    if (this.#captures === 0 && countMin === 0) return [];
    const values = new Array<Value>(Math.max(1, this.#captures));
    for (let number = 0; number < values.length; number += 1) values[number] = this.capture(number, start, end);
    return values;
  }

  #match(start: number, from: number, depth: number): number {
    const { text } = this;
    const pattern = this.#pattern;
    if (depth > DEPTH_MAX) throw libraryError('pattern too complex');
    for (let at = start, item = from; at !== NO_MATCH;) {
      const symbol = pattern[item] ?? 0;
      if (symbol === 0) return at;
      charge(1);
      const next = pattern[item + 1] ?? 0;
      if (symbol === LEFT_PARENTHESIS)
        return next === RIGHT_PARENTHESIS ? this.#open(at, item + 2, POSITION, depth) : this.#open(at, item + 1, OPEN, depth);
      if (symbol === RIGHT_PARENTHESIS) return this.#close(at, item + 1, depth);
      if (symbol === DOLLAR && next === 0) return at === text.length ? at : NO_MATCH;
      if (symbol === PERCENT && next === LETTER_B) {
        at = this.#balanced(at, item + 2);
        item += 4;
      } else if (symbol === PERCENT && isDigit(next)) {
        at = this.#repeated(at, next - DIGIT_0 - 1);
        item += 2;
      } else if (symbol === PERCENT && next === LETTER_F) {
        if ((pattern[item + 2] ?? 0) !== LEFT_BRACKET) throw libraryError("missing '[' after '%f' in pattern");
        const end = this.#setEnd(item + 2);
        if (!this.#isFrontier(at, item + 2, end)) return NO_MATCH;
        item = end;
      } else {
        if (symbol === PERCENT && next === 0) throw libraryError("malformed pattern (ends with '%')");
        const end = symbol === LEFT_BRACKET ? this.#setEnd(item) : symbol === PERCENT ? item + 2 : item + 1;
        const repetition = pattern[end] ?? 0;
        if (repetition === STAR || repetition === PLUS) return this.#longest(at, repetition === PLUS ? 1 : 0, item, end, depth);
        if (repetition === MINUS) return this.#shortest(at, item, end, depth);
        const isMatch = this.#isInClass(at, item, end);
        if (repetition === QUESTION_MARK) {
          const found = isMatch ? this.#match(at + 1, end + 1, depth + 1) : NO_MATCH;
          if (found !== NO_MATCH) return found;
        } else at = isMatch ? at + 1 : NO_MATCH;
        item = repetition === QUESTION_MARK ? end + 1 : end;
      }
    }
    return NO_MATCH;
  }

  #isFrontier(at: number, item: number, end: number): boolean {
    const { text } = this;
    return !this.#isInSet(at === 0 ? 0 : text.charCodeAt(at - 1), item, end) && this.#isInSet(codeAt(text, at), item, end);
  }

  /** The first position from `start` on whose byte isn't in the class. */
  #endOfRun(start: number, item: number, end: number): number {
    const { text } = this;
    const pattern = this.#pattern;
    const { length } = text;
    const symbol = pattern[item] ?? 0;
    let at = start;
    if (symbol === DOT) return length;
    if (symbol === PERCENT) {
      const row = 256 * (pattern[item + 1] ?? 0);
      while (at < length && ESCAPED[row + text.charCodeAt(at)] === 1) at += 1;
    } else if (symbol === LEFT_BRACKET) return this.#endOfSetRun(start, item, end);
    else while (at < length && text.charCodeAt(at) === symbol) at += 1;
    return at;
  }

  #endOfSetRun(start: number, item: number, end: number): number {
    const { text } = this;
    const parsed = this.#parsed;
    const table = parsed.tables[item];
    let at = start;
    if (table) {
      while (at < text.length && table[text.charCodeAt(at)] === 1) at += 1;
      return at;
    }
    while (at < text.length && this.#isInSet(text.charCodeAt(at), item, end)) at += 1;
    if (item < TABLE_POSITION_MAX && end - item <= SHORT_SET_BYTES && (parsed.tests += at - start) > TESTS_PER_TABLE)
      this.#fillTable(item, end);
    return at;
  }

  #fillTable(item: number, end: number): void {
    this.#parsed.tables[item] = new Uint8Array(256).map((_, byte) => Number(this.#isInSet(byte, item, end)));
    this.#parsed.tests = 0;
  }

  #longest(start: number, countMin: number, item: number, end: number, depth: number): number {
    let at = this.#endOfRun(start, item, end);
    charge((at - start) >> 1);
    if (this.#pattern[end + 1] === 0 && depth < DEPTH_MAX) return at >= start + countMin ? at : NO_MATCH;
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
    starts[this.#captures] = at;
    ends[this.#captures++] = end;
    const found = this.#match(at, item, depth + 1);
    if (found === NO_MATCH) this.#captures -= 1;
    return found;
  }

  #close(at: number, item: number, depth: number): number {
    let number = this.#captures - 1;
    while (number >= 0 && ends[number] !== OPEN) number -= 1;
    if (number < 0) throw libraryError('invalid pattern capture');
    ends[number] = at;
    const found = this.#match(at, item, depth + 1);
    if (found === NO_MATCH) ends[number] = OPEN;
    return found;
  }

  #repeated(at: number, number: number): number {
    const [from = 0, to = OPEN] = number < this.#captures ? [starts[number], ends[number]] : [];
    if (to === OPEN) throw libraryError('invalid capture index');
    if (to === POSITION) return NO_MATCH;
    charge((to - from) >> 6);
    return this.text.startsWith(this.text.slice(from, to), at) ? at + to - from : NO_MATCH;
  }

  #balanced(start: number, item: number): number {
    const { text } = this;
    const opening = this.#pattern[item];
    const closing = this.#pattern[item + 1] ?? 0;
    if (closing === 0) throw libraryError('unbalanced pattern');
    if (codeAt(text, start) !== opening) return NO_MATCH;
    let at = start;
    for (let open = 1; open > 0 && ++at < text.length;)
      open += text.charCodeAt(at) === closing ? -1 : text.charCodeAt(at) === opening ? 1 : 0;
    charge((at - start) >> 2);
    return at < text.length ? at + 1 : NO_MATCH;
  }

  /** The position after the set at `item`. */
  #setEnd(item: number): number {
    const pattern = this.#pattern;
    // The first member can be a closing bracket.
    let at = (pattern[item + 1] ?? 0) === CARET ? item + 2 : item + 1;
    do {
      if ((pattern[at] ?? 0) === 0) throw libraryError("malformed pattern (missing ']')");
      at += (pattern[at] ?? 0) === PERCENT ? 2 : 1;
    } while ((pattern[at] ?? 0) !== RIGHT_BRACKET);
    if (at - item > 32) charge((at - item) >> 4);
    return at + 1;
  }

  #isInClass(at: number, item: number, end: number): boolean {
    if (at >= this.text.length) return false;
    const byte = this.text.charCodeAt(at);
    const symbol = this.#pattern[item] ?? 0;
    if (symbol === PERCENT) return ESCAPED[256 * (this.#pattern[item + 1] ?? 0) + byte] === 1;
    return symbol === LEFT_BRACKET ? this.#isInSet(byte, item, end) : symbol === DOT || symbol === byte;
  }

  #isInSet(byte: number, item: number, end: number): boolean {
    const pattern = this.#pattern;
    const isNegated = (pattern[item + 1] ?? 0) === CARET;
    for (let at = isNegated ? item + 2 : item + 1; at < end - 1; at += 1) {
      const code = pattern[at] ?? 0;
      let isMember = code === byte;
      if (code === PERCENT) isMember = ESCAPED[256 * (pattern[++at] ?? 0) + byte] === 1;
      else if (at + 2 < end - 1 && (pattern[at + 1] ?? 0) === MINUS) {
        at += 2;
        isMember = code <= byte && byte <= (pattern[at] ?? 0);
      }
      if (isMember) return !isNegated;
      if (((at - item) & 31) === 0) charge(1);
    }
    return isNegated;
  }
}
