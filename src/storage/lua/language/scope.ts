/** The variables of a function while it is parsed. */
import type { FunctionSyntax, Place, Variable } from './syntax.ts';

const LOCALS_MAX = 200;
const UPVALUES_MAX = 60;

export class Scope {
  readonly syntax: FunctionSyntax;
  readonly outer: Scope | undefined;
  /** The variables that are visible, the innermost last. */
  readonly locals: Variable[] = [];
  /** Loops around the current statement. */
  loops = 0;
  /** Values that the current statement has computed and still needs. */
  pendingValues = 0;
  readonly #line: number;
  readonly #fail: (message: string) => Error;

  /** @param line where the function begins; 0 for the script itself */
  constructor(outer: Scope | undefined, line: number, name: Variable | undefined, fail: (message: string) => Error) {
    this.syntax = { parameters: [], upvalues: [], body: [], slots: 0, isVararg: outer === undefined, name };
    this.outer = outer;
    this.#line = line;
    this.#fail = fail;
  }

  /** It becomes visible when it is added to `locals`. @param earlier variables of the same statement before it */
  declare(name: string, earlier = 0): Variable {
    const slot = this.locals.length + earlier;
    if (slot >= LOCALS_MAX) throw this.tooMany(LOCALS_MAX, 'local variables');
    this.syntax.slots = Math.max(this.syntax.slots, slot + 1);
    return { name, slot, isCaptured: false, isAssigned: false };
  }

  resolve(name: string): Place {
    const local = this.locals.findLast((variable) => variable.name === name);
    if (local) return { type: 'local', variable: local };
    const outer = this.outer?.resolve(name);
    if (outer === undefined || !('variable' in outer)) return { type: 'global', name, line: 0 };
    const { variable } = outer;
    const { upvalues } = this.syntax;
    variable.isCaptured = true;
    if (!upvalues.includes(variable) && upvalues.push(variable) > UPVALUES_MAX) throw this.tooMany(UPVALUES_MAX, 'upvalues');
    return { type: 'upvalue', variable };
  }

  tooMany(limit: number, what: string): Error {
    return this.#fail(`${this.#line === 0 ? 'main function' : `function at line ${this.#line}`} has more than ${limit} ${what}`);
  }
}
