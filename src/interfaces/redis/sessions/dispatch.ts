/** Decides what happens to each parsed command of a session: it waits, fails, runs here, joins a transaction or goes to the member. */
import { commandBytes, fitsArity } from '../../../storage/keyspace/commands/command.ts';
import type { Command, CommandArguments } from '../../../storage/keyspace/commands/command.ts';
import { commandNameOf } from '../command-name.ts';
import { KILL_SCRIPTS } from '../commands/scripts.ts';
import { assert, assertNever } from '../../../base/assert.ts';
import { OK, errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { RespParser } from '../resp/parser.ts';
import { ARGUMENT_MS, BUSY_NOTICE_MS, HOLD_CHECK_MS, HOLD_MS, ARGUMENT_BYTE_MS } from '../../../member/settings/limits.ts';
import type { SessionAccess } from './access.ts';
import type { Capabilities } from '../../../member/calls/command-service.ts';
import { NOT_AUTHENTICATED } from './authentication.ts';
import { resetClient } from './client-state.ts';
import type { ClientState } from './client-state.ts';
import { mayBlock } from './command-reporter.ts';
import type { CommandReporter } from './command-reporter.ts';
import { wrongArity } from '../server-commands/local-command.ts';
import type { AskOthers, Handlers, LocalContext, SessionEnvironment } from '../server-commands/local-command.ts';
import { catalogue, sessionCommand } from '../server-commands/local-commands.ts';
import type { SessionCommand } from '../server-commands/local-commands.ts';
import { describeHalt, NOT_OPEN, outcomeReply } from '../../../member/calls/outcome-reply.ts';
import { withoutOtherInput } from './packed-command.ts';
import { refusalWhileSubscribed } from './channels.ts';
import type { SessionChannels } from './channels.ts';
import { QUEUED } from './multi.ts';
import type { SessionTransactions } from './multi.ts';
import type { OrderedCalls } from './multi.ts';
import type { SessionWaits } from './waits.ts';
import { SHORT_REPLY_BYTES } from '../../../base/memory/reply-room.ts';
import type { Control } from '../server-commands/control-commands.ts';
import { COMMANDS_BETWEEN_REPORTS } from '../../../storage/keyspace/commands/queued-commands.ts';
import { textOf } from '../../../storage/keyspace/commands/arguments.ts';
import { prepareCommand, restrictScript } from '../command-table.ts';
import type { RefusedCommand } from '../command-table.ts';
import type { User } from '../../../member/users/user.ts';
import { singleServerError } from '../server-commands/single-server.ts';
import { unknownCommand } from '../../../storage/keyspace/commands/errors.ts';
import type { SessionOutput } from './output.ts';
import type { SessionSubmissions } from './submissions.ts';

const READING = Buffer.from('evalsha_ro');

/** Web pages can make browsers send HTTP to this port. Like Redis, we disconnect, so that the body is not run as commands. */
const notRedis = new Set(['post', 'host:']);

const NO_PUBSUB = errorReply('ERR PUBSUB asks all members, which a transaction cannot wait for; run it outside MULTI');
const NO_MONITOR = errorReply("ERR MONITOR isn't allowed for DENY BLOCKING client");
const RESET_DONE: Reply = { type: 'simple', text: 'RESET' };

type Words = Buffer[];

interface Flow extends Pick<OrderedCalls, 'inOrder' | 'pause' | 'end'> {
  /** Parses no further command until the wait is over, and then calls `begin`. `wait` may return a function that cancels it. */
  suspend(bytes: number, wait: (proceed: () => void) => (() => void) | undefined, begin: () => void): void;
  isEnding(): boolean;
  /** Ignores further input. */
  drain(): void;
  cutOff(reason: 'not-redis'): void;
}

interface Parts {
  readonly context: LocalContext;
  readonly parser: RespParser;
  readonly output: SessionOutput;
  readonly reporter: CommandReporter;
  readonly submissions: SessionSubmissions;
  readonly transactions: SessionTransactions;
  readonly channels: SessionChannels;
  readonly waits: SessionWaits;
  readonly access: SessionAccess;
}

export class SessionDispatch {
  readonly #client: ClientState;
  readonly #environment: SessionEnvironment;
  readonly #parser: RespParser;
  readonly #output: SessionOutput;
  readonly #reporter: CommandReporter;
  readonly #submissions: SessionSubmissions;
  readonly #transactions: SessionTransactions;
  readonly #channels: SessionChannels;
  readonly #waits: SessionWaits;
  readonly #access: SessionAccess;
  readonly #flow: Flow;
  readonly #context: LocalContext;
  /** Set once a wait for the feature level has timed out. It answers all remaining commands. */
  #loadingError: Reply | null = null;
  #executed = 0;

  constructor(parts: Parts, flow: Flow) {
    this.#context = parts.context;
    this.#client = parts.context.client;
    this.#environment = parts.context.environment;
    this.#parser = parts.parser;
    this.#output = parts.output;
    this.#reporter = parts.reporter;
    this.#submissions = parts.submissions;
    this.#transactions = parts.transactions;
    this.#channels = parts.channels;
    this.#waits = parts.waits;
    this.#access = parts.access;
    this.#flow = flow;
  }

  /** Whether commands may bypass `execute`, as runs. */
  get allowsRuns(): boolean {
    return !this.#transactions.isOpen && !this.#channels.isSubscribed && this.#loadingError === null;
  }

  /** Replies to a command that has run, and counts it. */
  #answerRun(reply: Reply): void {
    this.#reporter.ran(reply);
    this.#output.answer(reply);
  }

  /** Replies to a transaction command. A queued command is counted when EXEC runs it. */
  answerControl(reply: Reply): void {
    if (reply === QUEUED) this.#output.answer(reply);
    else this.#answerRun(reply);
  }

  /** Replies with an error, and aborts the transaction that is being queued, if any. */
  reject(reply: Reply, name: string | null = this.#client.lastCommand): void {
    this.#transactions.abort();
    this.#reporter.rejected(name, reply);
    this.#output.answer(reply);
  }

  execute(received: Words): void {
    const client = this.#client;
    const first = received[0];
    assert(first !== undefined, 'a command has a name');
    const bytes = commandBytes(received);
    const expectedMs = Math.max(received.length * ARGUMENT_MS, bytes * ARGUMENT_BYTE_MS);
    // Nothing pauses a pipeline of commands that are answered at once, such as those that a transaction queues (rule S18).
    this.#executed = (this.#executed + 1) % COMMANDS_BETWEEN_REPORTS;
    if (expectedMs >= BUSY_NOTICE_MS || this.#executed === 0) this.#environment.expectWork?.(expectedMs);
    const name = commandNameOf(first);
    const words = mayBlock(name) ? withoutOtherInput(received) : received;
    const { pause } = this.#environment.registry;
    if (
      pause.mode !== null &&
      client.authenticated &&
      pause.holds(name, words, name === 'exec' && this.#transactions.hasWrites)
    ) {
      this.#suspend(words, bytes, (proceed) => pause.whenOver(proceed));
      return;
    }
    const capabilities = this.#environment.service.capabilities();
    const command = sessionCommand(name, words);
    const own = command && this.#prepareOwn(command, this.#transactions.isOpen ? withoutOtherInput(words) : words, capabilities);
    const needsLevel = command ? !own : !capabilities && client.authenticated && catalogue.has(name);
    if (needsLevel && !this.#loadingError) {
      this.#suspend(words, bytes, (proceed) => this.#awaitLevel(proceed));
      return;
    }
    this.#reporter.arrived(name, words, bytes);
    client.tracker?.beforeCommand(name);
    this.#output.isSilent = client.replies !== 'on';
    if (client.replies === 'skip') client.replies = 'on';
    let refusal = client.protocol === 2 && this.#channels.isSubscribed ? refusalWhileSubscribed(name) : null;
    if (client.user) refusal ??= this.#access.refusal(client.user, name, words);
    refusal ??= this.#loadingError;
    if (refusal) this.reject(refusal, catalogue.has(name) ? name : null);
    else if (own) own();
    else if (notRedis.has(name)) this.#flow.cutOff('not-redis');
    else if (capabilities) this.#executeData(words, bytes, capabilities);
    else if (catalogue.has(name)) this.reject(NOT_AUTHENTICATED);
    else this.reject(singleServerError(words) ?? unknownCommand(words), null);
  }

  /** Waits as long as a command would wait for a leader. Returns a function that cancels the wait. */
  #awaitLevel(proceed: () => void): () => void {
    const { service, registry } = this.#environment;
    const deadlineMs = registry.clock.monotonicMs() + HOLD_MS;
    const check = (): void => {
      if (service.capabilities()) proceed();
      else if (registry.clock.monotonicMs() < deadlineMs) cancel = registry.clock.schedule(HOLD_CHECK_MS, check);
      else {
        // Later commands must fail too. After a failed SELECT or MULTI, they would run in the wrong database, or one by one.
        const halt = service.halt();
        this.#loadingError = halt ? outcomeReply({ type: 'refused', code: 'LOADING', message: describeHalt(halt) }) : NOT_OPEN;
        this.#flow.drain();
        proceed();
      }
    };
    let cancel = registry.clock.schedule(HOLD_CHECK_MS, check);
    return () => cancel();
  }

  /** @param wait returns a function that cancels it */
  #suspend(words: Words, bytes: number, wait: (proceed: () => void) => () => void): void {
    this.#flow.suspend(bytes, wait, () => {
      if (!this.#flow.isEnding()) this.execute(words);
    });
  }

  /** Returns a function that executes the command, or null if the command needs the feature level and that is unknown. */
  #prepareOwn(command: SessionCommand, words: Words, capabilities: Capabilities | null): (() => void) | null {
    const { name, arity, flags } = command.information;
    if (!fitsArity(arity, words.length)) return () => this.#rejectArity(name);
    if (!this.#client.authenticated && !flags.includes('no_auth')) return () => this.reject(NOT_AUTHENTICATED);
    if (command.type === 'local') {
      const handlers = command.prepare(capabilities, words);
      return handlers && (() => this.#executeLocal(handlers, command.waits, words));
    }
    const { control } = command;
    if (control === 'multi') return capabilities && (() => this.#transactions.multi());
    return () => this.#control(control, words);
  }

  #executeLocal(command: Handlers, waits: boolean, words: Words): void {
    const ask = command.ask?.(this.#context, words);
    if (this.#transactions.isOpen) this.#transactions.queueLocal(() => command.run(this.#context, words), words);
    else if (ask) this.#runWithOthers(command, words, ask);
    else if (waits) this.#flow.inOrder('alone', 0, 0, () => this.#runLocal(command, words));
    else this.#runWithRoom(command, words);
  }

  /** The reply may repeat the arguments, as that of ECHO does. So long ones wait for room like reads (rule S17). */
  #runWithRoom(command: Handlers, words: Words): void {
    const { unread } = this.#environment.registry;
    const bytes = commandBytes(words);
    if (bytes <= SHORT_REPLY_BYTES || !unread.isCrowded || bytes <= unread.shortReplyBytesBeside(this.#client.unreadBytes())) {
      this.#runLocal(command, words);
      return;
    }
    this.#flow.suspend(
      bytes,
      (proceed) => {
        unread.whenRoom(proceed);
        return undefined;
      },
      () => this.#runLocal(command, words),
    );
  }

  #rejectArity(name: string): void {
    if (name === 'exec') this.#transactions.refuseExec();
    else this.reject(wrongArity(name));
  }

  /** Runs a command here, and completes it with other members. */
  #runWithOthers(command: Handlers, words: Words, ask: AskOthers): void {
    this.#flow.inOrder('alone', 0, 0, () => {
      const own = command.run(this.#context, words);
      const done = this.#submissions.begin('alone', 0, 0, outcomeReply);
      // Later commands may depend on it, as CLIENT CACHING does on CLIENT TRACKING.
      const proceed = this.#flow.pause();
      ask(own, (reply) => {
        done({ type: 'replied', reply });
        proceed();
      });
    });
  }

  #runLocal(command: Handlers, words: Words): void {
    const reply = command.run(this.#context, words);
    this.#parser.authenticated = this.#client.authenticated;
    if (this.#client.lastCommand === 'client|reply') this.#output.isSilent = this.#client.replies !== 'on';
    this.#answerRun(reply);
  }

  #executeData(words: Words, bytes: number, capabilities: Capabilities): void {
    const prepared = prepareFor(capabilities, words, this.#transactions.database, this.#client.user);
    if (prepared.type === 'unknown') this.reject(singleServerError(words) ?? prepared.reply, null);
    else if (!this.#client.authenticated) this.reject(NOT_AUTHENTICATED);
    else if (prepared.type === 'wrong-arity') this.reject(prepared.reply);
    // As in Redis, EXEC reports other errors for that command alone.
    else if (prepared.type === 'invalid' && this.#transactions.isOpen) this.#transactions.queueLocal(() => prepared.reply, words);
    else if (prepared.type === 'invalid') this.#answerRun(singleServerError(words) ?? prepared.reply);
    else if (this.#transactions.isOpen) this.#transactions.queueData(prepared);
    else if (prepared.definition.flags.includes('pubsub')) this.#channels.publish(words);
    else if (prepared.action === KILL_SCRIPTS) this.#channels.killScripts();
    else this.#submissions.submitInOrder(prepared, bytes);
  }

  #control(control: Exclude<Control, 'multi'>, words: Words): void {
    switch (control) {
      case 'subscription':
        if (this.#transactions.isOpen) this.#transactions.queueLocal(this.#channels.queuedChange(words), words);
        else this.#channels.changeSubscriptions(words);
        return;
      case 'pubsub':
        if (this.#transactions.isOpen) this.#transactions.queueLocal(() => NO_PUBSUB, words);
        else this.#channels.inspect(words);
        return;
      case 'exec':
      case 'discard':
        this.#transactions[control]();
        return;
      case 'watch':
        this.#transactions.watch(words.slice(1));
        return;
      case 'unwatch':
        this.#transactions.unwatch(words);
        return;
      case 'reset':
        this.#reset();
        return;
      case 'wait':
        if (this.#transactions.isOpen) this.#transactions.queueLocal(() => this.#waits.replyAtOnce(words), words);
        else this.#waits.wait(words);
        return;
      case 'monitor':
        if (this.#transactions.isOpen) this.#transactions.queueLocal(() => NO_MONITOR, words);
        else this.#channels.monitor();
        return;
      case 'quit':
        this.#answerRun(OK);
        this.#flow.end();
        return;
      default:
        assertNever(control);
    }
  }

  /** Resets the connection to its initial state. */
  #reset(): void {
    this.#transactions.leave();
    this.#channels.endAll();
    resetClient(this.#client, this.#environment.passwords() === null);
    this.#output.isSilent = false;
    this.#parser.authenticated = this.#client.authenticated;
    this.#answerRun(RESET_DONE);
  }
}

/** Prepares a client's command according to what this member knows about the cluster. */
function prepareFor(
  capabilities: Capabilities,
  words: CommandArguments,
  database: number,
  user: User | null,
): Command | RefusedCommand {
  const name = words[0];
  const sha = words[1];
  const isReading = sha?.length === 40 && name && commandNameOf(name) === 'evalsha' && capabilities.onlyReads(textOf(sha));
  const { featureLevel } = capabilities;
  const prepared = prepareCommand(isReading ? words.with(0, READING) : words, featureLevel, database);
  return user && prepared.type === 'command' ? restrictScript(prepared, featureLevel, user.permissions) : prepared;
}
