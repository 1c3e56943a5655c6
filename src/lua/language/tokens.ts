/** The tokens of a source as the parser consumes them, with the errors for unexpected ones. */
import { Lexer } from './lexer.ts';
import type { LuaSyntaxError, Token } from './lexer.ts';

export class Tokens {
  current: Token;
  /** The line of the token that was consumed last. */
  lastLine = 1;
  count = 0;
  readonly lexer: Lexer;
  #ahead: Token | undefined;

  constructor(source: string, chunkName: string) {
    this.lexer = new Lexer(source, chunkName);
    this.current = this.lexer.next();
  }

  get line(): number {
    return this.lexer.line;
  }

  is(kind: string): boolean {
    return this.current.kind === kind;
  }

  isFollowedBy(kind: string): boolean {
    return (this.#ahead ??= this.lexer.next()).kind === kind;
  }

  take(): Token {
    const taken = this.current;
    this.lastLine = this.line;
    this.count += 1;
    this.current = this.#ahead ?? this.lexer.next();
    this.#ahead = undefined;
    return taken;
  }

  skip(kind: string): boolean {
    if (!this.is(kind)) return false;
    this.take();
    return true;
  }

  expect(kind: string): Token {
    if (!this.is(kind)) throw this.error(`'${kind}' expected`);
    return this.take();
  }

  /** Expects the token that ends what `opening` began in `line`. */
  close(kind: string, opening: string, line: number): void {
    if (!this.is(kind) && line !== this.line) throw this.error(`'${kind}' expected (to close '${opening}' at line ${line})`);
    this.expect(kind);
  }

  error(message: string): LuaSyntaxError {
    return this.lexer.error(message, this.is('\0') ? undefined : this.current.text);
  }
}
