/** The syntax tree of a Lua function, in which every name is resolved. A `line` is the one that an error there reports. */

export interface Variable {
  readonly name: string;
  /** Its position among the variables of its function that are in scope. */
  readonly slot: number;
  /** An inner function uses it. */
  isCaptured: boolean;
  /** It gets another value after its declaration. */
  isAssigned: boolean;
}

export interface FunctionSyntax {
  readonly parameters: Variable[];
  /** The variables of outer functions that it uses. */
  readonly upvalues: Variable[];
  body: readonly Statement[];
  isVararg: boolean;
  /** The most variables that are in scope at once. */
  slots: number;
  /** As in Lua 5.0, the local `arg` is a table with the further arguments, unless the function uses `...`. */
  arg?: { readonly variable: Variable; isFilled: boolean };
  /** The variable that `local function` declares for it. */
  readonly name: Variable | undefined;
}

export type Constant = undefined | boolean | number | string;
export type ArithmeticOperator = '+' | '-' | '*' | '/' | '%' | '^';
export type BinaryOperator = ArithmeticOperator | '==' | '~=' | '<' | '<=' | '>' | '>=' | 'and' | 'or';

/** The line of a global or an index is 0 until the parser knows it. */
export type Place =
  | { readonly type: 'local' | 'upvalue'; readonly variable: Variable }
  | { readonly type: 'global'; readonly name: string; line: number }
  | { readonly type: 'index'; readonly left: Expression; readonly key: Expression; line: number };

export interface Call {
  readonly type: 'call';
  /** The function, or the object of a method. */
  readonly left: Expression;
  readonly method: { readonly name: string; readonly line: number } | undefined;
  readonly values: readonly Expression[];
  readonly line: number;
}

export interface Binary {
  readonly type: 'binary';
  readonly operator: BinaryOperator;
  readonly left: Expression;
  readonly right: Expression;
  readonly line: number;
}

export interface Field {
  /** Undefined for an item of the list. */
  readonly key: Expression | undefined;
  readonly value: Expression;
  readonly line: number;
}

export type Expression =
  | Place
  | Call
  | Binary
  | { readonly type: 'constant'; readonly value: Constant }
  | { readonly type: 'varargs' }
  | { readonly type: 'function'; readonly syntax: FunctionSyntax }
  | { readonly type: 'parentheses'; readonly inner: Expression }
  | { readonly type: 'unary'; readonly operator: '-' | 'not' | '#'; readonly operand: Expression; readonly line: number }
  | { readonly type: 'concat'; readonly operands: readonly Expression[]; readonly line: number }
  | { readonly type: 'table'; readonly fields: readonly Field[] };

export interface Branch {
  readonly condition: Expression;
  readonly body: readonly Statement[];
}

export interface ForLoop {
  readonly type: 'numeric-for' | 'generic-for';
  readonly variables: readonly Variable[];
  readonly values: readonly Expression[];
  readonly body: readonly Statement[];
  readonly line: number;
}

export type Statement =
  | Call
  | ForLoop
  | { readonly type: 'declaration'; readonly variables: readonly Variable[]; readonly values: readonly Expression[] }
  | { readonly type: 'local-function'; readonly variable: Variable; readonly syntax: FunctionSyntax }
  | {
      readonly type: 'assignment';
      readonly places: readonly Place[];
      readonly values: readonly Expression[];
      readonly line: number;
    }
  | { readonly type: 'do'; readonly body: readonly Statement[] }
  | { readonly type: 'if'; readonly branches: readonly Branch[]; readonly otherwise: readonly Statement[] }
  | ({ readonly type: 'while' | 'repeat'; readonly line: number } & Branch)
  | { readonly type: 'return'; readonly values: readonly Expression[] }
  | { readonly type: 'break' };

/** Whether it can have any number of values at the end of a list. */
export function isOpenEnded(expression: Expression | undefined): expression is Call | { readonly type: 'varargs' } {
  return expression?.type === 'call' || expression?.type === 'varargs';
}
