/** Lua's errors, and the places that their messages name. */
import { newString } from './memory.ts';
import { beforeZeroByte } from './numbers.ts';
import { charge, chargeIfOnce, run } from './run-state.ts';
import type { Site, Value } from './values.ts';
import { typeName } from './values.ts';

const STEPS_PER_ERROR = 2;
/** What throwing really takes. */
const FURTHER_STEPS_PER_ERROR = 100;
const SHORT_NAME_BYTES = 60;

/** An error that a script can catch. */
export class LuaError extends Error {
  override readonly name = 'LuaError';
  readonly code = 'LUA_ERROR';
  readonly value: Value;
  /** Where the script was; null if one library function had called another. */
  readonly site: Site | null;

  private constructor(value: Value, site: Site | null) {
    super();
    this.value = value;
    this.site = site;
  }

  /** Without a stack trace, which is most of the cost of an error. */
  static of(value: Value, site: Site | null): LuaError {
    charge(STEPS_PER_ERROR);
    chargeIfOnce(FURTHER_STEPS_PER_ERROR);
    const { stackTraceLimit } = Error;
    Error.stackTraceLimit = 0;
    const error = new LuaError(value, site);
    Error.stackTraceLimit = stackTraceLimit;
    return error;
  }
}

/** How messages name a source: `@name` and `=name` are names, and anything else is the text itself. */
export function shortName(source: string, bytesMax = SHORT_NAME_BYTES): string {
  const name = source.slice(1);
  if (source.startsWith('=')) return name.slice(0, bytesMax - 1);
  if (source.startsWith('@')) return name.length > bytesMax - 8 ? `...${name.slice(8 - bytesMax)}` : name;
  const [start = ''] = source.slice(0, bytesMax - 17).split(/[\n\r]/, 1);
  return `[string "${start}${start.length < source.length ? '...' : ''}"]`;
}

/** The beginning of a message, such as `user_script:3: `. */
export function placeText(site: Site | null | undefined): string {
  return site ? `${shortName(site.source)}:${site.line}: ` : '';
}

/** Where the library function that is running was called. */
export function callerSite(): Site | null {
  return run.sites[run.depth - 1] ?? null;
}

/** An error of an operation. @param site null if a library function does it */
export function operationError(message: string, site: Site | null): LuaError {
  return LuaError.of(newString(placeText(site) + message), site ?? callerSite());
}

/** @param operand its position in `site.operands` */
export function typeError(action: string, value: Value, site: Site | null, operand = 0): LuaError {
  const known = site?.operands[operand];
  const what = `a ${typeName(value)} value`;
  return operationError(`attempt to ${action} ${known ? `${known.kind} '${beforeZeroByte(known.name)}' (${what})` : what}`, site);
}

/** An error of a library function. It names the place of the call. */
export function libraryError(message: string): LuaError {
  return LuaError.of(newString(placeText(callerSite()) + message), callerSite());
}
