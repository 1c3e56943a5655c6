/** ACL: shows users and tests their rules. It cannot change them, because the change would reach only this member. */
import { randomBytes } from 'node:crypto';
import { CATEGORIES, commandsIn } from '../../../api/users/commands.ts';
import { describeRules, describeSelector } from '../../../api/users/rules.ts';
import type { Selector } from '../../../api/users/rules.ts';
import { DEFAULT_USER, passwordHash, userLine } from '../../../api/users/users-file.ts';
import { argumentAt, optionAt } from '../../../storage/keyspace/commands/arguments.ts';
import { fitsArity } from '../../../storage/keyspace/commands/command.ts';
import { arrayReply, bulkReply, errorReply, integerReply, NULL, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { findUser } from '../sessions/authentication.ts';
import type { CommandCatalogue } from './command-command.ts';
import { ADMIN_FLAGS, CONNECTION_FLAGS, container, NOT_AN_INTEGER, parseInteger, wrongArity } from './local-command.ts';
import type { Handler, LocalContext, LocalCommand } from './local-command.ts';
import { denialOf } from '../sessions/denials.ts';
import { shown } from '../../../member/users/user.ts';
import type { User } from '../../../member/users/user.ts';

const PASSWORD_BITS = 256;
const PASSWORD_BITS_MAX = 4096;
const LOG_ENTRIES_SHOWN = 10;

const declaredElsewhere: Handler = () =>
  errorReply('ERR ACL cannot change, load or save users; edit spec.users of the StorageCluster, or the usersFile of each member');

function mapReply(fields: Readonly<Record<string, Reply | string>>): Reply {
  const replyOf = (value: Reply | string): Reply => (typeof value === 'string' ? bulkReply(value) : value);
  return { type: 'map', entries: Object.entries(fields).map(([name, value]) => [bulkReply(name), replyOf(value)]) };
}

/** For subcommands with one optional argument. */
function optional(run: (context: LocalContext, word: Buffer | undefined) => Reply): Handler {
  return (context, words) =>
    words.length > 3
      ? errorReply(`ERR unknown subcommand or wrong number of arguments for '${shown(argumentAt(words, 1))}'. Try ACL HELP.`)
      : run(context, words[2]);
}

function userNames({ environment }: LocalContext): readonly string[] {
  return [...new Set([DEFAULT_USER, ...environment.registry.users.keys()])].sort();
}

function shownUser(context: LocalContext, name: string): User | undefined {
  const user = findUser(context, name);
  if (!user?.passwordHashes || !context.environment.registry.hidesPasswordHashes) return user;
  return { ...user, passwordHashes: user.passwordHashes.map(passwordHash) };
}

const list: Handler = (context) => {
  const users = userNames(context).flatMap((name) => shownUser(context, name) ?? []);
  return arrayReply(users.map((user) => bulkReply(userLine(user, describeRules(user.rules)))));
};

const getUser: Handler = (context, words) => {
  const user = shownUser(context, argumentAt(words, 2).toString());
  if (!user) return NULL;
  const [root, ...others] = user.rules.selectors;
  const flags = [user.isEnabled ? 'on' : 'off', ...(user.passwordHashes === null ? ['nopass'] : [])];
  return mapReply({
    flags: { type: 'set', items: flags.map(bulkReply) },
    passwords: arrayReply((user.passwordHashes ?? []).map(bulkReply)),
    ...describeSelector(root),
    selectors: arrayReply(others.map((selector: Selector) => mapReply(describeSelector(selector)))),
  });
};

const generatePassword = optional((_context, word) => {
  const bits = word ? parseInteger(word) : PASSWORD_BITS;
  if (bits === null) return NOT_AN_INTEGER;
  if (bits <= 0 || bits > PASSWORD_BITS_MAX)
    return errorReply(
      `ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to ${PASSWORD_BITS_MAX}`,
    );
  const digits = Math.ceil(bits / 4);
  return bulkReply(randomBytes(digits).toString('hex').slice(0, digits));
});

const log = optional(({ environment: { registry } }, word) => {
  if (word && optionAt([word], 0) === 'RESET') {
    registry.aclLog.reset();
    return OK;
  }
  const wanted = word ? parseInteger(word) : LOG_ENTRIES_SHOWN;
  if (wanted === null) return NOT_AN_INTEGER;
  return arrayReply(
    registry.aclLog.entries.slice(0, Math.max(0, wanted)).map(({ count, reason, context, object, username, atMs, client }) => {
      const age: Reply = { type: 'double', value: Math.round(registry.nowMs() - atMs) / 1000 };
      return mapReply({
        count: integerReply(count),
        reason,
        context,
        object,
        username,
        'age-seconds': age,
        'client-info': client,
      });
    }),
  );
});

function category(catalogue: CommandCatalogue, word: Buffer | undefined): Reply {
  if (!word) return arrayReply(CATEGORIES.map(bulkReply));
  const name = shown(word).toLowerCase();
  if (!CATEGORIES.includes(name)) return errorReply(`ERR Unknown category '${shown(word)}'`);
  const supported = commandsIn(name).filter((command) => catalogue.has(command.split('|')[0] ?? ''));
  return arrayReply(supported.map(bulkReply));
}

function dryRun(catalogue: CommandCatalogue, context: LocalContext, name: Buffer, words: readonly Buffer[]): Reply {
  const user = findUser(context, name.toString());
  if (!user) return errorReply(`ERR User '${shown(name)}' not found`);
  const given = shown(argumentAt(words, 0));
  const command = catalogue.get(given.toLowerCase());
  if (!command) return errorReply(`ERR Command '${given}' not found`);
  if (!fitsArity(command.arity, words.length)) return wrongArity(command.name);
  const denial = denialOf(user, command, words);
  if (denial === null) return OK;
  const { reason, object } = denial;
  if (reason === 'sort') return bulkReply(`This user has no permissions to use the ${shown(object)} option of SORT`);
  return bulkReply(`This user has no permissions to ${reason === 'command' ? 'run' : 'access'} the '${shown(object)}' ${reason}`);
}

/** @param catalogue called for each command, because ACL itself is part of the catalogue */
export function aclCommand(catalogue: () => CommandCatalogue): LocalCommand {
  // prettier-ignore
  return container('server', {
    name: 'acl', since: '6.0.0', summary: 'Subcommands for users and permissions', arity: -2, helpSince: '6.0.0',
  }, [
    { name: 'cat', syntax: '[categoryname]', since: '6.0.0', summary: 'Lists the categories, or the commands in one',
      arity: -2, flags: CONNECTION_FLAGS, run: optional((_context, word) => category(catalogue(), word)) },
    { name: 'deluser', syntax: 'username...', since: '6.0.0',
      summary: 'Asks to remove users; users come from the StorageCluster or a file',
      arity: -3, flags: ADMIN_FLAGS, run: declaredElsewhere },
    { name: 'dryrun', syntax: 'username command [arg]...', since: '7.0.0', summary: 'Tells whether a user may run a command',
      arity: -4, flags: ADMIN_FLAGS,
      run: (context, words) => dryRun(catalogue(), context, argumentAt(words, 2), words.slice(3)) },
    { name: 'genpass', syntax: '[bits:int]', since: '6.0.0', summary: 'Makes a random password',
      arity: -2, flags: CONNECTION_FLAGS, run: generatePassword },
    { name: 'getuser', syntax: 'username', since: '6.0.0', summary: 'Describes one user',
      arity: 3, flags: ADMIN_FLAGS, run: getUser },
    { name: 'list', since: '6.0.0', summary: 'Lists the users with their rules', arity: 2, flags: ADMIN_FLAGS, run: list },
    { name: 'load', since: '6.0.0', summary: 'Asks to read the users again', arity: 2, flags: ADMIN_FLAGS, run: declaredElsewhere },
    { name: 'log', syntax: '[count:int | RESET]', since: '6.0.0', summary: 'Lists what was recently denied',
      arity: -2, flags: ADMIN_FLAGS, run: log },
    { name: 'save', since: '6.0.0', summary: 'Asks to save the users', arity: 2, flags: ADMIN_FLAGS, run: declaredElsewhere },
    { name: 'setuser', syntax: 'username [rule]...', since: '6.0.0',
      summary: 'Asks to change a user; users come from the StorageCluster or a file',
      arity: -3, flags: ADMIN_FLAGS, run: declaredElsewhere },
    { name: 'users', since: '6.0.0', summary: 'Lists the names of the users',
      arity: 2, flags: ADMIN_FLAGS, run: (context) => arrayReply(userNames(context).map(bulkReply)) },
    { name: 'whoami', since: '6.0.0', summary: 'Names the user of this connection',
      arity: 2, flags: CONNECTION_FLAGS, run: ({ client }) => bulkReply(client.user?.name ?? DEFAULT_USER) },
  ]);
}
