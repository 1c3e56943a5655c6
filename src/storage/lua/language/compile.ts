/** Compiles Lua source to JavaScript functions. Each function is translated when it is first called. */
import { compileFunction } from 'node:vm';
import { callDeep, pendingCall, tailCall } from './calls.ts';
import { shortName } from './errors.ts';
import { FunctionText } from './function-text.ts';
import type { Form } from './function-text.ts';
import { callIterator, loopKind, nextSlot } from './iteration.ts';
import { LuaSyntaxError } from './lexer.ts';
import { checkpoint, LiveValues, mayDefineMetamethods, report } from './memory.ts';
import { append, arithmetic, callable, concat, concatTwo, equal, field, index, length, less } from './operations.ts';
import { loopNumber, rawSet, setField, setIndex } from './operations.ts';
import { Parser } from './parser.ts';
import { power } from './powers.ts';
import { run } from './run-state.ts';
import { writeFunction } from './statements.ts';
import type { FunctionSyntax } from './syntax.ts';
import { Table } from './table.ts';
import { Box, first, FRAME_BYTES, listOf, LuaFunction, NO_VALUES } from './values.ts';
import type { Code, Value } from './values.ts';

/** Messages of the compiler have room for a longer name than those of a running script. */
const SOURCE_NAME_BYTES = 80;

function argumentTable(values: readonly Value[]): Table {
  const table = new Table(values.length, 1);
  table.setItems(0, values);
  table.set('n', values.length);
  return table;
}

/** All that compiled code can reach. */
const RUNTIME = {
  ...{ R: run, Box, LiveValues, LuaFunction, Table, NO_VALUES, first, listOf, append, argumentTable, checkpoint, report },
  ...{ callable, callDeep, pendingCall, tailCall, callIterator, loopKind, loopNumber, nextSlot },
  ...{ field, index, rawSet, setField, setIndex, arithmetic, power, concat, concatTwo, equal, less, length },
};
const PROLOGUE = `'use strict';const{${Object.keys(RUNTIME).join()}}=runtime;`;

export interface Chunk {
  /** The code of its main function, or the message of its syntax error. */
  readonly code: Code | string;
  /** How many functions the parser has seen. Each uses up the number of one object. */
  readonly functions: number;
  /** Its tokens, and more if its code has to list many variables. */
  readonly size: number;
  /** See memory.ts. */
  readonly needsWatching: boolean;
}

/** @param name such as `@user_script`. @param level how many calls of library functions enclose this one */
export function compile(source: string, name: string, level = 0): Chunk {
  let parser: Parser | undefined;
  let code: Code | string;
  try {
    parser = new Parser(source, shortName(name, SOURCE_NAME_BYTES), level);
    code = codeOf(parser.parse(), name, { bytes: 0 });
  } catch (error) {
    if (!(error instanceof LuaSyntaxError)) throw error;
    code = error.message;
  }
  return {
    code,
    functions: parser?.functions ?? 1,
    size: parser?.size ?? 0,
    needsWatching: mayDefineMetamethods(parser?.globals ?? new Set()),
  };
}

function codeOf(syntax: FunctionSyntax, source: string, shared: Code['shared']): Code {
  const inner = new Map<FunctionSyntax, Code>();
  const innerCode = (each: FunctionSyntax): Code => {
    const known = inner.get(each) ?? codeOf(each, source, shared);
    inner.set(each, known);
    return known;
  };
  const translate = (form: Form): unknown => {
    const out = new FunctionText(syntax, source, form, innerCode);
    writeFunction(out);
    // In parentheses, V8 compiles the function at once instead of parsing it twice.
    const text = `${PROLOGUE}return(function${out.isResumable ? '*' : ''}(f,d,a){${out.finish()}});`;
    const create = compileFunction(text, ['runtime', 'K', 'S', 'P']) as (...parts: readonly unknown[]) => unknown;
    return create(RUNTIME, out.constants, out.sites, out.inner);
  };
  const code: Code = {
    call: (...call) => (code.call = translate('direct') as Code['call'])(...call),
    start: (...call) => (code.start = translate('resumable') as NonNullable<Code['start']>)(...call),
    startWatched: (...call) => (code.startWatched = translate('watched') as NonNullable<Code['start']>)(...call),
    pausing: null,
    frameBytes: FRAME_BYTES + 8 * syntax.slots,
    shared,
  };
  return code;
}
