/** COMMAND: describes the supported commands. */
import { helpReply } from '../command-docs.ts';
import { fitsArity, isKeyAt } from '../../store/command.ts';
import type { CommandInformation } from '../../store/command.ts';
import { matchesGlob } from '../../base/glob.ts';
import { NULL_ARRAY, arrayReply, bulkReply, errorReply, integerReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { documentation } from './command-documentation.ts';
import { CONNECTION, HELP_FLAGS, SYNTAX_ERROR, container } from './local-command.ts';
import type { Container, Handler } from './local-command.ts';

export interface CatalogueEntry {
  readonly command: CommandInformation;
  readonly subcommands: readonly CommandInformation[];
}

/** By command name in lower case. */
export type CommandCatalogue = ReadonlyMap<string, CatalogueEntry>;

const PATTERN_BYTES_MAX = 1024;

/** The ACL categories of a command in Redis. */
function categoriesOf({ categories, flags }: CommandInformation): readonly string[] {
  const found = [...categories];
  if (flags.includes('admin')) found.push('admin', 'dangerous');
  if (flags.includes('write')) found.push('write');
  if (flags.includes('readonly') && !categories.includes('scripting')) found.push('read');
  found.push(flags.includes('fast') ? 'fast' : 'slow');
  return found;
}

/** Describes a command as Redis 7 does; tips and key specifications are empty. */
function description({ command, subcommands }: CatalogueEntry): Reply {
  const simple = (text: string): Reply => ({ type: 'simple', text });
  const nothing = { type: 'set', items: [] } as const;
  return arrayReply([
    bulkReply(command.name),
    integerReply(command.arity),
    { type: 'set', items: command.flags.map(simple) },
    integerReply(command.firstKey),
    integerReply(command.lastKey),
    integerReply(command.step),
    { type: 'set', items: categoriesOf(command).map((category) => simple(`@${category}`)) },
    nothing,
    nothing,
    { type: 'set', items: subcommands.map((subcommand) => description({ command: subcommand, subcommands: [] })) },
  ]);
}

/** Finds `client` or `client|list`. */
function find(catalogue: CommandCatalogue, name: string): CatalogueEntry | null {
  const entry = catalogue.get(name);
  if (entry) return entry;
  const [container = ''] = name.split('|');
  const command = catalogue.get(container)?.subcommands.find((subcommand) => subcommand.name === name);
  return command ? { command, subcommands: [] } : null;
}

function nameOf(word: Buffer | undefined): string {
  return word?.toString('latin1', 0, 128).toLowerCase() ?? '';
}

function keysOf(catalogue: CommandCatalogue, words: readonly Buffer[]): Reply {
  const name = nameOf(words[0]);
  const entry = catalogue.get(name);
  const command = (entry?.subcommands.length ? find(catalogue, `${name}|${nameOf(words[1])}`) : entry)?.command;
  if (!command) return errorReply('ERR Invalid command specified');
  if (command.firstKey === 0 && !command.findKeys) return errorReply('ERR The command has no key arguments');
  if (!fitsArity(command.arity, words.length)) return errorReply('ERR Invalid number of arguments specified for command');
  return arrayReply(words.filter((_word, at) => isKeyAt(command, at, words.length, words)).map((key) => bulkReply(key)));
}

/** Names of commands and of their subcommands. */
function list(catalogue: CommandCatalogue, words: readonly Buffer[]): Reply {
  let commands = [...catalogue.values()].flatMap(({ command, subcommands }) => [command, ...subcommands]);
  const [, , filterBy, kind, value] = words;
  if (filterBy !== undefined) {
    if (nameOf(filterBy) !== 'filterby' || value === undefined || words.length > 5) return SYNTAX_ERROR;
    const wanted = value.toString('latin1', 0, PATTERN_BYTES_MAX).toLowerCase();
    if (nameOf(kind) === 'pattern') commands = commands.filter(({ name }) => matchesGlob(wanted, name));
    else if (nameOf(kind) === 'aclcat') commands = commands.filter((command) => categoriesOf(command).includes(wanted));
    // There are no modules.
    else if (nameOf(kind) === 'module') commands = [];
    else return SYNTAX_ERROR;
  }
  return arrayReply(commands.map(({ name }) => bulkReply(name)));
}

/** @param catalogue called for each command, because COMMAND itself is part of the catalogue */
export function commandCommand(catalogue: () => CommandCatalogue): Container {
  const describeAll = (): Reply => arrayReply([...catalogue().values()].map(description));
  const describe: Handler = (_context, words) => {
    if (words.length === 2) return describeAll();
    const found = words.slice(2).map((word) => find(catalogue(), nameOf(word)));
    return arrayReply(found.map((entry) => (entry ? description(entry) : NULL_ARRAY)));
  };
  const { subcommands, run } = container('command', CONNECTION, [
    ['count', 2, HELP_FLAGS, () => integerReply(catalogue().size)],
    ['docs', -2, HELP_FLAGS, (_context, words) => documentation(words.slice(2).map(nameOf))],
    ['getkeys', -4, HELP_FLAGS, (_context, words) => keysOf(catalogue(), words.slice(2))],
    ['help', 2, HELP_FLAGS, () => helpReply('command')],
    ['info', -2, HELP_FLAGS, describe],
    ['list', -2, HELP_FLAGS, (_context, words) => list(catalogue(), words)],
  ]);
  return { subcommands, run: (context, words) => (words.length === 1 ? describeAll() : run(context, words)) };
}
