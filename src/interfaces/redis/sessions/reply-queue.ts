/**
 * Sends replies in the order of their commands, in whatever order the outcomes arrive (rule S14). Each is encoded in the protocol
 * version that was active when its command started.
 */
import { present } from '../../../base/assert.ts';
import { freeMemory } from '../../../base/free-memory.ts';
import type { BlockPool } from '../../../base/block-pool.ts';
import type { EncodedReplies, Reply } from '../../../base/reply.ts';
import { ReplyEncoder } from '../resp/encoder.ts';
import type { OutputSink, RespVersion } from '../resp/encoder.ts';
import type { BytePart } from '../../../base/bytes.ts';
import { replyBytes } from '../../../base/reply-size.ts';
import type { Run } from '../../../storage/keyspace/commands/run.ts';
import { endOfReplies } from '../resp/reply-end.ts';

/** Null: the client wants no reply (CLIENT REPLY), but the command keeps its place in the order. */
export type ReplyProtocol = RespVersion | null;

/** Limits for finished replies that wait behind an open command, which can take seconds during a failover. */
export const WAITING_REPLIES_MAX = 1024;
const WAITING_BYTES_MAX = 256 * 1024;

/** For a command whose reply is in the slot of a later one. */
const ELSEWHERE: Reply = { type: 'encoded', bytes: Buffer.alloc(0), start: 0, end: 0 };

export interface ReplySlot {
  reply: Reply | null;
  readonly protocol: ReplyProtocol;
  /** The size of a reply that was appended behind an open command; otherwise 0. */
  waitingBytes: number;
  next: ReplySlot | null;
  /** Called right after the reply is encoded. */
  afterwards: (() => void) | null;
}

export class ReplyQueue {
  readonly #encoder: ReplyEncoder;
  /** The commands whose reply is not encoded yet, as a linked list. */
  #first: ReplySlot | null = null;
  #last: ReplySlot | null = null;
  #waitingReplies = 0;
  #waitingBytes = 0;

  constructor(blocks: BlockPool) {
    this.#encoder = new ReplyEncoder(blocks);
  }

  /** Whether a command has no reply yet. */
  get isWaiting(): boolean {
    return this.#first !== null;
  }

  /** Whether no further command should start, because its reply would have to wait, too (rule S17). */
  get isFull(): boolean {
    return this.#waitingReplies >= WAITING_REPLIES_MAX || this.#waitingBytes >= WAITING_BYTES_MAX;
  }

  get encodedBytes(): number {
    return this.#encoder.length;
  }

  /** The place that was just reserved. */
  get newest(): ReplySlot {
    return present(this.#last, 'a command has begun');
  }

  /** Reserves the next place in the order; `fill` fills it. */
  reserve(protocol: ReplyProtocol): ReplySlot {
    const slot: ReplySlot = { reply: null, protocol, waitingBytes: 0, next: null, afterwards: null };
    if (this.#last) this.#last.next = slot;
    else this.#first = slot;
    this.#last = slot;
    return slot;
  }

  /** The same for consecutive commands. The result finds the place of a command by its index. */
  reserveAll({ commands, source, first }: Run): (index: number) => ReplySlot {
    const slots = commands.map(() => this.reserve(source.protocol));
    return (index) => present(slots[index - first.index], 'each command of a run has a slot');
  }

  append(reply: Reply, protocol: ReplyProtocol): void {
    if (!this.isWaiting) {
      this.#write(reply, protocol);
      return;
    }
    const slot = this.reserve(protocol);
    slot.reply = reply;
    slot.waitingBytes = replyBytes(reply);
    this.#waitingReplies += 1;
    this.#waitingBytes += slot.waitingBytes;
  }

  fill(slot: ReplySlot, reply: Reply): void {
    slot.reply = reply;
    this.#writeFilled();
  }

  /** The replies of other parts may belong between those of this one. */
  fillPart(slotOf: (index: number) => ReplySlot, part: Run, { bytes, start, end }: EncodedReplies): void {
    for (let place = 0, first = 0, at = start; place < part.count; place += 1) {
      const { index } = part.at(place);
      const slot = slotOf(index);
      const isLast = place === part.count - 1;
      if (!isLast && part.at(place + 1).index === index + 1) {
        slot.reply = ELSEWHERE;
        continue;
      }
      const next = isLast ? end : endOfReplies(bytes, at, place + 1 - first);
      slot.reply = { type: 'encoded', bytes, start: at, end: next };
      first = place + 1;
      at = next;
    }
    this.#writeFilled();
  }

  #writeFilled(): void {
    for (let first = this.#first; first?.reply; first = this.#first) {
      if (first.reply !== ELSEWHERE) this.#write(first.reply, first.protocol);
      this.#first = first.next;
      if (first.waitingBytes > 0) this.#waitingReplies -= 1;
      this.#waitingBytes -= first.waitingBytes;
      // The slot may stay in memory, and must not keep a long value or later slots there.
      first.reply = first.next = null;
      first.afterwards?.();
    }
    if (this.#first === null) this.#last = null;
  }

  #write(reply: Reply, protocol: ReplyProtocol): void {
    if (protocol !== null) this.#encoder.write(reply, protocol);
    else if (reply.type === 'array') reply.memory?.forEach(freeMemory);
  }

  /** Sends a message to a subscriber now. It doesn't wait for the replies of earlier commands. */
  push(reply: Reply, protocol: RespVersion): void {
    this.#encoder.write(reply, protocol);
  }

  /** The same for a message that is encoded already, and that other subscribers get, too. */
  pushShared(message: BytePart): void {
    this.#encoder.share(message);
  }

  /** See ReplyEncoder. */
  take(sink?: OutputSink): Buffer {
    return this.#encoder.take(sink);
  }

  /** Frees the output that was not taken yet. */
  discard(): void {
    this.#encoder.discard();
  }
}
