/**
 * The protocol of one client connection, without sockets or clocks: bytes in, bytes out. Commands take effect and are answered in
 * order (rule S14). PipelineWindow decides which ones may start before earlier ones have finished.
 */
import { commandBytes, fitsArity, mayWait } from '../../store/command.ts';
import type { Command, CommandArguments } from '../../store/command.ts';
import { commandNameOf } from '../command-name.ts';
import { KILL_SCRIPTS } from '../commands/scripts.ts';
import { assert, assertNever } from '../../base/assert.ts';
import { OK, errorReply } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import type { OutputSink, RespVersion } from '../resp/encoder.ts';
import { RespParser } from '../resp/parser.ts';
import { ARGUMENT_MS, BUSY_NOTICE_MS, ARGUMENT_BYTE_MS } from '../../member/limits.ts';
import { SessionAccess, TOO_MANY_UNAUTHENTICATED } from './access.ts';
import type { Arrival, Outcome, OutcomeCallback, CommandFacts } from '../../member/calls/command-service.ts';
import { NOT_AUTHENTICATED } from './authentication.ts';
import { resetClient } from './client-state.ts';
import type { ClientState } from './client-state.ts';
import { CommandReporter, mayBlock } from './command-reporter.ts';
import type { ReplyReport } from './command-reporter.ts';
import { wrongArity } from '../server-commands/local-command.ts';
import type { AskOthers, LocalContext, SessionEnvironment } from '../server-commands/local-command.ts';
import { catalogue, sessionCommand } from '../server-commands/local-commands.ts';
import type { SessionCommand } from '../server-commands/local-commands.ts';
import { NOT_OPEN, outcomeReply } from '../../member/calls/outcome-reply.ts';
import { keepCommand, withoutOtherInput } from './packed-command.ts';
import { HELD_BYTES_MAX, PipelineWindow, phaseOf, SHORT_HELD_BYTES_MAX } from './pipeline-window.ts';
import type { Phase } from './pipeline-window.ts';
import { ReplyQueue } from './reply-queue.ts';
import type { ReplySlot } from './reply-queue.ts';
import { refusalWhileSubscribed, SessionChannels } from './channels.ts';
import { SessionReads } from './reads.ts';
import { SessionTransactions, QUEUED } from './multi.ts';
import type { OrderedCalls } from './multi.ts';
import { SessionWaits } from './waits.ts';
import { copiedBytesMax, readKeyCount } from './copied-bytes.ts';
import { LONG_REPLY_BYTES, SHORT_REPLY_BYTES } from '../../base/memory/reply-room.ts';
import { InputRoom } from './input-room.ts';
import { replyBytes } from '../../base/reply-size.ts';
import type { Control } from '../server-commands/control-commands.ts';
import { textOf } from '../../store/arguments.ts';
import { prepareCommand, restrictScript } from '../command-table.ts';
import type { RefusedCommand } from '../command-table.ts';
import type { User } from '../../users/user.ts';
import { singleServerError } from '../server-commands/single-server.ts';
import { NO_MEMORY_FOR_COMMAND } from '../../store/errors.ts';
import type { Run } from '../../store/run.ts';
import { awaitLevel, dependsOnLevel } from './level-wait.ts';
import { InputRuns } from './input-runs.ts';
import { SHARED_MESSAGE_BYTES_MIN, sharedMessage, SharedMessages } from './shared-messages.ts';
import { willAllocate } from '../../base/memory/allocations.ts';

const READING = Buffer.from('evalsha_ro');

export type DisconnectReason =
  | 'slow-reader'
  | 'slow-sender'
  | 'not-redis'
  | 'killed'
  | 'unauthenticated'
  | 'access-revoked'
  | 'memory';

/** The connection, as a session uses it. */
interface SessionTransport {
  /** There is output to send, or the session is over. Called once until `takeOutput`. */
  ready(): void;
  /** Output that was taken but not yet read by the client, in bytes. */
  unreadBytes(): number;
  /** The session may want input again. */
  resumed?(): void;
  /** Closes the connection immediately; output that was not taken yet is lost. */
  disconnect(reason: DisconnectReason): void;
}

/** Web pages can make browsers send HTTP to this port. Like Redis, we disconnect, so that the body is not run as commands. */
const notRedis = new Set(['post', 'host:']);

const SUBSCRIPTION_BYTES_MIN = 80;

/** Input that waits for its client to read leaves this share of the memory pool to others. */
const PIPELINE_SPARED_SHARE = 0.4;

const NO_PUBSUB = errorReply('ERR PUBSUB asks all members, which a transaction cannot wait for; run it outside MULTI');
const NO_MONITOR = errorReply("ERR MONITOR isn't allowed for DENY BLOCKING client");
const RESET_DONE: Reply = { type: 'simple', text: 'RESET' };

type Words = Buffer[];
type Held = { readonly phase: Phase; readonly bytes: number; readonly copiedBytes: number; readonly begin: () => void };

export class ClientSession {
  readonly client: ClientState;
  readonly #environment: SessionEnvironment;
  readonly #carrier: SessionTransport;
  readonly #context: LocalContext;
  readonly #parser = new RespParser();
  readonly #room: InputRoom;
  readonly #replies: ReplyQueue;
  readonly #shared: SharedMessages;
  readonly #reporter: CommandReporter;
  readonly #window: PipelineWindow;
  readonly #runs: InputRuns;
  readonly #transactions: SessionTransactions;
  readonly #channels: SessionChannels;
  readonly #waits: SessionWaits;
  readonly #reads: SessionReads;
  readonly #access: SessionAccess;
  /** A parsed command that must wait for open ones. */
  #held: Held | null = null;
  /** The same for a run, which is still in the input. */
  #isRunHeld = false;
  /** A command waits for room for its reply, or a transaction is about to change the session. */
  #isPaused = false;
  /** No further command starts. The session is over once the open ones are answered. */
  #ending = false;
  /** Of the output that was not taken yet. */
  #countedOutputBytes = 0;
  #inputFinished = false;
  #draining = false;
  #disconnected = false;
  #signalled = false;
  #advancing = false;
  /** The current command gets no reply (CLIENT REPLY). */
  #isSilent = false;
  /** A command that waits for the end of CLIENT PAUSE, for the feature level, or for room for its reply. */
  #suspended: { readonly bytes: number; readonly cancel?: () => void } | null = null;

  constructor(client: ClientState, environment: SessionEnvironment, carrier: SessionTransport) {
    this.client = client;
    this.#environment = environment;
    this.#carrier = carrier;
    this.#context = { client, environment };
    this.#replies = new ReplyQueue(environment.registry.blocks);
    this.#shared = new SharedMessages(environment.registry.unread);
    this.#reporter = new CommandReporter(client, environment.registry);
    this.#window = new PipelineWindow(
      environment.limits,
      (messageBytes) =>
        environment.service.isOverloaded() || (messageBytes > SHORT_HELD_BYTES_MAX && environment.registry.memory.isShort),
    );
    const calls: OrderedCalls = {
      answer: (reply) => this.#answerControl(reply),
      inOrder: (...call) => this.#inOrder(...call),
      begin: (...call) => this.#begin(...call),
      track: (...call) => this.#trackTransaction(...call),
      pause: () => this.#pauseBefore(() => undefined),
      end: () => (this.#ending = true),
      ranQueued: (...command) => this.#reporter.ranQueued(...command),
    };
    this.#runs = new InputRuns(this.#parser, this.#context);
    this.#transactions = new SessionTransactions(client, environment, calls);
    this.#channels = new SessionChannels(client, environment, calls, (reply, subscribers) => this.#push(reply, subscribers));
    this.#waits = new SessionWaits(client, environment.service, calls);
    this.#reads = new SessionReads(client, environment);
    this.#access = new SessionAccess(this.#context, {
      isHolding: () => this.#held !== null || this.#isPaused,
      abortTransaction: () => this.#transactions.abort(),
      disconnect: () => this.#cutOff('access-revoked'),
    });
    this.#parser.authenticated = client.authenticated;
    this.#parser.room = this.#room = new InputRoom(environment.registry.memory, () => this.#onRoom());
    client.push = (message) => this.#push(message);
    client.isWriting = () => this.#held?.phase === 'write' || this.#waits.hasOpenWrites;
    client.heldBytes = () => this.#parser.heldBytes;
    client.unreadBytes = () => (this.#disconnected ? 0 : this.#unreadBytes);
    client.disconnectSlowReader = () => this.#cutOff('slow-reader');
    client.kill = (killer) => {
      if (killer === client) this.#ending = true;
      else this.#cutOff('killed');
    };
  }

  /** False if reading should pause because earlier input is unprocessed. */
  get wantsInput(): boolean {
    if (this.#ending || this.#room.isWaiting) return false;
    const { heldBytes } = this.#parser;
    if (heldBytes < SHORT_HELD_BYTES_MAX || (this.#held === null && !this.#isRunHeld && !this.#isStopped)) return true;
    return heldBytes < HELD_BYTES_MAX && (this.#waits.isWaiting || !this.#environment.registry.memory.isShort);
  }

  /** Whether no command runs until the client has read replies. */
  get isBehind(): boolean {
    return !this.#ending && this.#reads.isBehind;
  }

  /** Whether it can keep more input for a client that doesn't read before it has sent everything (stuck-pipeline.ts). */
  get hasRoomForPipeline(): boolean {
    const { limits, registry } = this.#environment;
    const hasMemory = registry.memory.freeBytes > PIPELINE_SPARED_SHARE * registry.memory.poolBytes;
    return !this.#ending && !this.#room.isWaiting && hasMemory && this.#parser.heldBytes < limits.clientUnreadBytesMax;
  }

  /** The memory that ending the connection would free, apart from that of the connection itself. */
  get heldBytes(): number {
    const subscriptions = Object.values(this.client.subscriptions).reduce((sum, { size }) => sum + size, 0);
    return this.#room.countedBytes + this.#unreadBytes + this.#transactions.watchedBytes + subscriptions * SUBSCRIPTION_BYTES_MIN;
  }

  get awaitsRoom(): boolean {
    return this.#room.isWaiting;
  }

  #onRoom(): void {
    this.resume();
    this.#carrier.resumed?.();
  }

  /** Ends the connection, because the member needs its memory. */
  evict(): void {
    this.#cutOff('memory');
  }

  /** Whether memory is reserved for a long command that hasn't arrived completely. */
  get awaitsLongCommand(): boolean {
    return this.#room.isUsed;
  }

  get #isStopped(): boolean {
    return this.#isPaused || this.#waits.isWaiting || this.#reads.isBehind || this.#replies.isFull;
  }

  /** True if all replies were taken and no more will follow: the connection can be closed. */
  get isOver(): boolean {
    return this.#ending && !this.#replies.isWaiting && this.#replies.encodedBytes === 0;
  }

  receive(bytes: Buffer): void {
    if (this.#ending || this.#disconnected || this.#draining) return;
    this.#environment.registry.bytesReceived += bytes.length;
    this.#parser.push(bytes);
    this.resume();
  }

  /** The client has closed its sending side. Received commands are still answered, as for `printf … | nc`. */
  finishInput(): void {
    this.#inputFinished = true;
    this.#waits.finishInput();
    this.resume();
  }

  /** Returns the output to send now; may be empty. Long and lazy replies, and what comes before them, go to the sink if there is one. */
  takeOutput(sink?: OutputSink): Buffer {
    this.#signalled = false;
    this.#countedOutputBytes = 0;
    const output = this.#replies.take(sink);
    this.#environment.registry.bytesSent += output.length;
    return output;
  }

  /** Continues with received commands, for example after the client has read some replies. */
  resume(): void {
    if (this.#advancing) return;
    this.#advancing = true;
    this.#advance();
    if (this.#waits.isWaiting && !this.wantsInput) this.#waits.endBlocking();
    this.#reads.resume();
    this.#advancing = false;
    if (this.#held === null && !this.#isPaused) this.#forgetCommand();
    if (!this.#disconnected) this.#countInput();
    this.#countOutput();
    this.#signal();
  }

  /** An idle connection must not keep its last command, whose memory nothing counts (rule S17). */
  #forgetCommand(): void {
    this.#reporter.forgetCommand();
    this.#access.forgetCommand();
  }

  #countInput(): void {
    const { queuedBytes, name, libraryName, libraryVersion, tracker } = this.client;
    // The parsed start of a chunk stays in memory with its rest.
    const inputBytes = this.#parser.heldBytes + this.#parser.offset;
    const waitingBytes = (this.#held?.bytes ?? 0) + (this.#suspended?.bytes ?? 0);
    this.#room.count(inputBytes + waitingBytes + queuedBytes + this.#window.messageBytes);
    this.#room.countSettings(name.length + libraryName.length + libraryVersion.length + (tracker?.prefixBytes ?? 0));
  }

  #countOutput(): void {
    const addedBytes = this.#replies.encodedBytes - this.#countedOutputBytes;
    this.#countedOutputBytes += addedBytes;
    if (addedBytes > 0) this.#environment.registry.unread.onAdded(addedBytes);
  }

  /** Ignores further input, answers the commands already received, and ends the session. */
  drain(): void {
    this.#draining = true;
    this.finishInput();
  }

  /** The connection is closed; later outcomes are ignored. */
  disconnect(): void {
    this.#disconnected = true;
    this.#ending = true;
    this.#held = null;
    this.#suspended?.cancel?.();
    this.#suspended = null;
    this.client.tracker?.stop();
    this.#parser.close();
    this.#room.count(0);
    this.#room.countSettings(0);
    this.#replies.discard();
    this.#shared.countOf(0);
    this.#transactions.leave();
    this.#channels.close();
    this.#waits.cancel();
    this.#reads.close();
    this.#environment.service.close();
  }

  /** Sends a reply that belongs to no command. */
  #push(reply: Reply, subscribers = 1): void {
    const { client } = this;
    if (this.#disconnected || (reply.type !== 'push' && client.replies === 'off')) return;
    const { limits, registry } = this.#environment;
    if (this.#outputBytes > limits.clientUnreadBytesMax) {
      this.#cutOff('slow-reader');
      return;
    }
    const bytes = replyBytes(reply);
    const isShared = reply.type === 'push' && subscribers > 1 && bytes >= SHARED_MESSAGE_BYTES_MIN;
    const shared = isShared ? sharedMessage(reply.items, client.protocol, subscribers) : null;
    const ownBytes = shared?.shareBytes ?? bytes;
    if (!registry.unread.makeRoomForMessage(client, ownBytes)) return;
    willAllocate(ownBytes);
    if (shared) {
      this.#replies.pushShared(shared.part);
      this.#shared.add(shared);
    } else this.#replies.push(reply, client.protocol);
    this.#signal();
  }

  get #outputBytes(): number {
    return this.#replies.encodedBytes + this.#carrier.unreadBytes();
  }

  get #unreadBytes(): number {
    return this.#shared.countOf(this.#outputBytes);
  }

  #advance(): void {
    while (!this.#ending && !this.#isStopped) {
      if (this.#held !== null) {
        const { phase, bytes, copiedBytes, begin } = this.#held;
        if (!this.#admits(phase, bytes)) return;
        this.#held = null;
        this.#environment.registry.unread.beforeCopies(copiedBytes, this.#pauseBefore(begin));
        continue;
      }
      const isPlain = !this.#transactions.isOpen && !this.#channels.isSubscribed;
      const run = isPlain ? this.#runs.next() : null;
      this.#isRunHeld = run !== null && !this.#submitRun(run);
      if (this.#isRunHeld) return;
      if (run) continue;
      const words = this.#parser.nextCommand();
      if (words === null && this.#parser.refusal !== null) {
        this.#environment.registry.protocolErrors += 1;
        this.#endWith(errorReply(`ERR ${this.#parser.refusal}`));
      } else if (words === null) {
        this.#ending = this.#inputFinished && !this.#room.isWaiting;
        return;
      } else if (this.#access.exceedsUnauthenticatedLimit()) this.#endWith(TOO_MANY_UNAUTHENTICATED);
      else if (this.#parser.isIncomplete) this.#reject(NO_MEMORY_FOR_COMMAND, null);
      else if (words.length > 0) this.#execute(words); // As in Redis, an empty command has no reply.
    }
  }

  #endWith(reply: Reply): void {
    this.#replies.append(reply, this.client.protocol);
    this.#ending = true;
  }

  #admits(phase: Phase, bytes: number): boolean {
    return this.#window.room(phase, bytes) > 0;
  }

  /** Calls `begin` now, or once the open commands allow it. Until then, no further command is parsed. */
  #inOrder(phase: Phase, bytes: number, copiedBytes: number, begin: () => void): void {
    if (this.#admits(phase, bytes)) this.#environment.registry.unread.beforeCopies(copiedBytes, this.#pauseBefore(begin));
    else this.#held = { phase, bytes, copiedBytes, begin };
  }

  /** Parses no further command until the returned function is called. */
  #pauseBefore(begin: () => void): () => void {
    this.#isPaused = true;
    return () => {
      this.#isPaused = false;
      if (this.#disconnected) return;
      begin();
      this.resume();
    };
  }

  get #protocol(): RespVersion | null {
    return this.#isSilent ? null : this.client.protocol;
  }

  /** As in Redis, CLIENT REPLY does not suppress channel messages. */
  #answer(reply: Reply): void {
    this.#replies.append(reply, reply.type === 'push' ? this.client.protocol : this.#protocol);
  }

  /** Replies to a command that has run, and counts it. */
  #answerRun(reply: Reply): void {
    this.#reporter.ran(reply);
    this.#answer(reply);
  }

  /** Replies to a transaction command. A queued command is counted when EXEC runs it. */
  #answerControl(reply: Reply): void {
    if (reply === QUEUED) this.#answer(reply);
    else this.#answerRun(reply);
  }

  /** Replies with an error, and aborts the transaction that is being queued, if any. */
  #reject(reply: Reply, name: string | null = this.client.lastCommand): void {
    this.#transactions.abort();
    this.#reporter.rejected(name, reply);
    this.#answer(reply);
  }

  #execute(received: Words): void {
    const { client } = this;
    const first = received[0];
    assert(first !== undefined, 'a command has a name');
    const bytes = commandBytes(received);
    const expectedMs = Math.max(received.length * ARGUMENT_MS, bytes * ARGUMENT_BYTE_MS);
    if (expectedMs >= BUSY_NOTICE_MS) this.#environment.expectWork?.(expectedMs);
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
    if (!this.#environment.service.commandFacts() && client.authenticated && dependsOnLevel(name, words, client)) {
      this.#awaitLevel(words, bytes);
      return;
    }
    this.#reporter.arrived(name, words, bytes);
    client.tracker?.beforeCommand(name);
    this.#isSilent = client.replies !== 'on';
    if (client.replies === 'skip') client.replies = 'on';
    const command = sessionCommand(name, words);
    let refusal = client.protocol === 2 && this.#channels.isSubscribed ? refusalWhileSubscribed(name) : null;
    if (client.user) refusal ??= this.#access.refusal(client.user, name, words);
    if (refusal) this.#reject(refusal, catalogue.has(name) ? name : null);
    else if (command) this.#executeOwn(command, this.#transactions.isOpen ? withoutOtherInput(words) : words);
    else if (notRedis.has(name)) this.#cutOff('not-redis');
    else this.#executeData(words, bytes);
  }

  /** After a timeout, later commands must not run: behind SELECT, they would use the wrong database. */
  #awaitLevel(words: Words, bytes: number): void {
    this.#suspend(words, bytes, (proceed) =>
      awaitLevel(this.#environment, (isKnown) => {
        if (!isKnown) this.#endWith(NOT_OPEN);
        proceed();
      }),
    );
  }

  /** @param wait returns a function that cancels it */
  #suspend(words: Words, bytes: number, wait: (proceed: () => void) => () => void): void {
    const proceed = this.#pauseBefore(() => {
      this.#suspended = null;
      if (!this.#ending) this.#execute(words);
    });
    this.#suspended = { bytes, cancel: wait(proceed) };
  }

  #cutOff(reason: DisconnectReason): void {
    this.disconnect();
    this.#carrier.disconnect(reason);
  }

  #executeOwn(command: SessionCommand, words: Words): void {
    const { name, arity, flags } = command.information;
    const ask = command.type === 'local' && command.ask?.(this.#context, words);
    if (!fitsArity(arity, words.length)) this.#rejectArity(name);
    else if (!this.client.authenticated && !flags.includes('no_auth')) this.#reject(NOT_AUTHENTICATED);
    else if (command.type === 'control') this.#control(command.control, words);
    else if (this.#transactions.isOpen) this.#transactions.queueLocal(() => command.run(this.#context, words), words);
    else if (ask) this.#runWithOthers(command, words, ask);
    else if (command.waits) this.#inOrder('alone', 0, 0, () => this.#runLocal(command, words));
    else this.#runWithRoom(command, words);
  }

  /** The reply may repeat the arguments, as that of ECHO does. So long ones wait for room like reads (rule S17). */
  #runWithRoom(command: SessionCommand & { readonly type: 'local' }, words: Words): void {
    const { unread } = this.#environment.registry;
    const bytes = commandBytes(words);
    if (bytes <= SHORT_REPLY_BYTES || !unread.isCrowded || bytes <= unread.shortReplyBytesOf(this.client)) {
      this.#runLocal(command, words);
      return;
    }
    this.#suspended = { bytes };
    unread.whenRoom(
      this.#pauseBefore(() => {
        this.#suspended = null;
        this.#runLocal(command, words);
      }),
    );
  }

  #rejectArity(name: string): void {
    if (name === 'exec') this.#transactions.refuseExec();
    else this.#reject(wrongArity(name));
  }

  /** Runs a command here, and completes it with other members. */
  #runWithOthers(command: SessionCommand & { readonly type: 'local' }, words: Words, ask: AskOthers): void {
    this.#inOrder('alone', 0, 0, () => {
      const own = command.run(this.#context, words);
      const done = this.#begin('alone', 0, 0, outcomeReply);
      // Later commands may depend on it, as CLIENT CACHING does on CLIENT TRACKING.
      const proceed = this.#pauseBefore(() => undefined);
      ask(own, (reply) => {
        done({ type: 'replied', reply });
        proceed();
      });
    });
  }

  #runLocal(command: SessionCommand & { readonly type: 'local' }, words: Words): void {
    const reply = command.run(this.#context, words);
    this.#parser.authenticated = this.client.authenticated;
    if (this.client.lastCommand === 'client|reply') this.#isSilent = this.client.replies !== 'on';
    this.#answerRun(reply);
  }

  #executeData(words: Words, bytes: number): void {
    const prepared = prepareFor(this.#environment.service.commandFacts(), words, this.#transactions.database, this.client.user);
    if (prepared.type === 'unknown') this.#reject(singleServerError(words) ?? prepared.reply, null);
    else if (!this.client.authenticated) this.#reject(NOT_AUTHENTICATED);
    else if (prepared.type === 'wrong-arity') this.#reject(prepared.reply);
    // As in Redis, EXEC reports other errors for that command alone.
    else if (prepared.type === 'invalid' && this.#transactions.isOpen) this.#transactions.queueLocal(() => prepared.reply, words);
    else if (prepared.type === 'invalid') this.#answerRun(singleServerError(words) ?? prepared.reply);
    else if (this.#transactions.isOpen) this.#transactions.queueData(prepared);
    else if (prepared.definition.flags.includes('pubsub')) this.#channels.publish(words);
    else if (prepared.action === KILL_SCRIPTS) this.#channels.killScripts();
    else this.#submitInOrder(prepared, bytes);
  }

  #submitInOrder(prepared: Command, bytes: number): void {
    const { unread } = this.#environment.registry;
    const isBlocking = mayWait(prepared);
    // A blocked command could keep its reservation forever.
    const copiedBytes = isBlocking ? 0 : copiedBytesMax(readKeyCount(prepared));
    const mustWait = unread.mustWait(copiedBytes);
    this.#reporter.prepared(prepared, mustWait);
    const isTracked = this.client.tracker?.concerns(prepared) === true;
    const mayRun = !isBlocking && !mustWait && !isTracked && this.#admits('executed', bytes);
    const isWrite = prepared.action.type === 'write';
    const begin = (): OutcomeCallback => this.#begin('executed', bytes, 0, outcomeReply, isWrite);
    if (mayRun && this.#executeNow(isWrite ? prepared : { type: 'read-after-write', command: prepared }, begin)) return;
    // Behind writes, a script would go to the leader, and this member wouldn't see which keys it reads.
    const isAlone = isBlocking || (isTracked && prepared.definition.isScript && prepared.action.type === 'read');
    const phase = isAlone ? 'alone' : phaseOf(prepared);
    // Most commands start at once, which needs no closures.
    if (!mustWait && this.#admits(phase, bytes)) this.#submit(phase, bytes, copiedBytes, prepared);
    else this.#submitLater(phase, bytes, copiedBytes, keepCommand(prepared, mustWait));
  }

  /** False, without any effect, unless this member has executed commands as the leader. @param begin gets their number */
  #executeNow(request: Arrival, begin: (count: number) => OutcomeCallback): boolean {
    const { service, registry } = this.#environment;
    const executed = registry.unread.isCrowded ? null : service.executeNow(request, (outcome, part) => done(outcome, part));
    if (!executed) return false;
    this.#window.executedBytes += executed.replyBytes;
    const done: OutcomeCallback = begin(executed.count);
    return true;
  }

  /** Starts as many commands as the window allows. False if they all have to wait. */
  #submitRun(next: Run): boolean {
    const window = this.#window;
    const arrivedAtMs = this.#environment.registry.nowMs();
    const now = window.fitting('executed', next);
    if (
      now &&
      this.#executeNow({ type: 'run', run: now }, (count) => this.#beginRun('executed', now.slice(0, count), arrivedAtMs))
    )
      return true;
    // Reads before the first write stay on this member, which can stream their replies.
    const reads = window.hasWrites
      ? 0
      : next.writes === 0
        ? next.count
        : next.commands.findIndex(({ definition }) => definition.isWrite);
    const run = reads > 0 ? window.fitting('read', next.slice(0, reads)) : window.fitting('write', next);
    if (!run) return false;
    if (reads > 0) this.#reads.read(run, this.#beginRun('read', run, arrivedAtMs), 0);
    else
      this.#environment.service.write({ type: 'run', run }, this.#beginRun(run.writes > 0 ? 'write' : 'read', run, arrivedAtMs));
    return true;
  }

  #submitLater(phase: Phase, bytes: number, copiedBytes: number, command: () => Command): void {
    this.#inOrder(phase, bytes, copiedBytes, () => this.#submit(phase, bytes, copiedBytes, command()));
  }

  #submit(phase: Phase, bytes: number, copiedBytes: number, command: Command): void {
    const { service } = this.#environment;
    const isWrite = command.action.type === 'write';
    const done = this.#begin(phase, bytes, copiedBytes, outcomeReply, isWrite);
    const { tracker } = this.client;
    if (mayWait(command)) {
      // Invalidations would have to wait for its reply, possibly for ever.
      if (tracker?.concerns(command)) this.#replies.newest.afterwards = () => tracker.invalidateReads([command]);
      this.#waits.block(command, done);
      return;
    }
    const remember = tracker?.track([command], this.#replies.newest);
    if (!isWrite && !this.#window.hasWrites) {
      this.#reads.read(command, done, copiedBytes, remember);
      return;
    }
    remember?.();
    if (isWrite) service.write(command, tracker?.writing([command], false, done) ?? done);
    else service.write({ type: 'read-after-write', command }, done);
  }

  #trackTransaction(queued: Iterable<Command>, mayChangeTracking: boolean, done: OutcomeCallback): OutcomeCallback {
    const { client } = this;
    if (!client.tracker && !mayChangeTracking) return done;
    const commands = [...queued];
    if (mayChangeTracking) this.#replies.newest.afterwards = () => client.tracker?.invalidateReads(commands);
    else client.tracker?.track(commands, this.#replies.newest)();
    return client.tracker?.writing(commands, true, done) ?? done;
  }

  /** Reserves a place for the reply; the returned callback fills it and continues with waiting commands. */
  #begin(
    phase: Phase,
    bytes: number,
    copiedBytes: number,
    reply: (outcome: Outcome) => Reply,
    isWrite = phase === 'write',
  ): (outcome: Outcome) => void {
    const { registry } = this.#environment;
    const slot = this.#replies.reserve(this.#protocol);
    const report = this.#reporter.later();
    this.#window.begun(phase, bytes);
    registry.unread.reserve(copiedBytes);
    const write = isWrite ? this.#waits.beginWrite() : 0;
    return (outcome) => {
      const replyLength = this.#window.finished(phase, bytes, outcome);
      registry.unread.release(copiedBytes);
      if (write > 0) this.#waits.endWrite(write, outcome.type);
      this.#fill(slot, report, reply(outcome), replyLength, outcome.type === 'refused');
      this.#continueAfter(outcome);
    };
  }

  /** The same for a run, which it takes out of the input. */
  #beginRun(phase: Phase, run: Run, arrivedAtMs: number): OutcomeCallback {
    const slotOf = this.#replies.reserveAll(run);
    const firstWrite = run.writes > 0 ? this.#waits.beginWrite(run.count) - run.count + 1 : 0;
    this.#isSilent = false;
    this.#runs.take(run);
    this.#reporter.arrivedAll(run, arrivedAtMs);
    this.#window.begun(phase, run.bytes, run.count);
    return (outcome, part = run) => {
      const replyLength = this.#window.finished(phase, part.bytes, outcome, part.count);
      if (firstWrite > 0)
        this.#waits.endWrite(part.writes > 0 ? firstWrite + part.first.index - run.first.index : 0, outcome.type, part.count);
      const reply = outcomeReply(outcome);
      if (reply.type === 'encoded') {
        this.#reporter.ranAll(part, arrivedAtMs);
        if (!this.#disconnected && !this.#cutsOffSlowReader()) this.#replies.fillPart(slotOf, part, reply);
      } else {
        for (const [place, { index, definition }] of part.commands.entries()) {
          const report = this.#reporter.laterFor(definition.general.name, part.wordsAt(place), arrivedAtMs);
          this.#fill(slotOf(index), report, reply, replyLength, outcome.type === 'refused');
        }
      }
      this.#continueAfter(outcome);
    };
  }

  #continueAfter(outcome: Outcome): void {
    if (this.#disconnected) return;
    // The client reconnects, and the Kubernetes Service sends it to a member that is ready.
    if (outcome.type === 'refused' && outcome.code === 'LOADING' && !this.#environment.service.isReady()) this.drain();
    this.resume();
  }

  #fill(slot: ReplySlot, report: ReplyReport, reply: Reply, bytes: number, isRefused: boolean): void {
    report(reply, isRefused, bytes);
    if (this.#disconnected || this.#cutsOffSlowReader()) return;
    if (bytes < LONG_REPLY_BYTES || this.#environment.registry.unread.makeRoom(this.client, bytes))
      this.#replies.fill(slot, reply);
  }

  /** Call this before a reply is added. That one may exceed the limit: its command may have taken effect, so an error would be wrong. */
  #cutsOffSlowReader(): boolean {
    const { clientUnreadBytesMax } = this.#environment.limits;
    const sentBytes = this.#replies.encodedBytes + this.#carrier.unreadBytes();
    if (sentBytes <= clientUnreadBytesMax) return false;
    this.#cutOff('slow-reader');
    return true;
  }

  #signal(): void {
    if (this.#signalled || this.#disconnected) return;
    // A paused socket is only read again after a signal, so commands without replies need one, too.
    if (this.#replies.encodedBytes === 0 && !this.isOver && !this.#isSilent) return;
    this.#signalled = true;
    this.#carrier.ready();
  }

  #control(control: Control, words: Words): void {
    switch (control) {
      case 'subscription':
        if (this.#transactions.isOpen) this.#transactions.queueLocal(this.#channels.queuedChange(words), words);
        else this.#channels.changeSubscriptions(words);
        return;
      case 'pubsub':
        if (this.#transactions.isOpen) this.#transactions.queueLocal(() => NO_PUBSUB, words);
        else this.#channels.inspect(words);
        return;
      case 'multi':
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
        this.#ending = true;
        return;
      default:
        assertNever(control);
    }
  }

  /** Resets the connection to its initial state. */
  #reset(): void {
    this.#transactions.leave();
    this.#channels.endAll();
    resetClient(this.client, this.#environment.passwords() === null);
    this.#isSilent = false;
    this.#parser.authenticated = this.client.authenticated;
    this.#answerRun(RESET_DONE);
  }
}

/** Prepares a client's command according to what this member knows about the cluster. */
function prepareFor(
  facts: CommandFacts | null,
  words: CommandArguments,
  database: number,
  user: User | null,
): Command | RefusedCommand {
  const name = words[0];
  const sha = words[1];
  const isReading = sha?.length === 40 && name && commandNameOf(name) === 'evalsha' && facts?.onlyReads(textOf(sha));
  const featureLevel = facts?.featureLevel ?? 1;
  const prepared = prepareCommand(isReading ? words.with(0, READING) : words, featureLevel, database);
  return user && prepared.type === 'command' ? restrictScript(prepared, featureLevel, user.permissions) : prepared;
}
