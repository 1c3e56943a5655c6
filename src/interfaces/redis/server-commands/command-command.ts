/** COMMAND: describes the supported commands. */
import { fitsArity, isKeyAt } from '../../../storage/keyspace/commands/command.ts';
import { matchesGlob } from '../../../base/glob.ts';
import { NULL_ARRAY, arrayReply, bulkReply, errorReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { documentation } from './command-documentation.ts';
import { HELP_FLAGS, SYNTAX_ERROR, container } from './local-command.ts';
import type { Handler, LocalCommand } from './local-command.ts';
import type { CommandDescription } from '../command-row.ts';
import { categoriesOf } from '../command-row.ts';

/** By command name in lower case. */
export type CommandCatalogue = ReadonlyMap<string, CommandDescription>;

const PATTERN_BYTES_MAX = 1024;

/** Describes a command as Redis 7 does; tips and key specifications are empty. */
function description(command: CommandDescription): Reply {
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
    { type: 'set', items: command.subcommands.map(description) },
  ]);
}

/** Finds `client` or `client|list`. */
function find(catalogue: CommandCatalogue, name: string): CommandDescription | undefined {
  const [container = ''] = name.split('|');
  return catalogue.get(name) ?? catalogue.get(container)?.subcommands.find((subcommand) => subcommand.name === name);
}

function nameOf(word: Buffer | undefined): string {
  return word?.toString('latin1', 0, 128).toLowerCase() ?? '';
}

/** The flags follow from the permissions that a key needs, so `update` stands for any change. */
const KEY_FLAGS: Readonly<Record<string, readonly string[]>> = {
  R: ['RO', 'access'],
  W: ['RW', 'update'],
  RW: ['RW', 'access', 'update'],
};

function withFlags({ access, flags }: CommandDescription, words: readonly Buffer[], keys: readonly Buffer[]): Reply {
  const { options = [], from = 0 } = access.fullWith ?? {};
  const isFull = words.slice(from).some((word) => options.includes(nameOf(word).toUpperCase()));
  const letters = isFull ? ['RW'] : (access.keys ?? '').split(' ');
  return arrayReply(
    keys.map((key, at) => {
      const names = KEY_FLAGS[letters[at] ?? letters.at(-1) ?? ''] ?? [flags.includes('write') ? 'RW' : 'RO'];
      return arrayReply([bulkReply(key), { type: 'set', items: names.map((text) => ({ type: 'simple', text })) }]);
    }),
  );
}

function keysOf(catalogue: CommandCatalogue, words: readonly Buffer[], hasFlags = false): Reply {
  const name = nameOf(words[0]);
  const entry = catalogue.get(name);
  const command = entry?.subcommands.length ? find(catalogue, `${name}|${nameOf(words[1])}`) : entry;
  if (!command) return errorReply('ERR Invalid command specified');
  if (command.firstKey === 0 && !command.findKeys) return errorReply('ERR The command has no key arguments');
  if (!fitsArity(command.arity, words.length)) return errorReply('ERR Invalid number of arguments specified for command');
  const keys = words.filter((_word, at) => isKeyAt(command, at, words.length, words));
  return hasFlags ? withFlags(command, words, keys) : arrayReply(keys.map((key) => bulkReply(key)));
}

/** Names of commands and of their subcommands. */
function list(catalogue: CommandCatalogue, words: readonly Buffer[]): Reply {
  let commands = [...catalogue.values()].flatMap((command) => [command, ...command.subcommands]);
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
export function commandCommand(catalogue: () => CommandCatalogue): LocalCommand {
  const describeAll = (): Reply => arrayReply([...catalogue().values()].map(description));
  const document: Handler = (_context, words) =>
    documentation(
      words.length === 2 ? [...catalogue().values()] : words.slice(2).flatMap((word) => find(catalogue(), nameOf(word)) ?? []),
    );
  const describe: Handler = (_context, words) => {
    if (words.length === 2) return describeAll();
    const found = words.slice(2).map((word) => find(catalogue(), nameOf(word)));
    return arrayReply(found.map((entry) => (entry ? description(entry) : NULL_ARRAY)));
  };
  // prettier-ignore
  const command = container('server', {
    name: 'command', since: '2.8.13', summary: 'Describes all commands',
    arity: -1, flags: HELP_FLAGS, categories: ['connection'], helpSince: '5.0.0',
  }, [
    { name: 'count', since: '2.8.13', summary: 'Counts the commands',
      arity: 2, flags: HELP_FLAGS, categories: ['connection'], run: () => integerReply(catalogue().size) },
    { name: 'docs', syntax: '[command-name]...', since: '7.0.0', summary: 'Gives the purpose and the syntax of commands',
      arity: -2, flags: HELP_FLAGS, categories: ['connection'], run: document },
    { name: 'getkeys', since: '2.8.13', summary: 'Tells which arguments of a call are keys',
      arity: -4, flags: HELP_FLAGS, categories: ['connection'], run: (_context, words) => keysOf(catalogue(), words.slice(2)) },
    { name: 'getkeysandflags', since: '7.0.0', summary: 'Tells which arguments of a call are keys, and how it uses them',
      arity: -4, flags: HELP_FLAGS, categories: ['connection'],
      run: (_context, words) => keysOf(catalogue(), words.slice(2), true) },
    { name: 'info', syntax: '[command-name]...', since: '2.8.13', summary: 'Gives the arity, flags and key positions of commands',
      arity: -2, flags: HELP_FLAGS, categories: ['connection'], run: describe },
    { name: 'list', syntax: '[FILTERBY:(MODULE:module-name | ACLCAT:category | PATTERN:pattern:pattern)]', since: '7.0.0',
      summary: 'Lists the names of the commands',
      arity: -2, flags: HELP_FLAGS, categories: ['connection'], run: (_context, words) => list(catalogue(), words) },
  ]);
  return {
    ...command,
    prepare: (capabilities, words) => (words.length === 1 ? { run: describeAll } : command.prepare(capabilities, words)),
  };
}
