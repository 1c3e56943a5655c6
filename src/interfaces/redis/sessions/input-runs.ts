/** Finds the next run (storage/keyspace/commands/run.ts) in a session's input. A command that needs anything else from the session ends it. */
import { Words } from '../../../base/words.ts';
import { DIRECT_BYTES_MAX } from '../../../storage/keyspace/commands/direct.ts';
import { Run, RUN_COMMANDS_MAX, runCommand } from '../../../storage/keyspace/commands/run.ts';
import type { RunCommand, RunDefinition } from '../../../storage/keyspace/commands/run.ts';
import type { User } from '../../../member/users/user.ts';
import type { RespParser } from '../resp/parser.ts';
import { wholeCommandAt } from '../resp/whole-command.ts';
import { RUN_SYNTAX } from '../run-syntax.ts';
import type { LocalContext } from '../server-commands/local-command.ts';

/** Sessions search one at a time. */
const words = new Words();

export class InputRuns {
  readonly #parser: RespParser;
  readonly #context: LocalContext;
  /** The last result, which may be taken bit by bit, and the user who may run it. */
  #found: Run | null = null;
  #user: User | null = null;

  constructor(parser: RespParser, context: LocalContext) {
    this.#parser = parser;
    this.#context = context;
  }

  /** Consumes nothing. Null unless the next command can be in a run. */
  next(): Run | null {
    const end = this.#parser.peek(words);
    if (end < 0 || !isOrdinary(this.#context)) return (this.#found = null);
    const found = this.#found;
    const { user } = this.#context.client;
    if (found?.source.input !== words.bytes || found.first.start !== this.#parser.offset || user !== this.#user)
      this.#found = runAt(this.#parser.offset, end, this.#context);
    this.#user = user;
    return this.#found;
  }

  /** Consumes the start of that run. */
  take({ count, last }: Run): void {
    this.#parser.skipTo(last.end);
    this.#found = this.#found && count < this.#found.count ? this.#found.slice(count) : null;
  }
}

/** The first command is in `words`. */
function runAt(firstStart: number, firstEnd: number, context: LocalContext): Run | null {
  const { database, protocol, user } = context.client;
  const capabilities = context.environment.service.capabilities();
  if (!capabilities) return null;
  const { featureLevel } = capabilities;
  const input = words.bytes;
  const endMax = firstStart + DIRECT_BYTES_MAX;
  let commands: RunCommand[] | null = null;
  for (let start = firstStart, end = firstEnd; end >= 0; start = end, end = wholeCommandAt(input, start, words)) {
    const definition = end - start > DIRECT_BYTES_MAX ? null : RUN_SYNTAX.definitionOf(words);
    if (!definition || definition.general.sinceFeatureLevel > featureLevel || (user && !isAllowed(user, definition))) break;
    const command = runCommand(definition, words, commands?.length ?? 0, start, end);
    // Most runs have one command, and the first `push` to an empty array would allocate room for 17.
    if (commands) commands.push(command);
    else commands = [command];
    if (end >= endMax || commands.length === RUN_COMMANDS_MAX) break;
  }
  return commands && new Run({ syntax: RUN_SYNTAX, input, database, protocol }, commands);
}

function isAllowed({ permissions }: User, { general }: RunDefinition): boolean {
  return permissions.allowsAnyOptions(general.name, words) || permissions.denial(general.name, general, words.views()) === null;
}

/** Whether nothing has to see or hold back single commands of this connection. */
function isOrdinary({ client, environment }: LocalContext): boolean {
  const { pause, monitors, largeRequests, largeReplies } = environment.registry;
  if (!client.authenticated || client.replies !== 'on' || client.tracker !== null) return false;
  const isLogged = largeRequests.takes(2 * DIRECT_BYTES_MAX) || largeReplies.takes(2 * DIRECT_BYTES_MAX);
  return pause.mode === null && monitors.size === 0 && !isLogged;
}
