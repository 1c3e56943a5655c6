/**
 * Limits the work and the memory that the commands of one log entry cause beyond their arguments (rules S15, S17).
 *
 * A single command fails without any effect, so those of an entry can share a limit. A script or transaction would stop halfway. So each
 * has limits of its own, and doesn't start at all if the entry has done too much.
 */
import { ScriptSeries } from '../../storage/lua/cost.ts';
import type { ScriptCost } from '../../storage/lua/cost.ts';
import type { ScriptHost } from '../../storage/lua/engine.ts';
import { OK } from '../../base/reply.ts';
import type { Reply } from '../../base/reply.ts';
import type { Budget, Program } from '../../storage/keyspace/budgets/budget.ts';
import { REPLY_TOO_LONG } from '../../storage/keyspace/commands/errors.ts';
import type { Keyspace } from '../../storage/keyspace/keyspace.ts';
import { ARGUMENT_BYTES_OVERHEAD, HEADROOM_SHARE, REPLY_BYTES_MAX } from '../../storage/keyspace/limits.ts';
import { ReplyBudget } from '../../storage/keyspace/budgets/reply-budget.ts';
import {
  ELEMENTS_PER_ENTRY_MAX,
  FLOAT_DIGITS_PER_ENTRY_MAX,
  FREE_BYTES,
  SCRIPT_LIMITS,
} from '../../storage/keyspace/budgets/old-limits.ts';
import {
  ANNOUNCED_BYTES_EXCEEDED,
  ANNOUNCED_BYTES_PER_ENTRY_MAX,
  ENTRY_EXHAUSTED,
  FREE_ELEMENTS,
  FREE_FLOAT_DIGITS,
  GENERATED_BYTES_EXCEEDED,
  GENERATED_BYTES_PER_ENTRY_MAX,
  SCRIPT_CALL_ELEMENTS_MAX,
  SCRIPT_REPLY_TOO_LONG,
  SCRIPT_STEPS_EXCEEDED,
  SCRIPT_STEPS_TOTAL_MAX,
  VALUE_BYTES_MAX,
  WASTED_REPLIES_MAX,
  DATA_BYTES_PER_REPLY_ELEMENT,
  REPLY_ELEMENTS_MIN,
} from './limits.ts';

/** For building an element of the reply to a script's command. Only the entry is charged. */
const STEPS_PER_CALL_ELEMENT = 16;

/** A script that has turned out to be slow may take this long. */
const SLOW_SCRIPT_MS = 1000;

/** What an entry or an operation has used so far. */
class Work {
  elements = 0;
  generatedBytes = 0;
  announcedBytes = 0;
  floatDigits = 0;
  scriptSteps = 0;
  replyBytes = 0;
  replyElements = 0;

  clear(): void {
    this.elements = 0;
    this.generatedBytes = 0;
    this.announcedBytes = 0;
    this.floatDigits = 0;
    this.scriptSteps = 0;
    this.replyBytes = 0;
    this.replyElements = 0;
  }
}

export class Format2Budget implements Budget {
  readonly isFormat2 = true;
  readonly valueBytesMax = VALUE_BYTES_MAX;
  readonly noRoomForResult = GENERATED_BYTES_EXCEEDED;
  readonly noRoomForMessage = ANNOUNCED_BYTES_EXCEEDED;
  readonly #keyspace: Keyspace;
  #dataBytesMax = Infinity;
  #replyElementsMax = REPLY_ELEMENTS_MIN;
  readonly #entry = new Work();
  readonly #operation = new Work();
  /** Whether the operation is a script or transaction. */
  #isCompound = false;
  /** The earlier operations of the entry have returned too much. */
  #mustReplyBriefly = false;
  /** Reads of this operation whose reply didn't fit. */
  #wastedReplies = 0;
  /** The operation is a transaction that began below the memory limit. */
  #hasHeadroom = false;
  readonly #reply = new ReplyBudget();
  /** For the replies that a script gets. */
  readonly #callReply = new ReplyBudget();
  #scriptSeries: ScriptSeries | null = null;
  /** For the reply of the scan that is running, which doesn't count towards the limits of the commands after it. */
  #scanReply: ReplyBudget | null = null;
  isInScript = false;
  /** A command or script of the current operation has failed because of a limit. */
  hasExceededLimit = false;

  constructor(keyspace: Keyspace) {
    this.#keyspace = keyspace;
  }

  beginEntry(dataBytesMax: number): void {
    this.#dataBytesMax = dataBytesMax;
    this.#replyElementsMax = Math.max(REPLY_ELEMENTS_MIN, dataBytesMax / DATA_BYTES_PER_REPLY_ELEMENT);
    this.#entry.clear();

    this.#scriptSeries = null;
    // Keys expire before the first operation. A member that restored a snapshot doesn't know the last one of the previous entry.
    this.beginOperation();
  }

  beginOperation(): void {
    this.#operation.clear();
    this.#isCompound = false;
    this.#mustReplyBriefly = this.#hasTooManyReplies;
    this.#wastedReplies = 0;
    this.#hasHeadroom = false;

    this.hasExceededLimit = false;
    this.#reply.reset(this.#replyElementsMax);
    this.#callReply.reset(this.#replyElementsMax);
  }

  beginCall(): void {
    this.#callReply.renew(this.#replyElementsMax, SCRIPT_CALL_ELEMENTS_MAX);
  }

  withScanReply(scan: () => Reply): Reply {
    this.#scanReply = new ReplyBudget();
    this.#scanReply.reset(2 * this.#replyElementsMax);
    const reply = scan();
    this.#scanReply = null;
    return reply;
  }

  get collectedItemsMax(): number {
    return this.#replyElementsMax;
  }

  /** The work that counts for the limits of the current operation. */
  get #spent(): Work {
    return this.#isCompound ? this.#operation : this.#entry;
  }

  /** All replies stay in memory until the entry is applied. */
  get #hasTooManyReplies(): boolean {
    const { replyBytes, replyElements } = this.#entry;
    return replyBytes >= Math.max(REPLY_BYTES_MAX, this.#dataBytesMax / 4) || replyElements >= this.#replyElementsMax / 2;
  }

  /** Call this before a script or transaction. Returns the reply if it must not start. */
  beginCompound(): Reply | null {
    if (this.#isCompound) return null;
    const entry = this.#entry;
    // Time allows for a few slow ones, but memory only for a part of another one.
    const isExhausted =
      entry.elements >= 4 * ELEMENTS_PER_ENTRY_MAX ||
      entry.scriptSteps >= SCRIPT_STEPS_TOTAL_MAX ||
      entry.floatDigits >= FLOAT_DIGITS_PER_ENTRY_MAX ||
      entry.generatedBytes >= GENERATED_BYTES_PER_ENTRY_MAX / 2 ||
      entry.announcedBytes >= ANNOUNCED_BYTES_PER_ENTRY_MAX / 2 ||
      this.#hasTooManyReplies;
    this.#isCompound = !isExhausted;
    return isExhausted ? ENTRY_EXHAUSTED : null;
  }

  /** Like `beginCompound`. If the first command failed for lack of room, the next one could delete its source. */
  beginTransaction(): Reply | null {
    this.#hasHeadroom = this.hasRoom(0);
    return this.beginCompound();
  }

  beginLoading(): Reply | null {
    return this.#operation.scriptSteps >= SCRIPT_STEPS_TOTAL_MAX ? SCRIPT_STEPS_EXCEEDED : this.beginCompound();
  }

  endLoading(cost: ScriptCost): void {
    this.#endScript(OK, cost);
  }

  runScript(program: Program, host: ScriptHost, draw: () => number): Reply {
    const refusal = this.beginLoading();
    if (refusal) return refusal;

    host.onSlow = () => this.#keyspace.pace.supervisor.onWork(SLOW_SCRIPT_MS);
    const result = program.run(host, { ...SCRIPT_LIMITS, seed: draw() });
    return this.#endScript(result.reply, result);
  }

  #endScript(reply: Reply, cost: ScriptCost): Reply {
    const steps = (this.#scriptSeries ??= new ScriptSeries()).stepsOf(cost);

    if (cost.isStopped) this.hasExceededLimit = true;
    this.#operation.scriptSteps += steps;
    this.#entry.scriptSteps += steps;
    return this.#spendOn(reply, { elements: 0, bytes: 0 }) ? reply : SCRIPT_REPLY_TOO_LONG;
  }

  /**
   * Runs a read, and counts the parts of its reply that the command didn't count itself. After a few that don't fit, further reads
   * don't run, because each would build its reply in vain.
   */
  runRead<View>(action: { readonly run: (view: View) => Reply }, view: View): Reply {
    if (this.isInScript) return action.run(view);
    if (this.#wastedReplies >= WASTED_REPLIES_MAX) return REPLY_TOO_LONG;
    const operation = this.#operation;
    const { replyElements, replyBytes } = operation;
    const reply = action.run(view);
    const hasParts = 'items' in reply || 'entries' in reply;
    // The outermost element is free, like a reply that is only a number.
    const counted = { elements: operation.replyElements - replyElements + 1, bytes: operation.replyBytes - replyBytes };
    if (hasParts ? this.#spendOn(reply, counted) : reply !== REPLY_TOO_LONG) return reply;
    this.#wastedReplies += 1;
    return REPLY_TOO_LONG;
  }

  /** @param counted what was already spent on this reply; it is used up first */
  #spendOn(reply: Reply, counted: { elements: number; bytes: number }): boolean {
    const length =
      'bytes' in reply ? reply.bytes.length : 'text' in reply ? reply.text.length : 'message' in reply ? reply.message.length : 0;
    const bytes = Math.max(0, length - counted.bytes);
    counted.bytes -= length - bytes;
    if (bytes === 0 && counted.elements > 0) counted.elements -= 1;
    else if (!this.spendReplyBytes(bytes)) return false;
    const parts = 'items' in reply ? reply.items : 'entries' in reply ? reply.entries.flat() : [];
    return parts.every((part) => this.#spendOn(part, counted));
  }

  spendReplyBytes(bytes: number, elements = 1): boolean {
    this.#keyspace.pace.count(elements);
    if (this.#scanReply) return this.#scanReply.spend(bytes, elements);
    if (this.isInScript) {
      this.#entry.scriptSteps += elements * STEPS_PER_CALL_ELEMENT;
      return this.#callReply.spend(bytes, elements);
    }
    const operation = this.#operation;
    const isShort = operation.replyBytes + bytes <= FREE_BYTES && operation.replyElements < FREE_ELEMENTS;
    if ((!isShort && this.#mustReplyBriefly) || !this.#reply.spend(bytes, elements)) return false;
    operation.replyBytes += bytes;
    operation.replyElements += elements;
    this.#entry.replyBytes += bytes;
    this.#entry.replyElements += elements;
    return true;
  }

  hasRoom(bytes: number): boolean {
    return (
      this.#keyspace.dataBytes + bytes <=
      this.#dataBytesMax * (this.#keyspace.hasChanged || this.#hasHeadroom ? 1 + 2 * HEADROOM_SHARE : 1)
    );
  }

  /** False if a script must not begin to write, because other scripts have used the room that it might need to finish. */
  get mayScriptWrite(): boolean {
    return this.#keyspace.hasChanged || this.#keyspace.dataBytes <= this.#dataBytesMax * (1 + HEADROOM_SHARE);
  }

  spendGeneratedBytes(bytes: number): boolean {
    const isFree = this.#operation.generatedBytes + bytes <= FREE_BYTES;
    if ((!isFree && this.#spent.generatedBytes + bytes > GENERATED_BYTES_PER_ENTRY_MAX) || !this.hasRoom(bytes)) return false;
    this.#operation.generatedBytes += bytes;
    this.#entry.generatedBytes += bytes;
    return true;
  }

  spendAnnouncedBytes(bytes: number): boolean {
    const isFree = this.#operation.announcedBytes + bytes <= FREE_BYTES;
    if (!isFree && this.#spent.announcedBytes + bytes > ANNOUNCED_BYTES_PER_ENTRY_MAX) return false;
    this.#operation.announcedBytes += bytes + ARGUMENT_BYTES_OVERHEAD;
    this.#entry.announcedBytes += bytes + ARGUMENT_BYTES_OVERHEAD;
    return true;
  }

  spendElements(count: number): boolean {
    const isFree = this.#operation.elements + count <= FREE_ELEMENTS;
    if (!isFree && this.#spent.elements + count > ELEMENTS_PER_ENTRY_MAX) return false;
    this.countElements(count);
    return true;
  }

  hasElementsLeft(countMax = Infinity): boolean {
    return this.#operation.elements + countMax <= FREE_ELEMENTS || this.#spent.elements < ELEMENTS_PER_ENTRY_MAX;
  }

  countElements(count: number): void {
    this.#operation.elements += count;
    this.#entry.elements += count;
    this.#keyspace.pace.count(count);
  }

  spendFloatDigits(digits: number): boolean {
    const isFree = this.#operation.floatDigits + digits <= FREE_FLOAT_DIGITS;
    if (!isFree && this.#spent.floatDigits + digits > FLOAT_DIGITS_PER_ENTRY_MAX) return false;
    this.#operation.floatDigits += digits;
    this.#entry.floatDigits += digits;
    return true;
  }
}
