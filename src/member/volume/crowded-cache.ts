/**
 * A cache evicts before a disk is full, whatever its limit says (rule S17). That limit counts uncompressed bytes, and can't follow at once
 * when new values compress worse than the evicted ones, or when objects take the space.
 */
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { storedBytesOf } from './compressed-limit.ts';
import type { Replica } from '../replica/replica.ts';
import type { VolumeAccount } from './account.ts';
import type { PeerVolumes } from './peer-volumes.ts';

/** With less spare space than this many reserves, a cache stops growing, and then it shrinks. Below one, the disk is full. */
const RESERVES = { stopping: 2, shrinking: 1.5 } as const;
/** Checkpoints and reads change the spare space by less than this share of the reserve. */
const NOISE_SHARE = 1 / 16;

export class CrowdedCache {
  /** The limit for data until the next tick; Infinity if the disks have room, or if eviction wouldn't help. */
  limitBytes = Infinity;
  readonly #replica: Replica;
  readonly #account: VolumeAccount;
  readonly #peers: PeerVolumes;
  /** The most since this member began to evict. Unless a disk is full, it only wins back what was lost, so choosing a policy evicts nothing. */
  #mostSpareBytes = 0;

  constructor(replica: Replica, account: VolumeAccount, peers: PeerVolumes) {
    [this.#replica, this.#account, this.#peers] = [replica, account, peers];
  }

  /** Whether writes may use a part of the reserve, because each of them evicts as much. */
  get paysForWrites(): boolean {
    return this.limitBytes < Infinity && this.#account.spareBytes > this.#account.reserveBytes / 2;
  }

  onTick(): void {
    const { status, state, appliedIndex } = this.#replica;
    // The entries of earlier leaders add data without evicting, so a limit from before them would be too low.
    const evicts = state.eviction.isEnabled && status.role === 'leader' && this.#replica.termAt(appliedIndex) === status.term;
    const spareBytes = evicts ? Math.min(this.#account.spareBytes, this.#peers.spareBytes) : 0;
    this.#mostSpareBytes = evicts ? Math.max(this.#mostSpareBytes, spareBytes) : 0;
    const isCrowded = evicts && spareBytes < RESERVES.stopping * this.#account.reserveBytes && !this.#account.isOverdrawn;
    this.limitBytes = isCrowded ? this.#limitWith(spareBytes) : Infinity;
  }

  #limitWith(spareBytes: number): number {
    const { state } = this.#replica;
    const { reserveBytes, isFull } = this.#account;
    const { dataBytes, evictableBytes } = state;
    if (evictableBytes <= reserveBytes - spareBytes) return Infinity;
    const storedBytes = storedBytesOf(state);
    // What was evicted may still have its pages. That must not cost further keys.
    const outdatedBytes = state.pages.garbage.count > 0 ? Infinity : state.pages.counts.own * PAGE_BYTES - storedBytes;
    const formerBytes = isFull || this.#peers.fullMember !== null ? Infinity : this.#mostSpareBytes - NOISE_SHARE * reserveBytes;
    const missingBytes = Math.max(0, Math.min(RESERVES.shrinking * reserveBytes, formerBytes) - spareBytes - outdatedBytes);
    const ratio = Math.max(1, dataBytes / Math.max(1, storedBytes));
    // Beside durable keys, it keeps room for some writes of its own until the disk is full.
    const leastBytes = dataBytes - evictableBytes + Math.max(reserveBytes / 4, spareBytes - reserveBytes);
    return Math.floor(Math.max(leastBytes, dataBytes - ratio * missingBytes));
  }
}
