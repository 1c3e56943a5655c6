/**
 * Limits how many commands of one connection may be open at the same time. A read can join open writes, because the leader
 * answers it in order with them (rule S14). A write can't join reads, unless they joined writes themselves. The window starts
 * small and grows if replies turn out to be short, so that a pipeline of reads of large values can't produce more bytes than the
 * connection may leave unread.
 */
import type { Command } from '../../../storage/keyspace/commands/command.ts';
import type { Reply } from '../../../base/reply.ts';
import { concernsAllShards } from '../shards/all-shards.ts';
import type { Outcome } from '../../../member/calls/command-service.ts';
import type { SessionLimits } from '../server-commands/local-command.ts';
import { replyBytes } from '../../../base/reply-size.ts';
import type { Run } from '../../../storage/keyspace/commands/run.ts';

/**
 * `alone`: no other command may be open. `message`: subscribers get it after the effects of earlier writes. `executed`: the leader has run
 * it on its arrival, so the size of its reply is known.
 */
export type Phase = 'read' | 'write' | 'message' | 'alone' | 'executed';

/**
 * A command for all shards runs alone, so that it keeps its place among those for any shard. That also applies to one shard: a scan can take
 * a long time, and other clients are then served before the next one.
 */
export function phaseOf(command: Command): Phase {
  if (concernsAllShards(command)) return 'alone';
  return command.action.type === 'write' ? 'write' : 'read';
}

/** The maximum size of a value. */
const EXPECTED_BYTES_FIRST = 8 * 1024 * 1024;
const EXPECTED_BYTES_MIN = 64;
/** The share of the limit for unread replies that open commands are expected to use at most. */
const UNREAD_FRACTION = 0.5;
/** A run of reads ends by itself when its replies have no room, so this many may start before any reply is known. */
const FIRST_READS = 64;
/** Limit for the replies of executed commands. */
const EXECUTED_BYTES_MAX = 1024 * 1024;

/** Input of commands that have not started. Above the limit, reading pauses. */
export const HELD_BYTES_MAX = 256 * 1024;

/** The same while the memory is short. */
export const SHORT_HELD_BYTES_MAX = 16 * 1024;

export class PipelineWindow {
  /** The size of the replies of executed commands. */
  executedBytes = 0;
  readonly #limits: SessionLimits;
  readonly #isCrowded: (messageBytes: number) => boolean;
  /** `write` while the open commands, including reads among them, are answered in the order of the log. */
  #phase: Phase = 'alone';
  #outstanding = 0;
  #writes = 0;
  #outstandingBytes = 0;
  /** The expected size of a reply: that of the longest recent one, which halves with each shorter reply. */
  #expectedBytes = EXPECTED_BYTES_FIRST;

  /** @param isCrowded true while the member is at its limit of open commands: then each connection may have only one */
  constructor(limits: SessionLimits, isCrowded: (messageBytes: number) => boolean) {
    this.#limits = limits;
    this.#isCrowded = isCrowded;
  }

  get isEmpty(): boolean {
    return this.#outstanding === 0;
  }

  /** The size of the open commands if they are messages, which no call counts. */
  get messageBytes(): number {
    return this.#phase === 'message' ? this.#outstandingBytes : 0;
  }

  /** True if a read that starts now joins open writes. */
  get hasWrites(): boolean {
    return this.#writes > 0;
  }

  /** How many commands may start. @param bytes size of their arguments */
  room(phase: Phase, bytes: number): number {
    const { commandsInFlightMax, pipelineBytesMax, clientUnreadBytesMax } = this.#limits;
    const forReplies = phase === 'executed' ? Infinity : (clientUnreadBytesMax * UNREAD_FRACTION) / this.#expectedBytes;
    const size = Math.floor(Math.min(commandsInFlightMax, forReplies));
    if (this.#isCrowded(this.messageBytes)) return this.isEmpty ? 1 : 0;
    if (this.isEmpty) return Math.max(size, phase === 'read' && this.#isNew ? Math.min(FIRST_READS, commandsInFlightMax) : 1);
    const joinsWrites = phase === 'read' && this.hasWrites;
    if (phase === 'alone' || (phase !== this.#phase && !joinsWrites)) return 0;
    if (this.#outstandingBytes + bytes > pipelineBytesMax || this.executedBytes >= EXECUTED_BYTES_MAX) return 0;
    return Math.max(0, size - this.#outstanding);
  }

  admits(phase: Phase, bytes: number): boolean {
    return this.room(phase, bytes) > 0;
  }

  get #isNew(): boolean {
    return this.#expectedBytes === EXPECTED_BYTES_FIRST;
  }

  /** The start of the run that may begin; null if it has to wait. It also waits instead of crumbling into ever shorter runs. */
  fitting(phase: Phase, run: Run): Run | null {
    const room = this.room(phase, run.bytes);
    return room >= run.count ? run : room > this.#outstanding ? run.slice(0, room) : null;
  }

  begun(phase: Phase, bytes: number, count = 1): void {
    if (this.#outstanding === 0) this.#phase = phase;
    this.#outstanding += count;
    if (phase === 'write') this.#writes += count;
    this.#outstandingBytes += bytes;
  }

  /** Returns the approximate size of the replies. */
  finished(phase: Phase, bytes: number, outcome: Outcome, count = 1): number {
    this.#outstanding -= count;
    if (phase === 'write') this.#writes -= count;
    this.#outstandingBytes -= bytes;
    const replied = outcome.type === 'replied' ? lengthOf(outcome.reply) : 0;
    this.#expectedBytes = Math.max(replied / count, this.#expectedBytes >>> Math.min(count, 31), EXPECTED_BYTES_MIN);
    this.executedBytes = this.isEmpty ? 0 : Math.max(0, this.executedBytes - replied);
    return replied;
  }
}

function lengthOf(reply: Reply): number {
  return reply.type === 'integer' || reply.type === 'null' || reply.type === 'simple' ? EXPECTED_BYTES_MIN : replyBytes(reply);
}
