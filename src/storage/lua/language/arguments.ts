/** Checks the arguments of library functions. Positions count from 0 here, and from 1 in messages. */
import { callerSite, libraryError } from './errors.ts';
import type { LuaError } from './errors.ts';
import { toInteger } from './numbers.ts';
import { toNumber, toText } from './operations.ts';
import { Table } from './table.ts';
import { LuaFunction, typeName } from './values.ts';
import type { Value } from './values.ts';

type Values = readonly Value[];

/** The message has the name under which the script has called the function. */
export function argumentError(at: number, problem: string): LuaError {
  const callee = callerSite()?.operands[0];
  const number = callee?.kind === 'method' ? at : at + 1;
  if (number === 0 && callee?.kind === 'method') return libraryError(`calling '${callee.name}' on bad self (${problem})`);
  return libraryError(`bad argument #${number} to '${callee?.name ?? '?'}' (${problem})`);
}

export function wrongType(values: Values, at: number, expected: string): LuaError {
  return argumentError(at, `${expected} expected, got ${at < values.length ? typeName(values[at]) : 'no value'}`);
}

export function checkAny(values: Values, at: number): Value {
  if (at >= values.length) throw argumentError(at, 'value expected');
  return values[at];
}

export function checkTable(values: Values, at: number): Table {
  const value = values[at];
  if (value instanceof Table) return value;
  throw wrongType(values, at, 'table');
}

export function checkFunction(values: Values, at: number): LuaFunction {
  const value = values[at];
  if (value instanceof LuaFunction) return value;
  throw wrongType(values, at, 'function');
}

/** @param fallback makes the argument optional */
export function checkText(values: Values, at: number, fallback?: string): string {
  const text = values[at] === undefined ? fallback : toText(values[at]);
  if (text === undefined) throw wrongType(values, at, 'string');
  return text;
}

export function checkNumber(values: Values, at: number, fallback?: number): number {
  const number = values[at] === undefined ? fallback : toNumber(values[at]);
  if (number === undefined) throw wrongType(values, at, 'number');
  return number;
}

/** An integer of 64 bits. */
export function checkInteger(values: Values, at: number, fallback?: number): number {
  return toInteger(checkNumber(values, at, fallback));
}

/** An integer of 32 bits; larger ones wrap around. */
export function checkInt(values: Values, at: number, fallback?: number): number {
  return checkInteger(values, at, fallback) | 0;
}

/** Returns the position of the argument among the options. */
export function checkOption(values: Values, at: number, options: readonly string[], fallback?: string): number {
  const text = checkText(values, at, fallback);
  if (!options.includes(text)) throw argumentError(at, `invalid option '${text}'`);
  return options.indexOf(text);
}

const RESULTS_MAX = 8000;

/** Whether a library function may return this many values. */
export function hasRoomFor(values: Values, results: number): boolean {
  return values.length + results <= RESULTS_MAX;
}
