/** What a command may use: memory and time (rule S17). Commands ask before they change anything. */
import type { ScriptCost } from '../../lua/cost.ts';
import type { PausableRun, RunOptions, RunResult, ScriptHost } from '../../lua/engine.ts';
import { errorReply, OK } from '../../../base/reply.ts';
import type { Reply } from '../../../base/reply.ts';
import { expiresEarly, isEarly } from '../expiry/early-deadlines.ts';
import type { Keyspace } from '../keyspace.ts';
import {
  COMMAND_BYTES_MIN,
  HEADROOM_SHARE,
  REPLY_BYTES_MAX,
  REPLY_ELEMENT_BYTES,
  LONG_REPLY_BYTES_MAX,
  SCRIPT_MEMORY_BYTES_MAX,
  UNCHECKED_BYTES,
  VALUE_BYTES_MAX,
} from '../limits.ts';
import { NoMemoryForEntry } from './entry-space.ts';
import { BYTES_PER_ELEMENT } from './pace.ts';
import { ReplyBudget } from './reply-budget.ts';
import { OUT_OF_MEMORY, TOO_MANY_CHANGES, TOO_MANY_MESSAGES, NO_MEMORY_FOR_VALUE } from '../commands/errors.ts';

/** A script or function with its arguments. */
export interface Program {
  run(host: ScriptHost, options: RunOptions): RunResult;
  start(host: ScriptHost, options: RunOptions): PausableRun;
}

/** The methods that refuse work instead of memory only do so in entries of format 2 (src/old-data/format-2). */
export interface Budget {
  /** Every member runs this command, so its result must be that of release 0.2.0. */
  readonly isFormat2: boolean;
  /** A script of such an entry has called it. */
  readonly isInScript: boolean;
  readonly valueBytesMax: number;
  /** The reply after `spendGeneratedBytes`, `hasRoom` or `hasMemory` has failed. It names the limit that was reached. */
  readonly noRoomForResult: Reply;
  /** The reply if `spendAnnouncedBytes` fails. */
  readonly noRoomForMessage: Reply;
  /** A command that would collect more items before it builds its reply must reply REPLY_TOO_LONG. */
  readonly collectedItemsMax: number;
  /**
   * False if this key or value would make the reply too long. The command must then reply REPLY_TOO_LONG.
   *
   * @param elements how many elements of the reply to count; 1 by default
   */
  spendReplyBytes(bytes: number, elements?: number): boolean;
  /** The same for a lazy reply. Unless a client of this member reads it, it is encoded at once. */
  spendLazyBytes?(bytes: number): boolean;
  /** True if a command whose reply is full won't be run again with more room. One that can return less should then do so. */
  readonly isReplyLimitFinal?: boolean;
  /** See `SpaceCopier`. Missing if there is no limit. */
  readonly workingBytes?: number;
  /** False if this many more bytes would exceed the limit for data. The command must then reply OUT_OF_MEMORY. */
  hasRoom(bytes: number): boolean;
  /** The same for bytes that the command has to hold in memory. Missing if all data is there anyway. */
  hasMemory?(bytes: number): boolean;
  /** Call this before adding bytes that the client didn't send. */
  spendGeneratedBytes(bytes: number): boolean;
  /**
   * Call this before scanning or copying elements that are neither in the command's arguments nor in its reply. Other work counts as one
   * element for each microsecond or so. If false, the command must reply ELEMENTS_EXCEEDED.
   */
  spendElements(count: number): boolean;
  /** For work that is only known afterwards: check this before it, with an upper bound if there is one, and then call `countElements`. */
  hasElementsLeft(countMax?: number): boolean;
  countElements(count: number): void;
  /** Call this before a script sets an absolute expiry time. If it returns an error, the script is stopped and undone. */
  checkDeadline?(deadlineMs: number, hasReadTime: boolean): Reply | null;
  /** Call this before announcing a message. */
  spendAnnouncedBytes(bytes: number): boolean;
  /** For INCRBYFLOAT. If false, the command must reply FLOAT_DIGITS_EXCEEDED. */
  spendFloatDigits(digits: number): boolean;
  /** Call this before compiling a script or library, with the expected work. Returns the reply if that must not start. */
  beginLoading(elements: number): Reply | null;
  endLoading(cost: ScriptCost): void;
  runScript(program: Program, host: ScriptHost, draw: () => number): Reply;
}

export const SCRIPT_TIMED_OUT = errorReply(
  'ERR the script exceeded its time limit; nothing was changed; do less at a time, or raise spec.limits.scriptSecondsMax or --script-seconds-max',
);

/** Only one member runs the command, and can undo it. So nothing is limited but memory, and the time of scripts. */
export class CommandBudget implements Budget {
  readonly isFormat2 = false;
  readonly isInScript = false;
  noRoomForResult = OUT_OF_MEMORY;
  isReplyLimitFinal = true;
  readonly noRoomForMessage = TOO_MANY_MESSAGES;
  readonly valueBytesMax = VALUE_BYTES_MAX;
  dataBytesMax = Number.MAX_SAFE_INTEGER;
  /** Why the script or transaction has to be undone; null while it may continue. */
  stop: Reply | null = null;
  /** It has begun to change keys, so it gets extra room to finish. */
  hasHeadroom = false;
  /** By how much of the limit the running command may exceed it (worker-reserve.ts). */
  reserveShare = 0;
  /** The operation has only had room because of that. */
  usesReserve = false;
  /** Asked if an operation needs this much more than is free. */
  mayBorrow: (missingBytes: number) => boolean = () => false;
  /** If set, it gets the next script, which then doesn't run yet. */
  onPausableRun: ((run: PausableRun) => void) | null = null;
  readonly #keyspace: Keyspace;
  readonly #isForReads: boolean;
  #reply = new ReplyBudget();
  /** Null once `#reply` has the limits of this operation. Most operations never need them. */
  #replyBytesMax: number | null = REPLY_BYTES_MAX;
  #announcedBytes = 0;

  /** @param isForReads their lazy replies go straight to a client, which takes them piece by piece */
  constructor(keyspace: Keyspace, isForReads: boolean) {
    this.#keyspace = keyspace;
    this.#isForReads = isForReads;
  }

  /** @param replyBytesMax below REPLY_BYTES_MAX, the only limit for the bytes of the reply */
  reset(replyBytesMax = REPLY_BYTES_MAX): void {
    this.#replyBytesMax = replyBytesMax;
    this.isReplyLimitFinal = replyBytesMax >= REPLY_BYTES_MAX;
    this.#announcedBytes = 0;
    this.stop = null;
    this.hasHeadroom = this.usesReserve = false;
    this.reserveShare = 0;
  }

  get #freeBytes(): number {
    return this.dataBytesMax - this.#keyspace.dataBytes;
  }

  /** What the member can spare for this command. Outside of a member, that is what the data leaves. */
  get workingBytes(): number {
    const bytes = this.#keyspace.pace.supervisor.commandBytes();
    return bytes < Infinity ? bytes : Math.max(COMMAND_BYTES_MIN, this.#freeBytes);
  }

  get collectedItemsMax(): number {
    return this.workingBytes / REPLY_ELEMENT_BYTES;
  }

  get replyElements(): number {
    return this.#replyBytesMax === null ? this.#reply.spentElements : 0;
  }

  spendReplyBytes(bytes: number, elements = 1): boolean {
    if (this.#replyBytesMax !== null) this.#limitReply(this.#replyBytesMax);
    this.#keyspace.pace.count(elements);
    return this.#reply.spend(bytes, elements);
  }

  #limitReply(bytesMax: number): void {
    this.#replyBytesMax = null;
    const isFixed = bytesMax < REPLY_BYTES_MAX;
    // It is copied once more while it is encoded.
    this.#reply.reset(this.collectedItemsMax, Math.min(this.workingBytes / 2, isFixed ? bytesMax : LONG_REPLY_BYTES_MAX));
  }

  spendLazyBytes(bytes: number): boolean {
    return this.#isForReads || this.spendReplyBytes(bytes);
  }

  /** Gives a command of a script the limits of a whole reply. The previous command's reply is garbage by now. */
  withOwnReply(run: () => Reply): Reply {
    const [reply, bytesMax, isFinal] = [this.#reply, this.#replyBytesMax, this.isReplyLimitFinal];
    this.isReplyLimitFinal = true;
    this.#reply = new ReplyBudget();
    this.#replyBytesMax = REPLY_BYTES_MAX;
    const result = run();
    this.#reply = reply;
    this.#replyBytesMax = bytesMax;
    this.isReplyLimitFinal = isFinal;
    return result;
  }

  /** Call this between the commands of a script or transaction. One that overwrites a key again and again adds no data, but needs ever more memory. */
  checkChanges(): void {
    const { recordedBytes } = this.#keyspace;
    // They are copied into the entry, and followers join its parts.
    if (recordedBytes > UNCHECKED_BYTES && recordedBytes > this.workingBytes / 2) {
      this.onNoMemory();
      this.stop ??= TOO_MANY_CHANGES;
    }
  }

  /** Call this before a script or transaction fails for lack of memory. @throws NoMemoryForEntry if it can run again with more */
  onNoMemory(): void {
    if (!this.#isForReads && this.stop === null && this.#keyspace.pace.supervisor.mayBorrowCache?.())
      throw new NoMemoryForEntry();
  }

  hasRoom(bytes: number): boolean {
    const missingBytes = bytes - this.#freeBytes;
    if (missingBytes <= (this.hasHeadroom ? 2 * HEADROOM_SHARE * this.dataBytesMax : 0) || this.mayBorrow(missingBytes))
      return true;
    const isCovered = missingBytes <= this.reserveShare * this.dataBytesMax;
    this.usesReserve ||= isCovered;
    if (!isCovered) this.noRoomForResult = OUT_OF_MEMORY;
    return isCovered;
  }

  spendGeneratedBytes(bytes: number): boolean {
    this.#keyspace.pace.count(Math.floor(bytes / BYTES_PER_ELEMENT));
    return this.hasMemory(bytes) && this.hasRoom(bytes);
  }

  hasMemory(bytes: number): boolean {
    const { pages, dataBytes } = this.#keyspace;
    if (bytes <= UNCHECKED_BYTES || bytes <= Math.max(pages.cache.bytesMax - dataBytes, this.workingBytes)) return true;
    this.noRoomForResult = bytes > this.#freeBytes ? OUT_OF_MEMORY : NO_MEMORY_FOR_VALUE;
    return false;
  }

  spendElements(count: number): boolean {
    this.#keyspace.pace.count(count);
    return true;
  }

  hasElementsLeft(countMax = 0): boolean {
    return this.spendElements(Math.ceil(countMax));
  }

  countElements(): void {
    // They were counted before the work.
  }

  /** Messages stay in memory until the entry is committed, and are in the entry, too. */
  spendAnnouncedBytes(bytes: number): boolean {
    this.#announcedBytes += bytes + REPLY_ELEMENT_BYTES;
    return this.#announcedBytes <= Math.max(UNCHECKED_BYTES, this.workingBytes / 2);
  }

  checkDeadline(deadlineMs: number, hasReadTime: boolean): Reply | null {
    const ahead = this.#keyspace.pace.supervisor.timeAhead?.();
    return ahead && isEarly(deadlineMs, ahead, hasReadTime) ? (this.stop ??= expiresEarly('ERR', ahead)) : null;
  }

  spendFloatDigits(digits: number): boolean {
    return this.spendElements(Math.floor(digits / 16));
  }

  beginLoading(elements: number): null {
    this.#keyspace.pace.count(elements);
    return null;
  }

  endLoading(): void {
    // It was counted before the work.
  }

  runScript(program: Program, host: ScriptHost, draw: () => number): Reply {
    const options = {
      stepsMax: Infinity,
      bytesMax: Math.min(this.workingBytes, SCRIPT_MEMORY_BYTES_MAX),
      seed: draw(),
    };
    host.shouldContinue = this.#mayContinue;
    host.monotonicMs = this.#monotonicMs;
    if (!this.onPausableRun) return this.endScript(program.run(host, options));
    host.shouldPause = () => this.#keyspace.pace.supervisor.shouldScriptPause();
    host.shouldMeasure = () => this.#keyspace.pace.supervisor.shouldMeasureScript?.() === true;
    host.onPause = (memory) => this.#keyspace.pace.supervisor.onScriptPause?.(memory);
    this.onPausableRun(program.start(host, options));
    return OK;
  }

  readonly #monotonicMs = (): number => this.#keyspace.pace.supervisor.monotonicMs();
  readonly #mayContinue = (): boolean => this.stop === null && this.#keyspace.pace.supervisor.mayScriptContinue();

  endScript({ reply, isStopped, isInterrupted }: RunResult): Reply {
    if (isStopped && !isInterrupted) this.onNoMemory();
    if (isStopped) this.stop ??= isInterrupted ? SCRIPT_TIMED_OUT : reply;
    return this.stop ?? reply;
  }
}
