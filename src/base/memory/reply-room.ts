/**
 * The budget's room for replies that clients haven't read, on all ports (rule S17). Long replies wait for their turn. If nobody reads
 * meanwhile, or a reply that can't wait doesn't fit, the clients with the most unread bytes are ended.
 */
import type { Clock } from '../clock.ts';
import type { MemoryBudget } from './budget.ts';
import { endLargest } from './holders.ts';

/** Shorter replies only wait near the limit. They are counted whenever they have added up to this much. */
export const LONG_REPLY_BYTES = 1024 * 1024;
/** What each client may have unread even then. */
export const SHORT_REPLY_BYTES = 16 * 1024;
/** Long replies wait above this share of the room, because their length is unknown, and they are copied. Others wait above the second. */
const CROWDED_SHARE = 1 / 8;
const FULL_SHARE = 2 / 3;
/** How often the server calls `check`. */
export const UNREAD_CHECK_MS = 100;
/** How long replies wait while clients read nothing, and while they read slowly. */
export const UNREAD_STALL_MS = 1000;
const WAIT_MS_MAX = 10_000;

export interface Reader {
  unreadBytes(): number;
  /** Sends now what would leave at the end of the turn. */
  flush?(): void;
  disconnectSlowReader(): void;
}

interface Waiting {
  /** The most that may be unread when it proceeds. */
  readonly unreadMax: () => number;
  readonly stallMsMax: number;
  readonly proceed: () => void;
}

export class ReplyRoom {
  /** `limits.unreadBytesMax` */
  configuredBytes = Infinity;
  /** What readers share, as far as none of them counts it. */
  leftMessageBytes = 0;
  readonly readers = new Set<Reader>();
  readonly #budget: MemoryBudget;
  readonly #clock: Clock;
  readonly #waiting: Waiting[] = [];
  /** They wait apart, because a write may keep a reservation for which the others wait. */
  readonly #writes: Waiting[] = [];
  /** The room that is kept for the replies of running writes. */
  #grantedBytes = 0;
  #connections = 0;
  #hasRefused = false;
  #countedBytes = 0;
  /** Since the last count. Counting all readers for each reply would be slow. */
  #addedBytes = 0;
  /** What the open commands may still copy. */
  #reservedBytes = 0;
  /** The last check, and for how long no reply had proceeded and no client had read by then. */
  #checked = { atMs: 0, bytes: 0, waitedMs: 0, stalledMs: 0 };

  constructor(budget: MemoryBudget, clock: Clock) {
    this.#budget = budget;
    this.#clock = clock;
  }

  get #bytesMax(): number {
    const budget = this.#budget;
    const freeBytes = this.#countedBytes + budget.freeBytes + budget.bytesOf('reserved');
    return Math.min(this.configuredBytes, Math.max(budget.grantedBytes, freeBytes));
  }

  /** The most that may be unread when a reply of this length begins. */
  #unreadMaxBefore(bytes: number): number {
    return (bytes < LONG_REPLY_BYTES ? this.#bytesMax - bytes : CROWDED_SHARE * this.#bytesMax) - this.#reservedBytes;
  }

  /** The same if that length is known. */
  #unreadMaxBeside(bytes: number): number {
    return Math.max(CROWDED_SHARE * this.#bytesMax, this.#bytesMax / 2 - bytes);
  }

  count(): number {
    let bytes = 0;
    for (const reader of this.readers) bytes += reader.unreadBytes();
    bytes += this.leftMessageBytes;
    this.#budget.add('replies', bytes - this.#countedBytes);
    this.#addedBytes = 0;
    return (this.#countedBytes = bytes);
  }

  /** Whether others have to be read before a reply of this length begins. */
  mustWait(bytes: number): boolean {
    if (bytes === 0) return false;
    return (bytes >= LONG_REPLY_BYTES && this.#waiting.length > 0) || this.#countedBytes > this.#unreadMaxBefore(bytes);
  }

  get isCrowded(): boolean {
    return this.mustWait(Infinity);
  }

  /** Whether clients that a write has woken should wait. Their replies could otherwise pile up here, or in the kernel. */
  get isCongested(): boolean {
    return this.#countedBytes > CROWDED_SHARE * this.#bytesMax || this.#budget.measured.socketBytes > this.#bytesMax;
  }

  /** Calls `proceed` once a reply of this length may begin, which is usually now. */
  beforeCopies(bytes: number, proceed: () => void): void {
    if (this.#waiting.length === 0 && this.mustWait(bytes)) this.count();
    if (this.mustWait(bytes))
      this.#waiting.push({ unreadMax: () => this.#unreadMaxBefore(bytes), stallMsMax: UNREAD_STALL_MS, proceed });
    else proceed();
  }

  /** The same for a reply of any length. */
  whenRoom(proceed: () => void): void {
    this.beforeCopies(Infinity, proceed);
  }

  /** Numbers the connections that may ask for a grant. */
  nextConnection(): number {
    return (this.#connections = (this.#connections + 1) >>> 0);
  }

  /** For a write whose reply has about this length. Call `release` when the reader has got it. */
  grant(bytes: number, proceed: (release: () => void) => void): void {
    const release = (): void => {
      this.#grantedBytes -= bytes;
      this.proceed();
    };
    this.#writes.push({
      unreadMax: () => this.#unreadMaxBeside(bytes) - this.#grantedBytes,
      stallMsMax: UNREAD_STALL_MS,
      proceed: () => {
        this.#grantedBytes += bytes;
        proceed(release);
      },
    });
    if (this.#writes.length === 1) this.proceed();
  }

  /** Call this when the command starts, and `release` when its reply is available. */
  reserve(bytes: number): void {
    this.#reservedBytes += bytes;
  }

  release(bytes: number): void {
    this.#reservedBytes -= bytes;
  }

  /** The longest reply that a reader with this much unread may get while long ones wait. */
  shortReplyBytesBeside(unreadBytes: number): number {
    const isFull = this.#countedBytes > (this.#budget.isNearLimit ? CROWDED_SHARE : FULL_SHARE) * this.#bytesMax;
    return isFull ? Math.max(0, SHORT_REPLY_BYTES - unreadBytes) : LONG_REPLY_BYTES;
  }

  /** Whether a reply of a known length fits now. If not, room is made as if it waited, because its client will ask again. */
  hasRoomFor(bytes: number): boolean {
    const unreadMax = (): number => this.#unreadMaxBeside(bytes);
    if (bytes <= SHORT_REPLY_BYTES || this.#countedBytes <= unreadMax()) return true;
    if (this.#hasRefused) return false;
    this.#hasRefused = this.count() > unreadMax();
    // With HTTP/2, progress only shows when a whole response has left.
    if (this.#hasRefused)
      this.#waiting.push({ unreadMax, stallMsMax: WAIT_MS_MAX / 2, proceed: () => (this.#hasRefused = false) });
    return !this.#hasRefused;
  }

  /** Call this after a reader has got more output. One turn can serve thousands of them. */
  onAdded(bytes: number): void {
    this.#addedBytes += bytes;
    if (this.#addedBytes >= LONG_REPLY_BYTES && this.count() - bytes > this.#bytesMax) this.#shrinkTo(this.#bytesMax);
  }

  /** For a reply that can't wait; a single one always fits. False if its own reader was ended. */
  makeRoom(reader: Reader, bytes: number): boolean {
    return this.count() === 0 || this.#shrinkTo(this.#bytesMax, reader, bytes);
  }

  /** The same for a message. One PUBLISH can reach thousands of clients, so this makes room for the next ones, too. */
  makeRoomForMessage(reader: Reader, bytes: number): boolean {
    if (this.#countedBytes + this.#addedBytes + bytes > this.#bytesMax) {
      for (const each of this.readers) each.flush?.();
      const bytesMax = (1 - CROWDED_SHARE) * this.#bytesMax;
      if (this.count() > 0 && !this.#shrinkTo(bytesMax, reader, bytes)) return false;
    }
    this.#addedBytes += bytes;
    return true;
  }

  /** Call this when a client has read its replies. */
  proceed(): void {
    // More granted writes would only wait in the leader's queue, and short ones behind them.
    while (this.#writes.length > 0 && this.#grantedBytes <= CROWDED_SHARE * this.#bytesMax && this.#startFirst(this.#writes));
    while (this.#startFirst(this.#waiting));
  }

  #startFirst(queue: Waiting[]): boolean {
    const [first] = queue;
    if (!first || this.count() > first.unreadMax()) return false;
    queue.shift();
    this.#checked.waitedMs = this.#checked.stalledMs = 0;
    first.proceed();
    return true;
  }

  check(): void {
    const [before, atMs, bytes] = [this.#checked, this.#clock.monotonicMs(), this.count()];
    // Time during which this process was too busy to send anything doesn't count: clients couldn't read.
    const passedMs = this.#waiting.length + this.#writes.length === 0 ? 0 : Math.min(atMs - before.atMs, 2 * UNREAD_CHECK_MS);
    const stalledMs = bytes < before.bytes ? 0 : before.stalledMs + passedMs;
    this.#checked = { atMs, bytes, stalledMs, waitedMs: before.waitedMs + passedMs };
    this.#shrinkTo(this.#bytesMax);
    this.proceed();
    const [write] = this.#writes;
    const first = write ?? this.#waiting[0];
    if (first && (this.#checked.stalledMs >= first.stallMsMax || this.#checked.waitedMs >= WAIT_MS_MAX))
      this.#shrinkTo(first.unreadMax() + (write ? this.#grantedBytes : this.#reservedBytes));
  }

  /** Call this after a count. False if that has ended `next`, which is about to get `nextBytes`. */
  #shrinkTo(bytesMax: number, next: Reader | null = null, nextBytes = 0): boolean {
    if (this.#countedBytes + nextBytes <= bytesMax) return true;
    const ownBytes = this.#countedBytes + nextBytes - this.leftMessageBytes;
    const holders = [...this.readers].map((reader) => ({
      reader,
      bytes: reader.unreadBytes() + (reader === next ? nextBytes : 0),
      end: () => reader.disconnectSlowReader(),
    }));
    const ended = endLargest(holders, (freedBytes) => ownBytes - freedBytes + this.leftMessageBytes <= bytesMax);
    this.count();
    return !ended.some(({ reader }) => reader === next);
  }
}
