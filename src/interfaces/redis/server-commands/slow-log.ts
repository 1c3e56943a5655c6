/** SLOWLOG and COMMANDLOG: the latest commands of this member that took long from their arrival to their reply, or were large. */
import { ownCopies } from '../../../base/bytes.ts';
import { CONSOLE_CLIENT_NAME } from '../../../api/constants.ts';
import type { CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { present } from '../../../base/assert.ts';
import { OK, arrayReply, bulkReply, errorReply, integerReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { ADMIN_FLAGS, container, parseInteger } from './local-command.ts';
import type { Handler } from './local-command.ts';
import type { ClientRegistry } from '../sessions/client-state.ts';
import { withoutSecrets } from '../sessions/shown-command.ts';
import { commandBytes } from '../../../storage/keyspace/commands/command.ts';

/** As in Redis. */
const SHOWN_WORDS_MAX = 32;
const SHOWN_WORD_BYTES_MAX = 128;
const GET_COUNT = 10;

const LENGTH_DEFAULT = 128;
const SLOW_MICROSECONDS_DEFAULT = 10_000;
export const LARGE_BYTES_DEFAULT = 1024 * 1024;
/** The highest value of `slowlog-max-len`, so that the log needs only a few MiB. */
export const SLOW_LOG_LENGTH_MAX = 1024;

export interface SlowCommand {
  readonly unixSeconds: number;
  /** Microseconds or bytes. */
  readonly amount: number;
  readonly words: CommandArguments;
  readonly isSummary?: true;
  readonly clientAddress: string;
  readonly clientName: string;
}

/** Commands that took the same time. They share one entry in the ring, and their words are only read when somebody asks. */
interface SlowRun extends Omit<SlowCommand, 'words'> {
  readonly firstId: number;
  readonly run: { wordsAt(position: number): CommandArguments };
}

/** Copies what the slow log shows of a command, so that its other bytes can be released. */
export function summaryOf(words: CommandArguments): CommandArguments {
  const shown = withoutSecrets(words.length > SHOWN_WORDS_MAX ? words.slice(0, SHOWN_WORDS_MAX - 1) : words).map((word) => {
    if (word.length <= SHOWN_WORD_BYTES_MAX) return word;
    const more = `... (${word.length - SHOWN_WORD_BYTES_MAX} more bytes)`;
    return Buffer.concat([word.subarray(0, SHOWN_WORD_BYTES_MAX), Buffer.from(more)]);
  });
  if (words.length > SHOWN_WORDS_MAX) shown.push(Buffer.from(`... (${words.length - SHOWN_WORDS_MAX + 1} more arguments)`));
  return ownCopies(shown);
}

/** A short command is kept as it is, and with it the one or two chunks of input that it came in. */
function isShort(words: CommandArguments): boolean {
  return words.length <= SHOWN_WORDS_MAX && commandBytes(words) <= SHOWN_WORDS_MAX * SHOWN_WORD_BYTES_MAX;
}

export class SlowLog {
  /** The smallest amount that is logged, such as `slowlog-log-slower-than`. Negative: nothing is logged. */
  threshold: number;
  #lengthMax = LENGTH_DEFAULT;
  #next = 0;
  #length = 0;
  /** A ring, by ID. Under overload, every command is slow, so adding one must be cheap. */
  #commands: (SlowCommand | SlowRun)[] = [];

  constructor(threshold = SLOW_MICROSECONDS_DEFAULT) {
    this.threshold = threshold;
  }

  get length(): number {
    return this.#length;
  }

  /** The setting `slowlog-max-len`. */
  get lengthMax(): number {
    return this.#lengthMax;
  }

  /** Keeps the newest commands that fit. */
  resize(lengthMax: number): void {
    const kept = this.latest(lengthMax);
    this.#lengthMax = lengthMax;
    this.#length = kept.length;
    this.#commands = [];
    for (const command of kept) this.#commands[command.id % lengthMax] = { ...command, isSummary: true };
  }

  takes(amount: number): boolean {
    return amount >= this.threshold && this.threshold >= 0;
  }

  add(command: SlowCommand): void {
    // One page of keys takes hundreds of pipelined commands, which would push out those that the user is looking for.
    if (command.clientName === CONSOLE_CLIENT_NAME) return;
    if (this.#lengthMax === 0) return;
    const { words } = command;
    // A longer log would keep too many chunks of input.
    const isKeptWhole = this.#lengthMax <= LENGTH_DEFAULT && isShort(words);
    this.#commands[this.#next % this.#lengthMax] = isKeptWhole
      ? command
      : { ...command, words: summaryOf(words), isSummary: true };
    this.#next += 1;
    this.#length = Math.min(this.#length + 1, this.#lengthMax);
  }

  /** Like `add`, for several short commands that came in one chunk of input. */
  addRun(common: Omit<SlowCommand, 'words'>, run: SlowRun['run'], count: number): void {
    if (count === 1 || this.#lengthMax > LENGTH_DEFAULT) {
      for (let position = 0; position < count; position += 1) this.add({ ...common, words: run.wordsAt(position) });
      return;
    }
    if (common.clientName === CONSOLE_CLIENT_NAME || this.#lengthMax === 0) return;
    const entry = { ...common, firstId: this.#next, run };
    for (let left = count; left > 0; left -= 1) this.#commands[this.#next++ % this.#lengthMax] = entry;
    this.#length = Math.min(this.#length + count, this.#lengthMax);
  }

  /** Newest first. */
  latest(count: number): readonly (SlowCommand & { readonly id: number })[] {
    return Array.from({ length: Math.min(count, this.#length) }, (_, age) => {
      const id = this.#next - 1 - age;
      const command = present(this.#commands[id % this.#lengthMax], 'the ring holds the latest commands');
      const { unixSeconds, amount, clientAddress, clientName, isSummary } = command;
      const words = 'run' in command ? command.run.wordsAt(id - command.firstId) : command.words;
      return { id, unixSeconds, amount, clientAddress, clientName, words: isSummary ? words : summaryOf(words) };
    });
  }

  reset(): void {
    this.#commands = [];
    this.#length = 0;
  }
}

const get: Handler = ({ environment }, words): Reply => {
  if (words.length > 3)
    return errorReply(`ERR unknown subcommand or wrong number of arguments for '${String(words[1])}'. Try SLOWLOG HELP.`);
  return latestReply(environment.registry.slowLog, words[2]);
};

function latestReply(log: SlowLog, given: Buffer | undefined): Reply {
  const count = given === undefined ? GET_COUNT : parseInteger(given);
  if (count === null || count < -1) return errorReply('ERR count should be greater than or equal to -1');
  const commands = log.latest(count === -1 ? SLOW_LOG_LENGTH_MAX : count);
  return arrayReply(
    commands.map(({ id, unixSeconds, amount, words: shown, clientAddress, clientName }) =>
      arrayReply([
        integerReply(id),
        integerReply(unixSeconds),
        integerReply(amount),
        arrayReply(shown.map((word) => bulkReply(word))),
        bulkReply(clientAddress),
        bulkReply(clientName),
      ]),
    ),
  );
}

function reset(log: SlowLog): Reply {
  log.reset();
  return OK;
}

/** The logs by their type in COMMANDLOG, with the names of their settings. The first of each is the threshold, the second the length. */
export const COMMAND_LOGS = [
  { type: 'slow', of: 'slowLog', settings: ['slowlog-log-slower-than', 'slowlog-max-len'] },
  { type: 'slow', of: 'slowLog', settings: ['commandlog-execution-slower-than', 'commandlog-slow-execution-max-len'] },
  {
    type: 'large-request',
    of: 'largeRequests',
    settings: ['commandlog-request-larger-than', 'commandlog-large-request-max-len'],
  },
  { type: 'large-reply', of: 'largeReplies', settings: ['commandlog-reply-larger-than', 'commandlog-large-reply-max-len'] },
] as const satisfies readonly { type: string; of: keyof ClientRegistry; settings: readonly [string, string] }[];

/** For a subcommand whose last argument is the type. */
function withLog(run: (log: SlowLog, words: readonly Buffer[]) => Reply): Handler {
  return ({ environment }, words) => {
    const found = COMMAND_LOGS.find(({ type }) => type === words.at(-1)?.toString('latin1', 0, 16).toLowerCase());
    return found
      ? run(environment.registry[found.of], words)
      : errorReply('ERR type should be one of the following: slow, large-request, large-reply');
  };
}

const FLAGS = ADMIN_FLAGS.filter((flag) => flag !== 'noscript');

// prettier-ignore
export const slowlogCommand = container('server', {
  name: 'slowlog', since: '2.2.12', summary: 'Subcommands for the record of slow commands', arity: -2, helpSince: '6.2.0',
}, [
  { name: 'get', syntax: '[count:int]', since: '2.2.12', summary: 'Lists the most recent slow commands',
    arity: -2, flags: FLAGS, access: { revealsData: true }, run: get },
  { name: 'len', since: '2.2.12', summary: 'Counts the recorded slow commands',
    arity: 2, flags: FLAGS, run: ({ environment }) => integerReply(environment.registry.slowLog.length) },
  { name: 'reset', since: '2.2.12', summary: 'Forgets the recorded slow commands',
    arity: 2, flags: FLAGS, run: ({ environment }) => reset(environment.registry.slowLog) },
]);

const TYPE = '(SLOW | LARGE-REQUEST | LARGE-REPLY)';

// prettier-ignore
export const commandlogCommand = container('server', {
  name: 'commandlog', since: '8.1.0', summary: 'Subcommands for the records of slow and of large commands',
  arity: -2, helpSince: '8.1.0',
}, [
  { name: 'get', syntax: `count:int ${TYPE}`, since: '8.1.0', summary: 'Lists the most recent commands of a record',
    arity: 4, flags: FLAGS, access: { revealsData: true }, run: withLog((log, words) => latestReply(log, words[2])) },
  { name: 'len', syntax: TYPE, since: '8.1.0', summary: 'Counts the commands of a record',
    arity: 3, flags: FLAGS, run: withLog(({ length }) => integerReply(length)) },
  { name: 'reset', syntax: TYPE, since: '8.1.0', summary: 'Empties a record', arity: 3, flags: FLAGS, run: withLog(reset) },
]);
