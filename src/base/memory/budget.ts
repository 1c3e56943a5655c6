/**
 * The memory of one member (rule S17). Apart from the runtime, it has two shares: the limit for data, and a pool for everything else that
 * can grow. Whatever needs memory asks here first, and counts what it holds. The pool may borrow what the data doesn't use.
 */
import type { Clock } from '../clock.ts';
import { Claims } from './claims.ts';
import { Holders } from './holders.ts';

/**
 * - `log`: entries in memory.
 * - `requests`: commands and calls from their first byte until their outcome.
 * - `replies`: output that a client or another member hasn't taken yet.
 * - `connections`: sockets, and what they subscribe to, watch or cache.
 * - `reserved`: what requests will need when they run.
 */
export const MEMORY_PARTS = ['log', 'requests', 'replies', 'connections', 'reserved'] as const;
export type MemoryPart = (typeof MEMORY_PARTS)[number];

export interface MemoryShares {
  readonly dataBytesMax: number;
  readonly poolBytes: number;
}

export type MemoryReport = MemoryShares & Readonly<Record<MemoryPart | 'data' | 'copies' | 'free', number>>;

/** Of the data's share. */
const LEAST_CACHE_SHARE = 1 / 4;

/** A request is also copied into the data and into the log. */
export const COPIES_PER_REQUEST = 2;

/** With less of the pool free, each connection runs one command at a time. */
const SHORT_SHARE = 1 / 4;
const LAST_SHARE = 1 / 8;
const MARGIN_SHARE = 1 / 6;
const KEPT_FREE_SHARE = 1 / 3;
/** One command may always use this share for its work and its reply, because commands run one after the other. */
const COMMAND_SHARE = 1 / 3;

export class MemoryBudget implements MemoryShares {
  readonly dataBytesMax: number;
  readonly poolBytes: number;
  readonly claims: Claims;
  readonly holders: Holders;
  /** What the data needs of its share. The cache gives back all that it has beyond that when the pool needs it. */
  dataBytes = 0;
  /** The size of the cache now. */
  cacheBytes = 0;
  /**
   * Memory that the process has never used, or has returned. Only that can be borrowed: the gaps of deleted data fit no long buffer.
   * Negative if gaps have taken more than was planned for them. The pool shrinks by twice as much.
   */
  untouchedBytes = Infinity;
  /** Whether the process has also taken half of the room that is left for garbage. */
  isNearLimit = false;
  /** The least that another member could spare for a write. It has to apply each one, too. */
  othersSpareBytes = Infinity;
  /** How fast clients may write until the transfers of all members fit into their memory again. */
  writeBytesPerSecondMax = Infinity;
  /** The requests that are running. Ending their connections would free none of that. */
  runningBytes = 0;
  readonly #parts: Record<MemoryPart, number> = { log: 0, requests: 0, replies: 0, connections: 0, reserved: 0 };
  #heldBytes = 0;

  constructor({ dataBytesMax, poolBytes }: MemoryShares, clock: Clock) {
    this.dataBytesMax = dataBytesMax;
    this.poolBytes = poolBytes;
    this.claims = new Claims(this, clock);
    this.holders = new Holders(this, clock);
  }

  /** For a server that belongs to no member. */
  static unlimited(clock: Clock): MemoryBudget {
    return new MemoryBudget({ dataBytesMax: 0, poolBytes: Number.MAX_SAFE_INTEGER }, clock);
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

  /** All that the data leaves. Data above a limit that was lowered doesn't take the pool away. */
  get capacityBytes(): number {
    return Math.max(this.poolBytes / 2, this.poolBytes + this.dataBytesMax - this.dataBytes);
  }

  /** The size that the cache may have now. It gives up the data's share only if the process needs more than was planned. */
  get cacheBytesMax(): number {
    const leftBytes = this.dataBytesMax + (1 - LAST_SHARE) * this.poolBytes - this.#heldBytes;
    const bytes = Math.min(Math.max(this.dataBytes, leftBytes), this.cacheBytes + this.untouchedBytes);
    return Math.max(LEAST_CACHE_SHARE * this.dataBytesMax, bytes);
  }

  /** The same as `untouchedBytes`, once the cache has shrunk as far as it would. */
  get #obtainableBytes(): number {
    return this.untouchedBytes + Math.max(0, this.cacheBytes - this.dataBytes);
  }

  /** The capacity, as far as the process really has it. */
  get usableBytes(): number {
    const [{ poolBytes }, untouchedBytes] = [this, this.#obtainableBytes];
    // Gaps take shorter buffers, so half of the pool stays until the process is about to reach its limit.
    const leastBytes = Math.max(LAST_SHARE * poolBytes, poolBytes / 2 + Math.min(0, 2 * untouchedBytes + poolBytes));
    return Math.max(leastBytes, this.capacityBytes + Math.min(0, 2 * untouchedBytes));
  }

  /** 1, unless the process is about to reach its limit. Then it falls to a quarter, and so does what clients and the log may always keep. */
  get keptShare(): number {
    return Math.min(1, (2 * this.usableBytes) / this.poolBytes);
  }

  /** What may still be taken; negative if the budget is overdrawn. */
  get freeBytes(): number {
    const borrowed = this.#obtainableBytes - this.#parts.requests - this.#parts.reserved;
    return Math.min(this.usableBytes - this.#heldBytes, Math.max(this.poolBytes - this.#heldBytes, borrowed));
  }

  get isShort(): boolean {
    return this.freeBytes < SHORT_SHARE * this.poolBytes;
  }

  /** The capacity ends with two such margins: for what grows without asking while it is slowed, and until it is ended (holders.ts). */
  get marginBytes(): number {
    return MARGIN_SHARE * Math.min(this.poolBytes, this.usableBytes);
  }

  /** How far the memory in use reaches into the margins; negative if it doesn't. */
  get excessBytes(): number {
    return this.#heldBytes - this.#parts.reserved - this.usableBytes + 2 * this.marginBytes;
  }

  /** What this member could spare for one request if that waited for all others to end. */
  get spareBytes(): number {
    const { connections } = this.#parts;
    return Math.max(0, Math.min(this.usableBytes - connections, Math.max(this.poolBytes - connections, this.#obtainableBytes)));
  }

  /** What the command that runs now may use for its work, its changes and its reply. */
  get commandBytes(): number {
    return Math.max(COMMAND_SHARE * Math.min(this.poolBytes, this.usableBytes), Math.min(this.freeBytes, this.othersSpareBytes));
  }

  /** For memory that a client keeps as long as it likes. Passing shortages don't count, but the log and requests always keep a share. */
  hasRoomToKeep(bytes: number): boolean {
    return this.#parts.connections + bytes <= this.capacityBytes - KEPT_FREE_SHARE * this.poolBytes;
  }

  report(): MemoryReport {
    const { dataBytesMax, poolBytes, dataBytes } = this;
    const parts = { ...this.#parts };
    for (const part of MEMORY_PARTS) parts[part] = Math.ceil(parts[part]);
    // Replaced data is kept on disk, so `copies` only remains for those who read it.
    return { dataBytesMax, poolBytes, data: dataBytes, ...parts, copies: 0, free: Math.floor(Math.max(0, this.freeBytes)) };
  }
}
