/**
 * Estimates what the outdated records of a table take on disk. The directory only knows their size before compression, and they may compress
 * far better or worse than the others. So merges compress a sample of those that they drop. The result isn't stored.
 */
import type { Place } from '../pages/place.ts';
import { BLOCK_BYTES, bytesInBlock, ORDER_BYTES } from './block.ts';
import type { Deflate } from './block.ts';
import type { LayerTotals } from './directory.ts';

const SAMPLE_BYTES_MAX = 16 * BLOCK_BYTES;
/** Records that no sample has covered may be this share of all outdated ones, or of what the layers take on disk. */
const UNSAMPLED_SHARE_OF_OUTDATED = 1 / 4;
const UNSAMPLED_SHARE_OF_LAYERS = 1 / 16;
const UNSAMPLED_BYTES_MIN = 4 * BLOCK_BYTES;

export type SampleSizes = Readonly<Record<'rawBytes' | 'storedBytes', number>>;

/** The first records that a merge drops. Their order is that of a hash. */
export class Sample {
  readonly #parts: Buffer[] = [];
  #bytes = 0;

  readonly add = (place: Place): void => {
    if (this.#bytes >= SAMPLE_BYTES_MAX) return;
    const part = Buffer.allocUnsafe(bytesInBlock(place));
    place.bytes.copy(part, part.writeUIntLE(place.order, 0, ORDER_BYTES), place.start, place.end);
    this.#parts.push(part);
    this.#bytes += part.length;
  };

  async measure(deflate: Deflate): Promise<SampleSizes> {
    const [all, blocks] = [Buffer.concat(this.#parts), new Array<Buffer>()];
    for (let at = 0; at < all.length; at += BLOCK_BYTES) blocks.push(all.subarray(at, at + BLOCK_BYTES));
    const stored = await Promise.all(blocks.map((block) => deflate(block).catch(() => block)));
    return { rawBytes: all.length, storedBytes: stored.reduce((sum, { length }) => sum + length, 0) };
  }
}

export class Outdated {
  readonly #totals: Readonly<LayerTotals>;
  /** Of the recent samples; older ones count less. */
  #sampled: SampleSizes = { rawBytes: 0, storedBytes: 0 };
  #unsampledBytes: number;

  /** @param totals they stay up to date */
  constructor(totals: Readonly<LayerTotals>) {
    this.#totals = totals;
    this.#unsampledBytes = totals.deadBytes;
  }

  /** Of all outdated records. */
  get storedBytes(): number {
    return Math.min(this.#totals.pageBytes, this.storedBytesOf(this.#totals.deadBytes));
  }

  get needsSample(): boolean {
    const { deadBytes, pageBytes } = this.#totals;
    const bytesMax = Math.max(
      UNSAMPLED_BYTES_MIN,
      UNSAMPLED_SHARE_OF_OUTDATED * deadBytes,
      UNSAMPLED_SHARE_OF_LAYERS * pageBytes,
    );
    return Math.min(this.#unsampledBytes, deadBytes) > bytesMax;
  }

  /** Without a sample, they count like the other records. */
  storedBytesOf(deadBytes: number): number {
    const { rawBytes, storedBytes } = this.#sampled;
    return deadBytes * (rawBytes > 0 ? storedBytes / rawBytes : this.#totals.pageBytes / Math.max(1, this.#totals.rawBytes));
  }

  onAdded(deadBytes: number): void {
    this.#unsampledBytes += Math.max(0, deadBytes);
  }

  onSample({ rawBytes, storedBytes }: SampleSizes): void {
    const earlier = this.#sampled;
    this.#sampled = { rawBytes: earlier.rawBytes / 2 + rawBytes, storedBytes: earlier.storedBytes / 2 + storedBytes };
    this.#unsampledBytes = 0;
  }
}
