/** Parses Lua 5.1 (Reference Manual, section 8). */
import { Scope } from './scope.ts';
import type { BinaryOperator, Branch, Expression, Field, FunctionSyntax, Place, Statement, Variable } from './syntax.ts';
import { Lexer } from './lexer.ts';
import type { LuaSyntaxError, Token } from './lexer.ts';

const LEVELS_MAX = 200;
/** Variables and intermediate values of one function. This limits the size of a stack frame. */
const VALUES_MAX = 250;
/** A constructor stores the items of its list in batches of this size. */
export const ITEMS_PER_BATCH = 50;
/** Tokens, and variables that the compiled code has to list. This limits the time and the memory that V8 needs for it. */
const SIZE_MAX = 500_000;
export const TOO_LARGE = `the script is too large: it may have about ${SIZE_MAX} tokens`;

/** How strongly each operator binds to its left and to its right. */
const PRECEDENCE = new Map<string, readonly [number, number]>([
  ['or', [1, 1]],
  ['and', [2, 2]],
  ...['<', '<=', '>', '>=', '==', '~='].map((operator) => [operator, [3, 3]] as const),
  ['..', [5, 4]],
  ...['+', '-'].map((operator) => [operator, [6, 6]] as const),
  ...['*', '/', '%'].map((operator) => [operator, [7, 7]] as const),
  ['^', [10, 9]],
]);
const UNARY_PRECEDENCE = 8;
const BLOCK_ENDS = new Set(['else', 'elseif', 'end', 'until', '<eof>']);
const LITERALS = new Map(Object.entries({ nil: undefined, true: true, false: false }));

export class Parser {
  /** Functions that it has begun to parse. */
  functions = 1;
  /** The names of the globals that it has read. */
  readonly globals = new Set<string>();
  readonly #tokens: Tokens;
  #scope: Scope;
  #level: number;
  #listedVariables = 0;

  /** @param level nested calls of library functions, which share their limit with nested syntax. @throws LuaSyntaxError */
  constructor(source: string, chunkName: string, level: number) {
    this.#tokens = new Tokens(source, chunkName);
    this.#scope = new Scope(undefined, 0, undefined, (message) => this.#tokens.lexer.error(message));
    this.#level = level;
  }

  get size(): number {
    return this.#tokens.count + (this.#listedVariables >> 2);
  }

  /** @throws LuaSyntaxError */
  parse(): FunctionSyntax {
    this.#scope.syntax.body = this.#statements();
    this.#tokens.expect('<eof>');
    return this.#scope.syntax;
  }

  #enter(): void {
    if (++this.#level > LEVELS_MAX) throw this.#tokens.lexer.error('chunk has too many syntax levels');
    this.#grow(0);
  }

  /** Calls, concatenations and loops list the values that are in use (memory.ts). */
  #grow(listedVariables = this.#scope.locals.length + this.#scope.pendingValues): void {
    this.#listedVariables += listedVariables;
    if (this.size > SIZE_MAX) throw this.#tokens.lexer.error(TOO_LARGE);
  }

  #keepValue(): void {
    const scope = this.#scope;
    if (scope.locals.length + ++scope.pendingValues >= VALUES_MAX) throw this.#tokens.error('function or expression too complex');
  }

  #statements(): Statement[] {
    const statements: Statement[] = [];
    this.#enter();
    for (let isLast = false; !isLast && !BLOCK_ENDS.has(this.#tokens.current.kind);) {
      isLast = this.#tokens.is('return') || this.#tokens.is('break');
      statements.push(this.#statement());
      this.#tokens.skip(';');
      this.#scope.pendingValues = 0;
    }
    this.#level -= 1;
    return statements;
  }

  #block(): Statement[] {
    const { locals } = this.#scope;
    const { length } = locals;
    const statements = this.#statements();
    locals.length = length;
    return statements;
  }

  #inLoop<Parsed>(parse: () => Parsed): Parsed {
    const scope = this.#scope;
    const { length } = scope.locals;
    scope.loops += 1;
    const parsed = parse();
    this.#grow();
    scope.loops -= 1;
    scope.locals.length = length;
    return parsed;
  }

  #statement(): Statement {
    const tokens = this.#tokens;
    const { line } = tokens;
    if (tokens.is('if')) return this.#if(line);
    if (tokens.skip('local')) return tokens.skip('function') ? this.#localFunction() : this.#declaration();
    if (tokens.skip('for')) return this.#inLoop(() => this.#for(line));
    if (tokens.skip('function')) return this.#functionStatement(line);
    if (tokens.skip('return'))
      return { type: 'return', values: BLOCK_ENDS.has(tokens.current.kind) || tokens.is(';') ? [] : this.#list() };
    if (tokens.skip('break')) {
      if (this.#scope.loops === 0) throw tokens.error('no loop to break');
      return { type: 'break' };
    }
    if (tokens.skip('do')) {
      const body = this.#block();
      tokens.close('end', 'do', line);
      return { type: 'do', body };
    }
    if (tokens.skip('while')) {
      const condition = this.#value();
      tokens.expect('do');
      const body = this.#inLoop(() => this.#statements());
      tokens.close('end', 'while', line);
      return { type: 'while', condition, body, line };
    }
    if (!tokens.skip('repeat')) return this.#callOrAssignment();
    return this.#inLoop(() => {
      const body = this.#statements();
      tokens.close('until', 'repeat', line);
      return { type: 'repeat', body, condition: this.#value(), line };
    });
  }

  #if(line: number): Statement {
    const tokens = this.#tokens;
    const branches: Branch[] = [];
    do {
      tokens.take();
      const condition = this.#value();
      tokens.expect('then');
      branches.push({ condition, body: this.#block() });
    } while (tokens.is('elseif'));
    const otherwise = tokens.skip('else') ? this.#block() : [];
    tokens.close('end', 'if', line);
    return { type: 'if', branches, otherwise };
  }

  #for(firstLine: number): Statement {
    const [tokens, scope] = [this.#tokens, this.#scope];
    const name = tokens.expect('<name>').text;
    const isNumeric = tokens.is('=');
    if (!isNumeric && !tokens.is(',') && !tokens.is('in')) throw tokens.error("'=' or 'in' expected");
    // The state of the loop counts as three variables.
    const hidden = [0, 1, 2].map((earlier) => scope.declare('(for state)', earlier));
    const variables = [scope.declare(name, hidden.length)];
    while (tokens.skip(',')) variables.push(scope.declare(tokens.expect('<name>').text, hidden.length + variables.length));
    tokens.expect(isNumeric ? '=' : 'in');
    const valuesLine = tokens.line;
    const values = isNumeric ? [this.#value()] : this.#list();
    if (isNumeric) {
      tokens.expect(',');
      values.push(this.#value(), tokens.skip(',') ? this.#value() : { type: 'constant', value: 1 });
    }
    tokens.expect('do');
    const line = isNumeric ? tokens.lastLine : valuesLine;
    scope.locals.push(...hidden, ...variables);
    scope.pendingValues = 0;
    const body = this.#statements();
    tokens.close('end', 'for', firstLine);
    return { type: isNumeric ? 'numeric-for' : 'generic-for', variables, values, body, line };
  }

  #declaration(): Statement {
    const variables: Variable[] = [];
    do variables.push(this.#scope.declare(this.#tokens.expect('<name>').text, variables.length));
    while (this.#tokens.skip(','));
    const values = this.#tokens.skip('=') ? this.#list() : [];
    this.#scope.locals.push(...variables);
    return { type: 'declaration', variables, values };
  }

  #localFunction(): Statement {
    const variable = this.#scope.declare(this.#tokens.expect('<name>').text);
    this.#scope.locals.push(variable);
    return { type: 'local-function', variable, syntax: this.#function(this.#tokens.line, false, variable) };
  }

  #functionStatement(line: number): Statement {
    const tokens = this.#tokens;
    let place = this.#resolve(tokens.expect('<name>').text);
    while (tokens.is('.')) place = this.#field(place);
    const isMethod = tokens.is(':');
    if (isMethod) place = this.#field(place);
    const syntax = this.#function(line, isMethod);
    return { type: 'assignment', places: [this.#assigned(place)], values: [{ type: 'function', syntax }], line };
  }

  #callOrAssignment(): Statement {
    const tokens = this.#tokens;
    const first = this.#suffixed();
    if (first.type === 'call') return first;
    const places = [this.#assigned(first)];
    while (tokens.skip(',')) {
      const next = this.#suffixed();
      const placesMax = LEVELS_MAX - this.#level;
      if (places.length > placesMax) throw this.#scope.tooMany(placesMax, 'variables in assignment');
      places.push(this.#assigned(next));
    }
    tokens.expect('=');
    return { type: 'assignment', places, values: this.#list(), line: tokens.lastLine };
  }

  #resolve(name: string): Place {
    const place = this.#scope.resolve(name);
    if (place.type === 'global') this.globals.add(name);
    return place;
  }

  #assigned(target: Expression): Place {
    if (target.type === 'global' || target.type === 'index') return target;
    if (target.type !== 'local' && target.type !== 'upvalue') throw this.#tokens.error('syntax error');
    target.variable.isAssigned = true;
    return target;
  }

  #function(line: number, isMethod: boolean, name?: Variable): FunctionSyntax {
    const [tokens, outer] = [this.#tokens, this.#scope];
    const scope = (this.#scope = new Scope(outer, line, name, (message) => tokens.lexer.error(message)));
    const { syntax, locals } = scope;
    this.functions += 1;
    tokens.expect('(');
    if (isMethod) locals.push(scope.declare('self'));
    for (let hasMore = !tokens.is(')'); hasMore; hasMore = !syntax.isVararg && tokens.skip(',')) {
      if (tokens.is('<name>')) locals.push(scope.declare(tokens.take().text));
      else if (tokens.skip('...')) syntax.isVararg = true;
      else throw tokens.error("<name> or '...' expected");
    }
    syntax.parameters.push(...locals);
    if (syntax.isVararg) locals.push((syntax.arg = { variable: scope.declare('arg'), isFilled: true }).variable);
    tokens.expect(')');
    syntax.body = this.#statements();
    tokens.close('end', 'function', line);
    this.#scope = outer;
    return syntax;
  }

  /** An error in reading a global or an index reports the line that the parser has reached when it needs the value. */
  #needed(expression: Expression): Expression {
    if (expression.type === 'global' || expression.type === 'index') expression.line ||= this.#tokens.lastLine;
    return expression;
  }

  #value(): Expression {
    return this.#needed(this.#expression(0));
  }

  /** @param close consumes what follows the list */
  #list(close?: () => void): Expression[] {
    const values: Expression[] = [];
    for (let hasMore = true; hasMore;) {
      const value = this.#expression(0);
      hasMore = this.#tokens.skip(',');
      if (!hasMore) close?.();
      values.push(this.#needed(value));
      if (hasMore) this.#keepValue();
    }
    return values;
  }

  /** Parses the operators that bind more strongly than `limit`. */
  #expression(limit: number): Expression {
    const tokens = this.#tokens;
    this.#enter();
    let left = this.#operand();
    for (;;) {
      const { kind } = tokens.current;
      const precedence = PRECEDENCE.get(kind);
      if (precedence === undefined || precedence[0] <= limit) break;
      tokens.take();
      this.#needed(left);
      const right = this.#needed(this.#expression(precedence[1]));
      const line = tokens.lastLine;
      if (kind === '..') {
        left = { type: 'concat', operands: [left, ...(right.type === 'concat' ? right.operands : [right])], line };
        if (right.type !== 'concat') this.#grow();
      } else left = { type: 'binary', operator: kind as BinaryOperator, left, right, line };
    }
    this.#level -= 1;
    return left;
  }

  #operand(): Expression {
    const tokens = this.#tokens;
    const { kind } = tokens.current;
    if (kind === 'not' || kind === '-' || kind === '#') {
      tokens.take();
      return { type: 'unary', operator: kind, operand: this.#needed(this.#expression(UNARY_PRECEDENCE)), line: tokens.lastLine };
    }
    if (kind === '<number>' || kind === '<string>') return { type: 'constant', value: tokens.take().value };
    if (LITERALS.has(kind)) return { type: 'constant', value: LITERALS.get(tokens.take().kind) };
    if (kind === '{') return this.#table();
    if (tokens.skip('function')) return { type: 'function', syntax: this.#function(tokens.line, false) };
    if (kind !== '...') return this.#suffixed();
    const { isVararg, arg } = this.#scope.syntax;
    if (!isVararg) throw tokens.error("cannot use '...' outside a vararg function");
    if (arg) arg.isFilled = false;
    tokens.take();
    return { type: 'varargs' };
  }

  #suffixed(): Expression {
    const tokens = this.#tokens;
    let left = this.#primary();
    for (;;) {
      this.#grow(0);
      if (tokens.is('.')) left = this.#field(left);
      else if (tokens.is('[')) left = { type: 'index', left: this.#needed(left), key: this.#bracketed(), line: 0 };
      else if (tokens.skip(':')) left = this.#call(left, { name: tokens.expect('<name>').text, line: tokens.lastLine });
      else if (tokens.is('(') || tokens.is('<string>') || tokens.is('{')) left = this.#call(left, undefined);
      else return left;
    }
  }

  #primary(): Expression {
    const tokens = this.#tokens;
    const { line } = tokens;
    if (tokens.is('<name>')) return this.#resolve(tokens.take().text);
    if (!tokens.skip('(')) throw tokens.error('unexpected symbol');
    const inner = this.#expression(0);
    tokens.close(')', '(', line);
    return { type: 'parentheses', inner: this.#needed(inner) };
  }

  #field(left: Expression): Place {
    this.#grow(0);
    this.#needed(left);
    this.#tokens.take();
    return { type: 'index', left, key: { type: 'constant', value: this.#tokens.expect('<name>').text }, line: 0 };
  }

  #bracketed(): Expression {
    this.#tokens.take();
    const key = this.#value();
    this.#tokens.expect(']');
    return key;
  }

  #call(left: Expression, method: { readonly name: string; readonly line: number } | undefined): Expression {
    const [tokens, scope] = [this.#tokens, this.#scope];
    const [{ line }, { pendingValues }] = [tokens, scope];
    this.#needed(left);
    let values: readonly Expression[];
    if (tokens.is('{')) values = [this.#table()];
    else if (tokens.is('<string>')) values = [{ type: 'constant', value: tokens.take().value }];
    else if (!tokens.is('(')) throw tokens.error('function arguments expected');
    else if (line !== tokens.lastLine) throw tokens.error('ambiguous syntax (function call x new statement)');
    else {
      tokens.take();
      values = tokens.skip(')') ? [] : this.#list(() => tokens.close(')', '(', line));
    }
    this.#grow();
    scope.pendingValues = pendingValues;
    return { type: 'call', left, method, values, line };
  }

  #table(): Expression {
    const [tokens, scope] = [this.#tokens, this.#scope];
    const [{ line }, { pendingValues }] = [tokens, scope];
    const fields: Field[] = [];
    tokens.take();
    for (let items = 0, hasMore = true; hasMore && !tokens.is('}');) {
      let key: Expression | undefined;
      if (tokens.is('[')) key = this.#bracketed();
      else if (tokens.is('<name>') && tokens.isFollowedBy('=')) key = { type: 'constant', value: tokens.take().text };
      if (key) tokens.expect('=');
      const value = key ? this.#value() : this.#expression(0);
      fields.push({ key, value, line: tokens.lastLine });
      hasMore = tokens.skip(',') || tokens.skip(';');
      if (key) continue;
      if (hasMore && !tokens.is('}')) this.#needed(value);
      if (++items % ITEMS_PER_BATCH === 0) scope.pendingValues = pendingValues;
      else this.#keepValue();
    }
    tokens.close('}', '{', line);
    for (const { value } of fields.slice(-1)) this.#needed(value);
    scope.pendingValues = pendingValues;
    return { type: 'table', fields };
  }
}

/** The tokens of a source as the parser consumes them, with the errors for unexpected ones. */
class Tokens {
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
