/** Writes the JavaScript of expressions: one statement for each operation, so that long expressions don't nest. */
import { assertNever } from '../../../base/assert.ts';
import { constantText, isBoxed } from './function-text.ts';
import type { Atom, FunctionText } from './function-text.ts';
import { ARITHMETIC } from './operations.ts';
import { ITEMS_PER_BATCH } from './parser.ts';
import { isOpenEnded } from './syntax.ts';
import type { Binary, Call, Expression, Field, FunctionSyntax } from './syntax.ts';
import { constantHash } from './table.ts';

export function isTrueText({ text, type }: Atom): string {
  return type === 'boolean' ? text : `(${text}!==undefined&&${text}!==false)`;
}

/** The result is in the first free temporary, or needs none. A local variable is read only when its operation runs. */
export function valueOf(out: FunctionText, expression: Expression): Atom {
  // Chains such as a + b + c or a.b().c can be as long as the source, so they are followed without recursion.
  const chain: Extract<Expression, { readonly left: Expression }>[] = [];
  let innermost = expression;
  for (; 'left' in innermost; innermost = innermost.left) chain.push(innermost);
  const base = out.temporaries;
  let value = simpleValueOf(out, innermost);
  for (const link of chain.reverse()) {
    if (link.type === 'binary') value = binary(out, link, value, base);
    else if (link.type === 'index') value = result(out, base, indexText(out, value, link));
    else value = result(out, base, `first(${callText(out, link, value, base)})`);
  }
  return value;
}

/** Stores the result of an operation in the temporary `base`, and frees those after it. */
function result(out: FunctionText, base: number, text: string, type?: Atom['type'], steps = 1): Atom {
  out.temporaries = base;
  const target = out.temporary();
  if (text !== target) out.write(`${target}=${text};`, steps);
  return type === undefined ? { text: target } : { text: target, type };
}

/** Like `valueOf`, but later expressions can't change it. */
export function fixedValueOf(out: FunctionText, expression: Expression): Atom {
  const base = out.temporaries;
  return fixed(out, valueOf(out, expression), base);
}

/** Within an expression, only a call can assign to a variable, and only to one in a box. */
function fixed(out: FunctionText, value: Atom, base: number): Atom {
  return value.text.endsWith('.value') ? result(out, base, value.text, value.type, 0) : value;
}

function simpleValueOf(out: FunctionText, expression: Exclude<Expression, { readonly left: Expression }>): Atom {
  const base = out.temporaries;
  switch (expression.type) {
    case 'constant':
      return out.constant(expression.value);
    case 'local':
      return out.variable(expression.variable);
    case 'upvalue':
      return fixed(out, out.variable(expression.variable), base);
    case 'global':
      return result(out, base, fieldText(out, 'f.environment', expression.name, out.site(expression.line)));
    case 'varargs':
      return { text: 'rest[0]' };
    case 'function':
      return result(out, base, closureText(out, expression.syntax));
    case 'parentheses':
      return valueOf(out, expression.inner);
    case 'unary':
      return unary(out, expression);
    case 'table':
      return table(out, expression.fields);
    case 'concat': {
      const operands = expression.operands.map((operand) => fixedValueOf(out, operand).text);
      const site = out.site(expression.line, expression.operands);
      const call = operands.length === 2 ? `concatTwo(${operands.join()}` : `concat([${operands.join()}]`;
      const value = result(out, base, `${call},d,${site})`, undefined, 0);
      out.checkpoint('callAlarm', site);
      return value;
    }
    default:
      return assertNever(expression);
  }
}

export function closureText(out: FunctionText, syntax: FunctionSyntax): string {
  // A function finds itself without an upvalue.
  const upvalues = syntax.upvalues.map((each) => (each === syntax.name && !isBoxed(each) ? 'undefined' : out.holder(each)));
  return `new LuaFunction(P[${out.inner.push(out.codeOf(syntax)) - 1}],[${upvalues.join()}],f.environment)`;
}

/** The arguments that name a field: the key and its hash. */
export function keyText(out: FunctionText, name: string): string {
  return `${out.constant(name).text},${constantHash(name)}`;
}

function fieldText(out: FunctionText, object: string, name: string, site: string): string {
  return `field(${object},${keyText(out, name)},d,${site})`;
}

function indexText(out: FunctionText, object: Atom, { left, key, line }: Extract<Expression, { type: 'index' }>): string {
  const [name, site] = [constantText(key), out.site(line, [left])];
  return name === undefined
    ? `index(${object.text},${valueOf(out, key).text},d,${site})`
    : fieldText(out, object.text, name, site);
}

/** Chooses `fast` if all operands are numbers. */
function withNumbers(operands: readonly Atom[], fast: string, slow: () => string): string {
  const checks = operands.filter(({ type }) => type !== 'number').map(({ text }) => `typeof ${text}==='number'`);
  return checks.length === 0 ? fast : `${checks.join('&&')}?${fast}:${slow()}`;
}

function unary(out: FunctionText, { operator, operand, line }: Extract<Expression, { type: 'unary' }>): Atom {
  const base = out.temporaries;
  const value = valueOf(out, operand);
  if (operator === 'not') return result(out, base, `!${isTrueText(value)}`, 'boolean', 0);
  if (operator === '#') return result(out, base, `length(${value.text},d,${out.site(line, [operand])})`);
  const slow = (): string => `arithmetic('negate',${value.text},${value.text},d,${out.site(line, [operand])})`;
  if (value.number !== undefined) return out.constant(-value.number);
  return result(out, base, withNumbers([value], `-${value.text}`, slow), value.type === 'number' ? 'number' : undefined);
}

function binary(out: FunctionText, expression: Binary, left: Atom, base: number): Atom {
  const { operator } = expression;
  if (operator === 'and' || operator === 'or') {
    const first = result(out, base, left.text, left.type, 0);
    out.control(`if(${operator === 'or' ? '!' : ''}${isTrueText(first)}){`);
    out.temporaries = base;
    const second = valueOf(out, expression.right);
    const value = result(out, base, second.text, first.type === second.type ? first.type : undefined, 0);
    out.control('}');
    return value;
  }
  const right = valueOf(out, expression.right);
  const [a, b] = [left.text, right.text];
  const site = (): string => out.site(expression.line, [expression.left, expression.right]);
  if (operator === '==' || operator === '~=') {
    const isEqual = left.type === undefined && right.type === undefined ? `equal(${a},${b},d,${site()})` : `(${a}===${b})`;
    return result(out, base, operator === '==' ? isEqual : `!${isEqual}`, 'boolean');
  }
  if (operator === '<' || operator === '<=' || operator === '>' || operator === '>=') {
    const slow = (): string =>
      `less(${operator.startsWith('<') ? `${a},${b}` : `${b},${a}`},${operator.endsWith('=')},d,${site()})`;
    return result(out, base, withNumbers([left, right], `${a}${operator}${b}`, slow), 'boolean');
  }
  if (left.number !== undefined && right.number !== undefined)
    return out.constant(ARITHMETIC[operator][1](left.number, right.number));
  const fast =
    operator === '%' ? `${a}-Math.floor(${a}/${b})*${b}` : operator === '^' ? `power(${a},${b})` : `${a}${operator}${b}`;
  const text = withNumbers([left, right], fast, () => `arithmetic('${operator}',${a},${b},d,${site()})`);
  return result(out, base, text, left.type === 'number' && right.type === 'number' ? 'number' : undefined);
}

/** The text of a new list with all values. */
export function listText(out: FunctionText, expressions: readonly Expression[], before: readonly string[] = []): string {
  const last = expressions.at(-1);
  const closed = isOpenEnded(last) ? expressions.slice(0, -1) : expressions;
  const list = `[${[...before, ...closed.map((expression) => fixedValueOf(out, expression).text)].join()}]`;
  return isOpenEnded(last) ? `append(${list},${resultsOf(out, last)})` : list;
}

/** All values of a call or of `...`, as the Results of a function. */
export function resultsOf(out: FunctionText, expression: Call | { readonly type: 'varargs' }): string {
  if (expression.type === 'varargs') return 'rest';
  const base = out.temporaries;
  return result(out, base, callText(out, expression, valueOf(out, expression.left), base)).text;
}

/** Writes what precedes a call, and returns the call itself, which must be written next. */
export function callText(out: FunctionText, call: Call, left: Atom, base: number, isTail = false): string {
  const { method } = call;
  const before = method ? [fixed(out, left, base).text] : [];
  const function_ = method ? fieldText(out, left.text, method.name, out.site(method.line, [call.left])) : left.text;
  const callee = result(out, method ? out.temporaries : base, function_, undefined, 0).text;
  const list = listText(out, call.values, before);
  const site = out.site(call.line, [method ? { kind: 'method', name: method.name } : call.left], isTail);
  out.checkpoint('callAlarm', site);
  out.write(`a=${list};if(!(${callee} instanceof LuaFunction))${callee}=callable(${callee},a,d,${site});R.sites[d]=${site};`);
  if (!out.isResumable) return `${callee}.code.call(${callee},d+1,a)`;
  return isTail ? `tailCall(${callee},d,a)` : `(yield pendingCall(${callee},d,a))`;
}

/** Lua keeps only the four highest bits of the sizes in a constructor, and rounds up. They decide where each key is stored. */
function roundedSize(count: number): number {
  const dropped = Math.max(0, 28 - Math.clz32(count));
  return Math.ceil(count / (1 << dropped)) << dropped;
}

function table(out: FunctionText, fields: readonly Field[]): Atom {
  const last = fields.at(-1);
  const open = last?.key === undefined && isOpenEnded(last?.value) ? last : undefined;
  const keyCount = fields.filter(({ key }) => key !== undefined).length;
  const itemCount = fields.length - keyCount - (open ? 1 : 0);
  const created = result(out, out.temporaries, `new Table(${roundedSize(itemCount)},${roundedSize(keyCount)})`);
  const base = out.temporaries;
  let stored = 0;
  let batch: string[] = [];
  const store = (list: string): void => {
    out.write(`${created.text}.setItems(${stored},${list});`, 1 + (batch.length >> 2));
    [stored, batch, out.temporaries] = [stored + batch.length, [], base];
  };
  for (const field of fields) {
    if (field === open) store(listText(out, [field.value], batch));
    else if (field.key) setKeyed(out, created, field.key, field);
    else if (batch.push(fixedValueOf(out, field.value).text) === ITEMS_PER_BATCH) store(`[${batch.join()}]`);
  }
  if (batch.length > 0) store(`[${batch.join()}]`);
  return created;
}

function setKeyed(out: FunctionText, { text }: Atom, key: Expression, { value, line }: Field): void {
  const [base, name] = [out.temporaries, constantText(key)];
  if (name !== undefined) out.write(`${text}.setHashed(${keyText(out, name)},${valueOf(out, value).text});`, 1);
  else out.write(`rawSet(${text},${valueOf(out, key).text},${valueOf(out, value).text},${out.site(line)});`, 1);
  out.temporaries = base;
}
