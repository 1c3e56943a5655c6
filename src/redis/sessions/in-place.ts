/**
 * Runs a session's direct commands (store/direct.ts) where they lie in its input. The leader runs them on their arrival. Another member
 * first needs a confirmation (rule S14): one read takes the general path, and the reads that had arrived with it use its confirmation.
 */
import { Words } from '../../base/words.ts';
import type { Command } from '../../store/command.ts';
import { DIRECT_BYTES_MAX, DirectCall } from '../../store/direct.ts';
import type { DirectDefinition } from '../../store/direct.ts';
import { directDefinitionOf } from '../command-table.ts';
import { ReplyEncoder } from '../resp/encoder.ts';
import type { RespParser } from '../resp/parser.ts';
import type { SessionEnvironment } from '../server-commands/local-command.ts';
import type { ClientState } from './client-state.ts';
import type { CommandReporter } from './command-reporter.ts';
import { InputRun } from './command-runs.ts';
import type { Batch, DirectCalls } from './direct-calls.ts';
import type { ReplyQueue } from './reply-queue.ts';

/** After this much output, the session checks whether its client keeps up. */
const OUTPUT_BYTES_MAX = 256 * 1024;

/** Sessions run one at a time, so they share these. */
const words = new Words();
const call = new DirectCall(words);

export interface InPlaceSession {
  readonly parser: RespParser;
  readonly replies: ReplyQueue;
  readonly direct: DirectCalls;
  readonly reporter: CommandReporter;
  /** Whether the connection is neither in a transaction nor subscribed. */
  isPlain(): boolean;
}

export class InPlaceCommands {
  readonly #client: ClientState;
  readonly #environment: SessionEnvironment;
  readonly #session: InPlaceSession;
  /** Where the command in `words` ends. */
  #end = 0;
  /** A confirmation couldn't serve all reads that waited for it, so the next read doesn't hold up others again. */
  #wasInVain = false;

  constructor(client: ClientState, environment: SessionEnvironment, session: InPlaceSession) {
    this.#client = client;
    this.#environment = environment;
    this.#session = session;
  }

  /** Runs the next commands if this member leads. False if none has run. The connection must have no open calls but direct ones. */
  runOnLeader(bytesMax: number): boolean {
    let definition = this.#peek();
    const leader = definition && this.#environment.service.leaderFor(null);
    if (!leader || !this.#isOrdinary()) return false;
    const { parser, direct } = this.#session;
    const arrivedAtMs = this.#environment.registry.nowMs();
    let batch: Batch | null = null;
    let run: InputRun | null = null;
    let ranBytes = 0;
    leader.catchUp(arrivedAtMs);
    for (let room = direct.room; definition && room > 0; room -= 1, definition = this.#peek()) {
      if (!this.#prepare(definition) || !leader.beginDirect(definition.direct.isWrite)) break;
      if (batch?.round !== leader.round || (run && !run.isContinuedBy(definition, words.bytes, parser.offset))) {
        if (batch && run) this.#add(batch, run);
        run = null;
        batch = direct.batchFor(leader, this.#client.protocol);
      }
      if (!leader.runDirect(call, batch.output)) break;
      run ??= new InputRun(definition, arrivedAtMs, call.database, words.bytes, parser.offset);
      run.add(this.#end);
      ranBytes += this.#end - parser.offset;
      parser.skipTo(this.#end);
      if (batch.output.length > OUTPUT_BYTES_MAX || ranBytes >= bytesMax) break;
    }
    if (batch && run) this.#add(batch, run);
    return ranBytes > 0;
  }

  #add(batch: Batch, run: InputRun): void {
    this.#session.reporter.arrivedAll(run);
    this.#session.direct.add(batch, run);
  }

  /** Call this when a read is the only open call. Whether the next commands should wait for it, and then use `runConfirmed`. */
  shouldWait(): boolean {
    const wasInVain = this.#wasInVain;
    this.#wasInVain = false;
    const definition = wasInVain ? null : this.#peek();
    return definition !== null && !definition.direct.isWrite && this.#isOrdinary() && this.#prepare(definition);
  }

  /**
   * Call this with the outcome of that read.
   *
   * @param lateBytes the input that has arrived since it began, for which its confirmation is too old
   */
  runConfirmed(read: Command, lateBytes: number): void {
    const { parser, replies, reporter } = this.#session;
    const { service, registry, limits } = this.#environment;
    const confirmed = this.#isOrdinary() && !replies.isWaiting ? service.confirmationOf(read) : null;
    this.#wasInVain = true;
    if (!confirmed) return;
    const arrivedAtMs = this.#client.lastCommandAtMs;
    const output = new ReplyEncoder(registry.blocks, this.#client.protocol);
    const runs: InputRun[] = [];
    let run: InputRun | null = null;
    let room = limits.commandsInFlightMax;
    for (; room > 0 && output.length <= OUTPUT_BYTES_MAX; room -= 1) {
      const definition = this.#peek();
      if (!definition || definition.direct.isWrite || parser.heldBytes - (this.#end - parser.offset) < lateBytes) break;
      if (!this.#prepare(definition) || !confirmed.state.readDirectly(call, output, confirmed.nowMs)) break;
      if (!run?.isContinuedBy(definition, words.bytes, parser.offset))
        runs.push((run = new InputRun(definition, arrivedAtMs, call.database, words.bytes, parser.offset)));
      run.add(this.#end);
      parser.skipTo(this.#end);
    }
    this.#wasInVain = room > 0 && parser.heldBytes > lateBytes;
    for (const each of runs) reporter.arrivedAll(each);
    reporter.ranAll(runs);
    replies.fill(replies.reserve(this.#client.protocol), output);
  }

  /** Puts the next command into `words`. Null unless it has arrived completely, and has a direct version. */
  #peek(): DirectDefinition | null {
    this.#end = this.#session.parser.peek(words);
    return this.#end < 0 ? null : directDefinitionOf(words);
  }

  /** Puts that command into `call`. False if it has to take the general path, which also reports what a user may not do. */
  #prepare(definition: DirectDefinition): boolean {
    const { database, user } = this.#client;
    if (!call.prepare(definition, database) || user?.permissions.allowsKey(definition.name, words) === false) return false;
    return this.#environment.service.admitsDirectly(call.slot, definition.direct.isWrite);
  }

  /** Whether nothing has to see or hold back single commands of this connection. */
  #isOrdinary(): boolean {
    const client = this.#client;
    const { pause, monitors, unread, largeRequests, largeReplies } = this.#environment.registry;
    if (!client.authenticated || client.replies !== 'on' || client.tracker !== null || !this.#session.isPlain()) return false;
    const isLogged = largeRequests.takes(2 * DIRECT_BYTES_MAX) || largeReplies.takes(2 * DIRECT_BYTES_MAX);
    return pause.mode === null && monitors.size === 0 && !isLogged && !unread.isCrowded;
  }
}
