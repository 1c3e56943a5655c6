/**
 * Keeps the unread replies of all clients within what the memory budget has free, and within their own limit. Reads with long
 * replies wait until others have been read (reads.ts), and so do commands with many keys. If that takes too long, the clients
 * with the most unread bytes are disconnected.
 */
import type { Command } from '../../store/command.ts';
import { COMPACT_VALUE_BYTES_MAX, REPLY_BYTES_MAX, REPLY_BYTES_OVERHEAD } from '../../store/limits.ts';
import type { Clock } from '../../base/clock.ts';
import type { MemoryBudget } from '../../base/memory/budget.ts';
import type { ClientState } from './client-state.ts';

/** Shorter replies only wait near the limit. They are counted whenever they have added up to this much. */
export const LONG_REPLY_BYTES = 1024 * 1024;
/** A command that copies many values starts only while the total is below this share of the limit: its garbage needs memory, too. */
const COPIES_FRACTION = 1 / 8;
/** If messages exceed the limit, subscribers are disconnected down to this share of it, so that the next messages fit. */
const AFTER_MESSAGES_FRACTION = 7 / 8;
/** How often the server calls `check`. */
export const UNREAD_CHECK_MS = 100;
/** How long replies wait while clients read nothing, before the clients with the most unread bytes are disconnected. */
export const UNREAD_STALL_MS = 1000;
/** The same while clients read slowly. */
const WAIT_MS_MAX = 10_000;
/** Above this share of the limit, a client may have only that much unread before its reads wait. */
const SCARCE_FRACTION = 2 / 3;
const SCARCE_CLIENT_BYTES = 16 * 1024;

/** Replies get this share of the memory pool, unless the process is about to reach its limit. */
const GRANTED_SHARE = 1 / 3;

interface Waiting {
  /** It may proceed once the total is not above this. */
  readonly totalMax: number;
  readonly proceed: () => void;
}

export class UnreadReplies {
  /** See shared-messages.ts. */
  leftMessageBytes = 0;
  readonly #clients: ReadonlyMap<number, ClientState>;
  readonly #clock: Clock;
  readonly #memory: MemoryBudget;
  readonly #configuredBytes: number;
  /** It follows the budget with each count. */
  #bytesMax = 0;
  /** A read with a long reply may start while the total is not above this. Its elements are copied, then encoded. */
  #longReplyTotalMax = 0;
  /** What the budget was last told. */
  #countedBytes = 0;
  readonly #waiting: Waiting[] = [];
  /** What the open commands may still copy. */
  #reservedBytes = 0;
  /** At least the current total, except for short replies since the last count. Counting all clients for each command would be slow. */
  #totalMax = 0;
  /** Those short replies. */
  #addedBytes = 0;
  #isFull = false;
  #checkedAtMs = 0;
  #totalBefore = 0;
  /** How long the queue has been stuck: since the last reply could proceed, and since clients last read anything. */
  #waitedMs = 0;
  #stalledMs = 0;

  constructor(clients: ReadonlyMap<number, ClientState>, clock: Clock, bytesMax: number, memory: MemoryBudget) {
    this.#clients = clients;
    this.#clock = clock;
    this.#configuredBytes = bytesMax;
    this.#memory = memory;
    this.#count(0);
  }

  #count(unreadBytes: number): void {
    const memory = this.#memory;
    memory.add('replies', unreadBytes - this.#countedBytes);
    this.#countedBytes = unreadBytes;
    const freeBytes = unreadBytes + memory.freeBytes + memory.bytesOf('reserved');
    const bytesMax = Math.min(this.#configuredBytes, Math.max(GRANTED_SHARE * memory.keptShare * memory.poolBytes, freeBytes));
    this.#bytesMax = bytesMax;
    this.#longReplyTotalMax = Math.max(bytesMax * COPIES_FRACTION, bytesMax - 2 * REPLY_BYTES_MAX);
  }

  /** Whether a command that may copy this many bytes of short values has to wait, because others have to be read first. */
  mustWait(bytes: number): boolean {
    if (bytes === 0) return false;
    if (bytes >= LONG_REPLY_BYTES && this.#waiting.length > 0) return true;
    const totalMax = this.#totalMaxBefore(bytes);
    return this.#totalMax > totalMax && this.#total() > totalMax;
  }

  /** Calls `begin` once the command may start, which is usually now. */
  beforeCopies(bytes: number, begin: () => void): void {
    if (this.mustWait(bytes)) this.#wait(this.#totalMaxBefore(bytes), begin);
    else begin();
  }

  /** Call this when the command starts, and `release` when its reply is available. */
  reserve(bytes: number): void {
    this.#reservedBytes += bytes;
    this.#totalMax += bytes;
  }

  release(bytes: number): void {
    this.#reservedBytes -= bytes;
  }

  /** Whether reads with long replies have to wait. May be up to UNREAD_CHECK_MS out of date. */
  get isCrowded(): boolean {
    if (this.#waiting.length > 0) return true;
    this.#isFull ||= this.#totalMax > this.#longReplyTotalMax && this.#total() > this.#longReplyTotalMax;
    return this.#isFull;
  }

  /** The longest reply that a read of this client may return without waiting for room. */
  shortReplyBytesOf(client: ClientState): number {
    const isScarce = this.#countedBytes > Math.max(this.#longReplyTotalMax, this.#bytesMax * SCARCE_FRACTION);
    return isScarce ? Math.max(0, SCARCE_CLIENT_BYTES - client.unreadBytes()) : LONG_REPLY_BYTES;
  }

  /** Call this after a client has got more output. One turn can serve thousands of them. */
  onAdded(bytes: number): void {
    this.#addedBytes += bytes;
    if (this.#addedBytes < LONG_REPLY_BYTES) return;
    this.#total();
    // A single reply may be longer than the limit (`makeRoom`).
    if (bytes < LONG_REPLY_BYTES && this.#countedBytes > this.#bytesMax)
      this.#disconnectMostUnread(this.#bytesMax + this.#reservedBytes);
  }

  /** Calls `proceed` once there is room for a reply of any length. */
  whenRoom(proceed: () => void): void {
    if (this.#waiting.length === 0 && this.#total() <= this.#longReplyTotalMax) proceed();
    else this.#wait(this.#longReplyTotalMax, proceed);
  }

  /** Makes room for a reply that can't wait. False if its own client was disconnected, because it would have the most unread bytes. */
  makeRoom(client: ClientState, bytes: number): boolean {
    const total = this.#total();
    this.#totalMax += bytes;
    if (total === 0 || total + bytes <= this.#bytesMax) return true;
    return !this.#disconnectMostUnread(this.#bytesMax, client, bytes).includes(client);
  }

  /**
   * The same for a message. One PUBLISH can reach thousands of clients, so this rarely counts them all. Reserved bytes don't count:
   * they could fill the limit, and disconnecting subscribers wouldn't free them.
   */
  makeRoomForMessage(client: ClientState, bytes: number): boolean {
    const totalMax = this.#bytesMax + this.#reservedBytes - bytes;
    const totalAfter = this.#bytesMax * AFTER_MESSAGES_FRACTION + this.#reservedBytes;
    const fits = this.#totalMax <= totalMax || this.#total() <= totalMax || this.#totalAfterFlush() <= totalAfter;
    if (!fits && this.#disconnectMostUnread(totalAfter, client, bytes).includes(client)) return false;
    this.#totalMax += bytes;
    return true;
  }

  /** Output usually leaves at the end of the turn, but one turn can publish more than fits. */
  #totalAfterFlush(): number {
    for (const client of this.#clients.values()) client.flush();
    return this.#total();
  }

  /** Call when a client has read its replies. */
  proceed(): void {
    if (this.#waiting.length > 0) this.check();
  }

  check(): void {
    this.#isFull = false;
    const total = this.#total();
    if (total > this.#bytesMax) this.#disconnectMostUnread(this.#bytesMax);
    this.#countTime(total);
    for (let [first] = this.#waiting; first && this.#total() <= first.totalMax; [first] = this.#waiting) {
      this.#waiting.shift();
      this.#waitedMs = 0;
      this.#stalledMs = 0;
      first.proceed();
    }
    const [first] = this.#waiting;
    if (first && (this.#stalledMs >= UNREAD_STALL_MS || this.#waitedMs >= WAIT_MS_MAX))
      this.#disconnectMostUnread(first.totalMax);
  }

  /** Time during which this process was too busy to send anything doesn't count: clients couldn't read. */
  #countTime(total: number): void {
    const nowMs = this.#clock.monotonicMs();
    const passedMs = Math.min(nowMs - this.#checkedAtMs, 2 * UNREAD_CHECK_MS);
    this.#checkedAtMs = nowMs;
    this.#waitedMs += passedMs;
    this.#stalledMs = total < this.#totalBefore ? 0 : this.#stalledMs + passedMs;
    this.#totalBefore = total;
  }

  #totalMaxBefore(bytes: number): number {
    return bytes >= LONG_REPLY_BYTES ? this.#bytesMax * COPIES_FRACTION : this.#bytesMax - bytes;
  }

  #wait(totalMax: number, proceed: () => void): void {
    if (this.#waiting.length === 0) {
      this.#waitedMs = 0;
      this.#stalledMs = 0;
    }
    this.#waiting.push({ totalMax, proceed });
  }

  #total(): number {
    let unreadBytes = 0;
    for (const client of this.#clients.values()) unreadBytes += client.unreadBytes();
    unreadBytes += this.leftMessageBytes;
    this.#addedBytes = 0;
    this.#count(unreadBytes);
    return (this.#totalMax = this.#reservedBytes + unreadBytes);
  }

  /** @param next a client that is about to get a reply of `nextBytes` */
  #disconnectMostUnread(bytesMax: number, next: ClientState | null = null, nextBytes = 0): readonly ClientState[] {
    let total = this.#total() + nextBytes;
    const bytesOf = (client: ClientState): number => client.unreadBytes() + (client === next ? nextBytes : 0);
    const readers = [...this.#clients.values()].filter((client) => bytesOf(client) > 0);
    const disconnected: ClientState[] = [];
    for (const client of readers.sort((left, right) => bytesOf(right) - bytesOf(left))) {
      if (total <= bytesMax) break;
      total -= bytesOf(client) + this.leftMessageBytes;
      client.disconnectSlowReader();
      total += this.leftMessageBytes;
      disconnected.push(client);
    }
    return disconnected;
  }
}

export function readKeyCount({ action, keys }: Command): number {
  return action.type === 'read' ? keys.length : 0;
}

/** The most that reads of this many keys can copy into their replies: a short value for each key. Single reads outside of transactions are too short to count. */
export function copiedBytesMax(keys: number): number {
  return keys <= 1 ? 0 : Math.min(keys * (COMPACT_VALUE_BYTES_MAX + REPLY_BYTES_OVERHEAD), REPLY_BYTES_MAX);
}
