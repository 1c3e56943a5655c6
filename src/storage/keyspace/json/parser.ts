/** Checks JSON from outside (RFC 8259), and converts it to the canonical form of text.ts. */
import { isUtf8 } from 'node:buffer';
import { INT64_MIN } from '../commands/arguments.ts';
import { JSON_BYTES_MAX, JSON_DEPTH_MAX } from '../limits.ts';
import { arrayText, endOfString, floatText, JsonError, objectText, quoted } from './text.ts';

export const TOO_DEEP = `recursion limit exceeded: a JSON document has at most ${JSON_DEPTH_MAX} levels`;
export const TOO_LARGE = `the JSON document exceeds the limit of ${JSON_BYTES_MAX / 2 ** 20} MiB`;

export const UINT64_MAX = 2n ** 64n - 1n;
const INTEGER_LENGTH_MAX = 20;
const SCALAR = /true|false|null|-?(?:0|[1-9]\d*)(\.\d+)?([eE][+-]?\d+)?/y;
/** A backslash or a control character. */
const SPECIAL = /[^ -[\]-\xff]/;

export interface ParsedJson {
  readonly text: string;
  /** The levels of arrays and objects; 0 for other values. */
  readonly depth: number;
}

/** @param onValue called for each value, so that the caller can keep time. @throws JsonError */
export function parseJson(bytes: Buffer, onValue: () => unknown = () => undefined): ParsedJson {
  if (bytes.length > JSON_BYTES_MAX) throw new JsonError(TOO_LARGE);
  if (!isUtf8(bytes)) throw new JsonError('JSON must be valid UTF-8');
  return new Parser(bytes.toString('latin1'), onValue).parse();
}

class Parser {
  readonly #source: string;
  readonly #onValue: () => unknown;
  #at = 0;
  #depth = 0;

  constructor(source: string, onValue: () => unknown) {
    this.#source = source;
    this.#onValue = onValue;
  }

  parse(): ParsedJson {
    const text = this.#value(0);
    if (this.#peek() !== '') throw this.#error('trailing characters');
    return { text, depth: this.#depth };
  }

  /** Skips white space. Empty at the end. */
  #peek(): string {
    for (; ; this.#at += 1) {
      const next = this.#source.charAt(this.#at);
      if (next !== ' ' && next !== '\n' && next !== '\r' && next !== '\t') return next;
    }
  }

  #take(character: string): boolean {
    if (this.#peek() !== character) return false;
    this.#at += 1;
    return true;
  }

  #value(depth: number): string {
    this.#onValue();
    const first = this.#peek();
    if (first === '"') return this.#string();
    if (first !== '[' && first !== '{') return this.#scalar();
    if (depth === JSON_DEPTH_MAX) throw new JsonError(TOO_DEEP);
    this.#depth = Math.max(this.#depth, depth + 1);
    this.#at += 1;
    return first === '[' ? this.#array(depth + 1) : this.#object(depth + 1);
  }

  #array(depth: number): string {
    if (this.#take(']')) return '[]';
    const elements: string[] = [];
    do elements.push(this.#value(depth));
    while (this.#take(','));
    if (!this.#take(']')) throw this.#error('expected `,` or `]`');
    return arrayText(elements);
  }

  #object(depth: number): string {
    if (this.#take('}')) return '{}';
    const members = new Map<string, string>();
    do {
      if (this.#peek() !== '"') throw this.#error('key must be a string');
      const name = this.#string();
      if (!this.#take(':')) throw this.#error('expected `:`');
      members.set(name, this.#value(depth));
    } while (this.#take(','));
    if (!this.#take('}')) throw this.#error('expected `,` or `}`');
    return objectText(members);
  }

  #string(): string {
    const end = endOfString(this.#source, this.#at);
    if (end > this.#source.length) throw this.#error('unterminated string');
    const text = this.#source.slice(this.#at, end);
    const canonical = SPECIAL.test(text) ? quoted(this.#unescaped(text)) : text;
    this.#at = end;
    return canonical;
  }

  #unescaped(text: string): string {
    let unicode: string;
    try {
      unicode = JSON.parse(Buffer.from(text, 'latin1').toString()) as string;
    } catch {
      throw this.#error('invalid escape or control character in the string');
    }
    if (/\p{Surrogate}/u.test(unicode)) throw this.#error('lone surrogate in the string');
    return unicode;
  }

  #scalar(): string {
    SCALAR.lastIndex = this.#at;
    const [text, fraction, exponent] = SCALAR.exec(this.#source) ?? [];
    if (text === undefined) throw this.#error('expected value');
    const isExact = (fraction ?? exponent) === undefined && text !== '-0' && fitsInteger(text);
    if (!isExact && !Number.isFinite(Number(text))) throw this.#error('number out of range');
    this.#at += text.length;
    return isExact ? text : floatText(Number(text));
  }

  #error(problem: string): JsonError {
    let [line, lineStart] = [1, 0];
    for (let at = 0; at < this.#at; at += 1) if (this.#source.charAt(at) === '\n') [line, lineStart] = [line + 1, at + 1];
    return new JsonError(`${problem} at line ${line} column ${this.#at - lineStart + 1}`);
  }
}

function fitsInteger(text: string): boolean {
  if (text.length < INTEGER_LENGTH_MAX - 1) return true;
  return text.length <= INTEGER_LENGTH_MAX && BigInt(text) >= INT64_MIN && BigInt(text) <= UINT64_MAX;
}
