/**
 * Keeps the leader from giving long replies that nobody has room for (rule S17). Only running a write shows how long its reply is. So the
 * leader gives a few long replies in each tick unasked. Beyond those, it undoes the write, and rejects it with the length of its reply. The
 * client's member waits until it has that room, and sends the write again with a grant (calls/client-calls.ts).
 */
import type { MemoryBudget } from '../../base/memory/budget.ts';
import { SHORT_REPLY_BYTES } from '../../base/memory/reply-room.ts';
import { FORWARD_TIMEOUT_MS } from '../settings/limits.ts';
import { connectionOf } from './operations.ts';
import type { WaitingOperation } from './operations.ts';

/** The share of the memory pool for the long replies of one tick that have no grant. */
const UNASKED_SHARE = 1 / 32;

export class ReplyGrants {
  readonly #memory: MemoryBudget;
  /** Negative after a reply that was longer than the rest. */
  #unaskedBytes = 1;
  /** The connections that have to send a write again, and when they are forgotten. */
  readonly #rejected = new Map<string, number>();
  #nowMs = 0;

  constructor(memory: MemoryBudget) {
    this.#memory = memory;
  }

  /** @param isSlowedForMemory the log gets many of these replies too, and a member already lacks the memory for it */
  tick(nowMs: number, isSlowedForMemory: boolean): void {
    const { poolBytes, replies, areOthersCongested } = this.#memory;
    const isClosed = replies.isCongested || areOthersCongested || isSlowedForMemory;
    const bytes = UNASKED_SHARE * poolBytes;
    this.#unaskedBytes = Math.min(this.#unaskedBytes + bytes, isClosed ? 0 : bytes);
    this.#nowMs = nowMs;
    for (const [connection, untilMs] of this.#rejected) if (untilMs <= nowMs) this.#rejected.delete(connection);
  }

  /** Whether its next reply may have any length. */
  hasRoom({ ticket }: WaitingOperation): boolean {
    return !ticket || ticket.grantedBytes > 0 || this.#unaskedBytes > 0;
  }

  spend({ ticket }: WaitingOperation, replyBytes: number): void {
    if (!ticket || replyBytes <= SHORT_REPLY_BYTES) return;
    if (ticket.grantedBytes > 0) ticket.grantedBytes = Math.max(0, ticket.grantedBytes - replyBytes);
    else this.#unaskedBytes -= replyBytes;
  }

  reject(waiting: WaitingOperation): void {
    this.#rejected.set(connectionOf(waiting), this.#nowMs + FORWARD_TIMEOUT_MS);
  }

  /** False if it would overtake a rejected write of its connection (rule S14). That one returns with a grant. */
  admit(waiting: WaitingOperation): boolean {
    if (this.#rejected.size === 0 || !waiting.ticket) return true;
    if (waiting.ticket.grantedBytes === 0) return !this.#rejected.has(connectionOf(waiting));
    this.#rejected.delete(connectionOf(waiting));
    return true;
  }
}
