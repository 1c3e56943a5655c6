/**
 * Limits the total size of unread replies across all clients, because a pod that exceeds its memory limit is killed. Reads with long
 * replies wait until others have been read (reads.ts), and so do commands with many keys. If that takes too long, the clients
 * with the most unread bytes are disconnected.
 */
import type { Command } from '../../store/command.ts';
import { COMPACT_VALUE_BYTES_MAX, LONG_ARGUMENT_BYTES_MIN, REPLY_BYTES_MAX, REPLY_BYTES_OVERHEAD } from '../../store/limits.ts';
import type { Clock } from '../../base/clock.ts';
import type { Reply } from '../../base/reply.ts';
import type { ClientState } from './client-state.ts';

/** Shorter replies never wait. They add up slowly, so `check` is enough for them. */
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

interface Waiting {
  /** It may proceed once the total is not above this. */
  readonly totalMax: number;
  readonly proceed: () => void;
}

export class UnreadReplies {
  readonly #clients: ReadonlyMap<number, ClientState>;
  readonly #clock: Clock;
  readonly #bytesMax: number;
  /** A read with a long reply may start while the total is not above this. Its elements are copied, then encoded. */
  readonly #longReplyTotalMax: number;
  readonly #waiting: Waiting[] = [];
  /** What the open commands may still copy. */
  #reservedBytes = 0;
  /** At least the current total, except for short replies since the last count. Counting all clients for each command would be slow. */
  #totalMax = 0;
  #isFull = false;
  #checkedAtMs = 0;
  #totalBefore = 0;
  /** How long the queue has been stuck: since the last reply could proceed, and since clients last read anything. */
  #waitedMs = 0;
  #stalledMs = 0;

  constructor(clients: ReadonlyMap<number, ClientState>, clock: Clock, bytesMax: number) {
    this.#clients = clients;
    this.#clock = clock;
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
    const fits = this.#totalMax <= totalMax || this.#total() <= totalMax;
    const totalAfter = this.#bytesMax * AFTER_MESSAGES_FRACTION + this.#reservedBytes;
    if (!fits && this.#disconnectMostUnread(totalAfter, client, bytes).includes(client)) return false;
    this.#totalMax += bytes;
    return true;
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
    let total = this.#reservedBytes;
    for (const client of this.#clients.values()) total += client.unreadBytes();
    this.#totalMax = total;
    return total;
  }

  /** @param next a client that is about to get a reply of `nextBytes` */
  #disconnectMostUnread(bytesMax: number, next: ClientState | null = null, nextBytes = 0): readonly ClientState[] {
    let total = this.#total() + nextBytes;
    const bytesOf = (client: ClientState): number => client.unreadBytes() + (client === next ? nextBytes : 0);
    const readers = [...this.#clients.values()].filter((client) => bytesOf(client) > 0);
    const disconnected: ClientState[] = [];
    for (const client of readers.sort((left, right) => bytesOf(right) - bytesOf(left))) {
      if (total <= bytesMax) break;
      total -= bytesOf(client);
      client.disconnectSlowReader();
      disconnected.push(client);
    }
    return disconnected;
  }
}

/**
 * Very long values are sent from the memory of the data. They only need their own if their key changes in the meantime, and
 * STALLED_CLIENT_MS limits for how long. A share of them counts, so that later commands wait for them, and progress is noticed.
 */
const LONG_VALUE_SHARE = 1 / 16;

/** The very long values in the replies that one client hasn't read. */
export class UnreadValues {
  #bytes = 0;

  /** Call this for a reply that has been added to the output. @param bytes its size */
  add(reply: Reply, bytes: number): void {
    if (bytes > LONG_ARGUMENT_BYTES_MIN) this.#bytes += longValueBytes(reply);
  }

  get uncountedBytes(): number {
    return Math.floor(this.#bytes * (1 - LONG_VALUE_SHARE));
  }

  /** How much counts of all that the client hasn't read. */
  countOf(unreadBytes: number): number {
    if (this.#bytes === 0) return unreadBytes;
    this.#bytes = Math.min(this.#bytes, unreadBytes);
    return discounted(unreadBytes, this.#bytes);
  }
}

/** How much of a reply counts. @param bytes its size */
export function countedBytes(reply: Reply, bytes: number): number {
  return bytes > LONG_ARGUMENT_BYTES_MIN ? discounted(bytes, longValueBytes(reply)) : bytes;
}

function discounted(bytes: number, longBytes: number): number {
  return bytes - Math.floor(longBytes * (1 - LONG_VALUE_SHARE));
}

function longValueBytes(reply: Reply): number {
  if (reply.type === 'bulk') return reply.bytes.length > LONG_ARGUMENT_BYTES_MIN ? reply.bytes.length : 0;
  const parts = 'items' in reply ? reply.items : 'entries' in reply ? reply.entries.flat() : [];
  return parts.reduce((sum, part) => sum + longValueBytes(part), 0);
}

export function readKeyCount({ action, keys }: Command): number {
  return action.type === 'read' ? keys.length : 0;
}

/** The most that reads of this many keys can copy into their replies: a short value for each key. Single reads outside of transactions are too short to count. */
export function copiedBytesMax(keys: number): number {
  return keys <= 1 ? 0 : Math.min(keys * (COMPACT_VALUE_BYTES_MAX + REPLY_BYTES_OVERHEAD), REPLY_BYTES_MAX);
}
