/** Parses JSONPath, and the older paths without `$`, which select one value and fail if there is none. */
import { isUtf8 } from 'node:buffer';
import { parseJson } from '../../../storage/keyspace/json/parser.ts';
import { JsonError, quoted } from '../../../storage/keyspace/json/text.ts';
import { JSON_FILTER_DEPTH_MAX, JSON_PATH_BYTES_MAX } from '../../../storage/keyspace/limits.ts';

export type Selector =
  | { readonly type: 'all' }
  /** A name, or an index that may count from the end. */
  | { readonly type: 'child'; readonly step: string | number }
  | { readonly type: 'slice'; readonly start: number; readonly end: number; readonly stride: number }
  | { readonly type: 'filter'; readonly test: Test };

export interface Segment {
  /** With `..`, the selectors also apply to all descendants. */
  readonly isRecursive: boolean;
  readonly selectors: readonly Selector[];
}

/** Canonical JSON, or a path from the root or from the tested value. */
export type Operand = string | { readonly isFromRoot: boolean; readonly segments: readonly Segment[] };

const OPERATORS = ['==', '!=', '<=', '>=', '=~', '<', '>'] as const;
export type Operator = (typeof OPERATORS)[number];

export type Test =
  | { readonly type: 'any' | 'every'; readonly tests: readonly Test[] }
  | { readonly type: 'not'; readonly test: Test }
  | { readonly type: 'exists'; readonly operand: Operand }
  | { readonly type: 'compare'; readonly operator: Operator; readonly left: Operand; readonly right: Operand };

export interface Path {
  /** As the client sent it. */
  readonly source: string;
  readonly isLegacy: boolean;
  readonly segments: readonly Segment[];
}

const NAME = /[^\s.[\]()<>=!&|,'"*?~]+/y;
const INTEGER = /-?\d+/y;
const STRING = /"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'/sy;
const LITERAL = /true|false|null|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?/y;
const ESCAPES: Readonly<Record<string, string>> = { '"': '"', "'": "'", '\\': '\\', n: '\n', r: '\r', t: '\t' };

/** @param bytes the root by default. @throws JsonError */
export function parsePath(bytes: Buffer | undefined): Path {
  if (bytes && bytes.length > JSON_PATH_BYTES_MAX)
    throw new JsonError(`a path exceeds the limit of ${JSON_PATH_BYTES_MAX} bytes`);
  if (bytes && !isUtf8(bytes)) throw new JsonError('a path must be valid UTF-8');
  const source = bytes?.toString() ?? '.';
  const isLegacy = !/^\$($|[.[])/.test(source);
  return { source, isLegacy, segments: source === '.' ? [] : new PathParser(source).parse(isLegacy) };
}

class PathParser {
  readonly #source: string;
  #at = 0;
  #depth = 0;

  constructor(source: string) {
    this.#source = source;
  }

  parse(isLegacy: boolean): readonly Segment[] {
    if (!isLegacy) this.#expect('$');
    const first = isLegacy && !/^[.[]/.test(this.#source) ? [{ isRecursive: false, selectors: [this.#name()] }] : [];
    const segments = [...first, ...this.#segments()];
    if (this.#at < this.#source.length) throw this.#error('`.` or `[`');
    return segments;
  }

  #segments(): readonly Segment[] {
    const segments: Segment[] = [];
    for (;;) {
      const isRecursive = this.#take('..');
      const hasDot = isRecursive || this.#take('.');
      if (this.#take('[')) {
        segments.push({ isRecursive, selectors: this.#separated(',', () => this.#selector()) });
        this.#expect(']');
      } else if (hasDot) segments.push({ isRecursive, selectors: [this.#name()] });
      else return segments;
    }
  }

  #name(): Selector {
    if (this.#take('*')) return { type: 'all' };
    const name = this.#match(NAME);
    if (name === null) throw this.#error('a name');
    return { type: 'child', step: quoted(name) };
  }

  #selector(): Selector {
    if (this.#take('*')) return { type: 'all' };
    if (this.#take('?')) return { type: 'filter', test: this.#test() };
    const name = this.#string();
    if (name !== null) return { type: 'child', step: name };
    const start = this.#match(INTEGER);
    if (!this.#take(':')) {
      if (start === null) throw this.#error('a quoted name, an index, a slice, `*` or a filter');
      return { type: 'child', step: Number(start) + 0 };
    }
    const end = Number(this.#match(INTEGER) ?? Infinity);
    const stride = Number((this.#take(':') ? this.#match(INTEGER) : null) ?? 1);
    if (stride < 1) throw this.#error('a positive step');
    return { type: 'slice', start: Number(start ?? 0), end, stride };
  }

  #test(): Test {
    const every = (): Test => ({ type: 'every', tests: this.#separated('&&', () => this.#nested()) });
    return { type: 'any', tests: this.#separated('||', every) };
  }

  #nested(): Test {
    if (++this.#depth > JSON_FILTER_DEPTH_MAX) throw new JsonError(`a filter has at most ${JSON_FILTER_DEPTH_MAX} levels`);
    const test = this.#condition();
    this.#depth -= 1;
    return test;
  }

  #condition(): Test {
    if (this.#take('!')) return { type: 'not', test: this.#nested() };
    if (this.#take('(')) {
      const test = this.#test();
      this.#expect(')');
      return test;
    }
    const left = this.#operand();
    const operator = OPERATORS.find((each) => this.#take(each));
    return operator ? { type: 'compare', operator, left, right: this.#operand() } : { type: 'exists', operand: left };
  }

  #operand(): Operand {
    const isFromRoot = this.#take('$');
    if (isFromRoot || this.#take('@')) return { isFromRoot, segments: this.#segments() };
    const text = this.#string();
    if (text !== null) return text;
    const literal = this.#match(LITERAL);
    if (literal === null) throw this.#error('`@`, `$`, a string, a number, true, false or null');
    return parseJson(Buffer.from(literal)).text;
  }

  /** Other escapes stay as they are, for regular expressions. */
  #string(): string | null {
    const text = this.#match(STRING)?.slice(1, -1);
    if (text === undefined) return null;
    const unescape = (all: string, code: string): string =>
      code.length > 1 ? String.fromCharCode(Number.parseInt(code.slice(1), 16)) : (ESCAPES[code] ?? all);
    return quoted(text.replaceAll(/\\(u[0-9a-fA-F]{4}|.)/gs, unescape));
  }

  #separated<Item>(separator: string, read: () => Item): readonly Item[] {
    const items = [read()];
    while (this.#take(separator)) items.push(read());
    return items;
  }

  #skipSpaces(): void {
    while (this.#source.charAt(this.#at) === ' ') this.#at += 1;
  }

  #take(token: string): boolean {
    this.#skipSpaces();
    if (!this.#source.startsWith(token, this.#at)) return false;
    this.#at += token.length;
    return true;
  }

  #match(pattern: RegExp): string | null {
    this.#skipSpaces();
    pattern.lastIndex = this.#at;
    const text = pattern.exec(this.#source)?.[0] ?? null;
    this.#at += text?.length ?? 0;
    return text;
  }

  #expect(token: string): void {
    if (!this.#take(token)) throw this.#error(`\`${token}\``);
  }

  #error(expected: string): JsonError {
    return new JsonError(`invalid JSON path: expected ${expected} at position ${this.#at + 1}`);
  }
}
