/**
 * Buffers of one size that are used again. New memory is slow: it has to be allocated, misses the processor's caches, and is freed by the
 * garbage collector. A block has one owner at a time, who must not read it after giving it back.
 */
export const BLOCK_BYTES = 16 * 1024;

export class BlockPool {
  readonly #blocksMax: number;
  readonly #free: Buffer[] = [];
  #lent = 0;

  constructor(blocksMax: number) {
    this.#blocksMax = blocksMax;
  }

  /** The number of blocks that have an owner. */
  get lent(): number {
    return this.#lent;
  }

  /** Null while all blocks have an owner. */
  take(): Buffer | null {
    if (this.#lent === this.#blocksMax) return null;
    this.#lent += 1;
    return this.#free.pop() ?? Buffer.allocUnsafeSlow(BLOCK_BYTES);
  }

  give(block: Buffer): void {
    this.#lent -= 1;
    this.#free.push(block);
  }
}
