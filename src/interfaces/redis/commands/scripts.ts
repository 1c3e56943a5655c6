/** EVAL and its relatives, and SCRIPT.  */
import { helpReply, helpSubcommand, dataCommands } from '../command-row.ts';
import { arrayReply, bulkReply, errorReply, integerReply, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { ScriptHost } from '../../../storage/lua/engine.ts';
import { readScript } from '../../../storage/lua/shebang.ts';
import { argumentAt, integerAt, optionAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { commandNameOf } from '../command-name.ts';
import { countedKeys } from '../command-row.ts';
import type { Parse, CommandRow } from '../command-row.ts';
import { fitsArity, invalid, read, write, writeOrRead } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, KeyspaceView, ScriptAccess } from '../../../storage/keyspace/commands/command.ts';
import { absoluteDeadlineIn } from './deadline.ts';
import { choiceAt } from './collections.ts';
import { COMPARISONS } from './comparisons.ts';
import { DATABASE_OUT_OF_RANGE, NOT_AN_INTEGER } from '../../../storage/keyspace/commands/errors.ts';
import { scriptEngine, sha1 } from '../../../storage/keyspace/commands/scripts.ts';
import type { Scripts } from '../../../storage/keyspace/commands/scripts.ts';
import { sortDenied } from '../../../member/users/permissions.ts';
import type { ScriptCaller } from '../restricted-scripts.ts';
import { ScriptReads } from '../tracking/script-reads.ts';
import type { KeysReadBy } from '../tracking/script-reads.ts';
import type { Program } from '../../../storage/keyspace/budgets/budget.ts';
import { subcommandOf } from './subcommands.ts';
import { infoForScript } from './script-info.ts';
import type { ReplySink, Words } from '../../../base/words.ts';

export const NOT_IN_SCRIPT = errorReply('ERR This Redis command is not allowed from script');
const TOO_MANY_KEYS = errorReply("ERR Number of keys can't be greater than number of args");
const NEGATIVE_KEYS = errorReply("ERR Number of keys can't be negative");
const NO_SCRIPT = errorReply('NOSCRIPT No matching script. Please use EVAL.');
const TOO_MANY_SCRIPTS = errorReply('ERR no room for further scripts; delete some with SCRIPT FLUSH or FUNCTION DELETE');
export const UNKNOWN_IN_SCRIPT = errorReply('ERR Unknown Redis command called from script');
const WRONG_COUNT = errorReply('ERR Wrong number of args calling Redis command from script');

/** Parses the keys and arguments of a script, or returns the error to reply. */
export function parseScriptArguments(
  command: CommandArguments,
): { readonly keys: readonly Buffer[]; readonly values: readonly Buffer[] } | Reply {
  const count = integerAt(command, 2);
  if (typeof count !== 'number') return NOT_AN_INTEGER;
  if (count > command.length - 3) return TOO_MANY_KEYS;
  if (count < 0) return NEGATIVE_KEYS;
  return { keys: command.slice(3, 3 + count), values: command.slice(3 + count) };
}

/** Commands about a connection or a member. */
const SESSION_COMMANDS = new Set(
  'acl auth client command config discard exec function hello info monitor multi psubscribe pubsub punsubscribe quit reset script slowlog subscribe unsubscribe unwatch watch'.split(
    ' ',
  ),
);

const HOST_COMMANDS = new Set(['ping', 'echo', 'time', 'select', 'wait']);

const DENIED = {
  command: "can't run this command or subcommand",
  key: "can't access at least one of the keys mentioned in the command arguments",
  channel: "can't publish to the channel mentioned in the command",
};

function nameOf(words: CommandArguments): string {
  return commandNameOf(argumentAt(words, 0));
}

/** Null if the script's user may run the command. */
function refusalFor({ permissions, find }: ScriptCaller, words: CommandArguments, isFormat2: boolean): Reply | null {
  const definition = find(words) ?? null;
  const name = definition?.name ?? nameOf(words);
  if (!definition && !HOST_COMMANDS.has(name) && !SESSION_COMMANDS.has(name)) return UNKNOWN_IN_SCRIPT;
  if (definition && !fitsArity(definition.arity, words.length)) return WRONG_COUNT;
  // Release 0.2.0 doesn't know these options of SET, so they must not cause another error than there (rule S16).
  const isUnknown = (at: number): boolean => at > 2 && choiceAt(words, at, COMPARISONS) !== null;
  const checked = isFormat2 && name === 'set' ? words.filter((_, at) => !isUnknown(at)) : words;
  const denial = permissions.denial(name, definition, checked);
  if (denial === null) return null;
  return denial.reason === 'sort' ? sortDenied(denial) : errorReply(`ERR The user executing the script ${DENIED[denial.reason]}`);
}

/** Commands that only depend on the script itself. Others that the session answers elsewhere aren't available to scripts. */
class Host implements ScriptHost, ScriptAccess {
  readonly isReadOnly: boolean;
  database: number;
  readonly #view: KeyspaceView;
  readonly #caller: ScriptCaller | undefined;
  #hasReadTime = false;
  readonly #reads: ScriptReads | undefined;

  constructor(view: KeyspaceView, database: number, isReadOnly: boolean, caller: ScriptCaller | undefined, reads?: ScriptReads) {
    this.#reads = reads;
    this.#view = view;
    this.#caller = caller;
    this.database = database;
    this.isReadOnly = isReadOnly;
  }

  permits(words: readonly Buffer[]): boolean | null {
    const refusal = this.#caller && refusalFor(this.#caller, words, this.#view.budget.isFormat2);
    return refusal === UNKNOWN_IN_SCRIPT ? null : !refusal;
  }

  allowsKey(name: string, words: Words): boolean {
    return this.#caller?.permissions.allowsKey(name, words) ?? true;
  }

  callDirect(words: Words, out: ReplySink): boolean {
    return !this.#reads && this.#view.directFromScript(words, out, this);
  }

  call(words: readonly Buffer[]): Reply {
    const name = nameOf(words);
    // In entries of format 2, a script has no INFO (rule S16).
    if (SESSION_COMMANDS.has(name) && (name !== 'info' || this.#view.budget.isFormat2)) return NOT_IN_SCRIPT;
    const refusal = this.#caller && refusalFor(this.#caller, words, this.#view.budget.isFormat2);
    if (refusal) return refusal;
    switch (name) {
      case 'ping':
        return words.length === 1 ? { type: 'simple', text: 'PONG' } : bulkReply(argumentAt(words, 1));
      case 'info':
        return infoForScript(words);
      case 'echo':
        return words.length === 2 ? bulkReply(argumentAt(words, 1)) : WRONG_COUNT;
      case 'time': {
        this.#hasReadTime = true;
        // All commands of a log entry have the same time.
        const { nowMs } = this.#view;
        return arrayReply([bulkReply(String(Math.floor(nowMs / 1000))), bulkReply(String((nowMs % 1000) * 1000))]);
      }
      case 'select': {
        const database = integerAt(words, 1);
        if (typeof database !== 'number' || database < 0 || database >= this.#view.databaseCount) return DATABASE_OUT_OF_RANGE;
        this.database = database;
        return OK;
      }
      case 'wait':
        // While the script runs, no other member is known to have its writes.
        return words.length === 3 ? integerReply(0) : WRONG_COUNT;
      default:
        this.#reads?.onCall(words);
        return this.#earlyDeadlineError(name, words) ?? this.#view.callFromScript(words, this.database, this.isReadOnly);
    }
  }

  #earlyDeadlineError(name: string, words: readonly Buffer[]): Reply | null {
    const deadlineMs = this.isReadOnly ? null : absoluteDeadlineIn(name, words);
    return deadlineMs === null ? null : (this.#view.budget.checkDeadline?.(deadlineMs, this.#hasReadTime) ?? null);
  }

  log(): void {
    // The keyspace does no I/O, and a script may run more than once.
  }
}

/** Runs a script or function. */
export function runScript(
  view: KeyspaceView,
  database: number,
  isReadOnly: boolean,
  caller: ScriptCaller | undefined,
  keysReadBy: KeysReadBy | undefined,
  program: Program,
): Reply {
  const reads = keysReadBy && new ScriptReads(keysReadBy);
  const host = new Host(view, database, isReadOnly, caller, reads);
  return view.budget.runScript(reads?.reporting(program) ?? program, host, () => view.draw(2 ** 32));
}

/** EVAL, EVALSHA and their read-only variants. */
function parseEval(isSha: boolean, isReadOnly: boolean): Parse {
  return (command, _keys, database, caller, keysReadBy): Action => {
    const given = parseScriptArguments(command);
    if ('type' in given) return invalid(given);
    const text = argumentAt(command, 1);
    const run = (view: KeyspaceView, source: Buffer, sha: string): Reply => {
      const script = readScript(source);
      const readsOnly = isReadOnly || (script.ok && (script.value.flags?.includes('no-writes') ?? false));
      return runScript(view, database, readsOnly, caller, keysReadBy, {
        run: (host, options) => scriptEngine().run({ source, sha }, given.keys, given.values, host, options),
        start: (host, options) => scriptEngine().start({ source, sha }, given.keys, given.values, host, options),
      });
    };
    const find = (view: KeyspaceView): readonly [source: Buffer, sha: string] | null => {
      if (!isSha) return [text, sha1(text)];
      const sha = textOf(text.subarray(0, 40)).toLowerCase();
      const source = view.scripts.find(sha);
      return source && text.length === 40 ? [source, sha] : null;
    };
    if (isReadOnly) {
      return read((view) => {
        const found = find(view);
        return found ? run(view, ...found) : NO_SCRIPT;
      });
    }
    return storingScripts((view, scripts) => {
      const found = find(view);
      if (!found) return NO_SCRIPT;
      const [source, sha] = found;
      if (!isSha) {
        const error = compile(view, source, sha);
        if (error) return error;
        scripts.evaluated(sha, source);
      }
      return run(view, source, sha);
    });
  };
}

export const NOT_BUSY = errorReply('NOTBUSY No scripts in execution right now.');

/** Only a transaction runs this, and then no script runs beside it on the leader. Otherwise the session asks all members. */
export const KILL_SCRIPTS: Action = read(() => NOT_BUSY);

function parseScript(command: CommandArguments, rows: readonly CommandRow[]): Action {
  const subcommand = subcommandOf(command, 'SCRIPT', rows);
  if (typeof subcommand !== 'string') return invalid(subcommand);
  switch (subcommand) {
    case 'EXISTS':
      return read((view) => arrayReply(command.slice(2).map((sha) => integerReply(view.scripts.find(textOf(sha)) ? 1 : 0))));
    case 'FLUSH':
      if (command.length > 3 || (command.length === 3 && !['ASYNC', 'SYNC'].includes(optionAt(command, 2))))
        return invalid(errorReply('ERR SCRIPT FLUSH only support SYNC|ASYNC option'));
      return write((writer) => {
        writer.scripts.flushScripts();
        return OK;
      });
    case 'LOAD':
      return storingScripts((view, scripts) => load(view, scripts, argumentAt(command, 2)));
    case 'SHOW':
      return read((view) => {
        const source = view.scripts.find(textOf(argumentAt(command, 2).subarray(0, 41)).toLowerCase());
        return source ? bulkReply(source) : errorReply('NOSCRIPT No matching script.');
      });
    case 'KILL':
      return KILL_SCRIPTS;
    default:
      return read(() => helpReply('SCRIPT', SCRIPT_SUBCOMMANDS));
  }
}

function storingScripts(run: (view: KeyspaceView, scripts: Scripts) => Reply): Action {
  return writeOrRead(
    (writer) => run(writer, writer.scripts),
    (view) => run(view, view.scripts.unlogged),
  );
}

function load(view: KeyspaceView, scripts: Scripts, source: Buffer): Reply {
  const sha = sha1(source);
  return compile(view, source, sha) ?? (scripts.load(source) ? bulkReply(sha) : TOO_MANY_SCRIPTS);
}

/** Checks a script before it is stored, and returns the error if there is one. The steps of the compiler count like those of a script. */
function compile(view: KeyspaceView, source: Buffer, sha: string): Reply | null {
  if (view.scripts.find(sha)) return null;
  const refusal = view.budget.beginLoading(source.length >> 2);
  if (refusal) return refusal;
  const engine = scriptEngine();
  const compiled = engine.compile(source);
  view.budget.endLoading(engine.loadingCost);
  return compiled.ok ? null : compiled.reason;
}

const FLAGS = ['noscript', 'stale', 'skip_monitor', 'no_mandatory_keys'];
const READ_FLAGS = ['readonly', ...FLAGS];

// prettier-ignore
const SCRIPT_SUBCOMMANDS: readonly CommandRow[] = [
  { name: 'exists', syntax: 'sha1...', since: '2.6.0', summary: 'Tells for each SHA-1 whether its script is stored',
    arity: -3, flags: ['noscript'] },
  { name: 'flush', syntax: '[ASYNC | SYNC]', since: '2.6.0', summary: 'Forgets all stored scripts',
    arity: -2, flags: ['noscript'] },
  helpSubcommand('SCRIPT', '5.0.0'),
  { name: 'kill', since: '2.6.0', summary: 'Asks to stop a running script', arity: 2, flags: ['noscript', 'allow_busy'] },
  { name: 'load', syntax: 'script', since: '2.6.0', summary: 'Stores a script without running it, and replies with its SHA-1',
    arity: 3, flags: ['noscript', 'stale'] },
  { name: 'show', syntax: 'sha1', since: '8.0.0', summary: 'Returns the source of a stored script', arity: 3, flags: ['noscript'] },
];
const SUBCOMMANDS_AT_LEVEL_1 = SCRIPT_SUBCOMMANDS.filter(({ name }) => name !== 'show');

// prettier-ignore
export const scriptCommands = dataCommands('scripting', [
  { name: 'eval', syntax: 'script numkeys:int [key]... [arg]...', since: '2.6.0', summary: 'Runs Lua source as one atomic step',
    opcode: 340, arity: -3, flags: FLAGS, keys: countedKeys(2), parse: parseEval(false, false) },
  { name: 'evalsha', syntax: 'sha1 numkeys:int [key]... [arg]...', since: '2.6.0',
    summary: 'Runs a stored script, named by its SHA-1',
    opcode: 341, arity: -3, flags: FLAGS, keys: countedKeys(2), parse: parseEval(true, false) },
  { name: 'eval_ro', syntax: 'script numkeys:int [key]... [arg]...', since: '7.0.0',
    summary: 'Runs Lua source that may only read',
    opcode: 342, arity: -3, flags: READ_FLAGS, keys: countedKeys(2), parse: parseEval(false, true) },
  { name: 'evalsha_ro', syntax: 'sha1 numkeys:int [key]... [arg]...', since: '7.0.0',
    summary: 'Runs a stored script that may only read',
    opcode: 343, arity: -3, flags: READ_FLAGS, keys: countedKeys(2), parse: parseEval(true, true) },
  { name: 'script', since: '2.6.0', summary: 'Subcommands for stored scripts',
    opcode: 344, arity: -2, subcommands: SCRIPT_SUBCOMMANDS, parse: (words) => parseScript(words, SCRIPT_SUBCOMMANDS),
    parseAtLevel1: (words) => parseScript(words, SUBCOMMANDS_AT_LEVEL_1) },
]);
