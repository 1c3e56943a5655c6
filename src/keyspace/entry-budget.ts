/**
 * Limits the work and the memory that the commands of one log entry cause beyond their arguments (rules S15, S17).
 *
 * A single command fails without any effect, so those of an entry can share a limit. A script or transaction would stop halfway. So each
 * has limits of its own, and doesn't start at all if the entry has done too much.
 */
import { ScriptSeries } from '../scripting/cost.ts';
import type { ScriptCost } from '../scripting/cost.ts';
import type { Reply } from '../shared/reply.ts';
import { ENTRY_EXHAUSTED, REPLY_TOO_LONG, SCRIPT_REPLY_TOO_LONG, SCRIPT_STEPS_EXCEEDED } from './errors.ts';
import {
  ANNOUNCED_BYTES_PER_ENTRY_MAX,
  ARGUMENT_BYTES_OVERHEAD,
  DATA_BYTES_PER_REPLY_ELEMENT,
  ELEMENTS_PER_ENTRY_MAX,
  FLOAT_DIGITS_PER_ENTRY_MAX,
  FREE_BYTES,
  FREE_ELEMENTS,
  FREE_FLOAT_DIGITS,
  GENERATED_BYTES_PER_ENTRY_MAX,
  HEADROOM_SHARE,
  REPLY_BYTES_MAX,
  REPLY_ELEMENTS_MIN,
  SCRIPT_STEPS_TOTAL_MAX,
  WASTED_REPLIES_MAX,
} from './limits.ts';
import { ReplyBudget } from './reply-budget.ts';

/** For building an element of the reply to a script's command. Only the entry is charged. */
const STEPS_PER_CALL_ELEMENT = 16;

/** Effort is a rough estimate of time, in microseconds. An element counts as one. */
const EFFORT = { slowEntry: 20_000, command: 4, scriptStep: 1 / 200, byte: 1 / 2000 };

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

/** The base class of the keyspace. KeyspaceWriter describes the methods. */
export abstract class EntryBudget {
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
  #effort = 0;
  /** Called once while an entry is applied, as soon as it turns out to be slow. */
  onSlowEntry: (() => void) | undefined;
  isInScript = false;
  /** A command or script of the current operation has failed because of a limit. */
  hasExceededLimit = false;
  /** The current operation has changed a key. Nothing is undone, so it gets extra room to finish. */
  protected hasChanged = false;

  abstract readonly dataBytes: number;

  limitReplies(dataBytesMax: number): void {
    this.#replyElementsMax = Math.max(REPLY_ELEMENTS_MIN, dataBytesMax / DATA_BYTES_PER_REPLY_ELEMENT);
  }

  protected resetForEntry(dataBytesMax: number): void {
    this.#dataBytesMax = dataBytesMax;
    this.limitReplies(dataBytesMax);
    this.#entry.clear();
    this.#effort = 0;
    this.#scriptSeries = null;
    // Keys expire before the first operation. A member that restored a snapshot doesn't know the last one of the previous entry.
    this.resetForOperation();
  }

  protected resetForOperation(): void {
    this.#operation.clear();
    this.#isCompound = false;
    this.#mustReplyBriefly = this.#hasTooManyReplies;
    this.#wastedReplies = 0;
    this.#hasHeadroom = false;
    this.hasChanged = false;
    this.hasExceededLimit = false;
    this.#reply.reset(this.#replyElementsMax);
    this.#callReply.reset(this.#replyElementsMax);
  }

  protected resetForCall(): void {
    this.#callReply.renew(this.#replyElementsMax);
  }

  /** For a reply outside of the log. A member holds only one of these at a time, so it may be longer. */
  get readElementsMax(): number {
    return 2 * this.#replyElementsMax;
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

  beginScript(): Reply | null {
    return this.#operation.scriptSteps >= SCRIPT_STEPS_TOTAL_MAX ? SCRIPT_STEPS_EXCEEDED : this.beginCompound();
  }

  onSlowScript(): void {
    this.#addEffort(EFFORT.slowEntry);
  }

  endScript(reply: Reply, cost: ScriptCost): Reply {
    const steps = (this.#scriptSeries ??= new ScriptSeries()).stepsOf(cost);
    this.#addEffort(steps * EFFORT.scriptStep);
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
    this.#addEffort(elements + bytes * EFFORT.byte);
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
    return this.dataBytes + bytes <= this.#dataBytesMax * (this.hasChanged || this.#hasHeadroom ? 1 + 2 * HEADROOM_SHARE : 1);
  }

  /** False if a script must not begin to write, because other scripts have used the room that it might need to finish. */
  get mayScriptWrite(): boolean {
    return this.hasChanged || this.dataBytes <= this.#dataBytesMax * (1 + HEADROOM_SHARE);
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
    this.#addEffort(count);
  }

  /** Call this before a command runs. */
  countCommand(words: number): void {
    this.#addEffort(EFFORT.command + words);
  }

  #addEffort(effort: number): void {
    const before = this.#effort;
    this.#effort += effort;
    if (before < EFFORT.slowEntry && this.#effort >= EFFORT.slowEntry) this.onSlowEntry?.();
  }

  spendFloatDigits(digits: number): boolean {
    const isFree = this.#operation.floatDigits + digits <= FREE_FLOAT_DIGITS;
    if (!isFree && this.#spent.floatDigits + digits > FLOAT_DIGITS_PER_ENTRY_MAX) return false;
    this.#operation.floatDigits += digits;
    this.#entry.floatDigits += digits;
    return true;
  }
}
