/** All commands that the session answers itself, and the catalogue of all commands. */
import { commandTable } from '../command-table.ts';
import { arrayReply, bulkReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { aclCommand } from './acl-command.ts';
import { authenticate, hello, prepareSelect } from '../sessions/authentication.ts';
import { clientCommand } from './client-command.ts';
import { clusterCommand, clusterClientCommands } from './cluster-command.ts';
import { commandCommand } from './command-command.ts';
import type { CommandCatalogue } from './command-command.ts';
import { configCommand } from './config-command.ts';
import { infoCommand } from './info-command.ts';
import { wrongArity, ALWAYS, BEFORE_AUTHENTICATION, localCommand } from './local-command.ts';
import type { Handler, LocalCommand } from './local-command.ts';
import { latencyCommand, memoryCommand } from './memory-command.ts';
import { migrateCommand } from './migrate-command.ts';
import { saveCommands } from './save-commands.ts';
import { syncCommands } from './sync-commands.ts';
import { commandlogCommand, slowlogCommand } from './slow-log.ts';
import { NOT_OPEN } from '../../../member/calls/outcome-reply.ts';
import type { ControlCommand } from './control-commands.ts';
import { controlCommands } from './control-commands.ts';
import { roleCommand } from './role-command.ts';
import { lolwutCommand, moduleCommand } from './module-command.ts';

export type SessionCommand = LocalCommand | ControlCommand;

const PONG: Reply = { type: 'simple', text: 'PONG' };

const ping: Handler = ({ client }, words) => {
  if (words.length > 2) return wrongArity('ping');
  const isSubscribed = client.protocol === 2 && Object.values(client.subscriptions).some(({ size }) => size > 0);
  if (isSubscribed) return arrayReply([bulkReply('pong'), bulkReply(words[1] ?? '')]);
  return words[1] === undefined ? PONG : bulkReply(words[1]);
};

const echo: Handler = (_context, words) => bulkReply(words[1] ?? Buffer.alloc(0));

/** Returns log time, which determines expiry (rule S13), not the clock of this machine. */
const time: Handler = ({ environment }) => {
  const facts = environment.service.facts();
  if (facts === null) return NOT_OPEN;
  const microseconds = environment.registry.microseconds(facts.timeMs);
  return arrayReply([bulkReply(String(Math.floor(microseconds / 1_000_000))), bulkReply(String(microseconds % 1_000_000))]);
};

// prettier-ignore
const connectionCommands = [
  { name: 'ping', syntax: '[message]', since: '1.0.0', summary: 'Checks that the connection works',
    arity: -1, flags: ['fast'], run: ping },
  { name: 'echo', syntax: 'message', since: '1.0.0', summary: 'Replies with its argument', arity: 2, flags: ALWAYS, run: echo },
  { name: 'auth', syntax: '[username] password', since: '1.0.0', summary: 'Logs the connection in',
    arity: -2, flags: BEFORE_AUTHENTICATION, run: authenticate },
  { name: 'hello', syntax: '[protover:int [AUTH:(username password)] [SETNAME:clientname]]', since: '6.0.0',
    summary: 'Chooses the protocol version, can log in, and describes the member',
    arity: -1, flags: BEFORE_AUTHENTICATION, run: hello },
  { name: 'select', syntax: 'index:int', since: '1.0.0', summary: 'Chooses the database of this connection',
    arity: 2, flags: ALWAYS, prepare: prepareSelect },
].map((row) => localCommand('connection', row));

// prettier-ignore
const timeCommand = localCommand('server', {
  name: 'time', since: '2.6.0', summary: 'Tells the Unix time in seconds and microseconds',
  arity: 1, flags: ALWAYS, waits: true, run: time,
});

const commands: readonly SessionCommand[] = [
  ...connectionCommands,
  aclCommand(() => catalogue),
  clientCommand,
  commandCommand(() => catalogue),
  infoCommand,
  configCommand,
  slowlogCommand,
  commandlogCommand,
  roleCommand,
  moduleCommand,
  lolwutCommand,
  latencyCommand,
  memoryCommand,
  timeCommand,
  migrateCommand,
  ...saveCommands,
  ...syncCommands,
  ...clusterClientCommands,
  clusterCommand,
  ...controlCommands,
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
    .flatMap(({ information }) => [information, ...information.subcommands])
    .filter(({ flags }) => flags.includes('admin'))
    .map(({ name }) => name),
);

/** As in Redis, MONITOR doesn't show these. The name includes the subcommand: `config|set`. */
export function isAdministrative(name: string): boolean {
  return administrative.has(name);
}

/** All commands by lower-case name. */
export const catalogue: CommandCatalogue = new Map(
  [...commandTable.values(), ...commands.map(({ information }) => information)].map((command) => [command.name, command]),
);
