/**
 * Sends replies in the order of their commands, in whatever order the outcomes arrive (rule S14). Each is encoded in the protocol
 * version that was active when its command started.
 */
import { freeMemory } from '../../shared/free-memory.ts';
import type { Reply } from '../../shared/reply.ts';
import { ReplyEncoder } from '../../wire/resp/encoder.ts';
import type { RespVersion } from '../../wire/resp/encoder.ts';

/** Null: the client wants no reply (CLIENT REPLY), but the command keeps its place in the order. */
type Protocol = RespVersion | null;

export interface ReplySlot {
  reply: Reply | null;
  readonly protocol: Protocol;
  next: ReplySlot | null;
}

export class ReplyQueue {
  readonly #encoder = new ReplyEncoder();
  /** The commands whose reply is not encoded yet, as a linked list. */
  #first: ReplySlot | null = null;
  #last: ReplySlot | null = null;

  /** Whether a command has no reply yet. */
  get isWaiting(): boolean {
    return this.#first !== null;
  }

  get encodedBytes(): number {
    return this.#encoder.length;
  }

  /** Reserves the next place in the order; `fill` fills it. */
  reserve(protocol: Protocol): ReplySlot {
    const slot: ReplySlot = { reply: null, protocol, next: null };
    if (this.#last) this.#last.next = slot;
    else this.#first = slot;
    this.#last = slot;
    return slot;
  }

  append(reply: Reply, protocol: Protocol): void {
    if (this.isWaiting) this.reserve(protocol).reply = reply;
    else this.#encode(reply, protocol);
  }

  fill(slot: ReplySlot, reply: Reply): void {
    slot.reply = reply;
    for (let first = this.#first; first?.reply; first = this.#first) {
      this.#encode(first.reply, first.protocol);
      this.#first = first.next;
      // The slot may stay in memory, and must not keep a long value or later slots there.
      first.reply = first.next = null;
    }
    if (this.#first === null) this.#last = null;
  }

  /** Sends a message to a subscriber now. It doesn't wait for the replies of earlier commands. */
  push(reply: Reply, protocol: RespVersion): void {
    this.#encoder.write(reply, protocol);
  }

  take(): Buffer {
    return this.#encoder.take();
  }

  #encode(reply: Reply, protocol: Protocol): void {
    if (protocol !== null) this.#encoder.write(reply, protocol);
    else if (reply.type === 'array') reply.memory?.forEach(freeMemory);
  }
}
