/** What one connection may do: before it has authenticated, as a user with rules, and after these rules have changed. */
import type { CommandArguments, CommandInformation } from '../../../storage/keyspace/commands/command.ts';
import { sortDenied } from '../../../member/users/permissions.ts';
import { errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { LocalContext } from '../server-commands/local-command.ts';
import { catalogue } from '../server-commands/local-commands.ts';
import { subscriptionCommands } from './channels.ts';
import { shown } from '../../../member/users/user.ts';
import type { User } from '../../../member/users/user.ts';
import { denialOf, logDenial } from './denials.ts';

/** Client libraries authenticate with one of their first commands. A flood of others must not slow down the leader (rule S19). */
export const UNAUTHENTICATED_COMMANDS_MAX = 32;
export const TOO_MANY_UNAUTHENTICATED = errorReply(
  `NOAUTH Authentication required: more than ${UNAUTHENTICATED_COMMANDS_MAX} commands before AUTH`,
);

interface SessionControls {
  /** Whether the last command has not started yet. */
  isHolding(): boolean;
  abortTransaction(): void;
  disconnect(): void;
}

type Allowed = readonly [CommandInformation, CommandArguments];

export class SessionAccess {
  readonly #context: LocalContext;
  readonly #session: SessionControls;
  #unauthenticatedCommands = 0;
  #last: Allowed | null = null;

  constructor(context: LocalContext, session: SessionControls) {
    this.#context = context;
    this.#session = session;
    context.client.usersChanged = () => this.#review();
  }

  /** Call once for each command. */
  exceedsUnauthenticatedLimit(): boolean {
    this.#unauthenticatedCommands = this.#context.client.authenticated ? 0 : this.#unauthenticatedCommands + 1;
    return this.#unauthenticatedCommands > UNAUTHENTICATED_COMMANDS_MAX;
  }

  /** The error for a command that the user may not run, worded as in Redis 7.0; otherwise null. */
  refusal(user: User, name: string, words: CommandArguments): Reply | null {
    const command = catalogue.get(name);
    if (!command) return null;
    const denial = denialOf(user, command, words);
    if (denial === null) {
      this.#last = [command, words];
      return null;
    }
    if (denial.reason === 'sort') return sortDenied(denial);
    const [reason, object] = [denial.reason, shown(denial.object)];
    logDenial(this.#context, { reason, object, username: user.name });
    const denied = reason === 'command' ? `run the '${object}' command` : `access one of the ${reason}s used as arguments`;
    return errorReply(`NOPERM this user has no permissions to ${denied}`);
  }

  /** No command waits to begin. */
  forgetCommand(): void {
    this.#last = null;
  }

  #review(): void {
    const { client, environment } = this.#context;
    const before = client.user;
    if (before === null) return;
    const user = environment.registry.users.get(before.name);
    if (!user?.isEnabled || !this.#mayContinue(user)) {
      this.#session.disconnect();
      return;
    }
    client.user = user;
    if (user.rules.text !== before.rules.text) this.#session.abortTransaction();
  }

  /** Whether the rules allow everything that the connection is still waiting for. */
  #mayContinue(user: User): boolean {
    const { client, environment } = this.#context;
    const allows = (name: string, ...rest: string[]): boolean =>
      user.permissions.denial(
        name,
        null,
        [name, ...rest].map((word) => Buffer.from(word, 'latin1')),
      ) === null;
    const { blockedCommand } = client;
    if (blockedCommand && denialOf(user, blockedCommand.definition, blockedCommand.arguments)) return false;
    if (this.#session.isHolding() && this.#last && denialOf(user, ...this.#last)) return false;
    if (environment.registry.monitors.has(client) && !allows('monitor')) return false;
    return [...subscriptionCommands].every(
      ([name, { kind, ends }]) => ends || [...client.subscriptions[kind]].every((channel) => allows(name, channel)),
    );
  }
}
