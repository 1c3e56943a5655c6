/** Types and functions for commands that a session answers by itself, without the log. */
import type { NodeLimits } from '../../../api/node-settings.ts';
import { fitsArity } from '../../../storage/keyspace/commands/command.ts';
import { errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { Capabilities, CommandService } from '../../../member/calls/command-service.ts';
import type { ClientRegistry, ClientState } from '../sessions/client-state.ts';
import type { Copies } from '../replication/copies.ts';
import type { TakeOver } from '../replication/replica-link.ts';
import type { CommandDescription, CommandRow, Group } from '../command-row.ts';
import { describeCommand, helpSubcommand, helpReply } from '../command-row.ts';
import type { Address } from '../../../base/address-book.ts';
import { singleServerError } from './single-server.ts';

/** The service of one connection, and what all sessions of a server share. */
export interface SessionEnvironment {
  readonly service: CommandService;
  readonly registry: ClientRegistry;
  /** The valid passwords; null if clients need none (rule S19). */
  readonly passwords: () => readonly string[] | null;
  readonly limits: SessionLimits;
  /** Only on the port that Sentinel announces for replicas: the address of the master. */
  readonly master?: (() => Address) | undefined;
  /** Called before work that may take about this long, and now and then during many short steps (rule S18). */
  readonly expectWork?: ((ms: number) => void) | undefined;
  /** Absent if the session has no member or no socket. */
  readonly copies?: Copies | undefined;
  readonly takeOver?: TakeOver;
}

/** `requestBytesMax` also limits the size of the arguments that wait for EXEC, over all connections. */
export interface SessionLimits extends Pick<NodeLimits, 'clientsMax' | 'clientUnreadBytesMax' | 'requestBytesMax'> {
  /** Open commands of one connection. Above the limit, the next one waits and reading pauses. */
  readonly commandsInFlightMax: number;
  /** Total size of their arguments. A single larger command is allowed if no other is open. */
  readonly pipelineBytesMax: number;
}

export interface LocalContext {
  readonly client: ClientState;
  readonly environment: SessionEnvironment;
}

export interface LocalCommand {
  readonly type: 'local';
  readonly information: CommandDescription;
  /** The reply depends on the effects of earlier commands, so the command waits for them. */
  readonly waits: boolean;
  readonly prepare: Prepare;
}

/**
 * Chooses the handlers for a command that has arrived, without any effect. There are no capabilities while the member is loading.
 * A command that needs them returns null, and the session calls this again once they are known (rule S16).
 */
export type Prepare = (capabilities: Capabilities | null, words: readonly Buffer[]) => Handlers | null;

export interface Handlers {
  /** `words` starts with the name of the command. */
  readonly run: (context: LocalContext, words: readonly Buffer[]) => Reply;
  /** Null unless the command needs other members. The returned function gets the reply of `run`, and calls back with the complete one. */
  readonly ask?: (context: LocalContext, words: readonly Buffer[]) => AskOthers | null;
}

export type AskOthers = (own: Reply, done: (reply: Reply) => void) => void;

export type Handler = Handlers['run'];

/** The exact texts of Redis 7, because clients compare them. */
export function wrongArity(name: string): Reply {
  return errorReply(`ERR wrong number of arguments for '${name}' command`);
}

export const SYNTAX_ERROR = errorReply('ERR syntax error');
export const NOT_AN_INTEGER = errorReply('ERR value is not an integer or out of range');
export const WRONG_PASSWORD = errorReply('WRONGPASS invalid username-password pair or user is disabled.');

const UNKNOWN_NAME_LENGTH_MAX = 128;

export function unknownSubcommand(container: string, subcommand: Buffer): Reply {
  const name = subcommand.toString('utf8', 0, UNKNOWN_NAME_LENGTH_MAX);
  return errorReply(`ERR unknown subcommand '${name}'. Try ${container.toUpperCase()} HELP.`);
}

/** Flags, as in Redis. */
export const ALWAYS = ['loading', 'stale', 'fast'];
export const BEFORE_AUTHENTICATION = ['noscript', ...ALWAYS, 'no_auth', 'allow_busy'];
export const HELP_FLAGS = ['loading', 'stale'];
export const CONNECTION_FLAGS = ['noscript', 'loading', 'stale'];
export const ADMIN_FLAGS = ['admin', 'noscript', 'loading', 'stale'];

/** A command that is the same at every feature level names its handlers directly. */
type Behavior = Handlers | { readonly prepare: Prepare };
type LocalRow = CommandRow & Partial<Pick<LocalCommand, 'waits'>>;

export function localCommand(group: Group, row: LocalRow & Behavior): LocalCommand {
  const prepare = 'prepare' in row ? row.prepare : (): Handlers => row;
  return { type: 'local', information: describeCommand(group, row), waits: row.waits ?? false, prepare };
}

/**
 * A command with subcommands, to which it adds HELP. Their arity includes both words of the name.
 *
 * @param row `helpSince` is the `since` of HELP; `subcommands` are further ones, which the keyspace runs
 */
export function container(
  group: Group,
  row: LocalRow & Pick<Handlers, 'ask'> & { readonly helpSince: string },
  rows: readonly (CommandRow & Behavior)[],
): LocalCommand {
  const { name } = row;
  const help = {
    ...helpSubcommand(name.toUpperCase(), row.helpSince),
    ...(row.categories && { categories: row.categories }),
    run: (): Reply => helpReply(name.toUpperCase(), subcommands),
  };
  const byName = new Map([...rows, help].map((each) => [each.name, each]));
  const subcommands = [...rows, help, ...(row.subcommands ?? [])].sort((left, right) => (left.name < right.name ? -1 : 1));
  const prepare: Prepare = (capabilities, words) => {
    const [, word] = words;
    if (word === undefined) return { run: () => wrongArity(name) };
    const chosen = byName.get(word.toString('latin1', 0, UNKNOWN_NAME_LENGTH_MAX).toLowerCase());
    if (!chosen) return { run: () => singleServerError(words) ?? unknownSubcommand(name, word) };
    if (!fitsArity(chosen.arity, words.length)) return { run: () => wrongArity(`${name}|${chosen.name}`) };
    const handlers: Handlers | null = 'prepare' in chosen ? chosen.prepare(capabilities, words) : chosen;
    if (!handlers) return null;
    const run: Handler = (context) => {
      context.client.lastCommand = `${name}|${chosen.name}`;
      return handlers.run(context, words);
    };
    const ask = handlers.ask ?? row.ask;
    return ask ? { run, ask } : { run };
  };
  return localCommand(group, { ...row, subcommands, prepare });
}

const INTEGER = /^(0|-?[1-9][0-9]{0,17})$/;

/** Null if Redis would not accept the text as a 64-bit integer, or if it has more than 18 digits, which no command here needs. */
export function parseInteger(word: Buffer): number | null {
  if (word.length > 20) return null;
  const text = word.toString('latin1');
  return INTEGER.test(text) ? Number(text) : null;
}
