/** FUNCTION and FCALL: libraries of functions that are stored in the cluster. */
import { helpReply, helpSubcommand, dataCommands } from '../command-row.ts';
import { dumpLibraries, librariesOfDump } from '../rdb/functions.ts';
import { arrayReply, bulkReply, errorReply, integerReply, NULL, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { refuse } from '../../../base/result.ts';
import type { Result } from '../../../base/result.ts';
import type { Library, RunLimits } from '../../../storage/lua/engine.ts';
import { argumentAt, optionAt, textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { countedKeys } from '../command-row.ts';
import type { Parse, CommandRow } from '../command-row.ts';
import { growingWrite, invalid, read, write, writeOrRead } from '../../../storage/keyspace/commands/command.ts';
import type { Action, CommandArguments, KeyspaceView, KeyspaceWriter } from '../../../storage/keyspace/commands/command.ts';
import { NOT_AN_INTEGER, PATTERN_TOO_LONG, REPLY_TOO_LONG } from '../../../storage/keyspace/commands/errors.ts';
import { PATTERN_BYTES_MAX, RESTORED_LIBRARIES_MAX, SCRIPT_BYTES_MAX } from '../../../storage/keyspace/limits.ts';
import { libraryBytes, scriptEngine } from '../../../storage/keyspace/commands/scripts.ts';
import type { Scripts } from '../../../storage/keyspace/commands/scripts.ts';
import { globOf } from './scan-options.ts';
import { KILL_SCRIPTS, parseScriptArguments, runScript } from './scripts.ts';
import { SCRIPT_LIMITS } from '../../../storage/keyspace/budgets/old-limits.ts';
import { LIBRARY_ELEMENTS } from '../../../storage/keyspace/budgets/pace.ts';
import { subcommandOf } from './subcommands.ts';

const NO_FUNCTION = errorReply('ERR Function not found');
const NO_NAME = errorReply('ERR library name argument was not given');
const NO_LIBRARY = errorReply('ERR Library not found');
const NO_ROOM = errorReply('ERR no room for further libraries; delete some with FUNCTION DELETE');
const WRONG_KEY_COUNT = errorReply('ERR Bad number of keys provided');
const WRONG_POLICY = errorReply('ERR Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.');
const WRONG_PAYLOAD = errorReply('ERR DUMP payload version or checksum are wrong');
const TOO_MANY_LIBRARIES = errorReply(
  `ERR the payload has more than ${RESTORED_LIBRARIES_MAX} libraries; load them with FUNCTION LOAD`,
);
const WRITES = errorReply('ERR Can not execute a script with write flag using *_ro command.');

/** FCALL and FCALL_RO. */
function parseFcall(isReadOnly: boolean): Parse {
  return (command, _keys, database, caller, keysReadBy): Action => {
    const given = parseScriptArguments(command);
    if ('type' in given) return invalid(given === NOT_AN_INTEGER ? WRONG_KEY_COUNT : given);
    const name = textOf(argumentAt(command, 1)).toLowerCase();
    const run = (view: KeyspaceView): Reply => {
      const library = view.scripts.libraryOf(name);
      const found = library?.functions.find((each) => each.name.toLowerCase() === name);
      if (!library || !found) return NO_FUNCTION;
      const readsOnly = found.flags.includes('no-writes');
      if (isReadOnly && !readsOnly) return WRITES;
      return runScript(view, database, readsOnly, caller, keysReadBy, {
        run: (host, options) => scriptEngine().runFunction(library, found.name, given.keys, given.values, host, options),
        start: (host, options) => scriptEngine().startFunction(library, found.name, given.keys, given.values, host, options),
      });
    };
    return isReadOnly ? read(run) : writeOrRead(run, run);
  };
}

function parseFunction(command: CommandArguments): Action {
  const subcommand = subcommandOf(command, 'FUNCTION', FUNCTION_SUBCOMMANDS);
  if (typeof subcommand !== 'string') return invalid(subcommand);
  switch (subcommand) {
    case 'LOAD': {
      const unknown = command.slice(2, -1).find((_word, at) => optionAt(command, 2 + at) !== 'REPLACE');
      if (unknown) return invalid(errorReply(`ERR Unknown option given: ${textOf(unknown)}`));
      return growingWrite((writer) => load(writer, argumentAt(command, command.length - 1), command.length > 3));
    }
    case 'DELETE':
      return write((writer) => (writer.scripts.deleteLibrary(textOf(argumentAt(command, 2))) ? OK : NO_LIBRARY));
    case 'LIST':
      return parseList(command);
    case 'STATS':
      return read(({ scripts }) => statistics(scripts.libraries));
    case 'FLUSH':
      if (command.length > 3) return invalid(wrongArguments(command));
      if (command.length === 3 && !['ASYNC', 'SYNC'].includes(optionAt(command, 2)))
        return invalid(errorReply('ERR FUNCTION FLUSH only supports SYNC|ASYNC option'));
      return write(({ scripts }) => {
        for (const { name } of scripts.libraries) scripts.deleteLibrary(name);
        return OK;
      });
    case 'DUMP':
      return read(dump);
    case 'RESTORE':
      return parseRestore(command);
    case 'KILL':
      return KILL_SCRIPTS;
    default:
      return read(() => helpReply('FUNCTION', FUNCTION_SUBCOMMANDS));
  }
}

function wrongArguments(command: CommandArguments): Reply {
  const given = textOf(argumentAt(command, 1));
  return errorReply(`ERR unknown subcommand or wrong number of arguments for '${given}'. Try FUNCTION HELP.`);
}

/** The code of a library is a script, so its steps count like those of EVAL. */
function loadLibrary(writer: KeyspaceWriter, source: Buffer, limits: RunLimits): Result<Library, Reply> {
  const refusal = writer.budget.beginLoading(LIBRARY_ELEMENTS);
  if (refusal) return refuse(refusal);
  const engine = scriptEngine();
  const loaded = engine.loadLibrary(Buffer.from(source), limits);
  writer.budget.endLoading(engine.loadingCost);
  return loaded;
}

function load(writer: KeyspaceWriter, source: Buffer, replaces: boolean): Reply {
  const { scripts } = writer;
  const loaded = loadLibrary(writer, source, SCRIPT_LIMITS);
  if (!loaded.ok) return loaded.reason;
  const library = loaded.value;
  if (!replaces && scripts.library(library.name)) return errorReply(`ERR Library '${library.name}' already exists`);
  const taken = library.functions.find(({ name }) => (scripts.libraryOf(name)?.name ?? library.name) !== library.name);
  if (taken) return errorReply(`ERR Function ${taken.name} already exists`);
  return scripts.addLibrary(library) ? bulkReply(library.name) : NO_ROOM;
}

function dump(view: KeyspaceView): Reply {
  const sources = view.scripts.libraries.map(({ source }) => source);
  // Check first, so that a transaction can't build one payload after the other in vain.
  return sources.every(({ length }) => view.budget.spendReplyBytes(length)) ? bulkReply(dumpLibraries(sources)) : REPLY_TOO_LONG;
}

function parseRestore(command: CommandArguments): Action {
  if (command.length > 4) return invalid(wrongArguments(command));
  const policy = command.length === 4 ? optionAt(command, 3) : 'APPEND';
  if (policy !== 'APPEND' && policy !== 'REPLACE' && policy !== 'FLUSH') return invalid(WRONG_POLICY);
  return growingWrite((writer) => {
    const { scripts } = writer;
    const sources = librariesOfDump(argumentAt(command, 2), SCRIPT_BYTES_MAX, RESTORED_LIBRARIES_MAX);
    if (!sources) return WRONG_PAYLOAD;
    if (sources.length > RESTORED_LIBRARIES_MAX) return TOO_MANY_LIBRARIES;
    const libraries: Library[] = [];
    let bytes = 0;
    const limits = { ...SCRIPT_LIMITS, stepsMax: Math.floor(SCRIPT_LIMITS.stepsMax / sources.length) };
    for (const source of sources) {
      const loaded = loadLibrary(writer, source, limits);
      if (!loaded.ok) return loaded.reason;
      bytes += libraryBytes(loaded.value);
      if (bytes > SCRIPT_BYTES_MAX) return NO_ROOM;
      libraries.push(loaded.value);
    }
    const replaced = { APPEND: [], REPLACE: libraries, FLUSH: scripts.libraries }[policy];
    // Try it on a copy first, so that an error changes nothing.
    const reply = restore(scripts.clone(), replaced, libraries);
    return reply === OK ? restore(scripts, replaced, libraries) : reply;
  });
}

function restore(scripts: Scripts, replaced: readonly Library[], libraries: readonly Library[]): Reply {
  for (const { name } of replaced) scripts.deleteLibrary(name);
  for (const library of libraries) {
    if (scripts.library(library.name)) return errorReply(`ERR Library ${library.name} already exists`);
    const taken = library.functions.find(({ name }) => scripts.libraryOf(name));
    if (taken) return errorReply(`ERR Function ${taken.name} already exists`);
    if (!scripts.addLibrary(library)) return NO_ROOM;
  }
  return OK;
}

function lowerCase(text: string): Buffer {
  return Buffer.from(text.toLowerCase(), 'latin1');
}

function parseList(command: CommandArguments): Action {
  let pattern: Buffer | null = null;
  let withCode = false;
  for (let at = 2; at < command.length; at += 1) {
    const option = optionAt(command, at);
    if (option === 'WITHCODE' && !withCode) withCode = true;
    else if (option === 'LIBRARYNAME' && !pattern) {
      at += 1;
      if (at === command.length) return invalid(NO_NAME);
      pattern = lowerCase(textOf(argumentAt(command, at)));
    } else return invalid(errorReply(`ERR Unknown argument ${textOf(argumentAt(command, at))}`));
  }
  if (pattern && pattern.length > PATTERN_BYTES_MAX) return invalid(PATTERN_TOO_LONG);
  return read(({ scripts, budget }) => {
    const glob = globOf(pattern);
    const found = scripts.libraries.filter(({ name }) => !glob || glob.matches(lowerCase(name)));
    if (withCode && !found.every(({ source }) => budget.spendReplyBytes(source.length))) return REPLY_TOO_LONG;
    return arrayReply(found.map((library) => describe(library, withCode)));
  });
}

function describe({ name, functions, source }: Library, withCode: boolean): Reply {
  return {
    type: 'map',
    entries: [
      [bulkReply('library_name'), bulkReply(name)],
      [bulkReply('engine'), bulkReply('LUA')],
      [
        bulkReply('functions'),
        arrayReply(
          functions.map((each) => ({
            type: 'map',
            entries: [
              [bulkReply('name'), bulkReply(each.name)],
              [bulkReply('description'), each.description === null ? NULL : bulkReply(each.description)],
              [bulkReply('flags'), { type: 'set', items: each.flags.map((text) => ({ type: 'simple', text })) }],
            ],
          })),
        ),
      ],
      ...(withCode ? ([[bulkReply('library_code'), bulkReply(source)]] as const) : []),
    ],
  };
}

function statistics(libraries: readonly Library[]): Reply {
  const functions = libraries.reduce((sum, library) => sum + library.functions.length, 0);
  const lua: Reply = {
    type: 'map',
    entries: [
      [bulkReply('libraries_count'), integerReply(libraries.length)],
      [bulkReply('functions_count'), integerReply(functions)],
    ],
  };
  return {
    type: 'map',
    entries: [
      [bulkReply('running_script'), NULL],
      [bulkReply('engines'), { type: 'map', entries: [[bulkReply('LUA'), lua]] }],
    ],
  };
}

const FLAGS = ['noscript', 'stale', 'skip_monitor', 'no_mandatory_keys'];

// prettier-ignore
const FUNCTION_SUBCOMMANDS: readonly CommandRow[] = [
  { name: 'delete', syntax: 'library-name', since: '7.0.0', summary: 'Removes one library with its functions',
    arity: 3, flags: ['write', 'noscript'] },
  { name: 'dump', since: '7.0.0', summary: 'Serializes all libraries, for FUNCTION RESTORE', arity: 2, flags: ['noscript'] },
  { name: 'flush', syntax: '[ASYNC | SYNC]', since: '7.0.0', summary: 'Removes all libraries',
    arity: -2, flags: ['write', 'noscript'] },
  helpSubcommand('FUNCTION', '7.0.0'),
  { name: 'kill', since: '7.0.0', summary: 'Asks to stop a running function', arity: 2, flags: ['noscript', 'allow_busy'] },
  { name: 'list', syntax: '[LIBRARYNAME:library-name-pattern] [WITHCODE]', since: '7.0.0',
    summary: 'Describes the loaded libraries and their functions',
    arity: -2, flags: ['noscript'] },
  { name: 'load', syntax: '[REPLACE] function-code', since: '7.0.0', summary: 'Loads a library from its source',
    arity: -3, flags: ['write', 'denyoom', 'noscript'] },
  { name: 'restore', syntax: 'serialized-value [FLUSH | APPEND | REPLACE]', since: '7.0.0',
    summary: 'Loads the libraries in a payload of FUNCTION DUMP',
    arity: -3, flags: ['write', 'denyoom', 'noscript'] },
  { name: 'stats', since: '7.0.0', summary: 'Counts the libraries and functions', arity: 2, flags: ['noscript', 'allow_busy'] },
];

// prettier-ignore
export const functionCommands = dataCommands('scripting', [
  { name: 'fcall', syntax: 'function numkeys:int [key]... [arg]...', since: '7.0.0',
    summary: 'Calls a function of a loaded library',
    opcode: 345, arity: -3, flags: FLAGS, keys: countedKeys(2), parse: parseFcall(false) },
  { name: 'fcall_ro', syntax: 'function numkeys:int [key]... [arg]...', since: '7.0.0',
    summary: 'Calls a function that may only read',
    opcode: 346, arity: -3, flags: ['readonly', ...FLAGS], keys: countedKeys(2), parse: parseFcall(true) },
  { name: 'function', since: '7.0.0', summary: 'Subcommands for libraries of functions',
    opcode: 347, arity: -2, subcommands: FUNCTION_SUBCOMMANDS, parse: parseFunction },
]);
