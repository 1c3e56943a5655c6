/** How much a member may store (rule S17). From feature level 4 on, that follows its volume, unless `limits.dataBytesMax` is set. */
import { DATA_SHARE_OF_FILE_SYSTEM, PAGE_BYTES_PER_DATA_BYTE, VOLUME_LEVEL, volumeBytesMin } from '../api/sizing.ts';
import { FEATURE_LEVEL_MAX } from '../base/build.ts';
import type { StateMachine } from '../store/state-machine.ts';
import type { NodeConfig } from './node-config.ts';

/** A limit that follows the free space changes in this many steps. They are rounded up, so the disk is full first. */
const STEPS = 128;

type Stored = Pick<StateMachine, 'featureLevel' | 'dataBytes' | 'eviction'>;

export class Capacity {
  readonly #config: NodeConfig;
  #onVolumeBytes = 0;

  constructor(config: NodeConfig) {
    this.#config = config;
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
    return Math.max(this.#config.limits.dataBytesMax, this.#usesVolumeAt(featureLevel) ? this.#onVolumeBytes : 0);
  }

  /** The limit that is in force. */
  limitOf({ featureLevel, eviction }: Stored): number {
    return eviction.limit(this.ceilingAt(featureLevel), this.#config.limits.dataBytesMax);
  }

  /** Whether a larger volume would raise it. */
  followsVolume({ featureLevel, eviction }: Stored): boolean {
    return this.#usesVolumeAt(featureLevel) && !eviction.isEnabled && eviction.bytesMax === 0;
  }

  /** For the data of a restore or of another site, which brings its own feature level. A cache would evict what exceeds it. */
  get incomingBytesMax(): number {
    const { eviction, limits } = this.#config;
    return (eviction?.policy ?? 'noeviction') === 'noeviction' ? this.ceilingAt(FEATURE_LEVEL_MAX) : limits.dataBytesMax;
  }

  /** The free space that objects leave: for the log and the changed pages, and for the data that a chosen limit promises. */
  reserveBytes(state: Stored | undefined): number {
    const { limits, hasDefaultDataLimit } = this.#config;
    if (!state || state.featureLevel < VOLUME_LEVEL) return volumeBytesMin(limits.dataBytesMax);
    const changingBytes = Math.min(state.dataBytes, limits.dataBytesMax, limits.cacheBytesMax);
    return volumeBytesMin(Math.max(changingBytes, hasDefaultDataLimit ? 0 : limits.dataBytesMax - state.dataBytes));
  }

  #usesVolumeAt(featureLevel: number): boolean {
    return this.#config.hasDefaultDataLimit === true && featureLevel >= VOLUME_LEVEL;
  }
}
