/**
 * The only authority for the memory of a member (rule S17). Apart from the runtime, it has two shares: one for the cache, and a pool for
 * everything else that can grow. Whatever needs memory asks here first, and counts what it holds. The pool may borrow what the cache
 * doesn't need, and a single write also most of the rest.
 */
import type { Clock } from '../clock.ts';
import { Claims } from './claims.ts';
import { Holders } from './holders.ts';
import { ReplyRoom } from './reply-room.ts';

/**
 * - `log`: entries in memory.
 * - `requests`: commands and calls from their first byte until their outcome.
 * - `replies`: output that a client or another member hasn't taken yet.
 * - `connections`: sockets, and what they subscribe to, watch or cache.
 * - `reserved`: what requests will need when they run.
 */
export const MEMORY_PARTS = ['log', 'requests', 'replies', 'connections', 'reserved'] as const;
export type MemoryPart = (typeof MEMORY_PARTS)[number];

/** While memory is `short`, whatever can wait does. When it is `critical`, the largest holders are ended. */
export type MemoryState = 'normal' | 'short' | 'critical';

export interface MemoryShares {
  readonly cacheShareBytes: number;
  readonly poolBytes: number;
}

/** For the status, where the cache has the name `data`. */
export type MemoryReport = Readonly<Record<MemoryPart | 'dataBytesMax' | 'poolBytes' | 'data' | 'copies' | 'free', number>>;

/** What the kernel charges (system/memory-meter.ts). */
export interface Measurement {
  /** How far the process may still grow; negative if it has to shrink. */
  readonly headroomBytes: number;
  readonly socketBytes: number;
}

/** A request is also copied into the data and into the log. */
export const COPIES_PER_REQUEST = 2;

/** Memory is short with less than this share of the pool free. The cache and the pool never shrink below this part of their shares. */
const LEAST_SHARE = 1 / 4;
/** The running command and the unread replies may each always use this share of the pool, and connections leave it free. */
const GRANTED_SHARE = 1 / 3;

export class MemoryBudget implements MemoryShares {
  readonly claims: Claims;
  readonly replies: ReplyRoom;
  readonly holders = new Holders();
  /** They follow the memory limit. */
  shares: MemoryShares;
  measured: Measurement = { headroomBytes: Infinity, socketBytes: 0 };
  /** Whether the process is close to being killed. Unlike `measured`, this also changes within a turn, in which the cache can't shrink. */
  isNearLimit = false;
  /** The most for the pool, with what it borrows. Much of it may be on the heap, whose limit is fixed at the start. */
  heapBoundBytes = Infinity;
  /** What the cache needs to hold everything. */
  cacheableBytes = 0;
  /** The size of the cache now. */
  cacheBytes = 0;
  /** The least that another member could spare for a write. It has to apply each one, too. */
  othersSpareBytes = Infinity;
  /** The cache has shrunk to its least size, for a write that needs the memory (member/memory/memory-keeper.ts). */
  isCacheBorrowed = false;
  /** Whether the caches of the other members do the same for its entry. */
  doOthersLend = false;
  /** Whether another member has no room for the replies of woken clients. */
  areOthersCongested = false;
  /** The requests that are running. Ending their connections would free none of that. */
  runningBytes = 0;
  readonly #parts: Record<MemoryPart, number> = { log: 0, requests: 0, replies: 0, connections: 0, reserved: 0 };
  #heldBytes = 0;

  constructor(shares: MemoryShares, clock: Clock) {
    this.shares = shares;
    this.claims = new Claims(this, clock);
    this.replies = new ReplyRoom(this, clock);
  }

  /** For a server that belongs to no member. */
  static unlimited(clock: Clock): MemoryBudget {
    return new MemoryBudget({ cacheShareBytes: 0, poolBytes: Number.MAX_SAFE_INTEGER }, clock);
  }

  get cacheShareBytes(): number {
    return this.shares.cacheShareBytes;
  }

  get poolBytes(): number {
    return Math.min(this.shares.poolBytes, this.heapBoundBytes);
  }

  bytesOf(part: MemoryPart): number {
    return this.#parts[part];
  }

  /** @param bytes negative when they are given back */
  add(part: MemoryPart, bytes: number): void {
    this.#parts[part] += bytes;
    this.#heldBytes += bytes;
  }

  set(part: MemoryPart, bytes: number): void {
    this.add(part, bytes - this.#parts[part]);
  }

  /** Counts a request, and reserves room for its copies. */
  addRequest(bytes: number): void {
    this.runningBytes += bytes;
    this.#parts.requests += bytes;
    this.#parts.reserved += COPIES_PER_REQUEST * bytes;
    this.#heldBytes += (1 + COPIES_PER_REQUEST) * bytes;
  }

  /** What the cache doesn't need of its share. */
  get lentBytes(): number {
    return Math.max(0, this.cacheShareBytes - this.cacheableBytes);
  }

  /** The pool with what it may borrow. */
  get capacityBytes(): number {
    return Math.min(this.heapBoundBytes, this.poolBytes + this.lentBytes);
  }

  /** Whether `isCacheBorrowed` would give a write more memory. */
  get mayBorrowCache(): boolean {
    return !this.isCacheBorrowed && Math.max(this.cacheableBytes, this.cacheBytes) > LEAST_SHARE * this.cacheShareBytes;
  }

  /** What the cache gives up for that write, beyond what it doesn't need. */
  get #borrowedBytes(): number {
    const bytes = this.isCacheBorrowed ? (1 - LEAST_SHARE) * this.cacheShareBytes - this.lentBytes : 0;
    return Math.max(0, Math.min(bytes, this.heapBoundBytes - this.capacityBytes));
  }

  /** The size that the cache may have now. It gives up its share only for such a write, or if the process needs more than was planned. */
  get cacheBytesMax(): number {
    if (this.isCacheBorrowed) return LEAST_SHARE * this.cacheShareBytes;
    const plannedBytes = Math.max(
      this.cacheShareBytes - this.lentBytes,
      this.cacheShareBytes + this.shares.poolBytes - this.#heldBytes,
    );
    return Math.max(LEAST_SHARE * this.cacheShareBytes, Math.min(plannedBytes, this.cacheBytes + this.measured.headroomBytes));
  }

  /** How far the process has to shrink after the cache has. A cache that fails to shrink must not hide that for long. */
  get overrunBytes(): number {
    const ofCache = Math.min(this.cacheBytes - LEAST_SHARE * this.cacheShareBytes, this.poolBytes / 2);
    return Math.max(0, -this.measured.headroomBytes - Math.max(0, ofCache));
  }

  /** What may still be taken; negative if the budget is overdrawn. */
  get freeBytes(): number {
    return (this.overrunBytes > 0 ? LEAST_SHARE * this.poolBytes : this.capacityBytes) - this.#heldBytes;
  }

  get state(): MemoryState {
    if (this.#excessBytes > 0) return 'critical';
    return this.isShort ? 'short' : 'normal';
  }

  /** Also while it is critical. */
  get isShort(): boolean {
    return this.freeBytes - this.measured.socketBytes <= LEAST_SHARE * this.poolBytes;
  }

  /** What clients have to give back. They don't pay for the log or for running requests, which shrink by themselves. */
  get #excessBytes(): number {
    const { requests, replies, connections } = this.#parts;
    const bytes = requests - this.runningBytes + replies + connections;
    const endableBytes = bytes + this.measured.socketBytes - LEAST_SHARE * this.poolBytes;
    return Math.max(bytes - this.capacityBytes, Math.min(this.overrunBytes, endableBytes));
  }

  /** Ends the largest holders if memory is critical. Call this regularly, and not while a command runs. */
  relieve(): void {
    if (this.#excessBytes <= 0) return;
    this.replies.count();
    const excessBytes = this.#excessBytes;
    if (excessBytes <= 0) return;
    // Some more, or the next piece of input would sort all clients again.
    const freedBytes = this.holders.endClients(excessBytes + this.poolBytes / 16, this.poolBytes / 8, this.overrunBytes > 0);
    this.measured = { ...this.measured, headroomBytes: this.measured.headroomBytes + Math.max(excessBytes, freedBytes) };
  }

  get grantedBytes(): number {
    return GRANTED_SHARE * this.poolBytes;
  }

  /** What this member could spare for one request if that waited for all others to end. */
  get spareBytes(): number {
    return Math.max(0, this.capacityBytes - this.#parts.connections - this.overrunBytes);
  }

  /** What the command that runs now may use for its work, its changes and its reply. The cache can't shrink meanwhile. */
  get commandBytes(): number {
    const besideCache = this.poolBytes + Math.max(0, this.cacheShareBytes - this.cacheBytes);
    const borrowedBytes = this.#borrowedBytes;
    // A member with less memory also has a smaller cache.
    const onOthers = this.othersSpareBytes * (this.doOthersLend ? 1 + borrowedBytes / this.capacityBytes : 1);
    return Math.max(this.grantedBytes, Math.min(this.freeBytes + borrowedBytes, besideCache, onOthers));
  }

  /** For memory that a client keeps as long as it likes. Passing shortages don't count. */
  hasRoomToKeep(bytes: number): boolean {
    return this.#parts.connections + bytes <= this.capacityBytes - this.grantedBytes;
  }

  report(): MemoryReport {
    const { cacheShareBytes, poolBytes, lentBytes } = this;
    const parts = { ...this.#parts };
    for (const part of MEMORY_PARTS) parts[part] = Math.ceil(parts[part]);
    // Replaced data is kept on disk, so `copies` only remains for those who read it.
    return {
      dataBytesMax: cacheShareBytes,
      poolBytes,
      data: cacheShareBytes - lentBytes,
      ...parts,
      copies: 0,
      free: Math.floor(Math.max(0, this.freeBytes)),
    };
  }
}
