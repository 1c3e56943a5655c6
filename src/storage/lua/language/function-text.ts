/**
 * The JavaScript of one Lua function while it is written. The text consists only of fixed pieces and of numbers. Names and strings of
 * the script are elements of lists that the code gets, so nothing that a script contains can become code.
 *
 * In the text, `f` is the function, `d` its depth and `a` its arguments. `v0`, `v1`… are its variables, and `t0`, `t1`… hold intermediate
 * values. `K` has its constants, `S` its sites, and `P` the code of its inner functions.
 */
import type { Binary, Constant, Expression, FunctionSyntax, Variable } from './syntax.ts';
import { interned } from './memory.ts';
import { isTrue } from './values.ts';
import type { Code, Operand, Site } from './values.ts';

/** Steps are subtracted after the operations that they stand for, so that an error never pays for what it skips. */
const STEPS_PENDING_MAX = 32;

/** A variable or a literal, whose evaluation has no effect. */
export interface Atom {
  readonly text: string;
  /** Its type, if that is known. */
  readonly type?: 'number' | 'boolean' | 'string' | 'nil';
  /** Its value, if it is a constant number. */
  readonly number?: number;
}

/** For `call`, `start` and `startWatched` of Code. */
export type Form = 'direct' | 'resumable' | 'watched';

export class FunctionText {
  readonly syntax: FunctionSyntax;
  readonly isResumable: boolean;
  readonly constants: string[] = [];
  readonly sites: Site[] = [];
  readonly inner: Code[] = [];
  /** The variables in scope are those below this slot. */
  slots = 0;
  /** The temporaries in use are those below this number. */
  temporaries = 0;
  /** Variables that always hold a number. */
  readonly numbers = new Set<Variable>();
  /** Further variables of JavaScript. Those of a block would each take their own room in the frame. */
  readonly otherNames = new Set<string>();
  readonly codeOf: (syntax: FunctionSyntax) => Code;
  readonly #source: string;
  readonly #isWatched: boolean;
  readonly #lines: string[] = [];
  readonly #constantPositions = new Map<string, number>();
  #slotsMax = 0;
  #temporariesMax = 0;
  #pendingSteps = 0;
  #labels = 0;

  constructor(syntax: FunctionSyntax, source: string, form: Form, codeOf: (syntax: FunctionSyntax) => Code) {
    this.syntax = syntax;
    this.#source = source;
    this.isResumable = form !== 'direct';
    this.#isWatched = form === 'watched';
    this.codeOf = codeOf;
  }

  /** The body of the function. */
  finish(): string {
    const variables = [...namesOf('v', this.#slotsMax), ...namesOf('t', this.#temporariesMax)];
    const names = [...variables, ...this.otherNames];
    const live = [...variables, this.syntax.isVararg ? 'rest' : 'null'];
    const watching = this.#isWatched ? `const live=R.held[d]=[new LiveValues(()=>[${live.join()}])];\n` : '';
    return `${names.length === 0 ? '' : `let ${names.join()};\n`}${watching}${this.#lines.join('\n')}`;
  }

  write(line: string, steps = 0): void {
    this.#lines.push(line);
    if ((this.#pendingSteps += steps) >= STEPS_PENDING_MAX) this.control('');
  }

  /** For a line that begins or ends a block, or jumps. */
  control(line: string, steps = 0): void {
    if (this.#pendingSteps + steps > 0) this.#lines.push(`R.steps-=${this.#pendingSteps + steps};`);
    this.#pendingSteps = 0;
    this.#lines.push(line);
  }

  /** @param extra values that are in use, but in no variable */
  checkpoint(alarm: 'loopAlarm' | 'callAlarm', site: string, extra: readonly string[] = []): void {
    const [isDue, given] = [`R.steps<R.${alarm}`, `(d,${site},${this.held(extra)})`];
    this.control(this.isResumable ? `if(${isDue}&&report${given})yield null;` : `if(${isDue})checkpoint${given};`, 1);
  }

  /** The list that the function reports here. */
  held(extra: readonly string[] = []): string {
    const held = [
      ...namesOf('v', this.slots),
      ...namesOf('t', this.temporaries),
      ...(this.syntax.isVararg ? ['rest'] : []),
      ...extra,
    ];
    return this.#isWatched ? 'live' : `[${held.join()}]`;
  }

  label(): string {
    return `L${this.#labels++}`;
  }

  temporary(): string {
    this.#temporariesMax = Math.max(this.#temporariesMax, this.temporaries + 1);
    return `t${this.temporaries++}`;
  }

  /** Brings the next slot into scope. */
  slot(): string {
    this.#slotsMax = Math.max(this.#slotsMax, this.slots + 1);
    return `v${this.slots++}`;
  }

  declare(variable: Variable, value: string): void {
    this.write(`${this.slot()}=${isBoxed(variable) ? `new Box(${value})` : value};`);
  }

  /** What a closure captures for a variable: its box, or its value if that never changes. */
  holder(variable: Variable): string {
    const position = this.syntax.upvalues.indexOf(variable);
    if (position < 0) return `v${variable.slot}`;
    return variable === this.syntax.name && !isBoxed(variable) ? 'f' : `f.upvalues[${position}]`;
  }

  variable(variable: Variable): Atom {
    const text = this.holder(variable) + (isBoxed(variable) ? '.value' : '');
    return this.numbers.has(variable) ? { text, type: 'number' } : { text };
  }

  constant(value: Constant): Atom {
    if (value === undefined) return { text: 'undefined', type: 'nil' };
    if (typeof value === 'boolean') return { text: value ? 'true' : 'false', type: 'boolean' };
    if (typeof value === 'number') return { text: `(${Object.is(value, -0) ? '-0' : value})`, type: 'number', number: value };

    const position = this.#constantPositions.get(value) ?? this.constants.push(interned(value)) - 1;
    this.#constantPositions.set(value, position);
    return { text: `K[${position}]`, type: 'string' };
  }

  site(line: number, operands: readonly (Expression | Operand | undefined)[] = [], isTailCall = false): string {
    return `S[${this.sites.push({ source: this.#source, line, operands: operands.map(describe), isTailCall }) - 1}]`;
  }
}

export function isBoxed({ isCaptured, isAssigned }: Variable): boolean {
  return isCaptured && isAssigned;
}

function namesOf(prefix: string, count: number): string[] {
  return Array.from({ length: count }, (_, number) => prefix + String(number));
}

function describe(expression: Expression | Operand | undefined): Operand | undefined {
  if (expression === undefined || 'kind' in expression) return expression;
  switch (expression.type) {
    case 'local':
    case 'upvalue':
      return { kind: expression.type, name: expression.variable.name };
    case 'global':
      return { kind: 'global', name: expression.name };
    case 'index':
      return { kind: 'field', name: constantText(expression.key) ?? '?' };
    case 'parentheses':
      return describe(expression.inner);
    case 'binary':
      return isOnlyRight(expression) ? describe(expression.right) : undefined;
    default:
      return undefined;
  }
}

/** Such as `1 and x`. */
function isOnlyRight({ operator, left }: Binary): boolean {
  return left.type === 'constant' && operator === (isTrue(left.value) ? 'and' : 'or');
}

export function constantText(expression: Expression): string | undefined {
  if (expression.type === 'parentheses') return constantText(expression.inner);
  return expression.type === 'constant' && typeof expression.value === 'string' ? expression.value : undefined;
}
