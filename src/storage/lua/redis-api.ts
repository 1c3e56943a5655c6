/** The table `redis`, which Valkey also calls `server`. */
import { createHash } from 'node:crypto';

import { freeMemory } from '../../base/free-memory.ts';
import type { Reply } from '../../base/reply.ts';
import { argumentText } from './command-numbers.ts';
import type { Native } from './libraries/library.ts';
import { callerSite, LuaError } from './language/errors.ts';
import { newString } from './language/memory.ts';
import { beforeZeroByte } from './language/numbers.ts';
import { toNumber, toText } from './language/operations.ts';
import { afterCommand, charge, run, ScriptStopped } from './language/run-state.ts';
import type { Supervisor } from './language/run-state.ts';
import { Table } from './language/table.ts';
import { NO_VALUES } from './language/values.ts';
import type { Value } from './language/values.ts';
import { bytesOfString, textOfString, valueOfReply } from './replies.ts';
import type { Protocol } from './replies.ts';
import type { ReplySink, Words } from '../../base/words.ts';
import { ValueSink, wordsOf } from './command-words.ts';

/** What a running script can reach. */
export interface ScriptHost extends Supervisor {
  /**
   * Runs a command for `redis.call` and `redis.pcall`. Every error is an error reply, also those that Redis only gives to scripts, such
   * as `ERR Unknown Redis command called from script`. The command may be kept; it isn't changed later.
   */
  call(command: readonly Buffer[]): Reply;
  /** Is tried before `call`. False, without any effect, if the command has no direct version that can run now. */
  callDirect?(command: Words, out: ReplySink): boolean;
  /** For `redis.log`: 0 is debug, 1 verbose, 2 notice, 3 warning. */
  log(level: number, message: string): void;
  /** For `redis.acl_check_cmd`: null if there is no such command. Without this method, everything is permitted. */
  permits?(command: readonly Buffer[]): boolean | null;
}

/** Of the script that is running. */
export const session: { host: ScriptHost | null; protocol: Protocol } = { host: null, protocol: 2 };

/** `-CODE text` keeps its code, and any other text gets the code ERR. */
function errorOf(message: string): Table {
  const table = new Table(0, 2);
  const text = message.startsWith('-') ? message.slice(1) : message;
  let end = text.length;
  while (text[end - 1] === '\r' || text[end - 1] === '\n') end -= 1;
  table.set('err', newString((text !== message && text.includes(' ') ? '' : 'ERR ') + text.slice(0, end)));
  return table;
}

export function apiError(message: string): LuaError {
  return LuaError.of(errorOf(message), callerSite());
}

/** The words of a command, or what is wrong with them. It uses up `values`. */
function commandOf(values: Value[]): Words | Buffer[] | string {
  if (values.length === 0) return 'Please specify at least one argument for this redis lib call';
  let length = 0;
  for (let at = 0; at < values.length; at += 1) {
    const value = values[at];
    const text = (values[at] = typeof value === 'number' ? argumentText(value) : value);
    if (typeof text !== 'string') return 'Lua redis lib command arguments must be strings or integers';
    length += text.length;
  }
  if (length > run.bytesMax) throw new ScriptStopped('memory');
  charge(100 + 4 * values.length + Math.floor(length / 16));
  return wordsOf(values as string[], length) ?? (values as string[]).map(bytesOfString);
}

function viewsOf(command: Words | Buffer[]): Buffer[] {
  return Array.isArray(command) ? command : command.views();
}

const sink = new ValueSink();

function call(values: Value[], raises: boolean): Value {
  const command = commandOf(values);
  if (typeof command === 'string' || session.host === null) {
    const error = errorOf(typeof command === 'string' ? command : 'redis.call can only be called inside a script');
    if (raises) throw LuaError.of(error, callerSite());
    return error;
  }
  sink.protocol = session.protocol;
  if (!Array.isArray(command) && session.host.callDirect?.(command, sink) === true) {
    const value = sink.take();
    afterCommand();
    return value;
  }
  const reply = session.host.call(viewsOf(command));
  const value = valueOfReply(reply, session.protocol);
  if (reply.type === 'array') reply.memory?.forEach(freeMemory);
  afterCommand();
  if (raises && reply.type === 'error') throw LuaError.of(value, callerSite());
  return value;
}

/** What isn't a number counts as 0. */
function wholeNumberOf(value: Value): number {
  return Math.trunc(toNumber(value) ?? 0) || 0;
}

function ofOneString(create: (text: string) => Table): Native {
  return (values) =>
    values.length === 1 && typeof values[0] === 'string' ? create(values[0]) : errorOf('wrong number or type of arguments');
}

/** The part that a library can also use while it is loaded. */
export const BASIC_API: Readonly<Record<string, Native | Value>> = {
  log: (values) => {
    if (values.length < 2) throw apiError('redis.log() requires two arguments or more.');
    if (toNumber(values[0]) === undefined) throw apiError('First argument must be a number (log level).');
    const level = wholeNumberOf(values[0]);
    if (level < 0 || level > 3) throw apiError('Invalid debug level.');
    const texts = values.slice(1).flatMap((value) => toText(value) ?? []);
    const length = texts.reduce((sum, text) => sum + text.length, 0);
    if (length > run.bytesMax) throw new ScriptStopped('memory');
    charge(20 + Math.floor(length / 16));
    session.host?.log(level, textOfString(texts.join(' ')));
    return NO_VALUES;
  },
  ...{ LOG_DEBUG: 0, LOG_VERBOSE: 1, LOG_NOTICE: 2, LOG_WARNING: 3 },
  ...{ REDIS_VERSION: '7.2.6', REDIS_VERSION_NUM: 0x07_02_06 },
};

export const SCRIPT_API: Readonly<Record<string, Native | Value>> = {
  ...BASIC_API,
  call: (values) => call(values, true),
  pcall: (values) => call(values, false),
  error_reply: ofOneString((text) => errorOf(beforeZeroByte(text.startsWith('-') ? text : `-${text}`))),
  status_reply: ofOneString((text) => {
    const table = new Table(0, 1);
    table.set('ok', text);
    return table;
  }),
  sha1hex: (values) => {
    if (values.length !== 1) throw apiError('wrong number of arguments');
    const text = toText(values[0]) ?? '';
    charge(100 + (text.length >> 3));
    return newString(createHash('sha1').update(text, 'latin1').digest('hex'));
  },
  setresp: (values) => {
    if (values.length !== 1) throw apiError('redis.setresp() requires one argument.');
    const version = wholeNumberOf(values[0]);
    if (version !== 2 && version !== 3) throw apiError('RESP version must be 2 or 3.');
    session.protocol = version;
    return NO_VALUES;
  },
  acl_check_cmd: (values) => {
    const command = commandOf(values);
    if (typeof command === 'string') throw apiError(command);
    const answer = session.host?.permits?.(viewsOf(command));
    if (answer === null) throw apiError('Invalid command passed to redis.acl_check_cmd()');
    return answer ?? true;
  },
  // Members must not differ, so every write is replicated whatever this says.
  set_repl: (values) => {
    if (values.length !== 1) throw apiError('redis.set_repl() requires two arguments.');
    const flags = wholeNumberOf(values[0]);
    if (flags < 0 || flags > 3) throw apiError('Invalid replication flags. Use REPL_AOF, REPL_REPLICA, REPL_ALL or REPL_NONE.');
    return NO_VALUES;
  },
  ...{ REPL_NONE: 0, REPL_AOF: 1, REPL_SLAVE: 2, REPL_REPLICA: 2, REPL_ALL: 3 },
  replicate_commands: () => true,
  breakpoint: () => false,
  debug: () => NO_VALUES,
};
