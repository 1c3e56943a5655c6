/**
 * How much a member may store (rule S17), and all else that follows from `limits.dataBytesMax`. If that is unset or 0, the limit follows the
 * volume and the compression. So does a chosen limit that the volume can't promise, up to its value.
 */
import {
  DATA_MEMORY_FRACTION,
  DATA_SHARE_OF_FILE_SYSTEM,
  dataBytesOfVolume,
  memoryBytesFor,
  mostDataBytesOf,
  sharesOf,
  PAGE_BYTES_PER_DATA_BYTE,
  STORED_SHARE,
  volumeBytesMin,
} from '../../api/sizing.ts';
import type { SiteAnswer } from '../../api/site-calls.ts';
import type { StateMachine } from '../../storage/keyspace/state-machine.ts';
import type { MemoryShares } from '../../base/memory/budget.ts';
import { MEMORY_BYTES_DEFAULT } from '../settings/limits.ts';
import type { NodeConfig } from '../settings/node-config.ts';
import { PAGE_BYTES } from '../../storage/pages/layout.ts';
import { UNLIMITED_BYTES } from '../../storage/keyspace/eviction/settings.ts';
import { CompressedLimit, dataBytesAt, storedBytesOf } from './compressed-limit.ts';
import type { Usage } from './compressed-limit.ts';

/** A limit that follows the free space changes in this many steps. They are rounded up, so the disk is full first. */
const STEPS = 128;

type Stored = Pick<StateMachine, 'dataBytes' | 'eviction'>;

/** Whether the state may exceed a cache's share of the memory. It has a `maxmemory`, or gets one with eviction (storage/keyspace/commands/executor.ts). */
export function keepsLimit({ eviction }: Stored): boolean {
  return !eviction.isEnabled || eviction.bytesMax > 0;
}

export class Capacity {
  readonly #config: NodeConfig;
  readonly #volumeBytes: number;
  #totalBytes = 0;
  #onVolumeBytes = 0;
  #compressed: { readonly state: StateMachine; readonly limit: CompressedLimit } | null = null;
  #currentState: () => StateMachine | undefined = () => undefined;
  #crowdedBytes: () => number = () => Infinity;

  /** @param volumeBytes at the start */
  constructor(config: NodeConfig, volumeBytes = 0) {
    this.#config = config;
    this.#volumeBytes = volumeBytes;
    this.measured(volumeBytes, volumeBytes, 0);
  }

  /**
   * The default limit of a cache. By default, it is what both the memory and the volume have room for. A member
   * that stores objects keeps the least default, because they would lose three times as much of the volume.
   */
  get baseBytes(): number {
    return this.#chosenBytes || this.#defaultBaseBytes;
  }

  get #defaultBaseBytes(): number {
    const { memoryLimitBytes, s3Port, chunkPort } = this.#config;
    const leastBytes = Math.floor(DATA_MEMORY_FRACTION * (memoryLimitBytes ?? MEMORY_BYTES_DEFAULT));
    if (!memoryLimitBytes || (s3Port ?? chunkPort) !== undefined) return leastBytes;
    return Math.max(leastBytes, Math.min(mostDataBytesOf(memoryLimitBytes), dataBytesOfVolume(this.#volumeBytes)));
  }

  /** Without a memory limit, they are planned so that all data can be cached. */
  get memoryShares(): MemoryShares {
    const { memoryLimitBytes, machineBytes = Infinity } = this.#config;
    const wantedBytes = Math.max(MEMORY_BYTES_DEFAULT, memoryBytesFor(this.baseBytes));
    return sharesOf(memoryLimitBytes ?? Math.min(machineBytes, wantedBytes), this.baseBytes);
  }

  /** @param spareBytes what further pages may take. Objects and other programs may have taken the rest */
  measured(totalBytes: number, spareBytes: number, dataBytes: number, mayFall = true): void {
    this.#totalBytes = totalBytes;
    const mostBytes = DATA_SHARE_OF_FILE_SYSTEM * totalBytes;
    const share = (dataBytes + Math.max(0, spareBytes) / PAGE_BYTES_PER_DATA_BYTE) / Math.max(1, mostBytes);
    const bytes = Math.floor(mostBytes * Math.min(1, Math.ceil(share * STEPS) / STEPS));
    this.#onVolumeBytes = mayFall ? bytes : Math.max(bytes, this.#onVolumeBytes);
  }

  /** Like `measured`, and also follows the compression of this state. */
  measuredWith(state: StateMachine, totalBytes: number, spareBytes: number): void {
    // Garbage has already left `dataBytes`, but still has its pages.
    const mayFall = state.pages.garbage.count === 0;
    this.measured(totalBytes, spareBytes, state.dataBytes, mayFall);
    if (this.#compressed?.state !== state) this.#compressed = { state, limit: new CompressedLimit(state.dataBytes) };
    this.#compressed.limit.measured(this.#usageOf(state, spareBytes), state.eviction.isEnabled, mayFall);
  }

  /** A state that was just opened or received needs a limit before the next measurement. Otherwise a cache would evict most of it. */
  watch(currentState: () => StateMachine | undefined): void {
    this.#currentState = currentState;
  }

  /** See `CrowdedCache`. */
  followCrowding(crowdedBytes: () => number): void {
    this.#crowdedBytes = crowdedBytes;
  }

  /** The highest `maxmemory`, which is also the limit without eviction. */
  get ceilingBytes(): number {
    if (this.#promisedBytes > 0) return this.#chosenBytes;
    return Math.min(this.#chosenBytes || Infinity, Math.max(this.#defaultBaseBytes, this.#onVolumeBytes, this.#compressedBytes));
  }

  /** Like `ceilingBytes`, but lower while a cache has to make room on a disk. */
  get allowedBytes(): number {
    return Math.min(this.ceilingBytes, this.#crowdedBytes());
  }

  /** The limit of a cache without a `maxmemory`. */
  get evictionBytes(): number {
    return this.#config.limits.dataBytesMax === 0 ? this.ceilingBytes : this.baseBytes;
  }

  /** The limit that is in force. */
  limitOf({ eviction }: Stored): number {
    return eviction.limit(this.allowedBytes, this.evictionBytes);
  }

  /** Whether a larger volume would raise it. */
  followsVolume({ eviction }: Stored): boolean {
    const isDefault = eviction.bytesMax === 0 && (!eviction.isEnabled || this.#config.limits.dataBytesMax !== undefined);
    return this.ceilingBytes !== this.#chosenBytes && (isDefault || eviction.bytesMax === UNLIMITED_BYTES);
  }

  /** For data whose settings are not known yet. A cache would evict what exceeds it. */
  get incomingBytesMax(): number {
    return this.#isCacheInMemory ? this.baseBytes : this.ceilingBytes;
  }

  /** What a standby accepts. The data of the primary brings its own settings for eviction, so the link decides whether it is a cache. */
  get following(): Pick<SiteAnswer, 'dataBytesMax' | 'storedBytesMax' | 'cacheBytesMax' | 'chosenBytesMax'> {
    if (this.#promisedBytes > 0) return { dataBytesMax: this.#chosenBytes, storedBytesMax: 0 };
    return {
      dataBytesMax: this.ceilingBytes,
      storedBytesMax: Math.floor(STORED_SHARE.incoming * this.#totalBytes),
      cacheBytesMax: this.#isCacheInMemory ? this.baseBytes : undefined,
      chosenBytesMax: this.#chosenBytes || undefined,
    };
  }

  /** A restore may bring its own `maxmemory`, so it is received up to these limits. `restoredBytesMax` decides in the end. */
  get restoring(): { readonly dataBytesMax: number; readonly followsVolume: boolean } {
    return { dataBytesMax: this.ceilingBytes, followsVolume: this.#promisedBytes === 0 };
  }

  /** A cache would evict the rest. */
  restoredBytesMax(state: Stored): number {
    return this.#chosenBytes || (this.#isCacheInMemory && !keepsLimit(state) ? this.baseBytes : Infinity);
  }

  /** The free space that objects leave: for the log and the changed pages, and for the data that a chosen limit promises. */
  reserveBytes(state: Stored | undefined): number {
    const { limits } = this.#config;
    if (!state) return volumeBytesMin(this.baseBytes);
    const changingBytes = Math.min(state.dataBytes, this.baseBytes, limits.cacheBytesMax);
    return volumeBytesMin(Math.max(changingBytes, this.#promisedBytes - state.dataBytes));
  }

  /** 0 if there is none. */
  get #chosenBytes(): number {
    return this.#config.limits.dataBytesMax ?? 0;
  }

  /** The chosen limit, if the volume holds that much however badly it compresses; otherwise 0. */
  get #promisedBytes(): number {
    const certainBytes = Math.max(this.#defaultBaseBytes, DATA_SHARE_OF_FILE_SYSTEM * (this.#totalBytes || Infinity));
    return this.#chosenBytes <= certainBytes ? this.#chosenBytes : 0;
  }

  get #isCacheInMemory(): boolean {
    const { eviction, limits } = this.#config;
    return (eviction?.policy ?? 'noeviction') !== 'noeviction' && limits.dataBytesMax === undefined;
  }

  get #compressedBytes(): number {
    const state = this.#currentState();
    if (!state || state === this.#compressed?.state) return this.#compressed?.limit.bytes ?? 0;
    return Math.max(state.dataBytes, dataBytesAt(STORED_SHARE.full, this.#usageOf(state, this.#totalBytes)));
  }

  #usageOf(state: StateMachine, spareBytes: number): Usage {
    const storedBytes = storedBytesOf(state);
    const outdatedBytes = state.pages.counts.own * PAGE_BYTES - storedBytes;
    return { totalBytes: this.#totalBytes, spareBytes: spareBytes + outdatedBytes, dataBytes: state.dataBytes, storedBytes };
  }
}
