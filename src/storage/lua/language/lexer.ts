/** Splits Lua source into tokens (Lua 5.1 Reference Manual, section 2.1). Each character of the source is one byte. */
import { parseNumber } from './numbers.ts';

/** A mistake in the source. The message has the place. */
export class LuaSyntaxError extends Error {
  override readonly name = 'LuaSyntaxError';
  readonly code = 'LUA_SYNTAX';
}

export interface Token {
  /** A keyword, an operator, any other character, or `<name>`, `<string>`, `<number>` or `<eof>`. */
  readonly kind: string;
  /** As error messages show it. */
  readonly text: string;
  readonly value?: string | number;
}

const KEYWORDS = new Set(
  'and break do else elseif end false for function if in local nil not or repeat return then true until while'.split(' '),
);
const ESCAPES: ReadonlyMap<string, string> = new Map(
  Object.entries({ a: '\x07', b: '\b', f: '\f', n: '\n', r: '\r', t: '\t', v: '\v' }),
);
const END: Token = { kind: '<eof>', text: '<eof>' };

const NAME = /[A-Za-z_]\w*/y;
const NUMBER = /\.?\d[\d.]*(?:[eE][-+]?)?\w*/y;
const OPERATOR = /\.\.\.?|[=<>~]=/y;
const BRACKET = /\[=*\[?/y;
const REST_OF_LINE = /[^\n\r]*/y;
const PLAIN_TEXT = /[^\n\r\\'"]*/y;
const PLAIN_LONG_TEXT = /[^\n\r[\]]*/y;
const DECIMAL_ESCAPE = /\d{1,3}/y;

export class Lexer {
  /** The line in which the last token that was read ends. */
  line = 1;
  readonly #source: string;
  readonly #chunkName: string;
  #at = 0;

  constructor(source: string, chunkName: string) {
    this.#source = source;
    this.#chunkName = chunkName;
  }

  /** @param near the text of a token. Messages end at a zero byte, as they do in Redis. */
  error(message: string, near?: string): LuaSyntaxError {
    const place = near === undefined ? '' : ` near '${near.split('\0', 1)[0]}'`;
    return new LuaSyntaxError(`${this.#chunkName}:${this.line}: ${message}${place}`);
  }

  next(): Token {
    this.#skipSpaceAndComments();
    const first = this.#source[this.#at];
    if (first === undefined) return END;
    if (first === '"' || first === "'") return this.#quotedString(first);
    const name = this.#take(NAME);
    if (name !== '') return { kind: KEYWORDS.has(name) ? name : '<name>', text: name };
    const number = this.#take(NUMBER);
    if (number !== '') {
      const value = parseNumber(number);
      if (value === undefined) throw this.error('malformed number', number);
      return { kind: '<number>', text: number, value };
    }
    const bracket = this.#take(BRACKET);
    if (isLongBracket(bracket)) {
      const value = this.#longText(bracket, 'string');
      return { kind: '<string>', text: bracket + value + bracket.replaceAll('[', ']'), value };
    }
    if (bracket.length > 1) throw this.error('invalid long string delimiter', bracket);
    const operator = bracket || this.#take(OPERATOR);
    if (operator !== '') return { kind: operator, text: operator };
    this.#at += 1;
    return { kind: first, text: first < ' ' || first === '\x7f' ? `char(${first.charCodeAt(0)})` : first };
  }

  #take(pattern: RegExp): string {
    pattern.lastIndex = this.#at;
    return pattern.test(this.#source) ? this.#source.slice(this.#at, (this.#at = pattern.lastIndex)) : '';
  }

  /** A line ends with CR, LF, or both in either order. */
  #takeLineEnd(): boolean {
    const first = this.#source[this.#at];
    if (first !== '\n' && first !== '\r') return false;
    this.#at += this.#source[this.#at + 1] === (first === '\n' ? '\r' : '\n') ? 2 : 1;
    this.line += 1;
    return true;
  }

  #skipSpaceAndComments(): void {
    for (;;) {
      const first = this.#source[this.#at];
      if (first === ' ' || first === '\t' || first === '\v' || first === '\f') this.#at += 1;
      else if (first === '-' && this.#source[this.#at + 1] === '-') {
        this.#at += 2;
        const bracket = this.#take(BRACKET);
        if (isLongBracket(bracket)) this.#longText(bracket, 'comment');
        else this.#take(REST_OF_LINE);
      } else if (!this.#takeLineEnd()) return;
    }
  }

  #longText(opening: string, what: 'string' | 'comment'): string {
    const closing = opening.replaceAll('[', ']');
    const parts: string[] = [];
    this.#takeLineEnd();
    for (;;) {
      parts.push(this.#take(PLAIN_LONG_TEXT));
      if (this.#at === this.#source.length) throw this.error(`unfinished long ${what}`, END.text);
      if (this.#source.startsWith(closing, this.#at)) break;
      if (opening === '[[' && this.#source.startsWith(opening, this.#at))
        throw this.error('nesting of [[...]] is deprecated', '[');
      parts.push(this.#takeLineEnd() ? '\n' : this.#source.charAt(this.#at++));
    }
    this.#at += closing.length;
    return parts.join('');
  }

  #quotedString(quote: string): Token {
    const parts: string[] = [];
    this.#at += 1;
    for (;;) {
      parts.push(this.#take(PLAIN_TEXT));
      const next = this.#source[this.#at];
      if (next === undefined) throw this.error('unfinished string', END.text);
      if (next === '\n' || next === '\r') throw this.error('unfinished string', quote + parts.join(''));
      this.#at += 1;
      if (next === quote) break;
      const character = next === '\\' ? this.#escaped() : next;
      if (character === null) throw this.error('escape sequence too large', quote + parts.join(''));
      parts.push(character);
    }
    const value = parts.join('');
    return { kind: '<string>', text: quote + value + quote, value };
  }

  /** Null if it is a number above 255. */
  #escaped(): string | null {
    if (this.#takeLineEnd()) return '\n';
    const digits = this.#take(DECIMAL_ESCAPE);
    if (digits !== '') return Number(digits) > 255 ? null : String.fromCharCode(Number(digits));
    const character = this.#source.charAt(this.#at);
    this.#at += character.length;
    return ESCAPES.get(character) ?? character;
  }
}

function isLongBracket(text: string): boolean {
  return text.length > 1 && text.endsWith('[');
}
