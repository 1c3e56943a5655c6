/** `cjson.decode`. Its messages name tokens as Lua CJSON does. */
import { libraryError } from '../language/errors.ts';
import type { LuaError } from '../language/errors.ts';
import { substring, TextBuilder } from '../language/memory.ts';
import { leadingNumber } from '../language/numbers.ts';
import { charge } from '../language/run-state.ts';
import { Table } from '../language/table.ts';
import type { Value } from '../language/values.ts';
import { BACKSLASH, codeAt, COLON, COMMA, DIGIT_0, DOT, isDigit, MINUS, QUOTE } from './codes.ts';
import { JSON_DEPTH_MAX, JSON_NULL } from './json-encoder.ts';

export interface DecoderSettings {
  decodeDepthMax: number;
  /** 1 also accepts what only C takes for a number, such as `+1`, `0x1f`, `007` and `inf`. */
  decodesInvalid: number;
}

const PUNCTUATION_NAMES: Readonly<Record<string, string>> = {
  ...{ '{': 'T_OBJ_BEGIN', '}': 'T_OBJ_END', '[': 'T_ARR_BEGIN', ']': 'T_ARR_END' },
  ...{ ':': 'T_COLON', ',': 'T_COMMA', '\0': 'T_END' },
};
/** By the code of the character. */
const PUNCTUATION = Array.from({ length: 256 }, (_, code) => PUNCTUATION_NAMES[String.fromCharCode(code)]);
/** A number with this many digits is exact, and so is its power of ten. Their quotient is then rounded correctly. */
const EXACT_DIGITS_MAX = 15;
const LITERALS = [
  ['true', 'T_BOOLEAN', true],
  ['false', 'T_BOOLEAN', false],
  ['null', 'T_NULL', JSON_NULL],
] as const;
const ESCAPES: Readonly<Record<string, string>> = { '"': '"', '\\': '\\', '/': '/', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t' };
const UNICODE_ESCAPE = /\\u(?:(d[89ab][\da-f]{2})\\u(d[c-f][\da-f]{2})|(?!d[89a-f])([\da-f]{4}))/iy;
const NUMBER_LIKE = /[-+.\w()]*/y;
const INVALID_NUMBER = /^(?:\+|-?(?:0[x\d]|inf|nan))/i;

export class JsonDecoder {
  readonly #text: string;
  readonly #settings: DecoderSettings;
  #at = 0;
  /** The last token: its name or what is wrong with it, where it begins, and its value if it has one. */
  #kind = '';
  #start = 0;
  #value: Value;

  constructor(text: string, settings: DecoderSettings) {
    this.#text = text;
    this.#settings = settings;
  }

  decode(): Value {
    if (this.#text.length >= 2 && this.#text.slice(0, 2).includes('\0'))
      throw libraryError('JSON parser does not support UTF-16 or UTF-32');
    charge(this.#text.length >> 2);
    this.#advance();
    const value = this.#valueOfToken(0);
    if (this.#advance() !== 'T_END') throw this.#unexpected('the end');
    return value;
  }

  #unexpected(expected: string): LuaError {
    return libraryError(`Expected ${expected} but found ${this.#kind} at character ${this.#start + 1}`);
  }

  #valueOfToken(depth: number): Value {
    if (this.#value !== undefined) return this.#value;
    const isObject = this.#kind === 'T_OBJ_BEGIN';
    if (!isObject && this.#kind !== 'T_ARR_BEGIN') throw this.#unexpected('value');
    if (depth >= Math.min(this.#settings.decodeDepthMax, JSON_DEPTH_MAX))
      throw libraryError(`Found too many nested data structures (${depth + 1}) at character ${this.#at}`);
    const table = new Table();
    const end = isObject ? 'T_OBJ_END' : 'T_ARR_END';
    if (this.#advance() === end) return table;
    for (let position = 1; ; position += 1) {
      table.set(isObject ? this.#key() : position, this.#valueOfToken(depth + 1));
      const next = this.#skip(COMMA) ? 'T_COMMA' : this.#advance();
      if (next === end) return table;
      if (next !== 'T_COMMA') throw this.#unexpected(`comma or ${isObject ? 'object' : 'array'} end`);
      this.#advance();
    }
  }

  #key(): string {
    const key = this.#value;
    if (typeof key !== 'string') throw this.#unexpected('object key string');
    if (!this.#skip(COLON) && this.#advance() !== 'T_COLON') throw this.#unexpected('colon');
    this.#advance();
    return key;
  }

  /** Faster than a token, if no space comes first. */
  #skip(code: number): boolean {
    const isThere = codeAt(this.#text, this.#at) === code;
    if (isThere) this.#at += 1;
    return isThere;
  }

  #advance(): string {
    const text = this.#text;
    let at = this.#at;
    let first = codeAt(text, at);
    while (first === 32 || first === 10 || first === 13 || first === 9) first = codeAt(text, ++at);
    this.#start = this.#at = at;
    this.#value = undefined;
    const punctuation = PUNCTUATION[first];
    if (punctuation !== undefined) this.#at += 1;
    return (this.#kind = punctuation ?? (first === QUOTE ? this.#string() : this.#word(first)));
  }

  /** Reads a short number without an exponent, unless something unusual follows. Otherwise it reads nothing. */
  #plainNumber(isNegative: boolean): boolean {
    const text = this.#text;
    const start = isNegative ? this.#at + 1 : this.#at;
    let at = start;
    let digits = 0;
    let scale = 1;
    let code = codeAt(text, at);
    for (; isDigit(code); code = codeAt(text, ++at)) digits = 10 * digits + code - DIGIT_0;
    if (at === start || (at > start + 1 && text.charCodeAt(start) === DIGIT_0)) return false;
    if (code === DOT) {
      for (code = codeAt(text, ++at); isDigit(code); code = codeAt(text, ++at)) {
        digits = 10 * digits + code - DIGIT_0;
        scale *= 10;
      }
    }
    if (at - start > EXACT_DIGITS_MAX || (code > 32 && PUNCTUATION[code] === undefined)) return false;
    this.#at = at;
    this.#value = (isNegative ? -digits : digits) / scale;
    return true;
  }

  #word(first: number): string {
    const isNumber = first === MINUS || isDigit(first);
    if (isNumber && this.#plainNumber(first === MINUS)) return 'T_NUMBER';
    const literal = isNumber ? undefined : literalAt(this.#text, this.#at);
    if (literal) {
      this.#at += literal[0].length;
      this.#value = literal[2];
      return literal[1];
    }
    NUMBER_LIKE.lastIndex = this.#at;
    const [word = ''] = NUMBER_LIKE.exec(this.#text) ?? [];
    const isAllowed = this.#settings.decodesInvalid === 1;
    if (!isNumber && !(isAllowed && INVALID_NUMBER.test(word))) return 'invalid token';
    const found = isAllowed || !INVALID_NUMBER.test(word) ? leadingNumber(word) : undefined;
    if (!found) return 'invalid number';
    this.#at += found.length;
    this.#value = found.value;
    return 'T_NUMBER';
  }

  #string(): string {
    const text = this.#text;
    let unescaped: TextBuilder | undefined;
    let copied = this.#at + 1;
    let at = copied;
    for (let code = text.charCodeAt(at); code !== QUOTE; code = text.charCodeAt(at)) {
      if (code !== BACKSLASH && code > 0) {
        at += 1;
        continue;
      }
      this.#start = at;
      if (code !== BACKSLASH) return 'unexpected end of string';
      const isUnicode = text[at + 1] === 'u';
      const character = isUnicode ? unicodeAt(text, at) : ESCAPES[text.charAt(at + 1)];
      if (character === undefined) return isUnicode ? 'invalid unicode escape code' : 'invalid escape code';
      (unescaped ??= new TextBuilder()).add(text.slice(copied, at) + character);
      copied = at = isUnicode ? UNICODE_ESCAPE.lastIndex : at + 2;
    }
    unescaped?.add(text.slice(copied, at));
    this.#value = unescaped?.text() ?? substring(text, copied, at);
    this.#start = this.#at;
    this.#at = at + 1;
    return 'T_STRING';
  }
}

function literalAt(text: string, at: number): (typeof LITERALS)[number] | undefined {
  return LITERALS.find(([word]) => text.startsWith(word, at));
}

/** The bytes of a character in UTF-8. */
function unicodeAt(text: string, at: number): string | undefined {
  UNICODE_ESCAPE.lastIndex = at;
  const [all, high, low, single] = UNICODE_ESCAPE.exec(text) ?? [];
  if (all === undefined || all.includes('U')) return undefined;
  const units = (single === undefined ? [high, low] : [single]).map((unit) => Number.parseInt(unit ?? '', 16));
  return Buffer.from(String.fromCharCode(...units), 'utf8').toString('latin1');
}
