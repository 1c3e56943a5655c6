/**
 * Limits the work and the memory that the commands of one log entry cause beyond their arguments (rules S15, S17).
 *
 * A single command fails without any effect, so those of an entry can share a limit. A script or transaction would stop halfway. So each
 * has limits of its own, and doesn't start at all if the entry has done too much.
 */
import type { Reply } from '../shared/reply.ts';
import { ENTRY_EXHAUSTED, REPLY_TOO_LONG, SCRIPT_STEPS_EXCEEDED } from './errors.ts';
import {
  ANNOUNCED_BYTES_PER_ENTRY_MAX,
  ARGUMENT_BYTES_OVERHEAD,
  DATA_BYTES_PER_REPLY_ELEMENT,
  ELEMENTS_BEFORE_REFUSAL,
  ELEMENTS_PER_ENTRY_MAX,
  FLOAT_DIGITS_PER_ENTRY_MAX,
  FREE_ELEMENTS,
  GENERATED_BYTES_PER_ENTRY_MAX,
  HEADROOM_SHARE,
  REPLY_BYTES_MAX,
  REPLY_ELEMENTS_MIN,
  SCRIPT_STEPS_PER_OPERATION_MAX,
} from './limits.ts';
import { ReplyBudget } from './reply-budget.ts';

/** The base class of the keyspace. KeyspaceWriter describes the methods. */
export abstract class EntryBudget {
  #dataBytesMax = Infinity;
  #replyElementsMax = Infinity;
  #entry = noWork();
  /** The work of the current operation. */
  #elements = 0;
  #scriptSteps = 0;
  /** It is a script or a transaction. */
  #isCompound = false;
  readonly #reply = new ReplyBudget();
  /** For the replies that a script gets. */
  readonly #callReply = new ReplyBudget();
  isInScript = false;
  /** The current operation has changed a key. Nothing is undone, so it gets extra room to finish. */
  protected hasChanged = false;

  abstract readonly dataBytes: number;

  protected resetForEntry(dataBytesMax: number): void {
    this.#dataBytesMax = dataBytesMax;
    this.#replyElementsMax = Math.max(REPLY_ELEMENTS_MIN, dataBytesMax / DATA_BYTES_PER_REPLY_ELEMENT);
    this.#entry = noWork();
  }

  protected resetForOperation(): void {
    this.#elements = 0;
    this.#scriptSteps = 0;
    this.#isCompound = false;
    this.hasChanged = false;
    this.#reply.reset(this.#replyElementsMax);
    this.#callReply.reset(this.#replyElementsMax);
  }

  protected resetForCall(): void {
    this.#callReply.renew(this.#replyElementsMax);
  }

  /** Call this before a script or transaction. Returns the reply if it must not start. */
  beginCompound(): Reply | null {
    if (this.#isCompound) return null;
    const { elements, scriptSteps, replyBytes, replyElements } = this.#entry;
    if (elements >= ELEMENTS_BEFORE_REFUSAL || scriptSteps >= SCRIPT_STEPS_PER_OPERATION_MAX) return ENTRY_EXHAUSTED;
    // All replies stay in memory until the entry is applied.
    if (replyBytes >= Math.max(REPLY_BYTES_MAX, this.#dataBytesMax / 4) || replyElements >= this.#replyElementsMax / 2)
      return ENTRY_EXHAUSTED;
    this.#isCompound = true;
    return null;
  }

  beginScript(): Reply | null {
    return this.#scriptSteps >= SCRIPT_STEPS_PER_OPERATION_MAX ? SCRIPT_STEPS_EXCEEDED : this.beginCompound();
  }

  endScript(reply: Reply, steps: number): Reply {
    this.#scriptSteps += steps;
    this.#entry.scriptSteps += steps;
    return this.#spendOn(reply) ? reply : REPLY_TOO_LONG;
  }

  #spendOn(reply: Reply): boolean {
    if ('items' in reply) return this.spendReplyBytes(0) && reply.items.every((item) => this.#spendOn(item));
    if ('entries' in reply) return this.spendReplyBytes(0) && reply.entries.flat().every((item) => this.#spendOn(item));
    if ('bytes' in reply) return this.spendReplyBytes(reply.bytes.length);
    return this.spendReplyBytes('text' in reply ? reply.text.length : 'message' in reply ? reply.message.length : 0);
  }

  spendReplyBytes(bytes: number): boolean {
    if (this.isInScript) return this.#callReply.spend(bytes);
    if (!this.#reply.spend(bytes)) return false;
    if (this.#isCompound) {
      this.#entry.replyBytes += bytes;
      this.#entry.replyElements += 1;
    }
    return true;
  }

  hasRoom(bytes: number): boolean {
    return this.dataBytes + bytes <= this.#dataBytesMax * (this.hasChanged ? 1 + 2 * HEADROOM_SHARE : 1);
  }

  /** False if a script must not begin to write, because other scripts have used the room that it might need to finish. */
  get mayScriptWrite(): boolean {
    return this.hasChanged || this.dataBytes <= this.#dataBytesMax * (1 + HEADROOM_SHARE);
  }

  spendGeneratedBytes(bytes: number): boolean {
    if (this.#entry.generatedBytes + bytes > GENERATED_BYTES_PER_ENTRY_MAX || !this.hasRoom(bytes)) return false;
    this.#entry.generatedBytes += bytes;
    return true;
  }

  spendAnnouncedBytes(bytes: number): boolean {
    if (this.#entry.announcedBytes + bytes > ANNOUNCED_BYTES_PER_ENTRY_MAX) return false;
    this.#entry.announcedBytes += bytes + ARGUMENT_BYTES_OVERHEAD;
    return true;
  }

  spendElements(count: number): boolean {
    const spent = this.#isCompound ? this.#elements : this.#entry.elements;
    if (this.#elements + count > FREE_ELEMENTS && spent + count > ELEMENTS_PER_ENTRY_MAX) return false;
    this.countElements(count);
    return true;
  }

  countElements(count: number): void {
    this.#elements += count;
    this.#entry.elements += count;
  }

  spendFloatDigits(digits: number): boolean {
    if (this.#entry.floatDigits + digits > FLOAT_DIGITS_PER_ENTRY_MAX) return false;
    this.#entry.floatDigits += digits;
    return true;
  }
}

function noWork(): Record<
  'generatedBytes' | 'announcedBytes' | 'floatDigits' | 'elements' | 'scriptSteps' | 'replyBytes' | 'replyElements',
  number
> {
  return { generatedBytes: 0, announcedBytes: 0, floatDigits: 0, elements: 0, scriptSteps: 0, replyBytes: 0, replyElements: 0 };
}
