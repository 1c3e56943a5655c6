/**
 * How much a member may store (rule S17), and all else that follows from `limits.dataBytesMax`. Unless that is set, the limit follows the volume
 * from feature level 4 on.
 */
import {
  DATA_MEMORY_FRACTION,
  DATA_SHARE_OF_FILE_SYSTEM,
  dataBytesOfVolume,
  memoryBytesFor,
  mostDataBytesOf,
  sharesOf,
  PAGE_BYTES_PER_DATA_BYTE,
  VOLUME_LEVEL,
  volumeBytesMin,
} from '../api/sizing.ts';
import { FEATURE_LEVEL_MAX } from '../base/build.ts';
import type { StateMachine } from '../store/state-machine.ts';
import type { MemoryShares } from '../base/memory/budget.ts';
import { MEMORY_BYTES_DEFAULT } from './limits.ts';
import type { NodeConfig } from './node-config.ts';

/** A limit that follows the free space changes in this many steps. They are rounded up, so the disk is full first. */
const STEPS = 128;

type Stored = Pick<StateMachine, 'featureLevel' | 'dataBytes' | 'eviction'>;

export class Capacity {
  readonly #config: NodeConfig;
  readonly #volumeBytes: number;
  #onVolumeBytes = 0;

  /** @param volumeBytes at the start */
  constructor(config: NodeConfig, volumeBytes = 0) {
    this.#config = config;
    this.#volumeBytes = volumeBytes;
    this.measured(volumeBytes, volumeBytes, 0);
  }

  /**
   * The limit of a cache, and of all data below feature level 4. By default, it is what both the memory and the volume have room for. A member
   * that stores objects keeps the least default, because they would lose three times as much of the volume.
   */
  get baseBytes(): number {
    const { limits, memoryLimitBytes, s3Port, chunkPort } = this.#config;
    if (limits.dataBytesMax !== undefined) return limits.dataBytesMax;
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
    const mostBytes = DATA_SHARE_OF_FILE_SYSTEM * totalBytes;
    const share = (dataBytes + Math.max(0, spareBytes) / PAGE_BYTES_PER_DATA_BYTE) / Math.max(1, mostBytes);
    const bytes = Math.floor(mostBytes * Math.min(1, Math.ceil(share * STEPS) / STEPS));
    this.#onVolumeBytes = mayFall ? bytes : Math.max(bytes, this.#onVolumeBytes);
  }

  /** The highest `maxmemory`, which is also the limit without eviction. */
  ceilingAt(featureLevel: number): number {
    return Math.max(this.baseBytes, this.#usesVolumeAt(featureLevel) ? this.#onVolumeBytes : 0);
  }

  /** The limit that is in force. */
  limitOf({ featureLevel, eviction }: Stored): number {
    return eviction.limit(this.ceilingAt(featureLevel), this.baseBytes);
  }

  /** Whether a larger volume would raise it. */
  followsVolume({ featureLevel, eviction }: Stored): boolean {
    return this.#usesVolumeAt(featureLevel) && !eviction.isEnabled && eviction.bytesMax === 0;
  }

  /** For the data of a restore or of another site, which brings its own feature level. A cache would evict what exceeds it. */
  get incomingBytesMax(): number {
    const { eviction } = this.#config;
    return (eviction?.policy ?? 'noeviction') === 'noeviction' ? this.ceilingAt(FEATURE_LEVEL_MAX) : this.baseBytes;
  }

  /** The free space that objects leave: for the log and the changed pages, and for the data that a chosen limit promises. */
  reserveBytes(state: Stored | undefined): number {
    const { limits } = this.#config;
    if (!state || state.featureLevel < VOLUME_LEVEL) return volumeBytesMin(this.baseBytes);
    const changingBytes = Math.min(state.dataBytes, this.baseBytes, limits.cacheBytesMax);
    return volumeBytesMin(Math.max(changingBytes, (limits.dataBytesMax ?? 0) - state.dataBytes));
  }

  #usesVolumeAt(featureLevel: number): boolean {
    return this.#config.limits.dataBytesMax === undefined && featureLevel >= VOLUME_LEVEL;
  }
}
