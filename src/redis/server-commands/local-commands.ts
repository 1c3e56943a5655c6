/**
 * All commands that the session answers itself. Arity, flags and key positions are those of Redis 7.0. Commands that change the
 * session (transactions, RESET, QUIT) are only described here; the session executes them.
 */
import { commandTable } from '../command-table.ts';
import type { CommandInformation } from '../../store/command.ts';
import { arrayReply, bulkReply, OK } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import { aclCommand } from './acl-command.ts';
import { authenticate, hello, select } from '../clients/authentication.ts';
import { askOtherMembers, clientCommand } from './client-command.ts';
import { allowFollowerReads, askShards, clusterCommand, NO_CLUSTER } from './cluster-command.ts';
import { commandCommand } from './command-command.ts';
import type { CommandCatalogue } from './command-command.ts';
import { changeConfig, configCommand } from './config-command.ts';
import { dataSubcommandsOf } from './data-subcommands.ts';
import { infoCommand } from './info-command.ts';
import { ADMIN_FLAGS, CONNECTION, information, wrongArity } from './local-command.ts';
import type { Container, Handler, LocalCommand } from './local-command.ts';
import { latencyCommand, memoryCommand } from './memory-command.ts';
import { subscriptionCommands } from '../clients/session-channels.ts';
import { slowlogCommand } from './slow-log.ts';
import { NOT_OPEN } from '../../member/calls/outcome-reply.ts';

export type Control =
  | 'subscription'
  | 'pubsub'
  | 'multi'
  | 'exec'
  | 'discard'
  | 'watch'
  | 'unwatch'
  | 'quit'
  | 'reset'
  | 'wait'
  | 'monitor';

export type SessionCommand =
  | ({ readonly type: 'local' } & LocalCommand)
  | { readonly type: 'control'; readonly control: Control; readonly information: CommandInformation };

const PONG: Reply = { type: 'simple', text: 'PONG' };

const ping: Handler = ({ client }, words) => {
  if (words.length > 2) return wrongArity('ping');
  const isSubscribed = client.protocol === 2 && Object.values(client.subscriptions).some(({ size }) => size > 0);
  if (isSubscribed) return arrayReply([bulkReply('pong'), bulkReply(words[1] ?? '')]);
  return words[1] === undefined ? PONG : bulkReply(words[1]);
};

/** Returns log time, which determines expiry (rule S13), not the clock of this machine. */
const time: Handler = ({ environment }) => {
  const facts = environment.service.facts();
  if (facts === null) return NOT_OPEN;
  const microseconds = environment.registry.microseconds(facts.timeMs);
  return arrayReply([bulkReply(String(Math.floor(microseconds / 1_000_000))), bulkReply(String(microseconds % 1_000_000))]);
};

function local(command: CommandInformation, run: Handler, waits = false): SessionCommand {
  return { type: 'local', information: command, subcommands: [], waits, run };
}

function containerOf(
  command: CommandInformation,
  { subcommands, run }: Container,
  ask?: LocalCommand['ask'],
  waits = false,
): SessionCommand {
  return { type: 'local', information: command, subcommands, waits, run, ...(ask ? { ask } : {}) };
}

function control(
  name: Control,
  arity: number,
  flags: readonly string[],
  categories: readonly string[],
  keys?: readonly [number, number, number],
): SessionCommand {
  return { type: 'control', control: name, information: information(name, arity, flags, categories, keys) };
}

const always = ['loading', 'stale', 'fast'];
const beforeAuthentication = ['noscript', ...always, 'no_auth', 'allow_busy'];
const inTransactions = ['noscript', ...always, 'allow_busy'];

const SUBSCRIPTION = ['pubsub', 'noscript', 'loading', 'stale'];
const TRANSACTION = ['transaction'];
const DANGEROUS = ['dangerous'];

const commands: readonly SessionCommand[] = [
  local(information('ping', -1, ['fast'], CONNECTION), ping),
  local(information('echo', 2, always, CONNECTION), (_context, words) => bulkReply(words[1] ?? Buffer.alloc(0))),
  local(information('auth', -2, beforeAuthentication, CONNECTION), authenticate),
  local(information('hello', -1, beforeAuthentication, CONNECTION), hello),
  local(information('select', 2, always, CONNECTION), select),
  containerOf(
    information('acl', -2, []),
    aclCommand(() => catalogue),
  ),
  containerOf(information('client', -2, []), clientCommand, askOtherMembers),
  containerOf(
    information('command', -1, ['loading', 'stale'], CONNECTION),
    commandCommand(() => catalogue),
  ),
  local(information('info', -1, ['loading', 'stale'], DANGEROUS), infoCommand, true),
  containerOf(information('config', -2, []), configCommand, changeConfig, true),
  containerOf(information('slowlog', -2, []), slowlogCommand),
  containerOf(information('latency', -2, []), latencyCommand),
  containerOf(information('memory', -2, []), memoryCommand),
  local(information('time', 1, always), time, true),
  local(information('readonly', 1, always, CONNECTION), allowFollowerReads(true)),
  local(information('readwrite', 1, always, CONNECTION), allowFollowerReads(false)),
  // Slots move whole, so no client is ever sent here with ASK.
  local(information('asking', 1, ['fast'], CONNECTION), ({ environment }) => (environment.service.cluster ? OK : NO_CLUSTER)),
  containerOf(information('cluster', -2, []), clusterCommand, askShards),
  ...[...subscriptionCommands].map(([name, { ends, kind }]): SessionCommand => {
    const keys = kind === 'shard' ? ([1, -1, 1] as const) : undefined;
    return {
      type: 'control',
      control: 'subscription',
      information: information(name, ends ? -1 : -2, SUBSCRIPTION, ['pubsub'], keys),
    };
  }),
  control('pubsub', -2, [], []),
  control('multi', 1, inTransactions, TRANSACTION),
  control('exec', 1, ['noscript', 'loading', 'stale', 'skip_slowlog'], TRANSACTION),
  control('discard', 1, inTransactions, TRANSACTION),
  control('watch', -2, inTransactions, TRANSACTION, [1, -1, 1]),
  control('unwatch', 1, inTransactions, TRANSACTION),
  control('reset', 1, beforeAuthentication, CONNECTION),
  control('wait', 3, [], CONNECTION),
  control('monitor', 1, ADMIN_FLAGS, []),
  control('quit', -1, beforeAuthentication, CONNECTION),
];

const sessionCommands: ReadonlyMap<string, SessionCommand> = new Map(
  commands.map((command) => [command.information.name, command]),
);

/** The command that answers these words, if it is one of the session's own. */
export function sessionCommand(name: string, words: readonly Buffer[]): SessionCommand | undefined {
  const isKeyRead = name === 'memory' && words[1]?.toString('latin1', 0, 8).toLowerCase() === 'usage';
  return isKeyRead ? undefined : sessionCommands.get(name);
}

const administrative = new Set(
  commands
    .flatMap((command) => [command.information, ...(command.type === 'local' ? command.subcommands : [])])
    .filter(({ flags }) => flags.includes('admin'))
    .map(({ name }) => name),
);

/** As in Redis, MONITOR doesn't show these. The name includes the subcommand: `config|set`. */
export function isAdministrative(name: string): boolean {
  return administrative.has(name);
}

/** All commands by lower-case name, for COMMAND and for the test of the compatibility table. */
export const catalogue: CommandCatalogue = new Map([
  ...[...commandTable].map(([name, command]) => [name, { command, subcommands: dataSubcommandsOf(name) }] as const),
  ...commands.map((command) => {
    const subcommands = command.type === 'local' ? command.subcommands : [];
    return [command.information.name, { command: command.information, subcommands }] as const;
  }),
]);
