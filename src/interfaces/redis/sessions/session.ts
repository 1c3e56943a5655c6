/**
 * The protocol of one client connection, without sockets or clocks: bytes in, bytes out. Commands take effect and are answered in
 * order (rule S14). PipelineWindow decides which ones may start before earlier ones have finished.
 * This file reads the input and holds commands back. They continue in dispatch.ts and submissions.ts, and their replies in output.ts.
 */
import { errorReply } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import type { OutputSink } from '../resp/encoder.ts';
import { RespParser } from '../resp/parser.ts';
import { SessionAccess, TOO_MANY_UNAUTHENTICATED } from './access.ts';
import type { Outcome } from '../../../member/calls/command-service.ts';
import type { ClientState } from './client-state.ts';
import { CommandReporter } from './command-reporter.ts';
import type { SessionEnvironment } from '../server-commands/local-command.ts';
import { HELD_BYTES_MAX, PipelineWindow, SHORT_HELD_BYTES_MAX } from './pipeline-window.ts';
import type { Phase } from './pipeline-window.ts';
import { SessionChannels } from './channels.ts';
import { SessionReads } from './reads.ts';
import { SessionTransactions } from './multi.ts';
import type { OrderedCalls } from './multi.ts';
import { SessionWaits } from './waits.ts';
import { InputRoom } from './input-room.ts';
import { NO_MEMORY_FOR_COMMAND } from '../../../storage/keyspace/commands/errors.ts';
import { InputRuns } from './input-runs.ts';
import { SessionOutput } from './output.ts';
import { SessionDispatch } from './dispatch.ts';
import { SessionSubmissions } from './submissions.ts';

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

const SUBSCRIPTION_BYTES_MIN = 80;

/** Input that waits for its client to read leaves this share of the memory pool to others. */
const PIPELINE_SPARED_SHARE = 0.4;

type Suspended = { readonly bytes: number; cancel?: (() => void) | undefined };
type Held = { readonly phase: Phase; readonly bytes: number; readonly copiedBytes: number; readonly begin: () => void };

export class ClientSession {
  readonly client: ClientState;
  readonly #environment: SessionEnvironment;
  readonly #carrier: SessionTransport;
  readonly #parser = new RespParser();
  readonly #room: InputRoom;
  readonly #output: SessionOutput;
  readonly #dispatch: SessionDispatch;
  readonly #submissions: SessionSubmissions;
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
  #inputFinished = false;
  #draining = false;
  #disconnected = false;
  #signalled = false;
  #advancing = false;
  /** A command that waits for the end of CLIENT PAUSE, for the feature level, or for room for its reply. */
  #suspended: Suspended | null = null;

  constructor(client: ClientState, environment: SessionEnvironment, carrier: SessionTransport) {
    this.client = client;
    this.#environment = environment;
    this.#carrier = carrier;
    const context = { client, environment };
    this.#output = new SessionOutput(context, { unreadBytes: () => carrier.unreadBytes(), onPushed: () => this.#signal() });
    this.#reporter = new CommandReporter(client, environment.registry);
    this.#window = new PipelineWindow(
      environment.limits,
      (messageBytes) =>
        environment.service.isOverloaded() || (messageBytes > SHORT_HELD_BYTES_MAX && environment.registry.memory.isShort),
    );
    const calls: OrderedCalls = {
      answer: (reply) => this.#dispatch.answerControl(reply),
      inOrder: (...call) => this.#inOrder(...call),
      begin: (...call) => this.#submissions.begin(...call),
      track: (...call) => this.#submissions.trackTransaction(...call),
      pause: () => this.#pauseBefore(() => undefined),
      end: () => (this.#ending = true),
      ranQueued: (...command) => this.#reporter.ranQueued(...command),
    };
    this.#runs = new InputRuns(this.#parser, context);
    this.#transactions = new SessionTransactions(client, environment, calls);
    this.#channels = new SessionChannels(client, environment, calls, (reply, subscribers) =>
      this.#output.push(reply, subscribers),
    );
    this.#waits = new SessionWaits(client, environment.service, calls);
    this.#reads = new SessionReads(client, environment);
    this.#access = new SessionAccess(context, {
      isHolding: () => this.#held !== null || this.#isPaused,
      abortTransaction: () => this.#transactions.abort(),
      disconnect: () => this.#cutOff('access-revoked'),
    });
    const parts = { context, output: this.#output, reporter: this.#reporter, waits: this.#waits };
    this.#submissions = new SessionSubmissions(
      { ...parts, window: this.#window, runs: this.#runs, reads: this.#reads },
      { ...calls, continueAfter: (outcome) => this.#continueAfter(outcome) },
    );
    this.#dispatch = new SessionDispatch(
      {
        ...parts,
        parser: this.#parser,
        submissions: this.#submissions,
        transactions: this.#transactions,
        channels: this.#channels,
        access: this.#access,
      },
      {
        ...calls,
        suspend: (...wait) => this.#suspend(...wait),
        isEnding: () => this.#ending,
        drain: () => this.drain(),
        cutOff: (reason) => this.#cutOff(reason),
      },
    );
    this.#parser.authenticated = client.authenticated;
    this.#parser.room = this.#room = new InputRoom(environment.registry.memory, () => this.#onRoom());
    client.push = (message) => this.#output.push(message);
    client.isWriting = () => this.#held?.phase === 'write' || this.#waits.hasOpenWrites;
    client.heldBytes = () => this.#parser.heldBytes;
    client.unreadBytes = () => this.#output.unreadBytes;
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
    return (
      this.#room.countedBytes +
      this.#output.unreadBytes +
      this.#transactions.watchedBytes +
      subscriptions * SUBSCRIPTION_BYTES_MIN
    );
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
    return this.#isPaused || this.#waits.isWaiting || this.#reads.isBehind || this.#output.replies.isFull;
  }

  /** Whether every command has been answered, and the next one would simply run. */
  get isIdle(): boolean {
    const { replies } = this.#output;
    if (this.#advancing || this.#ending || this.#draining || this.#held !== null || this.#isStopped) return false;
    const hasWork = this.#parser.hasInput || !this.#window.isEmpty || replies.isWaiting || replies.encodedBytes > 0;
    return !hasWork && this.#dispatch.allowsRuns;
  }

  /** True if all replies were taken and no more will follow: the connection can be closed. */
  get isOver(): boolean {
    return this.#ending && !this.#output.replies.isWaiting && this.#output.replies.encodedBytes === 0;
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
    return this.#output.take(sink);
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
    this.#output.count();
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
    this.#output.close();
    this.#transactions.leave();
    this.#channels.close();
    this.#waits.cancel();
    this.#reads.close();
    this.#environment.service.close();
  }

  #advance(): void {
    while (!this.#ending && !this.#isStopped) {
      if (this.#held !== null) {
        const { phase, bytes, copiedBytes, begin } = this.#held;
        if (!this.#window.admits(phase, bytes)) return;
        this.#held = null;
        this.#environment.registry.unread.beforeCopies(copiedBytes, this.#pauseBefore(begin));
        continue;
      }
      const run = this.#dispatch.allowsRuns ? this.#runs.next() : null;
      this.#isRunHeld = run !== null && !this.#submissions.submitRun(run);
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
      else if (this.#parser.isIncomplete) this.#dispatch.reject(NO_MEMORY_FOR_COMMAND, null);
      else if (words.length > 0) this.#dispatch.execute(words); // As in Redis, an empty command has no reply.
    }
  }

  #endWith(reply: Reply): void {
    this.#output.replies.append(reply, this.client.protocol);
    this.#ending = true;
  }

  /** Calls `begin` now, or once the open commands allow it. Until then, no further command is parsed. */
  #inOrder(phase: Phase, bytes: number, copiedBytes: number, begin: () => void): void {
    if (this.#window.admits(phase, bytes)) this.#environment.registry.unread.beforeCopies(copiedBytes, this.#pauseBefore(begin));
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

  #suspend(bytes: number, wait: (proceed: () => void) => (() => void) | undefined, begin: () => void): void {
    // The wait may end at once, so this is set first.
    const suspended: Suspended = (this.#suspended = { bytes });
    suspended.cancel = wait(
      this.#pauseBefore(() => {
        this.#suspended = null;
        begin();
      }),
    );
  }

  #cutOff(reason: DisconnectReason): void {
    this.disconnect();
    this.#carrier.disconnect(reason);
  }

  #continueAfter(outcome: Outcome): void {
    if (this.#disconnected) return;
    // The client reconnects, and the Kubernetes Service sends it to a member that is ready.
    if (outcome.type === 'refused' && outcome.code === 'LOADING' && !this.#environment.service.isReady()) this.drain();
    this.resume();
  }

  #signal(): void {
    if (this.#signalled || this.#disconnected) return;
    // A paused socket is only read again after a signal, so commands without replies need one, too.
    if (this.#output.replies.encodedBytes === 0 && !this.isOver && !this.#output.isSilent) return;
    this.#signalled = true;
    this.#carrier.ready();
  }
}
