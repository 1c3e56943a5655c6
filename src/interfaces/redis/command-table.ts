/**
 * Every command that reads or writes the keyspace. `prepareCommand` validates commands before they run; a valid
 * command never throws (rule S15). Commands about the connection or the member (PING, MULTI, INFO …) are in `server-commands`.
 */
import type { Reply } from '../../base/reply.ts';
import { describeCommand } from './command-row.ts';
import type { CommandDescription, Parse } from './command-row.ts';
import { commandNameOf } from './command-name.ts';
import { bitFieldCommands } from './commands/bit-fields.ts';
import { bitRangeCommands } from './commands/bit-ranges.ts';
import { bitCommands } from './commands/bits.ts';
import { boundedCounterCommands } from './commands/bounded-counters.ts';
import { channelCommands } from './commands/channels.ts';
import { comparisonCommands } from './commands/comparisons.ts';
import { databaseCommands } from './commands/databases.ts';
import { dumpCommands } from './commands/dump.ts';
import { expiryCommands } from './commands/expiry.ts';
import { functionCommands } from './commands/functions.ts';
import { geoSearchCommands } from './commands/geo-search.ts';
import { geoCommands } from './commands/geo.ts';
import { hashExpiryCommands } from './commands/hash-expiry.ts';
import { hashCommands } from './commands/hashes.ts';
import { hyperLogLogCommands } from './commands/hyperloglog.ts';
import { keyCommands } from './commands/keys.ts';
import { lcsCommands } from './commands/lcs.ts';
import { listCommands } from './commands/lists.ts';
import { memoryCommands } from './commands/memory.ts';
import { numberCommands } from './commands/numbers.ts';
import { scanCommands } from './commands/scan.ts';
import { scriptCommands, UNKNOWN_IN_SCRIPT, NOT_IN_SCRIPT } from './commands/scripts.ts';
import { setCommands } from './commands/sets.ts';
import { sortedSetCombinationCommands } from './commands/sorted-set-combinations.ts';
import { sortedSetRangeCommands } from './commands/sorted-set-ranges.ts';
import { sortedSetCommands } from './commands/sorted-sets.ts';
import { sortCommands } from './commands/sort.ts';
import { streamCommands } from './commands/streams.ts';
import { streamClaimCommands } from './commands/stream-claims.ts';
import { streamGroupCommands } from './commands/stream-groups.ts';
import { streamInfoCommands } from './commands/stream-info.ts';
import { streamReadCommands } from './commands/stream-reads.ts';
import { streamReferenceCommands } from './commands/stream-references.ts';
import { stringCommands } from './commands/strings.ts';
import { jsonCommands } from './json/commands.ts';
import { Command, fitsArity, invalid, mayWait } from '../../storage/keyspace/commands/command.ts';
import type { CommandArguments, CommandDefinition, InvalidAction } from '../../storage/keyspace/commands/command.ts';
import {
  ARGUMENT_TOO_LONG,
  NEEDS_FEATURE_LEVEL,
  unknownCommand,
  wrongNumberOfArguments,
} from '../../storage/keyspace/commands/errors.ts';
import { VALUE_BYTES_MAX } from '../../storage/keyspace/limits.ts';
import type { Permissions } from '../../member/users/permissions.ts';
import { RESTRICTED_OPCODES, restrictedArguments, restrictedDefinitions } from './restricted-scripts.ts';
import { reportingDefinitions, reportingOpcodeOf } from './tracking/script-reads.ts';
import { absoluteDeadlineOf } from './commands/deadline.ts';
import { errorReply } from '../../base/reply.ts';
import { wordCode } from '../../base/words.ts';
import type { Words } from '../../base/words.ts';
import type { DirectCommand, DirectDefinition } from '../../storage/keyspace/commands/direct.ts';
import { assert } from '../../base/assert.ts';

/** Opcodes below 16 are operations that are not commands (see batch-codec.ts), and those above 4095 don't fit into the log. */
const rows = [
  ...stringCommands,
  ...comparisonCommands,
  ...numberCommands,
  ...boundedCounterCommands,
  ...bitCommands,
  ...bitRangeCommands,
  ...bitFieldCommands,
  ...keyCommands,
  ...databaseCommands,
  ...dumpCommands,
  ...memoryCommands,
  ...channelCommands,
  ...scriptCommands,
  ...functionCommands,
  ...expiryCommands,
  ...scanCommands,
  ...hashCommands,
  ...hashExpiryCommands,
  ...listCommands,
  ...sortCommands,
  ...setCommands,
  ...sortedSetCommands,
  ...sortedSetRangeCommands,
  ...sortedSetCombinationCommands,
  ...geoCommands,
  ...geoSearchCommands,
  ...hyperLogLogCommands,
  ...lcsCommands,
  ...streamCommands,
  ...streamReadCommands,
  ...streamGroupCommands,
  ...streamClaimCommands,
  ...streamReferenceCommands,
  ...streamInfoCommands,
  ...jsonCommands,
];

/** As in Redis, they don't protect a key from eviction. */
const ONLY_LOOKING = new Set(['exists', 'type', 'ttl', 'pttl', 'expiretime', 'pexpiretime', 'object', 'memory']);

const definitions = rows.map((row): CommandDefinition & CommandDescription & { readonly parse: Parse } => {
  const description = describeCommand(row.group, row);
  const { name, flags, categories } = description;
  const { opcode, valueType = null, isFast = flags.includes('fast'), parse, sinceFeatureLevel = 1 } = row;
  return {
    opcode,
    nameBytes: Buffer.from(name, 'latin1'),
    isFast,
    isScript: categories.includes('scripting'),
    usesKeys: !categories.includes('scripting') && !ONLY_LOOKING.has(name),
    isNameAt: (at) =>
      flags.includes('denyoom') && (valueType === 'set' || valueType === 'zset' || (valueType === 'hash' && at % 2 === 0)),
    absoluteDeadlineOf,
    valueType,
    parse,
    parseAtLevel1: row.parseAtLevel1 ?? null,
    ...description,
    sinceFeatureLevel,
  };
});

/** Indexed by opcode; unused opcodes are undefined. */
const byOpcode: (CommandDefinition | undefined)[] = [];
const logged = [...definitions, ...restrictedDefinitions(definitions, definitionOf)];
for (const definition of [...logged, ...reportingDefinitions(logged, (words) => definitionOf(words, Infinity))])
  byOpcode[definition.opcode] = definition;

/** By lower-case name. */
export const commandTable: ReadonlyMap<string, CommandDefinition & CommandDescription> = new Map(
  definitions.map((definition) => [definition.name, definition]),
);

/** By the code of their name. */
const directDefinitions = new Map<number, DirectDefinition>(
  rows.flatMap(({ name, arity, direct }) => (direct ? [[wordCode(name), { name, arity, direct }]] : [])),
);
assert(!directDefinitions.has(0), 'the name of a direct command has a code');

/** See `Catalog.directDefinitionOf`. */
export function directDefinitionOf(words: Words): DirectDefinition | null {
  const definition = words.count < 2 ? undefined : directDefinitions.get(words.codeOf(0));
  return definition && fitsArity(definition.arity, words.count) ? definition : null;
}

export function directCommandOf(name: string): DirectCommand | null {
  return directDefinitions.get(wordCode(name))?.direct ?? null;
}

export function commandByOpcode(opcode: number): CommandDefinition | undefined {
  return byOpcode[opcode];
}

export function definitionOf(words: CommandArguments, featureLevel: number): CommandDefinition | undefined {
  const definition = words[0] && commandTable.get(commandNameOf(words[0]));
  return definition && definition.sinceFeatureLevel <= featureLevel ? definition : undefined;
}

/** Why a command can't be run. `unknown`: there is no such command at this feature level. */
export type RefusedCommand =
  | { readonly type: 'unknown'; readonly reply: Reply }
  | { readonly type: 'wrong-arity'; readonly reply: Reply }
  | InvalidAction;

/**
 * Checks everything about a command that can be checked without the state.
 *
 * @param words the name, in any case, then the arguments
 * @param featureLevel the active feature level (rule S16)
 * @param database the number of the selected database
 */
export function prepareCommand(words: CommandArguments, featureLevel: number, database = 0): Command | RefusedCommand {
  const definition = definitionOf(words, featureLevel);
  if (!definition) return { type: 'unknown', reply: definitionOf(words, Infinity) ? NEEDS_FEATURE_LEVEL : unknownCommand(words) };
  if (!fitsArity(definition.arity, words.length)) return { type: 'wrong-arity', reply: wrongNumberOfArguments(definition.name) };
  if (words.some(({ length }) => length > VALUE_BYTES_MAX)) return invalid(ARGUMENT_TOO_LONG);
  const command = Command.arrived(definition, words, database);
  return command.action.type === 'invalid' ? command.action : command;
}

/** Returns a script that can only call what the permissions allow. Other commands stay as they are. */
export function restrictScript(command: Command, featureLevel: number, permissions: Permissions): Command {
  const definition = byOpcode[RESTRICTED_OPCODES.get(command.definition.name) ?? 0];
  if (!definition) return command;
  const words = restrictedArguments(command.arguments, featureLevel, permissions);
  return new Command(definition, words, command.keys, command.database);
}

/** Returns a script that reports the keys that it reads (tracking/script-reads.ts); null for other commands. */
export function reportingScript({ definition, arguments: words, keys, database }: Command): Command | null {
  const variant = byOpcode[reportingOpcodeOf(definition) ?? 0];
  return variant ? new Command(variant, words, keys, database) : null;
}

const WRONG_ARITY = errorReply('ERR Wrong number of args calling Redis command from script');
const WRITE_IN_READ_ONLY_SCRIPT = errorReply('ERR Write commands are not allowed from read-only scripts.');

/** Returns the command that a script calls, or the error for the script. */
export function prepareForScript(
  words: CommandArguments,
  database: number,
  isReadOnly: boolean,
  featureLevel: number,
): Command | Reply {
  const prepared = prepareCommand(words, featureLevel, database);
  if (prepared.type === 'unknown') return UNKNOWN_IN_SCRIPT;
  if (prepared.type === 'wrong-arity') return WRONG_ARITY;
  if (prepared.type === 'invalid') return prepared.reply;
  if (prepared.definition.flags.includes('noscript')) return NOT_IN_SCRIPT;
  if (isReadOnly && prepared.action.type === 'write') return WRITE_IN_READ_ONLY_SCRIPT;
  // Other blocking commands reply as if they had timed out.
  if (mayWait(prepared) && prepared.definition.categories.includes('stream'))
    return errorReply(`ERR ${words[0]?.toString('latin1')} command is not allowed with BLOCK option from scripts`);
  return prepared;
}
