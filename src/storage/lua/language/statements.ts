/** Writes the JavaScript of statements and of whole functions. */
import { present } from '../../../base/assert.ts';
import { DIRECT_DEPTH_MAX } from './calls.ts';
import { callText, closureText, fixedValueOf, isTrueText, keyText, listText, resultsOf, valueOf } from './expressions.ts';
import { constantText, isBoxed } from './function-text.ts';
import type { Atom, FunctionText } from './function-text.ts';
import { LOOP } from './iteration.ts';
import { isOpenEnded } from './syntax.ts';
import type { Branch, Expression, ForLoop, Place, Statement } from './syntax.ts';

type Of<Type extends Statement['type']> = Extract<Statement, { readonly type: Type }>;

export function writeFunction(out: FunctionText): void {
  const { parameters, isVararg, arg, body } = out.syntax;
  if (!out.isResumable) out.write(`if(d>${DIRECT_DEPTH_MAX})return callDeep(f,d,a);`);
  out.write('R.functions[d]=f;');
  for (const [at, parameter] of parameters.entries()) out.declare(parameter, `a[${at}]`);
  if (isVararg) out.write(`const rest=a.slice(${parameters.length});`);
  if (arg) out.declare(arg.variable, arg.isFilled ? 'argumentTable(rest)' : 'undefined');
  block(out, body);
  out.control('return NO_VALUES;');
}

/** @param atEnd writes what still sees the variables of the block */
function block(out: FunctionText, statements: readonly Statement[], atEnd?: () => void): void {
  const { slots } = out;
  for (const each of statements) {
    out.temporaries = 0;
    statement(out, each);
  }
  out.temporaries = 0;
  atEnd?.();
  out.slots = slots;
}

function statement(out: FunctionText, each: Statement): void {
  if (each.type === 'call') out.write(`${callText(out, each, valueOf(out, each.left), 0)};`);
  else if (each.type === 'declaration') declaration(out, each);
  else if (each.type === 'local-function') localFunction(out, each);
  else if (each.type === 'assignment') assignment(out, each);
  else if (each.type === 'do') block(out, each.body);
  else if (each.type === 'if') branches(out, each);
  else if (each.type === 'return') out.control(`return ${returnedText(out, each.values)};`);
  else if (each.type === 'break') out.control('break;');
  else if ('condition' in each) loop(out, each);
  else if (each.type === 'numeric-for') numericFor(out, each);
  else genericFor(out, each);
}

/** If its variable is in a box, the box must exist before the function that captures it. */
function localFunction(out: FunctionText, { variable, syntax }: Of<'local-function'>): void {
  out.declare(variable, isBoxed(variable) ? 'undefined' : closureText(out, syntax));
  if (isBoxed(variable)) out.write(`${out.variable(variable).text}=${closureText(out, syntax)};`, 1);
}

/** Evaluates all expressions, and returns exactly `count` values. */
function adjusted(out: FunctionText, expressions: readonly Expression[], count: number): Atom[] {
  const last = expressions.at(-1);
  const isExpanded = isOpenEnded(last) && count > expressions.length;
  const values = (isExpanded ? expressions.slice(0, -1) : expressions).map((expression) => fixedValueOf(out, expression));
  if (isExpanded) {
    const [results, list] = [resultsOf(out, last), out.temporary()];
    out.write(`${list}=listOf(${results});`);
    for (let at = 0; values.length < count; at += 1) values.push({ text: `${list}[${at}]` });
  }
  return Array.from({ length: count }, (_, at) => values[at] ?? out.constant(undefined));
}

function declaration(out: FunctionText, { variables, values }: Of<'declaration'>): void {
  for (const [at, value] of adjusted(out, values, variables.length).entries()) {
    const variable = present(variables[at], 'there is a variable for each value');
    out.declare(variable, value.text);
    if (value.type === 'number' && !variable.isAssigned) out.numbers.add(variable);
  }
}

/** All expressions are evaluated first. Then the values are stored, from right to left. */
function assignment(out: FunctionText, { places, values, line }: Of<'assignment'>): void {
  const assigned = places.flatMap((place) => (place.type === 'local' ? out.variable(place.variable).text : []));
  const keep = ({ text }: Atom): string => {
    if (places.length === 1 || !assigned.includes(text)) return text;
    const copy = out.temporary();
    out.write(`${copy}=${text};`);
    return copy;
  };
  const stores = places.map((place) => storeOf(out, place, line, keep));
  const texts = adjusted(out, values, places.length).map(keep);
  const steps = places.length > 1 || values[0]?.type === 'local' || values[0]?.type === 'constant' ? 1 : 0;
  for (const [at, store] of [...stores.entries()].reverse())
    out.write(`${store(texts[at] ?? 'undefined')};`, places[at]?.type === 'local' ? steps : 1);
}

/** Evaluates the table and the key of a place, and returns how to store a value there. */
function storeOf(out: FunctionText, place: Place, line: number, keep: (value: Atom) => string): (value: string) => string {
  if (place.type === 'global')
    return (value) => `setField(f.environment,${keyText(out, place.name)},${value},d,${out.site(line)})`;
  if (place.type !== 'index') return (value) => `${out.variable(place.variable).text}=${value}`;
  const [object, name, site] = [keep(valueOf(out, place.left)), constantText(place.key), out.site(line, [place.left])];
  if (name !== undefined) return (value) => `setField(${object},${keyText(out, name)},${value},d,${site})`;
  const key = keep(valueOf(out, place.key));
  return (value) => `setIndex(${object},${key},${value},d,${site})`;
}

function returnedText(out: FunctionText, values: readonly Expression[]): string {
  const [only] = values;
  if (only === undefined) return 'NO_VALUES';
  if (values.length > 1) return listText(out, values);
  if (only.type === 'call') return callText(out, only, valueOf(out, only.left), 0, true);
  return only.type === 'varargs' ? 'rest' : valueOf(out, only).text;
}

function conditionText(out: FunctionText, condition: Expression): string {
  out.temporaries = 0;
  return isTrueText(valueOf(out, condition));
}

/** Branches follow each other in one labelled block, because there can be too many of them to nest. */
function branches(out: FunctionText, { branches: all, otherwise }: Of<'if'>): void {
  const label = out.label();
  out.control(`${label}:{`);
  for (const { condition, body } of all) {
    out.control(`if(${conditionText(out, condition)}){`);
    block(out, body);
    out.control(`break ${label};}`);
  }
  block(out, otherwise);
  out.control('}');
}

function loop(
  out: FunctionText,
  { type, condition, body, line }: { readonly type: string; readonly line: number } & Branch,
): void {
  out.control('for(;;){');
  if (type === 'while') out.control(`if(!${conditionText(out, condition)})break;`);
  block(out, body, () => {
    if (type === 'repeat') out.control(`if(${conditionText(out, condition)})break;`);
  });
  out.checkpoint('loopAlarm', out.site(line));
  out.control('}');
}

/** Declares the three hidden variables of a `for`. */
function loopState(out: FunctionText, values: readonly string[]): string[] {
  const names = values.map(() => out.slot());
  for (const [at, name] of names.entries()) out.write(`${name}=${values[at]};`);
  out.temporaries = 0;
  return names;
}

function numericFor(out: FunctionText, { variables, values, body, line }: ForLoop): void {
  const [{ slots }, site] = [out, out.site(line)];
  const numbers = adjusted(out, values, 3).map(({ text, type }, at) =>
    type === 'number' ? text : `loopNumber(${text},${at},${site})`,
  );
  const [counter, limit, step] = loopState(out, numbers);
  // Lua subtracts the step once, and adds it before every round. That matters for fractions.
  out.control(`for(${counter}-=${step};${counter}+=${step},${step}>0?${counter}<=${limit}:${limit}<=${counter};){`);
  for (const variable of variables) {
    out.declare(variable, `${counter}`);
    if (!variable.isAssigned) out.numbers.add(variable);
  }
  block(out, body);
  out.checkpoint('loopAlarm', site);
  out.control('}');
  out.slots = slots;
}

function genericFor(out: FunctionText, { variables, values, body, line }: ForLoop): void {
  const [{ slots }, site] = [out, out.site(line, [{ kind: 'local', name: '(for generator)' }])];
  const texts = adjusted(out, values, 3).map(({ text }) => text);
  const [iterator, state, key] = loopState(out, texts);
  const [value, list] = [out.temporary(), out.temporary()];
  const [kind, slot] = [`kind${slots}`, `slot${slots}`];
  out.otherNames.add(kind).add(slot);
  out.control(`for(${kind}=loopKind(${iterator},${state},${key}),${slot}=0;;){`);
  out.control(`if(${kind}===${LOOP.slots}){if((${slot}=nextSlot(${state},${key},${slot},${site}))===0)break;`, 1);
  out.write(`${key}=${state}.keyAt(${slot});${value}=${state}.valueAt(${slot});}`);
  out.write(`else if(${kind}===${LOOP.items}){if((${value}=${state}.get(++${key}))===undefined)break;}`);
  out.write(`else{if(R.isOnce)R.held[d]=${out.held()};${list}=callIterator(${iterator},${state},${key},d,${site});`);
  out.write(`if((${key}=${list}[0])===undefined)break;${value}=${list}[1];}`);
  for (const [at, variable] of variables.entries())
    out.declare(variable, [key, value][at] ?? `${kind}===${LOOP.calls}?${list}[${at}]:undefined`);
  block(out, body);
  out.checkpoint('loopAlarm', site);
  out.control('}');
  out.slots = slots;
}
