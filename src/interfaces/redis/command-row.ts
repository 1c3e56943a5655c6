/**
 * How a command is defined: one row, in a table at the end of the file that implements it. The command table, COMMAND, HELP, the
 * permissions of users and the compatibility page are all derived from these rows.
 */
import { argumentAt, parseInteger } from '../../storage/keyspace/commands/arguments.ts';
import type { ValueType } from '../../storage/keyspace/values/collections.ts';
import type {
  KeyFinder,
  CommandArguments,
  CommandInformation,
  KeyPositions,
  Action,
} from '../../storage/keyspace/commands/command.ts';
import type { Key } from '../../storage/keyspace/keys/key.ts';
import type { Reply } from '../../base/reply.ts';
import type { Access } from '../../api/users/commands.ts';
import type { ScriptCaller } from './restricted-scripts.ts';
import type { KeysReadBy } from './tracking/script-reads.ts';
import type { DirectCommand } from '../../storage/keyspace/commands/direct.ts';

/** The positions of the first and last key, and the distance between keys; see CommandInformation. */
type Keys = readonly [first: number, last: number, step: number];
export const NO_KEYS: Keys = [0, 0, 0];
export const ONE_KEY: Keys = [1, 1, 1];
export const TWO_KEYS: Keys = [1, 2, 1];
export const ALL_KEYS: Keys = [1, -1, 1];
export const PAIRS: Keys = [1, -1, 2];
/** Subcommands such as OBJECT ENCODING. */
export const AFTER_SUBCOMMAND: Keys = [2, 2, 1];

/** Finds keys whose positions depend on the arguments. `fixed` are the other keys, for COMMAND INFO. */
export interface MovableKeys extends Pick<KeyPositions, 'patternOptionOf'> {
  readonly find: KeyFinder;
  readonly fixed: Keys;
}

/**
 * Finds keys that are preceded by their count.
 *
 * @param countAt the position of the count
 * @param hasDestination whether the first argument is a key too, as in ZUNIONSTORE
 */
export function countedKeys(countAt: number, hasDestination = false): MovableKeys {
  const find: KeyFinder = (words, at) => {
    if (at <= countAt) return at === 1 && hasDestination;
    return at <= countAt + countOf(argumentAt(words, countAt));
  };
  return { find, fixed: hasDestination ? ONE_KEY : NO_KEYS };
}

const NUMBER_DIGITS_MAX = 20;

/** Runs for each argument of a script, so a valid count isn't converted to a string first. */
function countOf(word: Buffer): number {
  return Number(parseInteger(word) ?? word.toString('latin1', 0, NUMBER_DIGITS_MAX));
}

export const READ = ['readonly'];
export const FAST_READ = ['readonly', 'fast'];
export const WRITE = ['write'];
export const FAST_WRITE = ['write', 'fast'];
export const GROW = ['write', 'denyoom'];
export const FAST_GROW = ['write', 'denyoom', 'fast'];

/**
 * See `CommandDefinition.parse`.
 *
 * @param caller restricts what a script may call
 * @param keysReadBy makes a script report the keys that it reads
 */
export type Parse = (
  words: CommandArguments,
  keys: readonly Key[],
  database: number,
  caller?: ScriptCaller,
  keysReadBy?: KeysReadBy,
) => Action;

/** The groups of COMMAND DOCS, with their titles on the compatibility page and the ACL categories of their commands. */
export const GROUPS = {
  string: { title: 'Strings', categories: ['string'] },
  bitmap: { title: 'Bitmaps', categories: ['bitmap'] },
  hash: { title: 'Hashes', categories: ['hash'] },
  list: { title: 'Lists', categories: ['list'] },
  set: { title: 'Sets', categories: ['set'] },
  'sorted-set': { title: 'Sorted sets', categories: ['sortedset'] },
  geo: { title: 'Positions', categories: ['geo'] },
  hyperloglog: { title: 'HyperLogLog', categories: ['hyperloglog'] },
  stream: { title: 'Streams', categories: ['stream'] },
  json: { title: 'JSON', categories: ['json'] },
  generic: { title: 'Keys and expiry', categories: ['keyspace'] },
  scripting: { title: 'Scripts', categories: ['scripting'] },
  transactions: { title: 'Transactions', categories: ['transaction'] },
  pubsub: { title: 'Channels', categories: ['pubsub'] },
  connection: { title: 'Connections', categories: ['connection'] },
  cluster: { title: 'Cluster clients', categories: [] },
  server: { title: 'Server', categories: [] },
} as const;
export type Group = keyof typeof GROUPS;

/** Arity, flags, categories and keys are those of `COMMAND INFO` in Redis 7. */
export interface CommandRow {
  /** In lower case. A subcommand leaves out the name of its command. */
  readonly name: string;
  /** The arguments, in the notation of server-commands/command-syntax.ts. */
  readonly syntax?: string;
  /** The version of Redis that added the command. */
  readonly since: string;
  /** If it differs from that of the table. */
  readonly group?: Group;
  readonly summary: string;
  /** The number of words, including the name; negative for a minimum. */
  readonly arity: number;
  readonly flags?: readonly string[];
  /** ACL categories, besides those that the flags imply. By default, that of the group; none if there are subcommands. */
  readonly categories?: readonly string[];
  readonly keys?: Keys | MovableKeys;
  /** What a user needs; a text stands for `Access.keys`. By default, `R` for the keys of a `readonly` command, otherwise `RW`. */
  readonly access?: string | Access;
  readonly subcommands?: readonly CommandRow[];
}

/** A command that reads or writes the keyspace. */
export interface DataRow extends CommandRow {
  /** From 16 to 4095. Logs contain it, so never change or reuse one. */
  readonly opcode: number;
  /** The type of all its keys, if there is such a rule. */
  readonly valueType?: ValueType;
  /** See `CommandDefinition.isFast`. The flag `fast` implies it. */
  readonly isFast?: true;
  readonly parse: Parse;
  /** A faster version for the usual case. Only for a name of up to six letters, and one key as the first argument. */
  readonly direct?: DirectCommand;
  /** If the command has gained options since release 0.2.0: `parse` without them. It must reject them with the same errors. */
  readonly parseAtLevel1?: Parse;
  /** 1 by default. A new command needs a level that no release has, so that older members never receive it (rule S16). */
  readonly sinceFeatureLevel?: number;
}

/** A row with its defaults filled in. The name of a subcommand is complete: `client|list`. */
export interface CommandDescription
  extends CommandInformation, Required<Pick<CommandRow, 'syntax' | 'since' | 'group' | 'summary'>> {
  readonly access: Access;
  readonly subcommands: readonly CommandDescription[];
}

export function describeCommand(tableGroup: Group, row: CommandRow, prefix = ''): CommandDescription {
  const { syntax = '', since, group = tableGroup, summary, arity, flags = [], keys = NO_KEYS, subcommands = [] } = row;
  const name = prefix + row.name;
  const movable = 'fixed' in keys ? keys : null;
  const [firstKey, lastKey, step] = 'fixed' in keys ? keys.fixed : keys;
  const isContainer = subcommands.length > 0;
  const blocking = flags.includes('blocking') ? ['blocking'] : [];
  const { access = keys === NO_KEYS || isContainer ? '' : flags.includes('readonly') ? 'R' : 'RW' } = row;
  return {
    name,
    syntax,
    since,
    group,
    summary,
    arity,
    firstKey,
    lastKey,
    step,
    flags: movable ? [...flags, 'movablekeys'] : flags,
    categories: row.categories ?? (isContainer ? [] : [...GROUPS[group].categories, ...blocking]),
    ...(movable && { findKeys: movable.find }),
    ...(movable?.patternOptionOf && { patternOptionOf: movable.patternOptionOf }),
    access: typeof access !== 'string' ? access : access === '' ? {} : { keys: access },
    subcommands: subcommands.map((subcommand) => describeCommand(group, subcommand, `${name}|`)),
    sinceFeatureLevel: 1,
  };
}

export function dataCommands(group: Group, rows: readonly DataRow[]): readonly (DataRow & { readonly group: Group })[] {
  return rows.map((row) => ({ group, ...row }));
}

/** All ACL categories of a command, including those that its flags imply. */
export function categoriesOf({ categories, flags }: CommandInformation): readonly string[] {
  const found = [...categories];
  if (flags.includes('admin')) found.push('admin', 'dangerous');
  if (flags.includes('write')) found.push('write');
  if (flags.includes('readonly') && !categories.includes('scripting')) found.push('read');
  found.push(flags.includes('fast') ? 'fast' : 'slow');
  return found;
}

/** @param container in upper case */
export function helpSubcommand(container: string, since: string): CommandRow {
  return { name: 'help', since, summary: `Lists the subcommands of ${container}`, arity: 2, flags: ['loading', 'stale'] };
}

/** The reply to HELP: two lines for each subcommand. @param container in upper case */
export function helpReply(container: string, subcommands: readonly CommandRow[]): Reply {
  const lines = subcommands.flatMap(({ name, syntax = '', summary }) => {
    const usage = syntax.replaceAll(/(?<=[-_a-z]):[a-z]+/g, '').replaceAll(':', ' ');
    return [`${name.toUpperCase()} ${usage}`.trim(), `    ${summary}.`];
  });
  const title = `${container} <subcommand> [<argument> ...], with these subcommands:`;
  return { type: 'array', items: [title, ...lines].map((text) => ({ type: 'simple', text })) };
}
