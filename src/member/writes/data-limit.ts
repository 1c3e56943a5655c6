/**
 * The limit for the data that the leader puts into its entries (rule S17). Normally it is `limits.dataBytesMax`. But the count of the
 * data can't know about gaps: the C library keeps the memory of deleted values, and larger ones may not fit there. So the data may only
 * grow by as much as the resident memory of the leader is below a ceiling.
 */
import type { ResidentMemory } from '../ports.ts';

const CEILING_FRACTION = 0.89;

/**
 * Deletes leave gaps, but rarely make the process smaller. So after deletes, the ceiling rises a step above the process. Values that fit
 * into the gaps never reach it.
 */
const STEP_FRACTION = 0.01;
const DELETED_FRACTION = 1 / 32;
const CEILING_FRACTION_MAX = 0.99;

/** Measuring takes a system call, so it is done once per tick, and whenever the data has grown by this much. */
const MEASURE_BYTES = 1024 * 1024;

/** Above this share of its memory limit, a cache may only replace the second share in each second of a snapshot. */
const CROWDED_FRACTION = 0.85;
const REPLACED_FRACTION_PER_SECOND = 1 / 128;

export class DataLimit {
  readonly #configuredBytes: number;
  readonly #memory: ResidentMemory | undefined;
  #bytes: number;
  #ceilingBytes = 0;
  #measuredDataBytes = 0;
  /** The most data since the ceiling last rose. */
  #peakDataBytes = 0;
  #isCrowded = false;

  constructor(configuredBytes: number, memory: ResidentMemory | undefined) {
    this.#configuredBytes = configuredBytes;
    this.#memory = memory;
    this.#bytes = configuredBytes;
  }

  /**
   * How fast a cache may be written during a snapshot. That holds on to evicted values until it has written them, so a lower limit for the
   * data would evict ever more keys, and free nothing.
   */
  get replacedBytesPerSecondMax(): number {
    return this.#memory && this.#isCrowded ? this.#memory.limitBytes * REPLACED_FRACTION_PER_SECOND : Number.POSITIVE_INFINITY;
  }

  bytesAt(dataBytes: number): number {
    if (dataBytes >= this.#measuredDataBytes + MEASURE_BYTES) this.measure(dataBytes);
    return this.#bytes;
  }

  /**
   * The limit for an operation with very long arguments, which garbage must not make fail.
   *
   * @param keptBytes those that are resident already, and become data without a copy
   */
  bytesForLong(dataBytes: number, keptBytes: number): number {
    this.measure(dataBytes);
    if (this.#bytes < this.#configuredBytes) {
      this.#memory?.collect?.();
      this.measure(dataBytes);
    }
    return Math.min(this.#configuredBytes, this.#bytes + keptBytes);
  }

  measure(dataBytes: number): void {
    this.#measuredDataBytes = dataBytes;
    if (!this.#memory) return;
    const [{ limitBytes }, residentBytes] = [this.#memory, this.#memory.residentBytes()];
    this.#isCrowded = residentBytes >= CROWDED_FRACTION * limitBytes;
    const mayRise = dataBytes <= Math.max(this.#peakDataBytes - this.#deletedBytesMin, this.#deletedBytesMin);
    this.#peakDataBytes = mayRise ? dataBytes : Math.max(this.#peakDataBytes, dataBytes);
    const highestBytes = mayRise ? CEILING_FRACTION_MAX * limitBytes : this.#ceilingBytes;
    this.#ceilingBytes = Math.max(
      CEILING_FRACTION * limitBytes,
      Math.min(highestBytes, residentBytes + STEP_FRACTION * limitBytes),
    );
    const roomBytes = this.#ceilingBytes - residentBytes;
    // Without room, the limit stays near the data: far above it, scripts couldn't even delete. It must not follow the data upwards.
    const bytes = roomBytes > 0 ? dataBytes + roomBytes : Math.min(this.#bytes, dataBytes);
    this.#bytes = Math.min(this.#configuredBytes, Math.floor(bytes));
  }

  get #deletedBytesMin(): number {
    return this.#configuredBytes * DELETED_FRACTION;
  }
}
