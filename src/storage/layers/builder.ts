/** Builds layers in memory from sorted records. */
import { BLOCK_BYTES, bytesInBlock, deflateNow, DELETED, encodeBlock, ORDER_BYTES } from './block.ts';
import { INDEX_ENTRY_BYTES } from './layer.ts';
import type { Interval, Layer } from './layer.ts';
import type { Place } from '../pages/place.ts';
import type { Deflate } from './block.ts';
import { copyBytes } from '../../base/bytes.ts';
import { willAllocate } from '../../base/memory/allocations.ts';
import { buildFilter } from './filter.ts';
import type { Merge } from './merge.ts';
import { isNoise } from './noise.ts';

/** How many blocks of a layer may wait for their compression. */
const DEFLATING_MAX = 32;

export type NewLayer = Layer<Buffer> & { readonly head: Buffer };

class LayerBuilder {
  rawBytes = 0;
  readonly #onBlock: (block: Buffer) => void;
  readonly #orders: number[] = [];
  readonly #firstOrders: number[] = [];
  #block = Buffer.alloc(0);
  #length = 0;

  /** @param onBlock may keep the block */
  constructor(onBlock: (block: Buffer) => void) {
    this.#onBlock = onBlock;
  }

  /** -1 before the first record. */
  get lastOrder(): number {
    return this.#orders.at(-1) ?? -1;
  }

  add(place: Place): void {
    const { order, bytes, start, end } = place;
    const length = bytesInBlock(place);
    if (this.#length + length > BLOCK_BYTES && order !== this.lastOrder) this.endBlock();
    if (this.#length === 0) this.#firstOrders.push(order);
    if (this.#length + length > this.#block.length) {
      const grown = Buffer.allocUnsafeSlow(Math.max(BLOCK_BYTES, 2 * this.#length + length));
      this.#block.copy(grown, 0, 0, this.#length);
      this.#block = grown;
    }
    copyBytes(bytes, start, this.#block, this.#block.writeUIntLE(order, this.#length, ORDER_BYTES), end - start);
    this.#orders.push(order);
    this.#length += length;
    this.rawBytes += length;
  }

  /** Call this after the last record. */
  endBlock(): void {
    if (this.#length > 0) this.#onBlock(this.#block.subarray(0, this.#length));
    [this.#block, this.#length] = [this.#block.subarray(0, 0), 0];
  }

  /** @param stored all its blocks, from `encodeBlock` */
  finish({ first, last }: Interval, stored: readonly Buffer[], isOldest = true): NewLayer {
    const [filter, index] = [buildFilter(this.#orders, isOldest), Buffer.allocUnsafe(stored.length * INDEX_ENTRY_BYTES)];
    let end = 0;
    for (const [at, { length }] of stored.entries()) {
      end += length;
      index.writeUInt32LE(end, index.writeUIntLE(this.#firstOrders[at] ?? 0, at * INDEX_ENTRY_BYTES, ORDER_BYTES));
    }
    willAllocate(end);
    const [head, data] = [Buffer.concat([filter, index]), Buffer.concat(stored)];
    return { id: 0, first, last, count: this.#orders.length, rawBytes: this.rawBytes, filterBytes: filter.length, head, data };
  }
}

export interface BuildOptions {
  readonly dropsMarks: boolean;
  /** After this much, the next layer begins, in a range of its own. */
  readonly partBytes: number;
  readonly deflate: Deflate;
}

/** Together, the layers cover the interval. There are none if no record is left. */
export async function buildLayers(
  merge: Merge,
  interval: Interval,
  { dropsMarks, partBytes, deflate }: BuildOptions,
): Promise<NewLayer[]> {
  const next = (): Place | null => {
    let place = merge.next();
    if (dropsMarks) while (place?.tag === DELETED) place = merge.next();
    return place;
  };
  const layers: NewLayer[] = [];
  for (let [place, { first }] = [next(), interval]; place;) {
    const blocks: Promise<Buffer>[] = [];
    // If the compression fails, the block is stored as it is. Some random blocks are compressed anyway, so that the merge waits
    // now and then, and other work can run.
    const builder = new LayerBuilder((block) =>
      blocks.push(
        ((blocks.length + 1) % DEFLATING_MAX !== 0 && isNoise(block) ? Promise.resolve(block) : deflate(block))
          .catch(() => block)
          .then((deflated) => encodeBlock(block, deflated)),
      ),
    );
    for (let awaited = 0; place && (builder.rawBytes < partBytes || place.order === builder.lastOrder); place = next()) {
      builder.add(place);
      if (blocks.length - awaited >= DEFLATING_MAX) await blocks[awaited++];
    }
    builder.endBlock();
    const last = place ? place.order - 1 : interval.last;
    layers.push(builder.finish({ first, last }, await Promise.all(blocks), dropsMarks));
    first = last + 1;
  }
  return layers;
}

/** One layer, with the thread blocked. There is none without records. */
export function buildAtOnce(places: readonly Place[], interval: Interval): NewLayer[] {
  const blocks: Buffer[] = [];
  const builder = new LayerBuilder((block) => blocks.push(encodeBlock(block, deflateNow(block))));
  for (const place of places) builder.add(place);
  builder.endBlock();
  return blocks.length > 0 ? [builder.finish(interval, blocks)] : [];
}
