/** Types and functions for commands that a session answers by itself, without the log. */
import type { NodeLimits } from '../../api/node-settings.ts';
import { fitsArity } from '../../store/command.ts';
import { errorReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import type { CommandService } from '../../member/calls/command-service.ts';
import type { ClientRegistry, ClientState } from '../sessions/client-state.ts';
import type { Copies } from '../replication/copies.ts';
import type { TakeOver } from '../replication/replica-link.ts';
import type { CommandDescription, CommandRow, Group } from '../command-row.ts';
import { describeCommand, helpSubcommand, helpReply } from '../command-row.ts';
import type { Address } from '../../base/address-book.ts';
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
  /** Called before work that may take about this long (rule S18). */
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
  /** `words` starts with the name of the command. */
  readonly run: (context: LocalContext, words: readonly Buffer[]) => Reply;
  /** Null unless the command needs other members. The returned function gets the reply of `run`, and calls back with the complete one. */
  readonly ask?: (context: LocalContext, words: readonly Buffer[]) => AskOthers | null;
}

export type AskOthers = (own: Reply, done: (reply: Reply) => void) => void;

export type Handler = LocalCommand['run'];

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

type LocalRow = CommandRow & Pick<LocalCommand, 'run'> & Partial<Pick<LocalCommand, 'waits' | 'ask'>>;

export function localCommand(group: Group, { run, waits = false, ask, ...row }: LocalRow): LocalCommand {
  return { type: 'local', information: describeCommand(group, row), waits, run, ...(ask && { ask }) };
}

/**
 * A command with subcommands, to which it adds HELP. Their arity includes both words of the name.
 *
 * @param row `helpSince` is the `since` of HELP; `subcommands` are further ones, which the keyspace runs
 */
export function container(
  group: Group,
  row: Omit<LocalRow, 'run'> & { readonly helpSince: string },
  rows: readonly (CommandRow & Pick<LocalCommand, 'run'>)[],
): LocalCommand {
  const { name } = row;
  const help = {
    ...helpSubcommand(name.toUpperCase(), row.helpSince),
    ...(row.categories && { categories: row.categories }),
    run: (): Reply => helpReply(name.toUpperCase(), subcommands),
  };
  const byName = new Map([...rows, help].map((each) => [each.name, each]));
  const subcommands = [...rows, help, ...(row.subcommands ?? [])].sort((left, right) => (left.name < right.name ? -1 : 1));
  const run: Handler = (context, words) => {
    const [, word] = words;
    if (word === undefined) return wrongArity(name);
    const chosen = byName.get(word.toString('latin1', 0, UNKNOWN_NAME_LENGTH_MAX).toLowerCase());
    if (!chosen) return singleServerError(words) ?? unknownSubcommand(name, word);
    if (!fitsArity(chosen.arity, words.length)) return wrongArity(`${name}|${chosen.name}`);
    context.client.lastCommand = `${name}|${chosen.name}`;
    return chosen.run(context, words);
  };
  return localCommand(group, { ...row, subcommands, run });
}

const INTEGER = /^(0|-?[1-9][0-9]{0,17})$/;

/** Null if Redis would not accept the text as a 64-bit integer, or if it has more than 18 digits, which no command here needs. */
export function parseInteger(word: Buffer): number | null {
  if (word.length > 20) return null;
  const text = word.toString('latin1');
  return INTEGER.test(text) ? Number(text) : null;
}
